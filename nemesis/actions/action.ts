/**
 * An action records what was actually done to a cluster: the capability that was used, and the fault that used it. A
 * list of actions can be replayed without targeting or measuring anything, and remains valid if any action is removed.
 *
 * `actionKinds` fully defines each kind. The schedule format, recording, replay, healing and the report's story all
 * derive from it.
 */

import type { NodeName } from '../cluster.ts';
import type { RecordedStep } from '../step.ts';
import type { RecordedTrigger } from '../trigger.ts';
import type { ActionDefinition, CapabilityMethod, CapabilityName } from './definition.ts';
import { administer } from './kinds/admin.ts';
import { driftClocks, stepClock } from './kinds/clocks.ts';
import { loseReplies, resetConnections } from './kinds/connections.ts';
import {
  damageFiles,
  destroyData,
  failDisk,
  fillDisk,
  flipBit,
  forgeData,
  rotData,
  slowSyncs,
  stallSyncs,
  tearLog,
} from './kinds/disks.ts';
import { cut, type DirectedLink, shape } from './kinds/links.ts';
import { add, handOver, order, takeOut } from './kinds/membership.ts';
import { kill, pause, pauseClient, starveCpu, upgrade } from './kinds/processes.ts';

export type { DirectedLink };

/**
 * In healing order: a node needs its intact log to start, and must be running for anything else to be healed. `add`
 * precedes `take-out`, which ends with the same capability call.
 */
export const actionKinds = {
  'pause-client': pauseClient,
  'flip-bit': flipBit,
  'tear-log': tearLog,
  'rot-data': rotData,
  'forge-data': forgeData,
  'destroy-data': destroyData,
  'damage-files': damageFiles,
  'fail-disk': failDisk,
  'starve-cpu': starveCpu,
  pause,
  kill,
  cut,
  shape,
  'lose-replies': loseReplies,
  'reset-connections': resetConnections,
  'step-clock': stepClock,
  'bend-clocks': driftClocks,
  'slow-syncs': slowSyncs,
  'stall-syncs': stallSyncs,
  'fill-disk': fillDisk,
  upgrade,
  add,
  'take-out': takeOut,
  'hand-over': handOver,
  order,
  administer,
};

export type ActionKind = keyof typeof actionKinds;
type Fields<Kind extends ActionKind> = Parameters<(typeof actionKinds)[Kind]['begin']>[1];
/** The fields of each kind of action, apart from its times. */
export type ActionKinds = { readonly [Kind in ActionKind]: Fields<Kind> };

/** Milliseconds since the fault phase started. */
export interface Span {
  readonly atMs: number;
  readonly untilMs: number;
}

/** The circumstances in which an action was recorded. */
interface Recorded extends Span {
  /** The fault, scenario or walk that took the action. A written schedule may omit it, so read it with `faultOf`. */
  readonly fault?: string;
  /** The leader when the action started. A replay on real processes maps it to the leader of that moment. */
  readonly leader?: NodeName;
  /** The action followed a log line. A replay waits for such a line, and starts the action after it. */
  readonly trigger?: RecordedTrigger;
  /** The step of a walk that took the action. */
  readonly step?: RecordedStep;
}

export type UntimedAction = { [Kind in ActionKind]: { readonly kind: Kind } & ActionKinds[Kind] }[ActionKind];
export type ActionOf<Kind extends ActionKind> = { readonly kind: Kind } & ActionKinds[Kind] & Recorded;
export type Action = { [Kind in ActionKind]: ActionOf<Kind> }[ActionKind];

/** The definition with its types erased, for code that handles all kinds uniformly. */
export const definitionOf = (kind: ActionKind): ActionDefinition<Action, CapabilityName, CapabilityMethod> =>
  actionKinds[kind] as unknown as ActionDefinition<Action, CapabilityName, CapabilityMethod>;

/** The node whose process the action affects, if any. Killing that process ends the action. */
export const victimOf = (action: Action): NodeName | undefined =>
  'node' in action && definitionOf(action.kind).endsWithProcess ? action.node : undefined;

/** Maps every string in an action. This is safe because only the name of a group or a fault can equal that of a node. */
export const renameNodes = (action: Action, name: (text: string) => string): Action =>
  JSON.parse(JSON.stringify(action), (key, value) =>
    typeof value === 'string' && key !== 'group' && key !== 'fault' ? name(value) : value,
  );

/** The node that the action targets, or the ends of its links. */
export const nodesIn = (action: Action): readonly NodeName[] =>
  'links' in action ? action.links.flat() : 'node' in action ? [action.node] : [];

export const swapNodes = (action: Action, a: NodeName, b: NodeName): Action =>
  renameNodes(action, (name) => (name === a ? b : name === b ? a : name));

export const linkName = ([from, to]: DirectedLink): string => `${from}>${to}`;
