import type { NodeContext } from './operation.ts';

export interface ClockReading {
  /** Milliseconds since the Unix epoch. */
  readonly wallMs: number;
  readonly monotonicMs?: number;
}

/** Access to a node's clocks. */
export interface NodeClocks {
  /** Undefined if the node does not respond. @throws Error if the response contains no clock reading */
  read(context: NodeContext): Promise<ClockReading | undefined>;
  /** Present if nodes have test hooks for their clocks. Other systems' clocks are faked externally. */
  readonly hooks?: {
    jump(context: NodeContext, byMs: number): Promise<void>;
    setRate(context: NodeContext, rate: number): Promise<void>;
    reset(context: NodeContext): Promise<void>;
  };
}

/** Test hooks that slow down or fill a node's disk. */
export interface DiskHooks {
  slowSync(context: NodeContext, delayMs: number): Promise<void>;
  setFull(context: NodeContext, full: boolean): Promise<void>;
}

/** `Buffer`, written so that the package's types also compile in a project without those of Node. */
type Bytes = typeof globalThis extends { Buffer: { isBuffer(value: unknown): value is infer B } } ? B : Uint8Array;

export interface LogOnDisk {
  /** The file is `<name>.log` in the node's data directory. */
  readonly name: string;
  /**
   * Simulates a torn write after power loss: a partial unsynced record follows the synced ones. `share` is from 0 to 1.
   */
  torn(log: Bytes, share: number): Bytes;
  /** Flips one bit of synced data, which the node must detect. Undefined if the log is too short. */
  flipped(log: Bytes, share: number): Bytes | undefined;
  /**
   * Flips one bit of replicated data: the node must start, never serve the corrupt copy, and repair it from a replica.
   * Returns undefined if the log has no such data. Absent if nodes may not continue after such corruption.
   */
  rotten?(log: Bytes, share: number): Bytes | undefined;
  /**
   * Like `rotten`, but as an attacker who knows the format would: everything derived from the data is updated to match.
   */
  forged?(log: Bytes, share: number): Bytes | undefined;
}
