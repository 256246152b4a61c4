import type { Argv } from 'yargs';
import type { PlantedBug } from '../../../../system-under-test/contract/planted-bug.ts';
import { loadReferenceSystem, referenceNames } from '../../../../system-under-test/load-one.ts';
import { commandCatching } from '../../../cli/bugs.ts';
import {
  type Args,
  type Command,
  flag,
  logToStderr,
  requiredNumber,
  requiredText,
  text,
  texts,
} from '../../../cli/command.ts';
import {
  endExecution,
  executionOptions,
  openCheckpoint,
  openResumable,
  remoteExecution,
} from '../../../cli/execution.ts';
import { OutputFile } from '../../../cli/output-file.ts';
import { threadsOf } from '../../../cli/parallel-runs.ts';
import { requestTimeoutOption } from '../../../cli/run-options.ts';
import { storeOption } from '../../../cli/store-option.ts';
import { referenceSystemNote } from '../../../config/default-system.ts';
import { environmentNamed, hasVirtualTime } from '../../../environments/catalogue.ts';
import type { Executor, JobKind } from '../../../run/jobs/job.ts';
import { runKind } from '../../../run/jobs/run-kind.ts';
import { defaults } from '../../../run/plan.ts';
import { UsageError, unknownName } from '../../../support/errors.ts';
import { exitCodes } from '../../../support/exit-codes.ts';
import { onInterrupt } from '../../../support/interrupt.ts';
import { wantsColour } from '../../../support/terminal.ts';
import { cells, isGap, scorecardTable } from '../scorecard/format.ts';
import { inSimulation } from '../scorecard/in-simulation.ts';
import { type MeasureOptions, measureBug } from '../scorecard/measure.ts';
import { onProcesses } from '../scorecard/on-processes.ts';
import { scorecardPage } from '../scorecard/page.ts';
import type { Score } from '../scorecard/score.ts';
import { type SeedExecutor, seedKindOn } from '../seeds/seed-kind.ts';
import { blindOptions, blindPlans, scoreBlind } from './blind-scorecard.ts';

/**
 * `faultline scorecard`: tests the harness itself, by measuring which checker catches each planted bug and how fast.
 */
export const scorecard: Command = {
  options: (argv: Argv) =>
    executionOptions(storeOption(argv))
      .option('system', {
        type: 'string',
        default: defaults.system,
        describe: 'system whose planted bugs are tested; see faultline list bugs',
      })
      .option('bug', { type: 'string', describe: 'test only this bug; may be repeated' })
      .option('workload', { type: 'string', describe: 'use this workload instead of the one that each bug names' })
      .option('seeds', { type: 'number', default: 1000, describe: 'maximum number of seeds for each bug' })
      .option('catches', { type: 'number', default: 10, describe: 'move to the next bug after this many catches' })
      .option('environment', {
        type: 'string',
        default: 'simulated',
        describe: 'simulated, or real processes: local or docker',
      })
      .options(blindOptions)
      .option('request-timeout', requestTimeoutOption)
      .option('jobs', { type: 'number', describe: 'number of parallel runs; default: one per core' })
      .option('page', { type: 'string', describe: 'also write an HTML report to this file' })
      .option('json', { type: 'boolean', describe: 'print one JSON object per bug' }),
  async run(args) {
    const system = loadReferenceSystem(requiredText(args, 'system'));
    if (system === undefined) throw unknownName('system', requiredText(args, 'system'), referenceNames);
    const note = referenceSystemNote(system.name);
    if (note !== undefined) logToStderr(`note: ${note}`);
    const bugs = selectBugs(system.bugs, texts(args, 'bug'));
    const environment = requiredText(args, 'environment');
    const json = flag(args, 'json');
    const seedLimits = limits(args);
    const plans = blindPlans(args);
    const page = OutputFile.of(args, 'page', 'page');
    if (remoteExecution(args) === undefined) await environmentNamed(environment).prepare?.({ system }, logToStderr);
    const interrupt = onInterrupt();
    const { signal } = interrupt;
    const workload = text(args, 'workload');
    const requestTimeout = text(args, 'request-timeout');
    const settings = [
      'scorecard',
      system.name,
      environment,
      workload,
      ...texts(args, 'request-timeout'),
      ...(plans ? ['blind'] : []),
    ];
    const checkpoint = await openCheckpoint(args, settings, () => [system.name]);
    const inThreads = hasVirtualTime(environment);
    const kinds: JobKind[] = [inThreads ? seedKindOn() : runKind];
    await using executor = await openResumable(args, checkpoint, { jobs: threadsOf(args), kinds }, signal);
    const runTrials = inThreads
      ? inSimulation(executor as SeedExecutor, signal)
      : onProcesses(executor as Executor, signal);
    const isIncomplete = (): boolean => signal.aborted || executor.machineFailures.some(({ isFinal }) => isFinal);
    if (plans !== undefined) {
      const hasGap = await scoreBlind(bugs, plans, { runTrials, json, signal });
      endExecution(checkpoint, executor, signal.aborted);
      interrupt.done();
      if (isIncomplete()) return exitCodes.undecided;
      return hasGap ? exitCodes.violation : exitCodes.pass;
    }
    const measureOptions: MeasureOptions = {
      system: system.name,
      environment,
      workload,
      requestTimeout,
      runTrials,
      ...seedLimits,
    };
    const scores: Score[] = [];
    for (const bug of bugs) {
      const score = await measureBug(bug, measureOptions);
      scores.push(score);
      if (signal.aborted) break;
      if (json) process.stdout.write(`${JSON.stringify(score)}\n`);
      else process.stderr.write(`[${scores.length}/${bugs.length}] ${cells(score).join('  ')}\n`);
    }
    interrupt.done();
    if (!json) process.stdout.write(`\n${scorecardTable(scores, { colour: wantsColour(process.stdout) })}`);
    const commandOf = (bug: PlantedBug): string => commandCatching(system.name, bug, workload, requestTimeout);
    await page?.write(scorecardPage({ system: system.name, environment, scores, bugs, commandOf }));
    endExecution(checkpoint, executor, signal.aborted);
    if (isIncomplete()) return exitCodes.undecided;
    return scores.some(isGap) ? exitCodes.violation : exitCodes.pass;
  },
};

/** @throws UsageError */
function selectBugs(all: readonly PlantedBug[], names: readonly string[]): readonly PlantedBug[] {
  const known = all.map(({ name }) => name);
  const unknown = names.find((name) => !known.includes(name));
  if (unknown !== undefined) throw unknownName('bug', unknown, known);
  return names.length === 0 ? all : all.filter(({ name }) => names.includes(name));
}

/** @throws UsageError */
function limits(args: Args): { maxSeeds: number; enough: number } {
  const maxSeeds = requiredNumber(args, 'seeds');
  const enough = requiredNumber(args, 'catches');
  if (![maxSeeds, enough].every((value) => Number.isInteger(value) && value >= 1))
    throw new UsageError(`--seeds and --catches: expected integers of at least 1, got ${maxSeeds} and ${enough}`);
  return { maxSeeds, enough };
}
