/**
 * A fault defines how to choose targets, how to inject and heal, and how to verify both. It reports what it observed,
 * never what it requested.
 */

import type { Cluster, DamageKind, DiskUse, HitCheck, Miss, NodeName } from './cluster.ts';
import type { Journal } from './journal.ts';
import type { RandomSource } from './random.ts';
import type { Draw } from './shuffled-choices.ts';
import type { StepRecorder } from './step.ts';
import type { Logs, Trigger } from './trigger.ts';

export type Json = null | boolean | number | string | readonly Json[] | { readonly [name: string]: Json };

/** The observation that an injection took effect, or that a heal left no trace. */
export interface Evidence {
  readonly proven: boolean;
  /**
   * Set if the measurement was inconclusive, for example because the node is down. It counts neither for nor against
   * the fault.
   */
  readonly unmeasurable?: true;
  /** Set if the injection did not hit the system. */
  readonly miss?: Omit<Miss, 'what'>;
  /** A description for the report. */
  readonly what: string;
  readonly measured: { readonly [name: string]: Json };
}

/** The nemesis's only clock. It comes from the environment, so simulated and real runs execute the same code. */
export interface Time {
  /** Monotonic, milliseconds. */
  nowMs(): number;
  /** Resolves after `ms`, or at once when the signal is or becomes aborted; never rejects. */
  sleep(ms: number, signal?: AbortSignal): Promise<void>;
}

/** The context in which a fault acts. When `signal` aborts, the fault should finish promptly. */
export interface Stage {
  readonly cluster: Cluster;
  readonly time: Time;
  readonly signal: AbortSignal;
  /** For a fault whose effect may outlive the harness. */
  readonly journal?: Journal | undefined;
  /** The planned length of this injection. */
  readonly turnMs?: number;
  /** How much longer it may last in order to reach its goal. */
  readonly overtimeMs?: number;
  /** For these, see `NemesisOptions`. */
  readonly hadLeader?: boolean | undefined;
  readonly watchLoad?: ((needs?: 'successes') => () => boolean) | undefined;
  readonly varyLoad?: ((factor: number, forMs: number) => void) | undefined;
  /** @internal */
  readonly acknowledgedWrites?: (() => number) | undefined;
  readonly logs?: Logs | undefined;
  /** @internal */
  readonly steps?: StepRecorder | undefined;
  /** @internal */
  readonly needsRestart?: ((node: NodeName) => Promise<boolean>) | undefined;
  /** @internal */
  readonly untilServed?: ((isServed: () => boolean, signal: AbortSignal) => Promise<void>) | undefined;
  /** @internal */
  readonly untilCaughtUp?: ((signal: AbortSignal) => Promise<void>) | undefined;
}

/** The information available to a fault when it chooses its targets. */
export interface TargetingContext {
  readonly cluster: Cluster;
  readonly leader: NodeName | undefined;
  /** The cluster has had a leader, but has none now. */
  readonly isBetweenLeaders?: boolean;
  /** The nodes in the fault's role, if it targets one. */
  readonly inRole: readonly NodeName[];
  /** The nodes that are currently running: neither killed nor paused by another fault. */
  readonly running: readonly NodeName[];
  /** If set, random targets are drawn only from these nodes, because the fault would miss the others. */
  readonly susceptible?: readonly NodeName[] | undefined;
  readonly random: RandomSource;
  /** Draws kinds of target and variants in a shuffled order that is private to this fault. */
  readonly draw: Draw;
  /** A solo turn spares the leader and a majority. Does not apply to a fault restricted to one variant. */
  readonly solo: boolean;
  /** The node that logged a trigger's line, if the fault must hit that node. */
  readonly logger?: NodeName | undefined;
}

/** The ranges from which a fault's duration and the gap between injections are drawn, in milliseconds. */
export interface Timing {
  readonly holdMs: readonly [number, number];
  readonly gapMs: readonly [number, number];
  /**
   * Never scaled down, because a shorter hold would have no effect (such as a client paused for less than its lease).
   */
  readonly rigid?: true;
  /** Other faults would interfere, so this one gets a part of the run to itself. */
  readonly exclusive?: true;
}

/** Holds and gaps close to a cluster's recovery time, so that faults also hit the recovery. */
export const defaultTiming: Timing = { holdMs: [1500, 4000], gapMs: [500, 2000] };

/** What an injection is meant to bring about. It is held until then, and the first one may extend the run. */
export interface Goal<Target> {
  isReached(stage: Stage, target: Target): boolean | Promise<boolean>;
  readonly maxWaitMs?: number;
  /** How long the fault goes on after a goal that was reached late. */
  readonly thenMs?: number;
  /** If given, an injection that does not reach the goal is unproven. */
  readonly miss?: Omit<Miss, 'kind'>;
}

export interface Fault<Target extends Json = Json> {
  readonly name: string;
  readonly summary: string;
  readonly timing: Timing;
  /** The role whose nodes the fault targets. */
  readonly role?: string;
  /** The fault was requested for the leader, so it proves nothing in a cluster whose leader is never known. */
  readonly needsLeader?: true;
  /** The fault affects only nodes that use their disks in this way. */
  readonly needsDiskUse?: DiskUse;
  /** The fault waits for a log line instead of following a schedule. */
  readonly trigger?: Trigger;
  /** What it does to the files of a user's program. @internal */
  readonly damage?: DamageKind;
  /** For a fault with one turn for the whole run, such as a random walk: the faults that it takes over once each has been proven. */
  readonly drives?: readonly string[];
  readonly goal?: Goal<Target> | undefined;
  /** Returns `true`, or a description of what the cluster lacks. */
  possible(cluster: Cluster): true | string;
  /** Chooses the target, as JSON for the history. Returns undefined if there is currently none. */
  aim(context: TargetingContext): Target | undefined;
  /** Called before `inject`, for a fault whose own measurement does not show that it hit the system. */
  observe?(cluster: Cluster, target: Target): Promise<HitCheck> | undefined;
  inject(stage: Stage, target: Target): Promise<Evidence>;
  /**
   * Runs between inject and heal, for faults that need ongoing activity. Must return soon after `stage.signal` aborts.
   * It gives no evidence, and its errors are ignored, so measure repeated effects in `inject` or `heal`.
   */
  hold?(stage: Stage, target: Target): Promise<void>;
  /** Must be safe to repeat, after a partial inject, and while other faults act on the same nodes. */
  heal(stage: Stage, target: Target): Promise<Evidence>;
}

export const proven = (what: string, measured: Evidence['measured']): Evidence => ({ proven: true, what, measured });
export const unproven = (what: string, measured: Evidence['measured']): Evidence => ({ proven: false, what, measured });
export const unmeasurable = (what: string, measured: Evidence['measured']): Evidence => ({
  proven: false,
  unmeasurable: true,
  what,
  measured,
});

/** Combines the checks of a fault with several effects. A bypass takes precedence over other misses. */
export function observeAll(observations: readonly (Promise<HitCheck> | undefined)[]): Promise<HitCheck> | undefined {
  const present = observations.filter((observation) => observation !== undefined);
  if (present.length === 0) return undefined;
  return Promise.all(present).then((checks) => async () => {
    const misses = await Promise.all(checks.map((check) => check()));
    return misses.find((miss) => miss?.kind === 'bypassed') ?? misses.find((miss) => miss !== undefined);
  });
}

/** A program that keeps its data in memory, or never syncs it, cannot meet a fault of its syncs. */
export const withoutSync = (what: string, measured: Evidence['measured']): Evidence => ({
  ...unmeasurable(what, measured),
  miss: { kind: 'inapplicable', remedy: 'target a node that syncs its data' },
});
