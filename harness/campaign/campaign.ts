/**
 * A campaign tests a system with many runs, and gives one verdict. It plans its jobs (`plan.ts`), executes them
 * (`execute.ts`), judges their results (`judge.ts`), and follows up on what they found (`follow-up.ts`).
 */
import { type CiResults, mergeResults, resultsOfError } from '../report/ci/results.ts';
import type { ExitOutcome } from '../support/exit-codes.ts';
import { freshSeed, requireWritable } from '../support/host.ts';
import { onInterrupt } from '../support/interrupt.ts';
import { Execution, prepareMachine } from './execute.ts';
import { investigateSuspects, shrinkFindings } from './follow-up.ts';
import { judgeExecution } from './judge.ts';
import { entryPlannersFor, type PlannedCampaign, planCampaign } from './plan.ts';
import { maxBudgetMs } from './planning/budget.ts';
import { writeCampaignRecord } from './record/record.ts';
import type { Checkpoint } from './resume/checkpoint.ts';
import type { CampaignSettings } from './settings.ts';
import { resultsOf } from './summary/ci-results.ts';
import { type FinishedCampaign, finishCampaign, markFirstFinding } from './summary/finish.ts';

/** Resolves to the final verdict, which is an error if a requested file cannot be written. */
export type Report = (campaign: FinishedCampaign, results: CiResults, verdict: ExitOutcome) => Promise<ExitOutcome>;

/** `openReport` is called before any work, so that it can refuse a file that is not writable. */
export async function runCampaign(settings: CampaignSettings, openReport: () => Report): Promise<ExitOutcome> {
  const { store, machines, terminal } = settings;

  // Plan.
  const { planned, checkpoint } = await planOrResume(settings);
  for (const line of planned.warnings) terminal.warn(line);
  requireWritable(store);
  const report = openReport();

  // Execute.
  const room = await prepareMachine(planned, settings);
  const { signal, done } = onInterrupt();
  await using execution = await Execution.open({ planned, room, checkpoint, settings, interrupt: signal });
  await execution.testKeptFindings();
  await execution.fitToSystem();
  const executed = await execution.runJobs();

  // Judge.
  const { verdict, unproven } = judgeExecution(executed);
  const isStored = executed.infrastructureError === undefined;
  if (!isStored) terminal.log(`faultline: ${executed.infrastructureError}`);

  // Follow up. The page is written before the shrinking too, which can take long.
  let { record } = executed;
  const limitMs = planned.isTimed && settings.duration === undefined ? maxBudgetMs - execution.spentMs : Infinity;
  if (isStored && machines.isLocal && settings.replaysSuspects && !executed.hasStoppedEarly)
    record = await investigateSuspects(record, { store, terminal, jobs: room.jobs, signal, limitMs });
  if (record !== executed.record) await writeCampaignRecord(store, record);
  let finished = await finishCampaign(store, record);
  execution.end(signal.aborted || !isStored || finished.pageError !== undefined);
  if (isStored && settings.shrinking !== undefined) {
    record = await shrinkFindings(record, settings, signal);
    await writeCampaignRecord(store, record);
    finished = await finishCampaign(store, record);
  }
  await markFirstFinding(finished);

  // Report.
  let results = resultsOf(finished, executed.expected);
  if (unproven !== undefined) {
    terminal.log(`faultline: ${unproven}`);
    results = mergeResults([results, resultsOfError(results.title, 'fleet', unproven, checkpoint.startedAt)]);
  }
  return await report(finished, results, verdict).finally(done);
}

/** A resumed campaign is planned again, with the seed that it had chosen. */
async function planOrResume(settings: CampaignSettings): Promise<{ planned: PlannedCampaign; checkpoint: Checkpoint }> {
  const { request, duration, machines } = settings;
  const planners = await entryPlannersFor(request.file);
  const planWith = (seed: number): PlannedCampaign => planCampaign({ ...request, freshSeed: seed }, planners);
  const seed = freshSeed();
  const fresh = planWith(seed);
  const systems = [...new Set(fresh.runs.flatMap(({ plan }) => [plan.request.system, plan.request.workload]))];
  const checkpoint = await machines.openCheckpoint(['campaign', request, ...(duration ? ['for'] : [])], () => systems);
  const { choices } = checkpoint;
  choices.seed ??= seed;
  return { planned: choices.seed === seed ? fresh : planWith(Number(choices.seed)), checkpoint };
}
