import { existsSync } from 'node:fs';
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { dispatchJobs } from '../../../campaign/execution/dispatch.ts';
import type { FinishedRun } from '../../../campaign/execution/finished-run.ts';
import type { Executor } from '../../../run/jobs/job.ts';
import { summaryIn } from '../../../run/jobs/run-unit.ts';
import { plan } from '../../../run/plan.ts';
import { readVerdictRecord } from '../../../store/layout.ts';
import { files } from '../../../store/names.ts';
import { EnvironmentError } from '../../../support/errors.ts';
import { catchesOf } from '../seeds/catches.ts';
import type { TrialRunner } from './measure.ts';
import type { Trial } from './score.ts';

/** Runs trials on real processes, as many at a time as the executor has slots. Each run is kept in the store. */
export const onProcesses =
  (executor: Executor, signal: AbortSignal): TrialRunner =>
  async (requestOf, { firstSeed = 1, maxSeeds, enough, caught }) => {
    const trials: Trial[] = [];
    while (trials.length < maxSeeds && trials.filter(caught).length < enough && !signal.aborted) {
      const from = firstSeed + trials.length;
      const seeds = Array.from({ length: Math.min(executor.slots, maxSeeds - trials.length) }, (_, i) => from + i);
      const plans = seeds.map((seed) => plan({ ...requestOf(seed), seed }));
      const ended = await dispatchJobs(plans, { executor, signal, onStart: () => undefined, onEnd: () => undefined });
      trials.push(...(await Promise.all(ended.map(trialOf))).sort((a, b) => a.seed - b.seed));
    }
    return trials;
  };

async function trialOf({ plan: { seed }, wallMs, result }: FinishedRun): Promise<Trial> {
  const trial = { seed, wallSeconds: wallMs / 1000 };
  const summary = summaryIn({ result });
  if (summary === undefined) return { ...trial, catches: [] };
  const { dir, infrastructureError } = summary;
  if (infrastructureError !== undefined) throw new EnvironmentError(infrastructureError); // further runs would count as misses
  const verdict = await readVerdictRecord(dir);
  if (!verdict.ok) throw new Error(`${dir}: ${verdict.problem}`);
  if (verdict.record.verdict !== 'violation') return { ...trial, catches: [] };
  const history = join(dir, files.history);
  if (!existsSync(history))
    throw new EnvironmentError(
      `${dir}: the run found a violation, but its history was too large to send through the queue, so it cannot be scored; run the scorecard without --queue`,
    );
  return { ...trial, catches: catchesOf(verdict.record, await readFile(history, 'utf8')) };
}
