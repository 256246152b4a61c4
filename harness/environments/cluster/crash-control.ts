/** How a run observes the file operations of its nodes, and crashes a node at one of them. */

import type { Loss } from '../../config/losses.ts';
import type { CrashTarget } from '../../extensions/crash-points/point-syntax.ts';
import type { CrashEvent } from '../../store/crash-record.ts';

export interface LoggedStep {
  /** See `CrashPoint`. */
  readonly step: string;
  readonly atMs: number;
  /** See `FileOperation`. */
  readonly isIdle?: boolean | undefined;
  /** The kinds of power loss that would have discarded something before and after the operation. */
  readonly before: readonly Loss[];
  after: readonly Loss[];
}

/** By node. */
export type StepLogs = ReadonlyMap<string, readonly LoggedStep[]>;

export interface ArmedCrash {
  /** Aborts when a node reaches the point. */
  readonly reached: AbortSignal;
  /** Resolves once the nodes are dead, or to undefined if none has reached the point. */
  disarm(): Promise<CrashEvent | undefined>;
}

export interface CrashControl {
  /** The operations since the last call. */
  takeSteps(): StepLogs;
  /** The real names of the files that the nodes have changed since the last call. */
  takeFileNames(): string[];
  /** The first of the nodes that reaches the point crashes. */
  arm(target: CrashTarget, nodes: readonly string[]): ArmedCrash;
  /** Discards all unsynced changes of these dead nodes, and describes them. */
  losePower(nodes: readonly string[]): string[];
  /** While it is set, a node that exits has not crashed. */
  allowsExits: boolean;
  /** A point of the first start is armed by the environment, which also restarts the nodes. */
  readonly atStart: ArmedCrash | undefined;
  /** Why the environment could not complete that start, as with a bootstrap that cannot be repeated. */
  readonly startError: string | undefined;
  /** The likely reason for an exit, from what the node has logged since its last crash. */
  errorOf(node: string): string;
}
