/** Replays the actions that waited for a log line: they wait for it again, and keep their distances from it. */
import { defined } from '../defined.ts';
import type { Time } from '../fault.ts';
import type { Firing, Logs, MissedTrigger, RecordedTrigger } from '../trigger.ts';
import { type Action, swapNodes } from './action.ts';
import { toNanosecond } from './recording.ts';
import { roundingErrorMs, waitForLine } from './wait-for-line.ts';

export interface TriggerOptions {
  readonly logs?: Logs | undefined;
  /** A trigger is armed when it was in the recorded run, but at least this long before its recorded line. */
  readonly earlyMs?: number;
  /** Resolves to the actions of an injection on their actual nodes, if it is not aimed at the node that logged. */
  retargetTriggered?: ((actions: readonly Action[]) => Promise<readonly Action[]>) | undefined;
  /** Called for each injection that is left out, because its line did not come. */
  onMissedTrigger?(missed: MissedTrigger): void;
}

interface TriggeredReplay extends TriggerOptions {
  readonly time: Time;
  readonly signal: AbortSignal;
  /** Time 0 of the actions. */
  readonly startMs: number;
  readonly untilMs: number;
  /** Called at the line. The function that it returns applies actions at their times. */
  playerFor(
    recorded: readonly Action[],
    firing: Firing,
  ): (actions: readonly Action[], untilMs: number) => Promise<void>;
}

type TriggeredAction = Action & { readonly trigger: RecordedTrigger };

const isTriggered = (action: Action): action is TriggeredAction => action.trigger !== undefined;

/** One promise for each fault with a trigger. As in the recorded run, its injections do not overlap. */
export function replayTriggered(actions: readonly Action[], replay: TriggeredReplay): Promise<void>[] {
  const triggered = actions.filter(isTriggered).filter(({ atMs }) => atMs < replay.untilMs);
  const inOrder = triggered.toSorted((a, b) => a.atMs - b.atMs);
  return Array.from(Map.groupBy(inOrder, ({ trigger }) => trigger.fault).values(), async (ofFault) => {
    for (const injection of Map.groupBy(ofFault, ({ trigger }) => trigger.injection).values())
      await replayInjection(injection, replay);
  });
}

async function replayInjection(actions: readonly TriggeredAction[], replay: TriggeredReplay): Promise<void> {
  const { time, signal, startMs, untilMs, earlyMs = 0 } = replay;
  const first = defined(actions[0], 'an injection has an action');
  const { fault, pattern, aim, node, waitedMs, delayMs } = first.trigger;
  const recordedLineMs = startMs + first.atMs - delayMs;
  const idleMs = recordedLineMs - Math.max(waitedMs, earlyMs) - time.nowMs();
  if (idleMs > roundingErrorMs) await time.sleep(idleMs, signal);
  const armedMs = time.nowMs();
  const line = await waitForLine(replay, pattern, () => startMs + untilMs);
  if (signal.aborted) return;
  if (line === undefined) return replay.onMissedTrigger?.({ fault, pattern, replayed: true });
  const lineMs = time.nowMs();
  const play = replay.playerFor(actions, { ...line, fault, pattern, aim, waitedMs: lineMs - armedMs });
  const aimed =
    node === undefined
      ? ((await replay.retargetTriggered?.(actions)) ?? actions)
      : actions.map((action) => swapNodes(action, node, line.node));
  // Finding the targets may have taken longer than in the recorded run.
  const lateMs = Math.max(lineMs, time.nowMs() - delayMs) - recordedLineMs;
  const shiftMs = Math.abs(lateMs) < roundingErrorMs ? 0 : lateMs;
  const moved = aimed.map((action) => ({
    ...action,
    atMs: toNanosecond(action.atMs + shiftMs),
    untilMs: toNanosecond(action.untilMs + shiftMs),
  }));
  // After a late line, the fault keeps its length even beyond the end of the others.
  const endMs = untilMs + Math.max(0, shiftMs);
  await play(moved, endMs);
  const leftMs = startMs + endMs - time.nowMs();
  if (moved.some((action) => action.untilMs >= endMs) && leftMs > roundingErrorMs) await time.sleep(leftMs, signal);
}
