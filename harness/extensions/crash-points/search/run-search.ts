/** Executes a crash search as a campaign that grows while it runs. */

import { type DispatchOptions, dispatchJobs } from '../../../campaign/execution/dispatch.ts';
import type { FinishedRun } from '../../../campaign/execution/finished-run.ts';
import type { Progress, Tally } from '../../../campaign/execution/progress.ts';
import { campaignRun } from '../../../campaign/record/entry.ts';
import type { CampaignRecordWriter } from '../../../campaign/record/record-writer.ts';
import type { RunRequest } from '../../../config/request.ts';
import { summaryIn } from '../../../run/jobs/run-unit.ts';
import { plan, type RunPlan } from '../../../run/plan.ts';
import type { RunSummary } from '../../../store/run-summary.ts';
import type { CrashRun } from '../../../store/search-record.ts';
import { defined } from '../../../support/defined.ts';
import { durationMs } from '../../../support/units.ts';
import { pointOf } from '../run/crash-plan.ts';
import type { CrashSearch, SearchJob, SearchRun } from './choose-runs.ts';
import { SearchTally } from './tally.ts';

export interface SearchOptions extends Pick<DispatchOptions, 'executor' | 'signal' | 'hasRoom'> {
  readonly store: string;
  readonly writer: CampaignRecordWriter;
  progressOf(tally: Tally): Progress;
}

export async function runSearch(search: CrashSearch, options: SearchOptions): Promise<void> {
  const { store, writer, executor, signal, hasRoom } = options;
  const tally = new SearchTally();
  const progress = options.progressOf(tally);
  const done: SearchRun[] = [];
  let doubt: string | undefined;
  let common: RunPlan | undefined;
  while (!signal.aborted) {
    const jobs = search.next(done);
    const first = done.length;
    writer.update({ planned: first + jobs.length, crash: { ...search.record, ...(doubt && { obstacle: doubt }) } });
    if (jobs.length === 0) return;
    const plans = jobs.map(({ request }) => {
      common ??= plan(request);
      return planOfTest(common, request);
    });
    tally.add(plans);
    const add = async (finished: FinishedRun): Promise<void> => {
      const index = (plans as readonly unknown[]).indexOf(finished.plan);
      const job = defined(jobs[index], 'a finished run belongs to the current batch');
      const summary = summaryIn(finished);
      const entry = await campaignRun(store, writer.id, finished);
      const run = { ...entry, place: first + index, repetition: job.attempt, crash: crashRunOf(job, summary) };
      done[run.place] = { run, summary };
      tally.expect(search.expectedAfter({ run, summary }));
      writer.add(run);
    };
    // In order, because a run may replace an earlier one.
    let writing = Promise.resolve();
    await dispatchJobs(plans, {
      executor,
      signal,
      hasRoom,
      id: writer.id,
      onStart: progress.start,
      onDoubt: (why) => {
        doubt = why;
      },
      onEnd: (finished, replaces) => {
        progress.end(finished, replaces);
        writing = writing.then(() => add(finished));
      },
    });
    await writing;
  }
}

/** The runs of a search differ only in these fields. Loading the system for each would delay the whole batch. */
const planOfTest = (common: RunPlan, request: RunRequest): RunPlan => ({
  ...common,
  request,
  nemesis: request.nemesis,
  seed: request.seed,
  timeLimitMs: durationMs(request.timeLimit, '--time-limit'),
});

function crashRunOf({ request, test }: SearchJob, summary: RunSummary | undefined): CrashRun {
  const { isMissed, failure, crashes = [] } = summary?.crash ?? {};
  return {
    at: pointOf(request),
    test,
    ...(isMissed && { isMissed }),
    ...(summary?.diagnosis?.crashTrace && { followsCrash: true }),
    ...(summary?.diagnosis?.followsRecovery && { followsRecovery: true }),
    ...(failure && { error: failure.error || (failure.symptom ?? failure.why) }),
    ...(crashes.some(({ weakerThanExt4 }) => weakerThanExt4) && { weakerThanExt4: true }),
  };
}
