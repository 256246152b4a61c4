/**
 * A workload says which operations clients send, and which checkers judge them. `built-in.ts` lists faultline's own.
 */

import type { Checker } from '../../checkers/checker.ts';
import type { Value } from '../../checkers/history/operation.ts';
import type { Anomaly } from '../../checkers/transactions/isolation.ts';
import type { ObjectKind } from '../../system-under-test/contract/operation.ts';
import type { OptionDeclaration } from '../../system-under-test/contract/options.ts';
import type { ConvergentWrites, ReadGuarantee, System } from '../../system-under-test/contract/system.ts';
import type { ClientOperation, Completed, Generator } from './generator/generator.ts';
import type { MessageProtocol } from './message-protocol.ts';
import type { Situation } from './situations/situation.ts';

export interface Generators {
  load?(series?: string, nodes?: readonly string[]): Generator;
  final?(nodes: readonly string[], keys: readonly Value[]): Generator;
}

export type WeakReads = Exclude<ReadGuarantee, 'linearizable'>;

export type ConvergentChecks = (
  writes: ConvergentWrites,
  isProxied: boolean,
) => Partial<Pick<Workload, 'checkers' | 'situations'>>;

/** How the harness selects and adapts a built-in workload. */
interface WorkloadTraits {
  /** A leader may respond from local state without going through its log, so campaigns add `stale-leader` runs. */
  readonly exposesStaleLeader?: true;
  /** It is best at showing lost writes and stale reads, which scenarios cause, so a search prefers it. */
  readonly isBasic?: true;
  /** No later write can hide a lost one, so a search for crash points prefers it. */
  readonly showsEveryLoss?: true;
  /** The operation whose key is an idempotency key, so that a finished request may be sent again. */
  readonly idempotentOperation?: string;
  /** It can check nothing on a system with these reads. */
  readonly unsuitableReads?: readonly WeakReads[];
  /** Replaces `checkers` on a system whose reads may be stale. */
  readonly weakReadCheckers?: (workload: Workload, reads: WeakReads) => Checker[];
  /** What changes on a system that resolves conflicts. Without this trait, the workload cannot test one. */
  readonly convergentChecks?: ConvergentChecks;
}

/** The conditions without which a correct system may fail a workload's checks. See `exclusionOf`. */
interface Assumptions {
  /** An anomaly that the system's isolation level must forbid. */
  readonly isolation?: { readonly forbids: Anomaly; readonly description: string };
  /** The faults that must not occur, each with the reason. */
  readonly absentFaults?: Readonly<Record<string, string>>;
}

/** What clients do, and how the history is checked. */
export interface Workload {
  /** The name for `--workload`. */
  readonly name: string;
  /** One line for the list of workloads. */
  readonly summary: string;
  /** The operations that clients perform. If one of them never succeeds, the run is undecided. */
  readonly operations: readonly string[];
  /** The `operations` that a system need not support. The load omits those that it lacks. */
  readonly optional?: readonly string[];
  /** Further operations of the load, which need not succeed. The load omits those that the system lacks. */
  readonly occasional?: readonly string[];
  /** Settings that `--option` can change, by name. The system's options take precedence. @internal */
  readonly options?: Readonly<Record<string, OptionDeclaration>>;
  /** Returns the members that differ for these options, and for what the system guarantees. @internal */
  configured?(
    options: Readonly<Record<string, string>>,
    system: Pick<
      System,
      'operations' | 'ownOperationNames' | 'guarantees' | 'leases' | 'speed' | 'reads' | 'writes' | 'reusesVersions'
    >,
  ): Generators & Pick<Workload, 'settleMs' | 'leaseMs' | 'situations' | 'valueBytes' | 'recordedOperation'>;
  /** Present if the system's field of the same name defines the load. Undefined for a system without it. @internal */
  readonly fromSystem?: (system: System) => Workload | undefined;
  /** A user's copy inherits them. @internal */
  readonly assumptions?: (system: Pick<System, 'operations' | 'application' | 'writes'>) => Assumptions;
  /** What the load exists to bring about. `configured` may select among them. @internal */
  readonly situations?: readonly Situation[];
  /** States what it leaves unchecked. A pass has this as a note, and then need not read every key back. */
  readonly unchecked?: string;
  /** Its clients send each number as a string of up to this many bytes. @internal */
  readonly valueBytes?: number;
  /** The form of an operation in the history, with the guarantees of the system that its checkers need. @internal */
  recordedOperation?(operation: ClientOperation): ClientOperation;
  /** Corrects the `result` of a successful operation before it is recorded. @internal */
  recordedResult?(f: string, result: Value): Value | undefined;
  /** Campaigns and swarms run it only by name, because a correct system with these operations may lack the property. */
  readonly onRequest?: true;
  /** The kind of object that the operations act on, if their names are ambiguous. */
  readonly object?: ObjectKind;
  /** `processes`: every client is a process, which a fault can pause. Default: `in-process`. */
  readonly clients: 'in-process' | 'processes';
  /** Every operation goes to the next node, as behind a load balancer. By default, a client keeps its node. */
  readonly roaming?: true;
  /** The maximum number of clients in a run. */
  readonly concurrencyMax?: number;
  /** Repeated attempts use the same request identity, if the system has sessions. Default: false. */
  readonly sessions: boolean;
  /** The maximum number of attempts per operation. Default: 1. */
  readonly attempts: number;
  /** How long a client waits for a response, in milliseconds. Default: 1500. */
  readonly timeoutMs: number;
  /** How long a lock lasts, in milliseconds. Clients are paused for longer than that. */
  readonly leaseMs?: number;
  /**
   * Returns the generator of operations, which must not end. Keys should start with `series`, so that two loads in one
   * run share none. `nodes` lists all nodes, for operations that target one.
   */
  load(series?: string, nodes?: readonly string[]): Generator;
  /**
   * Returns the operations after recovery, usually reads on every node. `keys` are those used so far, oldest first. If one
   * fails and does not succeed on a retry, the run is undecided.
   */
  final(nodes: readonly string[], keys: readonly Value[]): Generator;
  /** The names of final operations that need not succeed, such as a `cas` that may be rejected. */
  readonly finalMayFail?: readonly string[];
  /**
   * For eventual consistency: how long the nodes get to converge before the final operations, in milliseconds. It does not
   * apply to the reference systems, which report when they have converged.
   */
  readonly settleMs?: number;
  /** `settleMs` also applies to reference systems and to a single node, which may front lagging replicas. @internal */
  readonly alwaysSettles?: true;
  /** The system may report a write that lost a race as accepted by only some replicas. @internal */
  readonly writesMayConflict?: true;
  /** The final operations wait for a deadline of this many milliseconds, so their time limit is longer. @internal */
  readonly finalDeadlineMs?: number;
  /** The final operations only add load, so that a shorter replay can leave them out. */
  readonly finalIsLoad?: true;
  /** Changes a recorded operation for a replay if it depends on an earlier response, such as the token of a lock. */
  readonly adapt?: Adapt;
  /** The user defined it, so a failure of its operations may be its own mistake. @internal */
  readonly isOwn?: true;
  /** Only for built-in workloads. A user's copy does not inherit them. @internal */
  readonly traits?: WorkloadTraits;
  /** The messages of a workload for a system with `System.stdio`. @internal */
  readonly protocol?: MessageProtocol;
  /** Returns the checkers for the history. */
  checkers(): readonly Checker[];
}

/**
 * Returns the operation that a client performs in a replay instead of the recorded one, or `undefined` to skip it.
 * `seen` lists the client's completed operations, in order.
 */
export type Adapt = (
  operation: ClientOperation,
  process: number,
  seen: readonly Completed[],
  /** Returns the successful operations of all clients on a key, in order. */
  succeededOn?: (key: Value | undefined) => readonly Completed[],
) => ClientOperation | undefined;
