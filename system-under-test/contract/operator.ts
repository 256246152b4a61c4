import type { Endpoint } from './endpoint.ts';
import type { Tls } from './http.ts';
import type { NodeContext } from './operation.ts';

export interface HostCommand {
  /** The program and its arguments. */
  readonly words: readonly string[];
  readonly environment: Readonly<Record<string, string>>;
  readonly directory: string | undefined;
}

export interface CommandResult {
  /** -1 if the command was killed or did not start. */
  readonly exitCode: number;
  readonly stdout: string;
  readonly stderr: string;
}

export interface NodeContainer {
  /** The node's client port and the paths of its certificates, as seen from inside. */
  readonly variables: Endpoint & { readonly tls: Tls };
  run: Operator['run'];
}

/** What an operator can do on the harness's machine, besides sending requests. */
export interface Operator {
  addressOf(node: string): (Endpoint & { readonly tls?: Tls }) | undefined;
  /** Calls `use` with the paths of temporary copies of the certificates. */
  withTlsFiles<Result>(tls: Tls, use: (paths: Tls) => Promise<Result>): Promise<Result>;
  /** `signal` kills the command. */
  run(command: HostCommand, signal: AbortSignal): Promise<CommandResult>;
  /** Only if the nodes run in containers. */
  readonly containerOf?: ((node: string) => NodeContainer) | undefined;
  /** Aborted when the cluster is stopped. */
  readonly stopped: AbortSignal;
}

/** The context of membership changes and admin commands. */
export interface OperatorContext extends NodeContext {
  readonly operator?: Operator | undefined;
}
