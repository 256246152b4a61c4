export interface Endpoint {
  readonly host: string;
  readonly port: number;
}

/** A node that has started: its address for peers, and its endpoint for clients. */
export interface StartedNode extends Endpoint {
  /** The node's name, such as `n1` or `db1`. */
  readonly name: string;
  /** `host:port` for peers. */
  readonly address: string;
  /** `host:port` of its additional ports, by name. */
  readonly addresses?: Readonly<Record<string, string>> | undefined;
}
