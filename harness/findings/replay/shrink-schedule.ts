/** Shrinks the timed replay of a run, and measures the result. */

import { join } from 'node:path';
import { isSchedule } from '../../run/recipe.ts';
import { files } from '../../store/names.ts';
import { writeReproduction } from '../../store/reproduction.ts';
import type { Schedule } from '../../store/schedule/schedule.ts';
import { limitMs as loadMsOf } from '../../store/schedule/times.ts';
import { readSchedule } from '../../store/schedule-file.ts';
import { counted } from '../../support/format.ts';
import { monotonicMs } from '../../support/host.ts';
import type { Choice } from './choose-method.ts';
import { conditionsOf } from './conditions.ts';
import { perMinute } from './describe-rate.ts';
import { measure } from './measure.ts';
import { momentsOfReplay } from './moments.ts';
import { type Best, searchSmaller } from './reduce.ts';
import { bestOf, maxMeasuringShare, type Result, until, type Work } from './shrink-work.ts';
import { shrinkableSchedule } from './shrinkable.ts';
import { formatSize, sizeOf } from './shrunk-run.ts';

/** A replay may be slower than the one that the estimate comes from. */
const slack = 1.1;
/** After one replay that fails, confirming a fix takes a hundred; after three, seven. */
const minMeasuredReplays = 3;

/** The schedule that the search begins with, and when it showed the violation. */
export interface Start {
  readonly schedule: Schedule;
  readonly momentsMs: readonly number[];
}

export async function shrinkSchedule(work: Work, chosen: Choice['chosen'], start: Start): Promise<Result> {
  const { run, sought, endMs, replayer, limitMs, times, signal, progress } = work;
  const searchOver = new AbortController();
  let timer: NodeJS.Timeout | undefined;
  function reserveFor(best: Best | undefined): void {
    const replayMs = (best?.wallMs ?? 0) * slack;
    const reservedMs = Math.min(times * replayMs, Math.max(maxMeasuringShare * limitMs, minMeasuredReplays * replayMs));
    clearTimeout(timer);
    timer = setTimeout(() => searchOver.abort(), Math.max(0, endMs - reservedMs - monotonicMs()));
  }
  // A run that is not shrunk yet needs the time more than its rate does.
  const ifSmaller = (best: Best | undefined): Best | undefined =>
    best && isSchedule(best.subject) && isSmaller(best.subject, run.schedule) ? best : undefined;
  reserveFor(ifSmaller(chosen?.example));
  let size = 'no smaller run yet';
  const search = await searchSmaller({
    parts: shrinkableSchedule(start.schedule),
    alone: chosen?.sampler,
    sought,
    momentsMs: start.momentsMs,
    momentsOf: momentsOfReplay,
    replayer,
    signal: AbortSignal.any([signal, searchOver.signal]),
    onReplay: (count) => progress.show(`shrinking: ${size}, ${counted(count, 'run')}`),
    onBest(best, count) {
      size = formatSize(sizeOf(best.subject));
      progress.log(`shrinking: ${size} after ${counted(count, 'run')}`);
      reserveFor(ifSmaller(best));
    },
  }).finally(() => clearTimeout(timer));
  const best = await bestOf(search, chosen?.example, work);
  if (best === undefined || search.error !== undefined) return { search, run: best };

  // The user replays the stored schedule, which differs a little from the one that the run was given.
  const schedule = readSchedule(join(best.directory, files.schedule));
  const subject = { original: run.schedule, schedule, sought, estimatedRate: search.estimatedRate };
  const measured = await measure(subject, { ...work, signal: until(endMs, signal) });
  if (measured === undefined) return { search, run: best };
  const { rate, seconds, cause } = measured;
  await writeReproduction(best.directory, { version: 2, ...rate, seconds, ...conditionsOf(schedule.request), cause });
  return { search, run: best, rate, cause, perMinute: perMinute({ ...rate, seconds }) };
}

const isSmaller = (one: Schedule, than: Schedule): boolean =>
  loadMsOf(one) < loadMsOf(than) || one.actions.length < than.actions.length;
