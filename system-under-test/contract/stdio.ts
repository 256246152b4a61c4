/** A program whose nodes exchange messages on their standard input and output. The harness is their network. */
export interface StdioProgram {
  /** The name of its protocol, for messages to the user. */
  readonly protocol: string;
  /** Absolute. */
  readonly path: string;
  readonly arguments: readonly string[];
  /** The nodes' standard error is also printed to that of the harness. */
  readonly printsStderr: boolean;
  /** A run that misses one of these limits is a violation. */
  readonly limits: {
    /** The minimum fraction of operations that succeed. */
    readonly availability?: number | undefined;
    /** The maximum number of messages between servers per operation. */
    readonly messagesPerOp?: number | undefined;
    readonly medianStableLatencyMs?: number | undefined;
    readonly maxStableLatencyMs?: number | undefined;
  };
  /** @throws if the system's options do not fit this size */
  nodeNames(size: number): readonly string[];
  /** The options that have no effect on a run of the workload, each with the reason. */
  unusedOptions(workload: string): readonly (readonly [name: string, why: string])[];
}
