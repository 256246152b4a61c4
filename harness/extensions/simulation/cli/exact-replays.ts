/** The part of `faultline replay` that relies on the determinism of simulated runs. */
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import type { Args } from '../../../cli/command.ts';
import type { ExactReplays } from '../../../cli/exact-replayer.ts';
import { plan } from '../../../run/plan.ts';
import { readVerdictRecord } from '../../../store/layout.ts';
import { files } from '../../../store/names.ts';
import { endOf, summarise } from '../../../store/run-summary.ts';
import type { Schedule } from '../../../store/schedule/schedule.ts';
import { withoutProgressTest } from '../../../store/schedule/times.ts';
import { EnvironmentError, UsageError } from '../../../support/errors.ts';
import type { ExitOutcome } from '../../../support/exit-codes.ts';
import { threadProgram } from '../api/thread-program.ts';
import { withObservedLeaders } from '../seeds/observed-leaders.ts';
import { historyDigest, simulatedRun } from '../seeds/one-run.ts';
import { shrinkSeed } from '../seeds/shrink-seed.ts';
import { Simulators, threadProgramFor } from '../seeds/simulators.ts';
import { warnIgnoredForSeeds } from './ignored-settings.ts';
import { seedRequests } from './simulate.ts';

export const exactReplays: ExactReplays = {
  scheduleOfSeed,
  withObservedLeaders,
  async replay(schedule, options) {
    const { directory, times, signal } = options;
    const shown = await options.runAndStore(schedule);
    if (directory !== undefined && shown.verdict.verdict !== 'violation') {
      const asRecorded = await withRecordedViolation(schedule, directory, signal);
      if (asRecorded !== undefined) return exactReplays.replay(asRecorded, options);
    }
    const verdicts: ExitOutcome[] = [endOf(summarise(shown))];
    const history = await readFile(join(shown.directory, files.history), 'utf8');
    let identical = true;
    while (verdicts.length < times && !signal.aborted) {
      const next = await simulatedRun(schedule.request, { schedule, signal });
      if (signal.aborted) break;
      verdicts.push(next.verdict.verdict);
      identical &&= next.history === history;
    }
    return { verdicts, shown, identical, digest: historyDigest(history) };
  },
  async shrink(recorded, { threads, ...options }) {
    const { request } = recorded;
    await using runner = new Simulators(threads, threadProgramFor(request.system, threads, threadProgram));
    return await shrinkSeed(request, { ...options, recorded, runner });
  },
};

async function scheduleOfSeed(seed: number, args: Args): Promise<Schedule> {
  const request = seedRequests(args)(seed);
  warnIgnoredForSeeds(args, plan(request));
  const { schedule, verdict, infrastructureError } = await simulatedRun(request);
  if (schedule === undefined && infrastructureError !== undefined) throw new EnvironmentError(infrastructureError);
  if (schedule === undefined) throw new UsageError(`seed ${seed} produced no schedule: ${verdict.why}`);
  return schedule;
}

/**
 * A replay generates the operations of the progress test again, and may get other ones than the version that stored a
 * violation. Resolves to the schedule that plays the recorded ones instead, if they show a violation.
 */
async function withRecordedViolation(
  schedule: Schedule,
  directory: string,
  signal: AbortSignal,
): Promise<Schedule | undefined> {
  if (!schedule.progressTest || signal.aborted) return undefined;
  const stored = await readVerdictRecord(directory);
  if (!stored.ok || stored.record.verdict !== 'violation') return undefined;
  const asRecorded = withoutProgressTest(schedule);
  const { verdict } = await simulatedRun(asRecorded.request, { schedule: asRecorded, signal });
  return verdict.verdict === 'violation' ? asRecorded : undefined;
}
