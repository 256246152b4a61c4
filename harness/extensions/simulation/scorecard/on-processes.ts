import { existsSync } from 'node:fs';
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { dispatchJobs } from '../../../campaign/execution/dispatch.ts';
import { type FinishedRun, runsOfCluster } from '../../../campaign/execution/finished-run.ts';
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

async function trialOf(run: FinishedRun): Promise<Trial> {
  const catches = (await Promise.all(runsOfCluster(run).map(catchesIn))).flat();
  return { seed: run.plan.seed, wallSeconds: run.wallMs / 1000, catches };
}

async function catchesIn(run: FinishedRun): Promise<Trial['catches']> {
  const summary = summaryIn(run);
  if (summary === undefined) return [];
  const { dir, infrastructureError } = summary;
  if (infrastructureError !== undefined) throw new EnvironmentError(infrastructureError); // further runs would count as misses
  const verdict = await readVerdictRecord(dir);
  if (!verdict.ok) throw new Error(`${dir}: ${verdict.problem}`);
  if (verdict.record.verdict !== 'violation') return [];
  const history = join(dir, files.history);
  if (!existsSync(history))
    throw new EnvironmentError(
      `${dir}: the run found a violation, but its history was too large to send through the queue, so it cannot be scored; run the scorecard without --queue`,
    );
  return catchesOf(verdict.record, await readFile(history, 'utf8'));
}
