import { resolve } from 'node:path';
import type { Argv } from 'yargs';
import { type FinishedRun, runCampaign } from '../campaign/campaign.ts';
import { mergeResults, resultsOfError } from '../campaign/ci/results.ts';
import { finishCampaign } from '../campaign/finish.ts';
import { campaignRun } from '../campaign/finished-run.ts';
import { hasIdleCpu, maxPacedRuns } from '../campaign/pacing.ts';
import { planCampaign } from '../campaign/planning.ts';
import { progressOf, reasonOf, silentProgress, verdictOf } from '../campaign/progress.ts';
import type { JobPlan } from '../campaign/races/jobs.ts';
import { CampaignRecordWriter } from '../campaign/record-writer.ts';
import { resultsOf } from '../campaign/results.ts';
import { formatCampaign } from '../campaign/summary.ts';
import { configInUse } from '../config/in-use.ts';
import { environmentNamed } from '../environments/catalogue.ts';
import { defined } from '../support/defined.ts';
import { type ExitOutcome, exitCodes, mostSevere } from '../support/exit-codes.ts';
import { freshSeed, now, requireWritable } from '../support/host.ts';
import { onInterrupt } from '../support/interrupt.ts';
import { printable, wantsColour } from '../support/terminal.ts';
import { CiReporter, ciOptions } from './ci-reporter.ts';
import { type Command, flag, logToStderr, number, requiredText, text, warn } from './command.ts';
import { endExecution, executionOptions, openCheckpoint, openResumable, queueUrl } from './execution.ts';
import { parallelRuns } from './parallel-runs.ts';
import { progressWithinOption, requestTimeoutOption } from './run-options.ts';
import { storeOption } from './store-option.ts';

/**
 * `faultline campaign [FILE]`: executes a matrix of runs concurrently, then summarises the failures in the terminal and
 * on a page.
 */
export const campaign: Command = {
  options: (argv: Argv) =>
    executionOptions(ciOptions(storeOption(argv)))
      .positional('file', {
        type: 'string',
        describe: 'a campaign file; docs/guide/runs-and-campaigns.md has an example',
      })
      .option('system', { type: 'string', describe: 'system to test; overrides the campaign file; default: raft-kv' })
      .option('environment', { type: 'string', describe: 'where nodes run; overrides the campaign file' })
      .option('isolation', {
        type: 'string',
        describe: 'isolation level to check; overrides the campaign file',
      })
      .option('request-timeout', requestTimeoutOption)
      .option('progress-within', progressWithinOption)
      .option('jobs', {
        type: 'number',
        describe: 'number of parallel runs, but one on an existing cluster; default: as many as the CPUs have time for',
      })
      .option('seed', { type: 'number', describe: 'seed of the first run; each later run adds 1' })
      .option('shard', { type: 'string', describe: 'run one shard of the campaign: 2/5 is the second of five' })
      .option('json', { type: 'boolean', describe: 'print one JSON object per run' }),
  async run(args) {
    const request = {
      file: text(args, 'file'),
      shard: text(args, 'shard'),
      system: text(args, 'system'),
      environment: text(args, 'environment'),
      isolation: text(args, 'isolation'),
      requestTimeout: text(args, 'request-timeout'),
      progressWithin: text(args, 'progress-within'),
      seed: number(args, 'seed'),
    };
    const seed = freshSeed();
    const fresh = planCampaign({ ...request, freshSeed: seed });
    const systemsOf = (): string[] => [
      ...new Set(fresh.runs.flatMap(({ plan }) => [plan.request.system, plan.request.workload])),
    ];
    const checkpoint = await openCheckpoint(args, ['campaign', request], systemsOf);
    const { choices, startedAt } = checkpoint;
    choices.seed ??= seed;
    const { runs, jobs, warnings, ...beginning } =
      choices.seed === seed ? fresh : planCampaign({ ...request, freshSeed: Number(choices.seed) });
    for (const line of warnings) warn(line);
    const plans = runs.map(({ plan }) => plan);
    const store = resolve(requiredText(args, 'store'));
    requireWritable(store);
    const ci = new CiReporter(args);
    const isLocal = queueUrl(args) === undefined;
    if (isLocal) await prepareEnvironments(plans);
    const json = flag(args, 'json');
    const interrupt = onInterrupt();
    const progress = json ? silentProgress : progressOf(plans);
    const writer = await CampaignRecordWriter.begin(store, { startedAt, ...beginning }, choices.id?.toString());
    choices.id = writer.id;
    const local = { jobs: parallelRuns(args, jobs === 'auto' ? maxPacedRuns() : jobs, plans) };
    const isPaced = isLocal && jobs === 'auto' && args.jobs === undefined;
    await using executor = await openResumable(args, checkpoint, local, interrupt.signal);
    // In order, because a run may replace an earlier one.
    let writing = Promise.resolve();
    let doubt: string | undefined;
    const ended = await runCampaign(plans, {
      executor,
      id: writer.id,
      signal: interrupt.signal,
      hasRoom: isPaced ? hasIdleCpu : undefined,
      onStart: progress.start,
      // A worker executes the jobs of other commands too, so no run is alone there.
      onOverload: isLocal ? progress.overload : undefined,
      onDoubt: (why) => {
        doubt = why;
      },
      onEnd: (run, replaces) => {
        progress.end(run, replaces);
        const { place, repetition } = defined(
          runs.find(({ plan }) => plan === run.plan),
          'a finished run is one of the planned runs',
        );
        writing = writing.then(async () =>
          writer.add({ ...(await campaignRun(store, writer.id, run)), place, repetition }),
        );
        if (json) process.stdout.write(`${printable(JSON.stringify(jsonOf(run)))}\n`);
      },
    });
    await writing;
    const { record, infrastructureError } = await writer.end(now());
    if (infrastructureError !== undefined) logToStderr(`faultline: ${infrastructureError}`);
    const done = await finishCampaign(store, record);
    endExecution(checkpoint, executor, interrupt.signal.aborted);
    const missing: ExitOutcome[] = ended.length < plans.length ? ['undecided'] : [];
    const results = resultsOf(done.record, done.overview, runs);
    // Any other outcome already shows that the campaign did not pass.
    const unproven = [...ended.map(verdictOf), ...missing].every((one) => one === 'pass') ? doubt : undefined;
    if (unproven !== undefined) logToStderr(`faultline: ${unproven}`);
    const ciOutcome = await ci.report(
      unproven === undefined
        ? results
        : mergeResults([results, resultsOfError(results.title, 'fleet', unproven, startedAt)]),
      'run',
    );
    interrupt.done();
    const errors: ExitOutcome[] = (infrastructureError ?? unproven) === undefined ? [] : ['error'];
    const verdict = mostSevere([...ended.map(verdictOf), ...missing, ...errors, ciOutcome]);
    const isDefault = text(args, 'file') === undefined && configInUse().campaign === undefined;
    const advice = isDefault && done.overview.groups.length === 0 ? sampleOfViolation : [];
    if (!json) process.stdout.write(formatCampaign(done, { colour: wantsColour(process.stdout), verdict, advice }));
    return exitCodes[verdict];
  },
};

async function prepareEnvironments(plans: readonly JobPlan[]): Promise<void> {
  const distinct = new Map(plans.map((plan) => [`${plan.environment} ${plan.system.name}`, plan]));
  for (const plan of distinct.values()) await environmentNamed(plan.environment).prepare?.(plan, logToStderr);
}

const jsonOf = (run: FinishedRun): object => {
  const { plan, result, firstAttempt } = run;
  if (result.kind === 'races')
    return { ...result.record.results[0], system: plan.system.name, nemesis: plan.nemesis, dir: result.dir };
  return result.kind === 'summary'
    ? { ...result.summary, firstAttempt }
    : {
        verdict: verdictOf(run),
        why: reasonOf(run),
        system: plan.system.name,
        workload: plan.workload.name,
        nemesis: plan.nemesis,
        seed: plan.seed,
        firstAttempt,
      };
};

/** Shows new users how to produce a violation. The README starts with the same command. */
const sampleOfViolation = [
  'See a violation:',
  'npx faultline run --system raft-kv --bug stale-follower-read --rate 100 --time-limit 5s',
];
