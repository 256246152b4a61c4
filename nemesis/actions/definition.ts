import { z } from 'zod';
import type { Cluster, HitCheck, HitObserver, NodeName } from '../cluster.ts';
import type { ActionWording } from './wording.ts';

export type Capabilities = Required<
  Omit<
    Cluster,
    'nodes' | 'links' | 'clients' | 'leader' | 'roles' | 'groups' | 'activity' | 'hits' | `${string}Obstacle`
  >
>;
export type CapabilityName = keyof Capabilities;

/** One method of a capability, such as `processes.kill`. */
export type CapabilityMethod = {
  [Capability in CapabilityName]: `${Capability}.${keyof Capabilities[Capability] & string}`;
}[CapabilityName];
type ArgumentsOf<Name extends CapabilityMethod> =
  Name extends `${infer Capability extends CapabilityName}.${infer Method}`
    ? Required<Capabilities[Capability]>[Method & keyof Capabilities[Capability]] extends (
        ...args: infer All
      ) => unknown
      ? All
      : never
    : never;

/** Fully defines one kind of action. */
export interface ActionDefinition<Fields, Capability extends CapabilityName, Recorded extends CapabilityMethod> {
  /** The action's fields, apart from its kind and times. */
  readonly fields: { readonly [Field in keyof Fields]: z.ZodType<Fields[Field]> };
  /** The capability that the cluster must have. */
  readonly capability: Capability;
  /** The action affects a node's process, and ends when that process is killed. */
  readonly endsWithProcess?: true;
  /** The node is unavailable while the action is active. */
  readonly stopsNode?: true;
  /**
   * The action permanently damages the node's data. Faults repeat it on the same minority, and so must a replay, because
   * more damaged nodes could make a correct system fail.
   */
  readonly damagesData?: true;
  /**
   * Which nodes need not serve clients because of the action. Default: its `targets`, while it is active.
   * - `permanently`: also afterwards, since only the system knows whether they have recovered.
   * - `until restarted`: from its start, and again from its end, until the target has a new process.
   * - `until ready`: also afterwards, until the target reports that it is ready, since undoing the action may fail.
   */
  readonly impairs?: 'targets' | 'nothing' | 'all nodes' | 'permanently' | 'until restarted' | 'until ready';
  /** Confirms that the action hits the system, as its fault's `observe` does. Links are observed for the whole replay. */
  observe?(hits: HitObserver, action: Fields): Promise<HitCheck> | undefined;
  begin(capability: Capabilities[Capability], action: Fields, now: ReplayState<Fields>): Promise<unknown> | undefined;
  /** Absent for instantaneous actions. */
  end?(capability: Capabilities[Capability], action: Fields, now: ReplayState<Fields>): Promise<unknown> | undefined;
  /** Undoes this kind of action on the whole cluster, whichever fault caused it. */
  heal?(capability: Capabilities[Capability], cluster: Cluster): readonly Repair[];
  readonly healsSequentially?: true;
  /**
   * For each capability method, a hook that logs what a call means for this kind of action. It may return a function to
   * run if the call fails, or a `listener` that the method gets as a further argument.
   */
  readonly recorders: {
    readonly [Name in Recorded]: (log: ActionRecorder<Fields>, ...args: ArgumentsOf<Name>) => unknown;
  };
  readonly wording: ActionWording<Fields>;
}

/** The replay state at the moment an action starts or ends. */
export interface ReplayState<Fields> {
  readonly cluster: Cluster;
  /** The actions of the same kind that are active from now on. */
  readonly active: readonly Fields[];
  readonly isKilled: (node: NodeName) => boolean;
  /** Reapplies the other active actions that use the same capability, on this node or on all. */
  readonly reapply: (node?: NodeName) => Promise<void>;
}

/** `what` describes the repair in error messages, for example `start n1`. */
export interface Repair {
  readonly what: string;
  readonly work: () => Promise<unknown>;
}

/** Records the actions of one kind. */
export interface ActionRecorder<Fields> {
  /** `fault` replaces the name of the fault that is acting. */
  begin(action: Fields, fault?: string): void;
  /** Records an instantaneous action. Returns a function that adds what becomes known later. */
  instant(action: Fields): (more: Partial<Fields>) => void;
  end(predicate: (action: Fields) => boolean): void;
  isActive(predicate: (action: Fields) => boolean): boolean;
  /** Whether an action of the given kind is active on this node. */
  isActiveOn(kind: string, node: NodeName): boolean;
  /** Ends every action that affects this node's process. */
  endProcess(node: NodeName): void;
}

export const define = <Fields, Capability extends CapabilityName, Recorded extends CapabilityMethod>(
  definition: Pick<ActionDefinition<Fields, Capability, Recorded>, 'fields'> &
    ActionDefinition<NoInfer<Fields>, Capability, Recorded>,
): ActionDefinition<Fields, Capability, Recorded> => definition;

export const repairEach = (
  names: readonly NodeName[],
  what: string,
  work: (name: NodeName) => Promise<unknown>,
): readonly Repair[] => names.map((name) => ({ what: `${what} ${name}`, work: () => work(name) }));

export const at =
  (node: NodeName) =>
  (action: { readonly node: NodeName }): boolean =>
    action.node === node;

export const node = z.string();
export const ms = z.number().min(0);
export const share = z.number().min(0).max(1);
