/** Replays recorded actions on a cluster at their original times or log lines. */

import type { Cluster, NodeName } from '../cluster.ts';
import { defined } from '../defined.ts';
import type { Time } from '../fault.ts';
import type { RecordedStep } from '../step.ts';
import type { Firing } from '../trigger.ts';
import { type Action, definitionOf, victimOf } from './action.ts';
import { faultOf } from './basic-fault.ts';
import type { ReplayState } from './definition.ts';
import type { FaultRecorder } from './recording.ts';
import { replayTriggered, type TriggerOptions } from './replay-triggered.ts';

export interface ReplayOptions extends TriggerOptions {
  readonly cluster: Cluster;
  readonly actions: readonly Action[];
  /** Starts and ends at or after this time are not replayed. */
  readonly untilMs: number;
  readonly time: Time;
  /**
   * Called before actions start. Resolves to the actions that replace them, in the same order. If it waits, `time` must
   * stand still, or the following actions are late.
   */
  retarget?: ((starting: readonly Action[], active: readonly Action[]) => Promise<readonly Action[]>) | undefined;
  /** Called before the replay waits for its next action, with the active ones. It may move `time` in either direction. */
  beforeWait?: ((untilMs: number, active: readonly Action[]) => Promise<void>) | undefined;
  /** Waits for the system's `repair`. The remaining actions are postponed by as much as `time` advances meanwhile. */
  untilRepaired?: (() => Promise<void>) | undefined;
  /** See `NemesisOptions`. */
  recorderOf?(fault: string): FaultRecorder;
  /** Called when an action starts and when it ends. `firing` is the line that it has waited for. */
  note(action: Action, end: 'start' | 'stop', firing?: Firing): void;
  /** Called just before an action begins. The function that it returns is called once the action has, or has failed. */
  observe?(action: Action): ((error: Error | undefined) => void) | undefined;
  /** Aborts the replay: no further action starts or ends. */
  readonly signal: AbortSignal;
}

/** Resolves when the replay has finished. Actions that are still active are left to `healAll`. */
export async function replayActions(options: ReplayOptions): Promise<void> {
  const { time, retarget, beforeWait, untilRepaired, note, signal } = options;
  const startMs = time.nowMs();
  let lateMs = 0;
  const work: Promise<void>[] = [];
  let active: readonly Action[] = [];
  // An action ends on the nodes where it began.
  const replacements = new Map<Action, Action>();
  const replaced = (action: Action): Action => replacements.get(action) ?? action;
  const playerFor = (played: readonly Action[], firing?: Firing) => {
    let step: RecordedStep | undefined;
    const clusters = new Map(
      Array.from(new Set(played.map(faultOf)), (fault) => {
        const recorder = options.recorderOf?.(fault);
        return [fault, firing ? recorder?.triggeredBy(firing) : recorder?.steps.inStep(() => step)];
      }),
    );
    const apply = (action: Action, end: 'begin' | 'end'): void => {
      note(action, end === 'begin' ? 'start' : 'stop', firing);
      if (end === 'end' && isKilled(victimOf(action), active)) return;
      const cluster = clusters.get(faultOf(action)) ?? options.cluster;
      work.push(attempt(action, end, cluster, active, end === 'begin' ? options.observe?.(action) : undefined));
    };
    return async (actions: readonly Action[], untilMs: number): Promise<void> => {
      for (const transition of transitions(actions)) {
        if (transition.ms >= untilMs) break;
        if (beforeWait !== undefined && firing === undefined) await beforeWait(transition.ms, active);
        await time.sleep(Math.max(0, startMs + lateMs + transition.ms - time.nowMs()), signal);
        if (untilRepaired !== undefined) {
          const dueMs = time.nowMs();
          await untilRepaired();
          lateMs += time.nowMs() - dueMs;
        }
        const starting = [...transition.started, ...transition.instants];
        if (retarget !== undefined && firing === undefined && starting.length > 0 && !signal.aborted)
          for (const [at, action] of (await retarget(starting, active)).entries())
            replacements.set(defined(starting[at], 'each action has one replacement'), action);
        if (signal.aborted) break;
        const ended = transition.ended.map(replaced);
        const started = transition.started.map(replaced);
        const instants = transition.instants.map(replaced);
        step = [...starting, ...ended][0]?.step;
        // Apply simultaneous changes in one synchronous step, as in the original run, so that nothing runs in between.
        active = [...active.filter((action) => !ended.includes(action)), ...started];
        for (const action of ended) apply(action, 'end');
        for (const action of started) apply(action, 'begin');
        for (const action of instants) {
          apply(action, 'begin');
          apply(action, 'end');
        }
      }
    };
  };
  const timed = options.actions.filter(({ trigger }) => trigger === undefined);
  const triggered = replayTriggered(options.actions, { ...options, startMs, playerFor });
  await Promise.all([playerFor(timed)(timed, options.untilMs), ...triggered]);
  await Promise.all(work);
}

/** Whether the cluster has the capability that the action needs. If not, the action is skipped. */
export const isPossible = ({ kind }: Action, cluster: Cluster): boolean =>
  cluster[definitionOf(kind).capability] !== undefined;

interface Transition {
  readonly ms: number;
  readonly ended: Action[];
  readonly started: Action[];
  readonly instants: Action[];
}

/** The times at which some action starts or ends, in order. */
function transitions(actions: readonly Action[]): Transition[] {
  const points = new Map<number, Transition>();
  const at = (ms: number): Transition => {
    const point = points.get(ms) ?? { ms, ended: [], started: [], instants: [] };
    points.set(ms, point);
    return point;
  };
  for (const action of actions) {
    if (action.atMs === action.untilMs) at(action.atMs).instants.push(action);
    else {
      at(action.atMs).started.push(action);
      at(action.untilMs).ended.push(action);
    }
  }
  return [...points.values()].sort((a, b) => a.ms - b.ms);
}

const isKilled = (node: NodeName | undefined, active: readonly Action[]): boolean =>
  active.some((action) => action.kind === 'kill' && action.node === node);

/** Only reports an error: another action may have taken the node down in the meantime, just as in the original run. */
async function attempt(
  action: Action,
  end: 'begin' | 'end',
  cluster: Cluster,
  active: readonly Action[],
  onResult: ((error: Error | undefined) => void) | undefined,
): Promise<void> {
  const definition = definitionOf(action.kind);
  const capability = cluster[definition.capability];
  if (capability === undefined) return;
  const begin = (other: Action): Promise<unknown> | undefined =>
    definitionOf(other.kind).begin(capability as never, other, now(other));
  const now = ({ kind }: Action): ReplayState<Action> => ({
    cluster,
    active: active.filter((other) => other.kind === kind),
    isKilled: (node) => isKilled(node, active),
    async reapply(node) {
      for (const other of active) {
        const isHere = node === undefined || ('node' in other && other.node === node);
        if (isHere && definitionOf(other.kind).capability === definition.capability) await begin(other);
      }
    },
  });
  try {
    await (end === 'begin' ? begin(action) : definition.end?.(capability as never, action, now(action)));
    onResult?.(undefined);
  } catch (error) {
    onResult?.(error instanceof Error ? error : new Error(String(error)));
  }
}
