/**
 * A kind of fault: one name of `--nemesis`, with everything that the harness needs to know about it without a cluster.
 * Each fault's file declares its kind, and `catalogue.ts` lists it.
 */
import type { ActionKind, UntimedAction } from '../actions/action.ts';
import type { CapabilityName } from '../actions/definition.ts';
import type { Fault, Json } from '../fault.ts';
import type { ArgumentSyntax } from './link-arguments.ts';

/** Names a setting of the run as the user's command can change it. */
export type NameSetting = (name: 'nemesis' | 'environment' | 'workload' | 'option', value?: string) => string;

import type { NodeGroups } from './link-scope.ts';
import { atRole, type NodeSetTarget } from './role.ts';
import { type TargetSet, targetSets } from './targets.ts';

export interface FaultSettings {
  /** The lease that clients hold in this workload; `client-pause` outlasts it. */
  readonly leaseMs: number;
  /** Whether the workload has leases at all. */
  readonly hasLeases?: boolean;
  /** The nodes that clients use, if they keep all their state in a database. */
  readonly statelessNodes?: readonly string[];
  /** The system's progress bound. A random walk ends its outages well before that. */
  readonly progressMs?: number | undefined;
  /** If the system has a leader, it must replace a lost one. */
  readonly promisesFailover?: boolean;
  /** How long that is expected to take. */
  readonly failoverMs?: number | undefined;
  /** The roles that the nodes of this system have. */
  readonly roles?: readonly string[];
  /** The cluster sizes that work. Default: all. */
  readonly sizes?: readonly number[] | undefined;
  /** The nodes that faultline starts. Each can be targeted like a role. */
  readonly nodes?: readonly string[];
  /** The names whose links can be targeted. */
  readonly groups?: NodeGroups;
  /** The system is not a reference system. */
  readonly pluggedIn?: boolean;
  /** Whether a random walk must not use this fault or scenario. */
  readonly isExcluded?: (name: string) => boolean;
}

export interface FaultFactory<Target extends Json = Json, Variant extends string = string> {
  readonly name: string;
  readonly variants: readonly Variant[];
  /** `variant` is undefined for all of them. */
  make(variant: Variant | undefined, settings: FaultSettings): Fault<Target>;
  /** Absent if the fault cannot target a role. */
  atRole?(role: string): Fault;
  /** For a fault that takes more than a variant or a role. */
  readonly syntax?: ArgumentSyntax;
  /** The fault cannot be aimed at the node that logged a trigger's line. */
  readonly hasOwnTarget?: boolean;
}

/**
 * A capability of the cluster, nodes that keep their data across a restart, nodes that can be asked to shut down, a
 * leader that can be replaced, or a smaller cluster size that works.
 */
type Feature = CapabilityName | 'durability' | 'shutdown' | 'leader' | 'sizes';

export interface FaultKind<Target extends Json = Json, Variant extends string = string>
  extends FaultFactory<Target, Variant> {
  /** Why `all` and swarms omit the fault even where it is possible. By default, they mix it with the others. */
  whyNotMixed?(settings: Pick<FaultSettings, 'pluggedIn'>): string | undefined;
  /** In a search, the fault gets runs of its own with this time limit, because it lasts longer than a step of a walk. */
  readonly searchTimeLimit?: string;
  /** The system calls that the tracer must intercept to inject the fault into a user's program. */
  readonly traces?: 'clock' | 'storage';
  /** It acts on the links between nodes, which need the tracer where nodes avoid the proxies. */
  readonly usesLinks?: true;
  /** The faults that this one combines, repeats or varies. Their requirements and documented limits apply to it. */
  readonly combines?: readonly string[];
  /** Swarms and the default campaign choose their faults by this, because they have no cluster for `possible` yet. */
  readonly needs: Feature;
  /** What makes the fault possible, for a cluster that lacks what it needs. */
  readonly remedy: string | ((setting: NameSetting) => string);
  /** The actions that the fault consists of. Empty if it combines any actions, as a scenario does. */
  readonly actions: readonly ActionKind[];
  /** Actions that are only intermediate steps. */
  readonly steps?: readonly ActionKind[];
  /** The actions of an injection, for a history without a schedule. Absent if the target does not determine them. */
  actionsOf?(target: Target): readonly UntimedAction[];
  /** The target's `nodes` are unavailable while the fault is active. */
  readonly stopsNodes?: true;
  /** Even a correct system with a majority may stop serving. The value names the affected part in the verdict. */
  readonly mayInterrupt?: 'leader' | 'nodes';
  /** The variants that a correct cluster of this size survives. By default, all. */
  survivableVariants?(nodes: number): readonly Variant[];
  /** Replaces the variant that a swarm drew for a user's program. Undefined means all variants. */
  variantForProgram?(drawn: Variant | undefined, hasTopology: boolean): Variant | undefined;
}

/** Otherwise a follower would be hit during an election, and the operations that then succeed would prove a failover. */
const waitingForLeader = <Target extends NodeSetTarget>(fault: Fault<Target>): Fault<Target> => ({
  ...fault,
  aim: (context) => (context.isBetweenLeaders ? undefined : fault.aim(context)),
});

/** For a fault whose variants are the target sets, and which can therefore target a role. */
export const byTargetSet = <Target extends NodeSetTarget>(
  make: (only?: TargetSet) => Fault<Target>,
): Omit<FaultFactory<Target, TargetSet>, 'name'> => ({
  variants: targetSets,
  make: (only) => (only === 'leader' ? waitingForLeader(make(only)) : make(only)),
  atRole: (role) => atRole(make, role),
});

/** One action per name. The target may lack the names, if it comes from another tool's history. */
export const perNode = (names: Json | undefined, action: (name: string) => UntimedAction): UntimedAction[] =>
  Array.isArray(names) ? (names as readonly string[]).map(action) : [];
