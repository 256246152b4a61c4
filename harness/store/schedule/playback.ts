import type { Value } from '../../../checkers/history/operation.ts';
import { canonical } from '../../../checkers/history/tables/values.ts';
import type { Action } from '../../../nemesis/actions/action.ts';
import type { RepairGate } from '../../../nemesis/actions/repair-gate.ts';
import { isPossible, type ReplayOptions, replayActions } from '../../../nemesis/actions/replay.ts';
import type { Cluster } from '../../../nemesis/cluster.ts';
import type { Json, Time } from '../../../nemesis/fault.ts';
import { healAll } from '../../../nemesis/heal-all.ts';
import type { NemesisReport } from '../../../nemesis/nemesis.ts';
import { type Firing, missedTriggerNote, notedTrigger } from '../../../nemesis/trigger.ts';
import { defined } from '../../support/defined.ts';
import { nsPerMs } from '../../support/time.ts';
import type { Completed, Generator, Next } from '../../workloads/generator/generator.ts';
import type { Adapt } from '../../workloads/workload.ts';
import { playedEvidence } from './notes.ts';
import { ReplayHits } from './replay-hits.ts';
import type { RoleTracker } from './role-tracker.ts';
import type { Schedule, ScheduledOperation } from './schedule.ts';

interface Client {
  /** Indexes into the operations, in time order. The first `done` have been issued. */
  readonly todo: readonly number[];
  readonly done: number;
  readonly seen: readonly Completed[];
}

export interface PlaybackOptions {
  readonly operations: readonly ScheduledOperation[];
  readonly adapt: Adapt;
  /** Time 0 of the schedule. */
  readonly beganNs: number;
  /** Operations due from this time on are dropped. Earlier ones still run, even if they are late. */
  readonly endNs: number;
  /** On real processes: maps the nodes, and postpones the operations and the end while it waits for a leader. */
  readonly roles?: RoleTracker | undefined;
}

/** Issues each client's operations at their recorded times, or as soon as the client is free. */
export function playbackGenerator({ operations, adapt, beganNs, endNs, roles }: PlaybackOptions): Generator {
  const dueNs = operations.map(({ atMs }) => beganNs + Math.round(atMs * nsPerMs));
  /** Only `update` adds to it, and a driver never goes back to an earlier generator. */
  const succeeded = new Map<string, Completed[]>();
  const succeededOn = (key: Value | undefined): Completed[] => succeeded.get(canonical(key ?? null)) ?? [];
  const generatorOf = (clients: ReadonlyMap<number, Client>): Generator => ({
    next(context): Next {
      const nextOf = (client: Client | undefined): number => client?.todo[client.done] ?? operations.length;
      const first = Math.min(...context.free.map((worker) => nextOf(clients.get(worker))));
      const atNs = (dueNs[first] ?? endNs) + (roles?.clock.delayMs ?? 0) * nsPerMs;
      if (atNs > context.nowNs) return { kind: 'wait', untilNs: atNs, rest: this };
      if (first === operations.length) {
        const late = [...clients.values()].some((client) => nextOf(client) < operations.length);
        return late ? { kind: 'wait', rest: this } : { kind: 'done' };
      }
      const { client: worker, atMs: _, ...recorded } = defined(operations[first], 'the operation is in the schedule');
      const client = defined(clients.get(worker), 'each worker of the schedule has a client');
      const rest = generatorOf(new Map(clients).set(worker, { ...client, done: client.done + 1 }));
      const node = roles?.actualOf(recorded.node) ?? recorded.node;
      const operation = adapt({ ...recorded, node }, context.processOf(worker), client.seen, succeededOn);
      return operation === undefined ? rest.next(context) : { kind: 'operation', worker, operation, rest };
    },
    update(completed) {
      const client = defined(clients.get(completed.worker), 'each worker of the schedule has a client');
      if (completed.type === 'ok' && adapt !== asRecorded) {
        const earlier = succeededOn(completed.operation.key);
        if (earlier.push(completed) === 1) succeeded.set(canonical(completed.operation.key ?? null), earlier);
      }
      const seen = completed.type === 'info' ? [] : [...client.seen, completed];
      return generatorOf(new Map(clients).set(completed.worker, { ...client, seen }));
    },
  });
  const due = [...operations.keys()].filter((at) => defined(dueNs[at], 'each operation is due') < endNs);
  const todo = Map.groupBy(due, (at) => defined(operations[at], 'the operation is in the schedule').client);
  return generatorOf(new Map([...todo].map(([worker, todo]) => [worker, { todo, done: 0, seen: [] }])));
}

/** Replays operations unchanged, regardless of earlier responses. */
export const asRecorded: Adapt = (operation) => operation;

interface PlaybackContext extends Pick<ReplayOptions, 'logs' | 'earlyMs' | 'recorderOf'> {
  readonly cluster: Cluster;
  readonly time: Time;
  readonly note: (f: string, value: Json) => void;
  readonly signal: AbortSignal;
  /** See `NemesisOptions`. */
  readonly repairGate?: RepairGate | undefined;
}

/** The fields of an action that are no part of its target. */
const circumstances = ['kind', 'atMs', 'untilMs', 'fault', 'leader', 'trigger', 'step'];

/** Plays the actions of a schedule in place of a nemesis. It reports the actions that miss the system. */
export async function playActions(
  { request, actions, endedMs }: Schedule,
  stage: PlaybackContext,
  roles?: RoleTracker,
): Promise<NemesisReport> {
  const { cluster, signal, repairGate } = stage;
  const time = roles?.clock ?? stage.time;
  const hits = new ReplayHits(cluster);
  const observing = hits.observeLinks(actions, roles);
  // Otherwise the operations would be ahead of the actions by the time since the load started.
  if (roles !== undefined) await roles.clock.startAfter(observing, signal);
  if (observing !== undefined) await observing;
  const beganAtMs = time.nowMs();
  const note = (action: Action, end: 'start' | 'stop', firing?: Firing): void => {
    const target = Object.entries(action).filter(([field]) => !circumstances.includes(field));
    stage.note(`${action.kind}-${end}`, {
      target: Object.fromEntries(target) as Json,
      ...(firing && end === 'start' && { trigger: notedTrigger(firing) }),
      evidence: isPossible(action, cluster) ? playedEvidence : { what: 'not possible here' },
    });
  };
  const played = new AbortController();
  void roles?.watch(played.signal);
  try {
    await replayActions({
      ...stage,
      time,
      actions: roles?.actions ?? actions,
      untilMs: endedMs,
      untilRepaired:
        repairGate &&
        (() => roles?.clock.holdUntil(() => !repairGate.isRepairing, Infinity, signal) ?? repairGate.untilRepaired()),
      retarget: roles && ((starting, active) => roles.retarget(starting, active, signal)),
      beforeWait: roles && ((untilMs, active) => roles.followElections(untilMs, active, signal)),
      retargetTriggered: roles && ((injection) => roles.retargetTriggered(injection, signal)),
      onMissedTrigger: (missed) => stage.note(missedTriggerNote, missed),
      observe: hits.observe,
      note,
    });
  } finally {
    played.abort('played');
  }
  await time.sleep(Math.max(0, beganAtMs + endedMs - time.nowMs()), signal);
  const endedAtMs = stage.time.nowMs();
  // Any further wait would reorder the events of a simulation.
  const misses = hits.isEmpty ? undefined : await hits.misses();
  const healing = request.nemesis === 'none' ? { healed: true, errors: [] } : await healAll(cluster);
  return { faults: [], faultProven: true, endedAtMs, healing, ...(misses && { misses }) };
}
