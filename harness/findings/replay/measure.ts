/** Measures how often a shrunk run fails, and what it needs, on replays that had no part in choosing it. */

import type { Cause } from '../../store/reproduction.ts';
import type { Schedule } from '../../store/schedule/schedule.ts';
import { counted } from '../../support/format.ts';
import type { Replayer } from './attempts.ts';
import { type Rate, rateOf } from './luck.ts';
import { absentFaults, excludableFaults, needOf, probesOf, replaysPerProbe } from './needs.ts';
import type { Sought } from './same-violation.ts';
import { Sampler } from './sampler.ts';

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
  /** The measurement ends early with this many failures. */
  readonly enoughFailures?: number | undefined;
  readonly signal: AbortSignal;
  readonly progress: { show(line: string): void; log(line: string): void };
}

/** Undefined if no replay finished. */
export async function measure(
  { original, schedule, sought, estimatedRate }: Subject,
  { replayer, times, enoughFailures = times, signal, progress }: MeasureOptions,
): Promise<{ readonly rate: Rate; readonly seconds: number; readonly cause: Cause } | undefined> {
  if (signal.aborted) return undefined;
  progress.log(`measuring how often it fails, with up to ${counted(times, 'fresh replay')}, and which faults it needs`);
  const own = new Sampler(schedule, { replayer, sought });
  const probes = probesOf(schedule).map((probe) => ({
    probe,
    sampler: new Sampler(probe.schedule, { replayer, sought, needsEvidence: true }),
  }));
  const logError = (why: string | undefined): void => {
    if (why !== undefined) progress.log(`a replay could not be run: ${why}`);
  };

  function isMeasured({ failed, replays }: Rate): boolean {
    progress.show(`measuring: ${failed} of ${replays} failed`);
    return replays >= times || failed >= enoughFailures;
  }

  /** Takes turns among the probes that have not failed, while the machine has room. */
  async function runProbes(): Promise<void> {
    const running = new Set<Promise<unknown>>();
    while (await replayer.untilRoom(signal)) {
      const wanted = Math.min(times, replaysPerProbe((own.failed + 2 * estimatedRate) / (own.replays + 2)));
      const [next] = probes
        .map(({ sampler }) => sampler)
        .filter(({ failed, started }) => failed === 0 && started < wanted)
        .sort((a, b) => a.started - b.started);
      if (next === undefined && running.size === 0) return;
      if (next === undefined) await Promise.race(running);
      else {
        const replay = next
          .next(signal)
          .then((attempt) => logError(attempt.outcome === 'error' ? attempt.why : undefined))
          .finally(() => running.delete(replay));
        running.add(replay);
      }
    }
    await Promise.all(running);
  }

  // The rate is measured one replay at a time, like that of `replay --times`, with which a fix is compared.
  await Promise.all([own.until(isMeasured, signal).then(logError), runProbes()]);
  if (own.replays === 0) return undefined;
  const rate = rateOf(own);
  const needs = probes.map(({ probe, sampler }) => needOf(probe, rateOf(sampler), rate));
  const absent = absentFaults(original, schedule);
  const excludable = excludableFaults(original, needs);
  const { otherKinds, seen, recurrence } = own;
  return {
    rate,
    seconds: recurrence.seconds,
    cause: { needs, absent, excludable, kind: sought.kind, otherKinds, seen },
  };
}
