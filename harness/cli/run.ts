import { resolve } from 'node:path';
import type { Argv } from 'yargs';
import { resultsOfError } from '../campaign/ci/results.ts';
import { runCandidate } from '../campaign/work/candidate.ts';
import { runSummary } from '../report/run-text.ts';
import { plan as planOf, type RunPlan } from '../run/plan.ts';
import { runAndStore, shrinkCommand } from '../run/stored-run.ts';
import { endOf, type RunSummary, summarise } from '../store/run-summary.ts';
import { UsageError } from '../support/errors.ts';
import { exitCodes, mostSevere } from '../support/exit-codes.ts';
import { freshSeed, now, requireWritable } from '../support/host.ts';
import { onInterrupt } from '../support/interrupt.ts';
import { printable, wantsColour } from '../support/terminal.ts';
import { CiReporter, ciOptions } from './ci-reporter.ts';
import { type Args, type Command, flag, logToStderr, number, text } from './command.ts';
import { warnIgnoredSettings } from './ignored-settings.ts';
import { runOptions, runRequest, withSystem } from './run-options.ts';
import { resultsOfRun } from './run-results.ts';

/** `faultline run`: executes one run, from cluster startup to the report. */
export const run: Command = {
  options: (argv: Argv) =>
    ciOptions(runOptions(argv))
      .option('at', {
        type: 'string',
        describe: 'inject kill, power or disk:error at this crash point; see faultline crash --list',
      })
      .option('base-port', {
        type: 'number',
        describe: 'client port of n1; the other nodes use the next ones; default: any free ports',
      })
      .option('stop-on-violation', {
        type: 'boolean',
        describe: 'stop soon after the first violation',
      })
      .option('json', { type: 'boolean', describe: 'print one JSON object' })
      .option('campaign', { type: 'string', hidden: true, describe: 'the campaign that the run belongs to' })
      .option('drawn-faults', { type: 'boolean', hidden: true, describe: 'skip the faults that do not apply' })
      .option('candidate', { type: 'string', hidden: true, describe: 'replay this schedule for the shrinker' })
      .option('pool-member', { type: 'boolean', hidden: true, describe: 'execute the runs on standard input' })
      .option('end-with-stdin', { type: 'boolean', hidden: true, describe: 'stop when standard input closes' }),
  async run(args) {
    if (flag(args, 'pool-member')) {
      await (await import('../campaign/work/run-pool.ts')).serveRuns(resolve(text(args, 'store')!));
      return exitCodes.undecided;
    }
    if (args.candidate !== undefined) return printCandidate(text(args, 'candidate')!, resolve(text(args, 'store')!));
    // A campaign writes the job summary and annotations of its runs itself.
    const ci = new CiReporter(args, flag(args, 'end-with-stdin') ? {} : process.env);
    const startedAt = now();
    try {
      const at = text(args, 'at');
      const request = { ...runRequest(withSystem(args), freshSeed()), ...(at !== undefined && { at }) };
      const plan = planOf(flag(args, 'drawn-faults') ? { ...request, hasDrawnFaults: true } : request);
      const summary = await runAndPrint(plan, args);
      return exitCodes[mostSevere([endOf(summary), await ci.report(resultsOfRun(plan, summary, startedAt), 'run')])];
    } catch (error) {
      await ci.report(resultsOfError('faultline run', 'run', (error as Error).message, startedAt), 'run');
      throw error;
    }
  },
};

async function printCandidate(scheduleFile: string, store: string): Promise<number> {
  const interrupt = onInterrupt({ endWithStdin: true });
  const summary = summarise(await runCandidate(scheduleFile, store, interrupt.signal).finally(interrupt.done));
  process.stdout.write(`${JSON.stringify(summary)}\n`);
  return exitCodes[endOf(summary)];
}

async function runAndPrint(plan: RunPlan, args: Args): Promise<RunSummary> {
  const basePort = number(args, 'base-port');
  if (
    basePort !== undefined &&
    !(Number.isInteger(basePort) && basePort > 0 && basePort + plan.nodes.length <= 65_536)
  ) {
    throw new UsageError(
      `--base-port: expected a port from 1 to ${65_536 - plan.nodes.length} for ${plan.nodes.length} nodes, got ${basePort}`,
    );
  }
  // A campaign passes every setting, including the defaults.
  if (!flag(args, 'end-with-stdin')) warnIgnoredSettings(args, plan);
  const stopOnViolation = flag(args, 'stop-on-violation');
  const store = resolve(text(args, 'store')!);
  requireWritable(store);
  const json = flag(args, 'json');
  const interrupt = onInterrupt({ endWithStdin: flag(args, 'end-with-stdin') });
  try {
    const { signal } = interrupt;
    const campaign = text(args, 'campaign');
    const done = await runAndStore({ plan, store, basePort, signal, stopOnViolation, campaign, quiet: json });
    const { record, verdict, reportPath } = done;
    const parts = { run: record, verdict, reportPath, shrink: shrinkCommand(done) };
    const summary = summarise(done);
    process.stdout.write(
      json
        ? `${printable(JSON.stringify(summary))}\n`
        : `\n${runSummary(parts, { colour: wantsColour(process.stdout) })}`,
    );
    if (done.infrastructureError !== undefined) logToStderr(`faultline: ${done.infrastructureError}`);
    return summary;
  } finally {
    interrupt.done();
  }
}
