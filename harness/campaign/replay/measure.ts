/** Measures how often a shrunk run fails, and what it needs, on replays that had no part in choosing it. */
import type { Schedule } from '../../schedule/schedule.ts';
import type { OtherFailure } from '../../store/diagnosis.ts';
import type { Cause } from '../../store/reproduction.ts';
import type { VerdictRecord } from '../../store/run-record.ts';
import { counted } from '../../support/format.ts';
import type { Replayer } from './attempts.ts';
import { isEvidenceOfAbsence } from './judge-replays.ts';
import type { Rate } from './luck.ts';
import { absentFaults, excludableFaults, needOf, probesOf, replaysPerProbe } from './needs.ts';
import { failuresOf, recurrenceIn, recurs, type Sought } from './same-violation.ts';

interface Subject {
  readonly original: Schedule;
  readonly schedule: Schedule;
  readonly sought: Sought;
  readonly estimatedRate: number;
}

export interface MeasureOptions {
  readonly replayer: Replayer;
  /** The number of replays that measure the rate. */
  readonly times: number;
  readonly signal: AbortSignal;
  readonly progress: { show(line: string): void; log(line: string): void };
}

/** Undefined if no replay finished. */
export async function measure(
  { original, schedule, sought, estimatedRate }: Subject,
  { replayer, times, signal, progress }: MeasureOptions,
): Promise<{ readonly rate: Rate; readonly cause: Cause } | undefined> {
  if (signal.aborted) return undefined;
  progress.log(`measuring how often it fails, with ${counted(times, 'fresh replay')}, and which faults it needs`);
  const { kind } = sought;
  const rate = { failed: 0, replays: 0 };
  const seen = new Map<string, Pick<OtherFailure, 'kind' | 'messages'>>();
  const otherKinds: Record<string, number> = {};
  const probes = probesOf(schedule).map((probe) => ({ probe, started: 0, tally: { failed: 0, replays: 0 } }));

  async function replayInto(tally: typeof rate, given: Schedule): Promise<VerdictRecord | undefined> {
    const attempt = await replayer.replay(given, signal);
    if (attempt.outcome === 'error') progress.log(`a replay could not be run: ${attempt.why}`);
    if (attempt.outcome !== 'checked') return undefined;
    await replayer.discard(attempt.run);
    const { verdict } = attempt.run;
    const hasFailed = recurs(verdict, sought);
    if (!hasFailed && tally !== rate && !isEvidenceOfAbsence(verdict)) return verdict;
    tally.replays++;
    if (hasFailed) tally.failed++;
    return verdict;
  }

  // One at a time, like those of `replay --times`, with which a fix is compared.
  async function measureRate(): Promise<void> {
    while (rate.replays < times) {
      const verdict = await replayInto(rate, schedule);
      if (verdict === undefined) return;
      for (const { kind, messages } of failuresOf(verdict))
        seen.set(JSON.stringify([kind, messages]), { kind, ...(messages && { messages }) });
      const other = recurrenceIn(verdict, sought)?.kind ?? kind;
      if (other !== kind) otherKinds[other] = (otherKinds[other] ?? 0) + 1;
      progress.show(`measuring: ${rate.failed} of ${rate.replays} failed`);
    }
  }

  /** Takes turns among the probes that have not failed, while the machine has room. */
  async function runProbes(): Promise<void> {
    const running = new Set<Promise<unknown>>();
    while (await replayer.untilRoom(signal)) {
      const wanted = Math.min(times, replaysPerProbe((rate.failed + 2 * estimatedRate) / (rate.replays + 2)));
      const [next] = probes
        .filter(({ tally, started }) => tally.failed === 0 && started < wanted)
        .sort((a, b) => a.started - b.started);
      if (next === undefined && running.size === 0) return;
      if (next === undefined) await Promise.race(running);
      else {
        next.started++;
        const replay = replayInto(next.tally, next.probe.schedule).finally(() => running.delete(replay));
        running.add(replay);
      }
    }
    await Promise.all(running);
  }

  await Promise.all([measureRate(), runProbes()]);
  if (rate.replays === 0) return undefined;
  const needs = probes.map(({ probe, tally }) => needOf(probe, tally, rate));
  const absent = absentFaults(original, schedule);
  const excludable = excludableFaults(original, needs);
  return { rate, cause: { needs, absent, excludable, kind, otherKinds, seen: [...seen.values()] } };
}
