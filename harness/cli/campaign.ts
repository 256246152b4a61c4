import { resolve } from 'node:path';
import { type FinishedRun, runCampaign } from '../campaign/execution/dispatch.ts';
import { mergeResults, resultsOfError } from '../report/ci/results.ts';
import { finishCampaign, markFirstFinding } from '../campaign/summary/finish.ts';
import { campaignRun, prunedIfPass } from '../campaign/record/entry.ts';
import { describePace } from '../campaign/pace/describe.ts';
import { overheadMsOf } from '../campaign/pace/estimate.ts';
import { measurePace, needsTrial } from '../campaign/pace/measure-pace.ts';
import { maxRunsAt, type Pace } from '../campaign/pace/pace.ts';
import { maxPacedRuns, Pacer } from '../run/jobs/pacing.ts';
import { type PlannedCampaign, type PlannedRun, planAtPace, planCampaign } from '../campaign/plan.ts';
import {
  doubtsOfFinished,
  progressOf,
  reasonOf,
  showTrialProgress,
  silentProgress,
  verdictOf,
} from '../campaign/execution/progress.ts';
import { writeCampaignRecord } from '../campaign/record/record.ts';
import { CampaignRecordWriter } from '../campaign/record/record-writer.ts';
import { resultsOf, verdictOfCampaign } from '../campaign/summary/ci-results.ts';
import { withoutBlindFaults } from '../campaign/planning/scope.ts';
import { formatCampaign } from '../campaign/summary/summary.ts';
import { TimedRuns } from '../campaign/planning/timed-runs.ts';
import { byReason, describeUntested } from '../campaign/summary/untested.ts';
import type { OnWait } from '../run/jobs/child-run.ts';
import { configInUse } from '../config/in-use.ts';
import { environmentNamed } from '../environments/catalogue.ts';
import { describeNetwork } from '../environments/cluster/network-choice.ts';
import type { JobPlan } from '../extensions/web-apps/jobs/jobs.ts';
import type { Wait } from '../run/attempts/waits.ts';
import type { RunPlan } from '../run/plan.ts';
import { isSuspect } from '../store/doubts.ts';
import { defined } from '../support/defined.ts';
import { type ExitOutcome, exitCodes, mostSevere } from '../support/exit-codes.ts';
import { freshSeed, monotonicMs, now, requireWritable } from '../support/host.ts';
import { onInterrupt } from '../support/interrupt.ts';
import { oneLine, printable, wantsColour } from '../support/terminal.ts';
import { durationMs } from '../support/units.ts';
import { KeptInCampaign } from '../campaign/execution/kept-findings.ts';
import { campaignOptions, runSettings, toleratedShareIn } from './campaign-options.ts';
import { printPlan } from './campaign-plan.ts';
import { shrinkFindings } from './campaign-shrink.ts';
import { investigateSuspects } from '../campaign/follow-up.ts';
import { CiReporter } from './ci-reporter.ts';
import { type Command, flag, logToStderr, number, requiredText, text, warn, warnIgnored } from './command.ts';
import { endExecution, openCheckpoint, openResumable, queueUrl } from './execution.ts';
import { parallelRuns } from './parallel-runs.ts';
import { shrinkTimeOf } from './replay-shrink.ts';

/**
 * `faultline campaign [FILE]`: executes a search or a matrix of runs concurrently, then summarises the failures in the terminal and
 * on a page.
 */
export const campaign: Command = {
  options: campaignOptions,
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
      settings: runSettings(args),
      matrix: flag(args, 'matrix') || undefined,
    };
    const duration = text(args, 'for');
    const forMs = duration === undefined ? undefined : durationMs(duration, '--for');
    const shrinkMs = flag(args, 'shrink') ? shrinkTimeOf(args) : undefined;
    if (shrinkMs === undefined) warnIgnored(args, ['shrink-time'], 'it applies only with --shrink');
    const tolerance = toleratedShareIn(args);
    const seed = freshSeed();
    const fresh = planCampaign({ ...request, freshSeed: seed });
    const json = flag(args, 'json');
    if (flag(args, 'plan')) {
      printPlan(fresh, json, fresh.scope !== undefined && needsTrial(request));
      return exitCodes.pass;
    }
    const systemsOf = (): string[] => [
      ...new Set(fresh.runs.flatMap(({ plan }) => [plan.request.system, plan.request.workload])),
    ];
    const checkpoint = await openCheckpoint(
      args,
      ['campaign', request, ...(duration === undefined ? [] : ['for'])],
      systemsOf,
    );
    const { choices, startedAt } = checkpoint;
    choices.seed ??= seed;
    const chosen = { ...request, freshSeed: Number(choices.seed) };
    const unfitted = choices.seed === seed ? fresh : planCampaign(chosen);
    const timedRunsOf = (planned: PlannedCampaign): TimedRuns | undefined =>
      forMs === undefined ? undefined : new TimedRuns(planned, forMs, checkpoint);
    const { warnings, command, sharding, scope } = unfitted;
    const beginning = {
      command: duration === undefined ? command : [...command, '--for', duration],
      ...(scope && { scope }),
      ...tolerance,
      ...(timedRunsOf(unfitted)?.recordFields() ?? { planned: unfitted.planned, ...(sharding && { sharding }) }),
    };
    for (const line of warnings) warn(line);
    const clusters = unfitted.runs.map(({ plan }) => plan);
    const store = resolve(requiredText(args, 'store'));
    requireWritable(store);
    const ci = new CiReporter(args);
    const isLocal = queueUrl(args) === undefined;
    if (isLocal) await prepareEnvironments(clusters);
    for (const line of isLocal ? await networksOf(clusters) : []) if (!json) logToStderr(`network: ${line}`);
    const maxPaced = maxPacedRuns(isLocal ? await coresOfNodes(clusters) : undefined);
    const maxActive = ({ jobs }: PlannedRun): number => (jobs === 'auto' ? maxPaced : jobs);
    const local = { jobs: parallelRuns(args, Math.max(1, ...new Set(unfitted.runs.map(maxActive))), clusters) };
    await using kept = new KeptInCampaign(args, { store, plans: clusters, sharding, ...local });
    const interrupt = onInterrupt();
    const writer = await CampaignRecordWriter.begin(store, { startedAt, ...beginning }, choices.id?.toString());
    choices.id = writer.id;
    const usesPlannedJobs = isLocal && args.jobs === undefined;
    const found = new AbortController();
    const signal = AbortSignal.any([interrupt.signal, found.signal]);
    const waits = new Map<string, Wait | undefined>();
    const onWait: OnWait = (unit, wait) => waits.set(unit.isTrial ? 'trial' : JSON.stringify(unit.request), wait);
    await using executor = await openResumable(args, checkpoint, { ...local, onWait }, signal);

    const stopsEarly = flag(args, 'stop-on-violation');
    const keptResults = await kept.test(signal);
    if (keptResults.length > 0) writer.update({ planned: writer.record.planned, kept: keptResults });
    if (stopsEarly && keptResults.some(({ verdict }) => verdict === 'violation')) found.abort();

    const isMeasured = scope !== undefined && needsTrial(request) && !found.signal.aborted;
    if (isMeasured && !json) logToStderr('measuring the system; a slow start or failover can take minutes');
    // Trials come before the planned runs.
    let trialPlace = 0;
    let hasTrialFailed = false;
    const onFinding = async (trial: FinishedRun): Promise<void> => {
      const run = await kept.triage(trial, signal);
      // A trial need not have the coverage of a run.
      if (verdictOf(run) === 'violation' || doubtsOfFinished(run).some(isSuspect))
        writer.add({ ...(await campaignRun(store, writer.id, run)), place: --trialPlace });
      if (json) process.stdout.write(`${printable(JSON.stringify(jsonOf(run)))}\n`);
      else logToStderr(oneLine(`[trial] ${verdictOf(run)}  ${reasonOf(run)}`));
      hasTrialFailed ||= verdictOf(run) === 'violation';
    };
    const trialStartMs = monotonicMs();
    const measure = async (): Promise<Pace> => {
      using _ = json ? undefined : showTrialProgress(() => waits.get('trial'));
      return await measurePace(request, { executor, signal, campaign: writer.id, onFinding });
    };
    const pace = isMeasured ? await measure() : undefined;
    if (pace?.base.whyProxies !== undefined && !json)
      logToStderr(`network: ${describeNetwork({ name: 'proxies', why: pace.base.whyProxies })}`);
    if (scope !== undefined && pace?.base.blind?.length) {
      const narrowed = withoutBlindFaults(scope, pace.base.blind);
      writer.update({ planned: writer.record.planned, scope: narrowed });
      for (const one of byReason(narrowed.blind ?? [])) warn(oneLine(`left untested: ${describeUntested(one)}`));
    }
    const whole = pace === undefined ? unfitted : planAtPace(chosen, pace);
    const { runs } = whole;
    const timed = timedRunsOf(whole);
    const maxFast = pace === undefined ? Infinity : maxRunsAt(pace);
    const jobs = usesPlannedJobs ? Math.min(maxFast, local.jobs) : executor.slots;
    if (pace !== undefined && !json && !signal.aborted)
      logToStderr(describePace(pace, runs, { jobs, spentMs: monotonicMs() - trialStartMs, forMs: timed?.leftMs() }));

    const plans = runs.map(({ plan }) => plan);
    const pacer = new Pacer();
    const forecast = {
      leftMs: timed?.leftMs,
      measured: pace && { overheadMsOf: (plan: RunPlan) => overheadMsOf(plan, pace), jobs },
      waitOf: (plan: JobPlan) => waits.get(JSON.stringify(plan.request)),
    };
    const progress = json ? silentProgress : progressOf(plans, forecast);
    const runsByPlan = new Map(runs.map((run) => [run.plan, run]));
    const planned = (plan: JobPlan): PlannedRun => defined(runsByPlan.get(plan), 'every run was planned');
    const more = (): JobPlan | undefined => {
      const run = timed?.next();
      if (run !== undefined) runsByPlan.set(run.plan, run);
      return run?.plan;
    };
    // The runs that `--stop-on-violation` cuts short have no result.
    const cutShort = new Set<FinishedRun>();
    // In order, because a run may replace an earlier one.
    let writing = Promise.resolve();
    let doubt: string | undefined;
    // A trial has one kill, so its finding may rarely recur. The first run gets its chance to show it better.
    let firstPlan: JobPlan | undefined;
    const all = await runCampaign(timed === undefined ? plans : [], {
      more,
      admit: timed && (() => timed.admit()),
      executor,
      id: writer.id,
      // An accepted violation must not end a run.
      stopOnViolation: stopsEarly && !kept.hasAccepted,
      triage: (run) => kept.triage(run, signal),
      signal,
      ...(usesPlannedJobs && {
        maxActive: (plan) => Math.min(maxFast, maxActive(planned(plan))),
        hasRoom: async (active, plan, runMs) => planned(plan).jobs !== 'auto' || pacer.hasRoom(active, runMs),
      }),
      // A queue takes thousands of jobs, and all of them would have to finish.
      ...(timed && !isLocal && { maxActive: () => executor.slots + 2 }),
      onStart: (plan) => {
        firstPlan ??= plan;
        if (timed !== undefined) writer.update(timed.recordFields());
        progress.start(plan);
      },
      // A worker executes the jobs of other commands too, so no run is alone there.
      onOverload: isLocal ? progress.overload : undefined,
      onDoubt: (why) => {
        doubt = why;
      },
      onEnd: (run, replaces) => {
        if (found.signal.aborted && verdictOf(run) !== 'violation' && !doubtsOfFinished(run).some(isSuspect)) {
          cutShort.add(run);
          return progress.drop(run);
        }
        if (stopsEarly && (verdictOf(run) === 'violation' || (hasTrialFailed && run.plan === firstPlan))) found.abort();
        waits.delete(JSON.stringify(run.plan.request));
        progress.end(run, replaces);
        const { place, repetition } = planned(run.plan);
        writing = writing.then(async () => {
          const entry = await campaignRun(store, writer.id, run);
          writer.add({ ...(flag(args, 'prune-passes') ? await prunedIfPass(store, entry) : entry), place, repetition });
        });
        if (json) process.stdout.write(`${printable(JSON.stringify(jsonOf(run)))}\n`);
      },
    });
    await writing;
    const ended = all.filter((run) => !cutShort.has(run));
    const expected = found.signal.aborted ? ended.map(({ plan }) => planned(plan)) : (timed?.expectedAtEnd() ?? runs);
    writer.update(timed?.recordFields(expected) ?? { planned: expected.length });
    const { record: written, infrastructureError } = await writer.end(now());
    if (infrastructureError !== undefined) logToStderr(`faultline: ${infrastructureError}`);
    let record = written;
    if (isLocal && infrastructureError === undefined && args.shrink !== false && !found.signal.aborted)
      record = await investigateSuspects(record, { store, ...local, signal: interrupt.signal, notify: logToStderr });
    if (record !== written) await writeCampaignRecord(store, record);
    let done = await finishCampaign(store, record);
    const isUnsaved = (infrastructureError ?? done.pageError) !== undefined;
    endExecution(checkpoint, executor, interrupt.signal.aborted || isUnsaved);
    if (shrinkMs !== undefined && infrastructureError === undefined) {
      const onResult = (result: object, original: string): void => {
        if (json) process.stdout.write(`${printable(JSON.stringify({ original, ...result }))}\n`);
      };
      const shrunk = await shrinkFindings(
        record,
        { store, limitMs: shrinkMs, signal: interrupt.signal, onResult },
        args,
      );
      await writeCampaignRecord(store, shrunk);
      done = await finishCampaign(store, shrunk);
    }
    const missing: ExitOutcome[] = ended.length < expected.length ? ['undecided'] : [];
    const results = resultsOf(done, expected);
    await markFirstFinding(done);
    const outcomes = [verdictOfCampaign(record), ...missing];
    // Any other outcome already shows that the campaign did not pass.
    const unproven = outcomes.every((one) => one === 'pass') ? doubt : undefined;
    if (unproven !== undefined) logToStderr(`faultline: ${unproven}`);
    const ciOutcome = await ci.report(
      unproven === undefined
        ? results
        : mergeResults([results, resultsOfError(results.title, 'fleet', unproven, startedAt)]),
      'run',
    );
    interrupt.done();
    const errors: ExitOutcome[] = (infrastructureError ?? unproven) === undefined ? [] : ['error'];
    const verdict = mostSevere([...outcomes, ...errors, ciOutcome]);
    const isDefault = (text(args, 'file') ?? text(args, 'system') ?? configInUse().campaign) === undefined;
    const next = isDefault && verdict === 'pass' ? sampleOfViolation : undefined;
    const format = { colour: wantsColour(process.stdout), verdict, next, details: flag(args, 'details') };
    if (!json) process.stdout.write(formatCampaign(done, format));
    return exitCodes[verdict];
  },
};

async function coresOfNodes(plans: readonly JobPlan[]): Promise<number> {
  const names = [...new Set(plans.map(({ environment }) => environment))];
  return Math.min(...(await Promise.all(names.map((name) => environmentNamed(name).cores?.() ?? Infinity))));
}

async function prepareEnvironments(plans: readonly JobPlan[]): Promise<void> {
  const distinct = new Map(plans.map((plan) => [`${plan.environment} ${plan.system.name}`, plan]));
  for (const plan of distinct.values()) await environmentNamed(plan.environment).prepare?.(plan, logToStderr);
}

async function networksOf(plans: readonly JobPlan[]): Promise<Set<string>> {
  const lines = new Set<string>();
  for (const plan of plans) {
    const network = 'races' in plan ? undefined : await environmentNamed(plan.environment).expectedNetwork?.(plan);
    if (network !== undefined) lines.add(describeNetwork(network));
  }
  return lines;
}

const jsonOf = (run: FinishedRun): object => {
  const { plan, result, firstAttempt, triage } = run;
  if (result.kind === 'races')
    return { ...result.record.results[0], system: plan.system.name, nemesis: plan.nemesis, dir: result.dir };
  return result.kind === 'summary'
    ? { ...result.summary, firstAttempt, accepted: triage?.accepted, whyNew: triage?.newFinding?.why }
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

/** Shows new users how to produce a violation. */
const sampleOfViolation = 'npx faultline run --system raft-kv --bug stale-follower-read';
