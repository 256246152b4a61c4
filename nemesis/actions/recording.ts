/** Records what faults actually do to a cluster, regardless of what they intended. */

import type { Cluster, NodeName } from '../cluster.ts';
import type { RecordedStep, StepRecorder } from '../step.ts';
import type { Firing, RecordedTrigger } from '../trigger.ts';
import { type Action, type ActionKind, actionKinds, definitionOf, victimOf } from './action.ts';
import { basicFaultOf } from './basic-fault.ts';
import type { ActionRecorder, CapabilityMethod, CapabilityName } from './definition.ts';
import type { RepairGate } from './repair-gate.ts';

// biome-ignore lint/suspicious/noExplicitAny: must match the parameters of every capability method
type Method = (...args: any[]) => unknown;

type Recorded = { [Kind in ActionKind]: keyof (typeof actionKinds)[Kind]['recorders'] }[ActionKind];

/**
 * Read-only methods, which a replay does not need. Any other method is a compile error until some action kind records
 * it.
 */
const readOnlyMethods: { readonly [Name in Exclude<CapabilityMethod, Recorded>]: true } = {
  'processes.state': true,
  'processes.isReady': true,
  'clientProcesses.state': true,
  'partitioning.probe': true,
  'linkQualities.probe': true,
  'linkQualities.volley': true,
  'linkQualities.isSimulated': true,
  'connections.routes': true,
  'connections.events': true,
  'clocks.canSet': true,
  'clocks.read': true,
  'membership.voters': true,
  'membership.outsiders': true,
  'disks.syncMs': true,
  'stalls.waitingMs': true,
  'space.leftBytes': true,
  'space.failedCalls': true,
  'diskErrors.failedCalls': true,
  'diskDamage.hasLog': true,
  'dataLoss.missing': true,
  'fileDamage.candidates': true,
  'fileDamage.findLiveData': true,
  'processors.withheldMs': true,
  'administration.orders': true,
  'administration.isUserDefined': true,
  'membership.isUserDefined': true,
};

/** Who acts on the cluster. Without a `fault`, each action is its own basic fault. */
export interface Actor {
  readonly fault?: string;
  /** The line that has just been logged, and that the actions follow. */
  readonly firing?: Firing;
  readonly stepNow?: () => RecordedStep | undefined;
}

/** What one fault acts through, so that each action is recorded with the name of that fault. */
export interface FaultRecorder {
  readonly cluster: Cluster;
  readonly steps: StepRecorder;
  /** Like `cluster`, for the actions that follow a line which has just been logged. */
  triggeredBy(firing: Firing): Cluster;
}

export interface Recording {
  /** A wrapper with the same capabilities that records their use. */
  readonly cluster: Cluster;
  /** Like `cluster`, and records the actor with each action. */
  clusterOf(actor: Actor): Cluster;
  /** All actions so far, ordered by start time. Those still active end at the current time. */
  actions(): readonly Action[];
  /** How often an action that impairs nodes has started or ended. Undefined while one waits to be healed. */
  changeCount(): number | undefined;
}

/** `nowMs` counts from the start of the fault phase. */
export function record(cluster: Cluster, nowMs: () => number, gate?: RepairGate): Recording {
  const log = new ActionLog(nowMs);
  function clusterOf({ fault, firing, stepNow }: Actor): Cluster {
    const triggerAt = firing && log.fire(firing);
    const originAt = (atMs: number): Origin => {
      const step = stepNow?.();
      return {
        ...(fault !== undefined && { fault }),
        ...(triggerAt && { trigger: triggerAt(atMs) }),
        ...(step && { step }),
      };
    };
    return recordingCluster(cluster, (kind) => log.of(kind, originAt), gate);
  }
  return { cluster: clusterOf({}), clusterOf, actions: () => log.actions(), changeCount: () => log.changeCount() };
}

type Origin = Pick<Action, 'fault' | 'trigger' | 'step'>;

type RecorderOf = (kind: ActionKind) => ActionRecorder<Action>;

function recordingCluster(cluster: Cluster, recorderOf: RecorderOf, gate: RepairGate | undefined): Cluster {
  const { networkObstacle: _network, killObstacle, pauseObstacle, hits, ...rest } = cluster;
  const { nodes, links, clients, leader: _, roles, groups, activity, addressOf, ...capabilities } = rest;
  const names = [...recordedMethods, ...Object.keys(readOnlyMethods)] as readonly CapabilityMethod[];
  const wrap = (use: CapabilityMethod, method: Method): Method => {
    if (use in readOnlyMethods) return method;
    const call = recording(use, method);
    return gate === undefined ? call : (...args) => gate.act(async () => call(...args));
  };
  const recording = (use: CapabilityMethod, method: Method): Method => {
    const recorded = withRecording(use, method, recorderOf);
    if (use !== 'processes.start') return recorded;
    // A node may survive its full disk. Starting it then does nothing, so it must not be recorded as a restart.
    return async (node: NodeName) => {
      const hasFullDisk = recorderOf('fill-disk').isActiveOn('fill-disk', node);
      const hasSurvived = hasFullDisk && (await cluster.processes?.state(node)) !== 'gone';
      return hasSurvived ? method(node) : recorded(node);
    };
  };
  const wrapped = Object.entries(capabilities).map(([capability, methods]) => [
    capability,
    Object.fromEntries(
      names.flatMap((use) => {
        const [of, name] = use.split('.') as [CapabilityName, string];
        const method =
          of === capability ? (methods as Record<string, Method | undefined>)[name]?.bind(methods) : undefined;
        return method === undefined ? [] : [[name, wrap(use, method)]]; // absent methods stay absent
      }),
    ),
  ]);
  return {
    nodes,
    clients,
    leader: () => cluster.leader(),
    ...(links === undefined ? {} : { links }),
    ...(roles === undefined ? {} : { roles }),
    ...(groups === undefined ? {} : { groups }),
    ...(activity === undefined ? {} : { activity }),
    ...(hits === undefined ? {} : { hits }),
    ...(addressOf === undefined ? {} : { addressOf }),
    ...(killObstacle === undefined ? {} : { killObstacle }),
    ...(pauseObstacle === undefined ? {} : { pauseObstacle }),
    ...Object.fromEntries(wrapped),
  };
}

const kinds = Object.keys(actionKinds) as readonly ActionKind[];
const recordedMethods = new Set(kinds.flatMap((kind) => Object.keys(definitionOf(kind).recorders)));

/** Wraps a method so that each call is first recorded by every action kind that it concerns. */
function withRecording(use: CapabilityMethod, method: Method, recorderOf: RecorderOf): Method {
  const recorders = kinds.flatMap((kind) => {
    const recorder = definitionOf(kind).recorders[use] as Method | undefined;
    return recorder === undefined ? [] : [(...args: unknown[]) => recorder(recorderOf(kind), ...args)];
  });
  return async (...args) => {
    const hooks = recorders.map((recorder) => recorder(...args));
    const listeners = hooks.flatMap((hook) => (hook as { readonly listener?: Method } | undefined)?.listener ?? []);
    try {
      return await method(...args, ...listeners);
    } catch (error) {
      for (const failed of hooks) if (typeof failed === 'function') failed();
      throw error;
    }
  };
}

const openEnded = Number.POSITIVE_INFINITY;

class ActionLog {
  readonly #nowMs: () => number;
  #actions: readonly Action[] = [];
  #firings = 0;

  constructor(nowMs: () => number) {
    this.#nowMs = () => toNanosecond(nowMs());
  }

  /** Returns the trigger of an action that starts at a given time. */
  fire({ fault, pattern, aim, node, waitedMs }: Firing): (atMs: number) => RecordedTrigger {
    const lineMs = this.#nowMs();
    const common = { fault, pattern, aim, injection: ++this.#firings, ...(aim === 'logger' && { node }) };
    return (atMs) => ({ ...common, waitedMs: toNanosecond(waitedMs), delayMs: toNanosecond(atMs - lineMs) });
  }

  of(kind: ActionKind, originAt: (atMs: number) => Origin): ActionRecorder<Action> {
    const begin = (action: Action, atMs: number, untilMs: number, fault?: string): void => {
      const timed = { kind, ...(action as object), atMs, untilMs } as Action;
      this.#actions = [
        ...this.#actions,
        { ...timed, fault: basicFaultOf(timed), ...originAt(atMs), ...(fault !== undefined && { fault }) },
      ];
    };
    const isOwn = (predicate: (action: Action) => boolean) => (action: Action) =>
      action.kind === kind && predicate(action);
    // A recorder serves one call. Its actions, such as the links of a partition, start at the same time.
    let calledMs: number | undefined;
    return {
      begin: (action, fault) => {
        calledMs ??= this.#nowMs();
        begin(action, calledMs, openEnded, fault);
      },
      instant: (action) => {
        const nowMs = this.#nowMs();
        const at = this.#actions.length;
        begin(action, nowMs, nowMs);
        return (more) => {
          this.#actions = this.#actions.with(at, { ...this.#actions[at], ...more } as Action);
        };
      },
      end: (predicate) => this.#end(isOwn(predicate)),
      isActive: (predicate) => this.#isActive(isOwn(predicate)),
      isActiveOn: (kind, node) =>
        this.#isActive((action) => action.kind === kind && 'node' in action && action.node === node),
      endProcess: (node) => this.#end((action) => victimOf(action) === node),
    };
  }

  #end(predicate: (action: Action) => boolean): void {
    const untilMs = this.#nowMs();
    this.#actions = this.#actions.map((action) =>
      action.untilMs === openEnded && predicate(action) ? { ...action, untilMs } : action,
    );
  }

  #isActive(predicate: (action: Action) => boolean): boolean {
    return this.#actions.some((action) => action.untilMs === openEnded && predicate(action));
  }

  changeCount(): number | undefined {
    if (this.#isActive(awaitsHealing)) return undefined;
    const impairing = this.#actions.filter(({ kind }) => definitionOf(kind).impairs !== 'nothing');
    return impairing.length + impairing.filter(({ untilMs }) => untilMs !== openEnded).length;
  }

  actions(): readonly Action[] {
    const untilMs = this.#nowMs();
    return mergeLinkActions(
      this.#actions.map((action) => (action.untilMs === openEnded ? { ...action, untilMs } : action)),
    );
  }
}

/** The others may last for the rest of a run, as an upgrade or the absence of a spare node does. */
function awaitsHealing({ kind }: Action): boolean {
  const { impairs = 'targets' } = definitionOf(kind);
  return ['targets', 'all nodes', 'permanently'].includes(impairs);
}

/** Merges link actions that differ only in their links. */
function mergeLinkActions(actions: readonly Action[]): Action[] {
  const groups = new Map<string, Action>();
  for (const action of actions) {
    const name = JSON.stringify('links' in action ? { ...action, links: [] } : [action, groups.size]);
    const first = groups.get(name);
    const links = 'links' in action && first !== undefined && 'links' in first ? [...first.links, ...action.links] : [];
    groups.set(name, first === undefined ? action : ({ ...first, links } as Action));
  }
  return [...groups.values()];
}

/** Virtual time is in whole nanoseconds, but differences in milliseconds have rounding errors. */
export const toNanosecond = (ms: number): number => Math.round(ms * 1e6) / 1e6;
