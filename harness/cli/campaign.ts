/** `faultline campaign [FILE]`: turns the flags into the settings of a campaign, and prints its plan or its summary. */
import { resolve } from 'node:path';
import { type Report, runCampaign } from '../campaign/campaign.ts';
import { needsTrial } from '../campaign/pace/measure-pace.ts';
import { entryPlannersFor, planCampaign } from '../campaign/plan.ts';
import { commandOfJob } from '../campaign/planning/job-plan.ts';
import type { CampaignRecord } from '../campaign/record/record.ts';
import type { CampaignSettings, Machines, Shrinking } from '../campaign/settings.ts';
import { formatCampaign, jsonOfSummary } from '../campaign/summary/summary.ts';
import { configInUse } from '../config/in-use.ts';
import { environments } from '../environments/catalogue.ts';
import { defaults } from '../run/plan.ts';
import { exitCodes, mostSevere } from '../support/exit-codes.ts';
import { counted, shellCommand } from '../support/format.ts';
import { freshSeed } from '../support/host.ts';
import { printable, wantsColour } from '../support/terminal.ts';
import { durationMs } from '../support/units.ts';
import { campaignOptions, runSettings, toleratedShareIn } from './campaign-options.ts';
import { CiReporter } from './ci-reporter.ts';
import {
  type Args,
  type Command,
  flag,
  logToStderr,
  number,
  requiredText,
  text,
  warn,
  warnIgnored,
} from './command.ts';
import { endExecution, openCheckpoint, openResumable, remoteExecution } from './execution.ts';
import { keptSettings } from './kept-options.ts';
import { parallelRuns } from './parallel-runs.ts';
import { shrinkDefaults, shrinkRun, shrinkTimeOf } from './replay-shrink.ts';
import { resolveSchedule } from './resolve-schedule.ts';

export const campaign: Command = {
  options: campaignOptions,
  async run(args) {
    const settings = settingsIn(args);
    if (!flag(args, 'plan')) return exitCodes[await runCampaign(settings, () => reportFor(args))];
    await printPlan(settings);
    return exitCodes.pass;
  },
};

const print = (line: string): void => void process.stdout.write(`${printable(line)}\n`);

function settingsIn(args: Args): CampaignSettings {
  const store = resolve(requiredText(args, 'store'));
  const duration = text(args, 'for');
  return {
    request: {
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
    },
    store,
    duration: duration === undefined ? undefined : { text: duration, ms: durationMs(duration, '--for') },
    shrinking: shrinkingIn(args, store),
    tolerance: toleratedShareIn(args),
    stopsOnViolation: flag(args, 'stop-on-violation'),
    prunesPasses: flag(args, 'prune-passes'),
    replaysSuspects: args.shrink !== false,
    kept: { areTested: args.kept !== false, acceptFile: text(args, 'accept-file'), withSettings: keptSettings(args) },
    machines: machinesIn(args),
    terminal: {
      printJson: flag(args, 'json') ? (result) => print(JSON.stringify(result)) : undefined,
      log: logToStderr,
      warn,
    },
  };
}

function shrinkingIn(args: Args, store: string): Shrinking | undefined {
  if (!flag(args, 'shrink')) {
    warnIgnored(args, ['shrink-time'], 'it applies only with --shrink');
    return undefined;
  }
  // The campaign's other flags are part of each run's schedule. Its `--jobs` may be meant for other machines.
  const own = { store, 'accept-file': args['accept-file'], ...(!remoteExecution(args) && { jobs: args.jobs }) };
  return {
    limit: { text: text(args, 'shrink-time') ?? shrinkDefaults.time, ms: shrinkTimeOf(args) },
    async shrink(directory, limitMs, signal) {
      const schedule = await resolveSchedule(directory, own);
      return shrinkRun({ schedule, directory, store, times: shrinkDefaults.times }, limitMs, signal, own);
    },
  };
}

function machinesIn(args: Args): Machines {
  const isLocal = remoteExecution(args) === undefined;
  return {
    isLocal,
    isPaced: isLocal && args.jobs === undefined,
    parallelRuns: (byDefault, plans) => parallelRuns(args, byDefault, plans),
    openCheckpoint: (settings, systems) => openCheckpoint(args, settings, systems),
    openExecutor: (checkpoint, local, signal) => openResumable(args, checkpoint, local, signal),
    end: endExecution,
  };
}

/** `--plan`: one command or JSON object for each run. */
async function printPlan({ request, terminal }: CampaignSettings): Promise<void> {
  const planners = await entryPlannersFor(request.file);
  const { runs, warnings, command, scope, isTimed } = planCampaign({ ...request, freshSeed: freshSeed() }, planners);
  for (const line of warnings) warn(line);
  for (const { plan } of runs)
    if (terminal.printJson) terminal.printJson({ ...plan.request, command: commandOfJob(plan) });
    else print(shellCommand(commandOfJob(plan)));
  logToStderr(`${counted(runs.length, 'run')} of ${shellCommand(command)}`);
  if (isTimed)
    logToStderr(
      'the search has a budget of time, so it may execute fewer runs or more, and it adapts its sequences of faults',
    );
  if (scope !== undefined && needsTrial(request))
    logToStderr('the campaign will measure the system, and fit the times, the load and the speed to it');
}

/** Shows new users how to produce a violation. */
const sampleOfViolation = 'npx faultline run --system raft-kv --bug stale-follower-read';

/** For a search of one system: the commands of the other environments that would go on with it faster. */
async function fasterSearches(args: Args, { scope, runs }: CampaignRecord): Promise<string[]> {
  if (scope === undefined) return [];
  const { bugs = [], options = {} } = runSettings(args) ?? {};
  const searched = { system: text(args, 'system') ?? defaults.system, bugs, options };
  const others = environments.filter(({ name }) => !runs.some(({ environment }) => environment === name));
  const commands = await Promise.all(others.map(({ searchCommand }) => searchCommand?.(searched)));
  return commands.flatMap((command) => (command === undefined ? [] : shellCommand(command)));
}

function reportFor(args: Args): Report {
  const ci = new CiReporter(args);
  return async (finished, results, judged) => {
    const verdict = mostSevere([judged, await ci.report(results, 'run')]);
    const isDefault = (text(args, 'file') ?? text(args, 'system') ?? configInUse().campaign) === undefined;
    const isOpen = (verdict === 'pass' || verdict === 'undecided') && !flag(args, 'json');
    const next = [
      ...(isOpen ? await fasterSearches(args, finished.record) : []),
      ...(isDefault && verdict === 'pass' ? [sampleOfViolation] : []),
    ];
    const format = { colour: wantsColour(process.stdout), verdict, next, details: flag(args, 'details') };
    if (flag(args, 'json')) print(JSON.stringify(jsonOfSummary(finished.record)));
    else process.stdout.write(formatCampaign(finished, format));
    return verdict;
  };
}
