import { resolve } from 'node:path';
import type { Argv } from 'yargs';
import { resultsOfError } from '../report/ci/results.ts';
import { describeRun } from '../run/companions/describe.ts';
import { plan as planOf, type RunPlan } from '../run/plan.ts';
import { runAndStore } from '../run/stored-run.ts';
import { endOf, overallResult, type RunSummary, summarise } from '../store/run-summary.ts';
import { UsageError } from '../support/errors.ts';
import { exitCodes, mostSevere } from '../support/exit-codes.ts';
import { freshSeed, now, requireWritable } from '../support/host.ts';
import { onInterrupt } from '../support/interrupt.ts';
import { printable, wantsColour } from '../support/terminal.ts';
import { CiReporter, ciOptions } from './ci-reporter.ts';
import { type Args, type Command, flag, logToStderr, number, requiredText, text } from './command.ts';
import { warnIgnoredSettings } from './ignored-settings.ts';
import {
  groupRunOptions,
  networkOption,
  outputOptions,
  paceOptions,
  runOptions,
  runRequest,
  withSystem,
} from './run-options.ts';
import { resultsOfRun } from './run-results.ts';

/** `faultline run`: executes one run, from cluster startup to the report. */
export const run: Command = {
  options: (argv: Argv) =>
    ciOptions(runOptions(paceOptions(groupRunOptions(argv))))
      .group(['base-port'], 'System:')
      .group(['at'], 'Load and faults:')
      .group(['stop-on-violation'], 'Checks:')
      .group([...outputOptions, 'details'], 'Output:')
      .option('at', {
        type: 'string',
        describe: 'inject kill, power or disk:error at this crash point; see faultline crash --list',
      })
      .option('network', networkOption)
      .option('base-port', {
        type: 'number',
        describe: 'client port of n1; the other nodes use the next ones; default: any free ports',
      })
      .option('stop-on-violation', {
        type: 'boolean',
        describe: 'stop soon after the first violation',
      })
      .option('details', {
        type: 'boolean',
        describe: 'print the tables of operations and faults after a violation too',
      })
      .option('json', { type: 'boolean', describe: 'print one JSON object' })
      .option('drawn-faults', {
        type: 'boolean',
        describe: 'skip the listed faults that do not apply, as a campaign does',
      })
      .option('child', { type: 'boolean', hidden: true, describe: 'execute the runs of the parent process' }),
  async run(args) {
    if (flag(args, 'child')) return (await import('../run/jobs/serve-runs.ts')).serveRuns();
    const ci = new CiReporter(args);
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
  warnIgnoredSettings(args, plan);
  const stopOnViolation = flag(args, 'stop-on-violation');
  const store = resolve(requiredText(args, 'store'));
  requireWritable(store);
  const json = flag(args, 'json');
  const interrupt = onInterrupt();
  try {
    const { signal } = interrupt;
    const done = await runAndStore({ plan, store, basePort, signal, stopOnViolation, quiet: json });
    const summary = overallResult(summarise(done));
    process.stdout.write(
      json
        ? `${printable(JSON.stringify(summary))}\n`
        : `\n${describeRun(done, { isBrief: !flag(args, 'details') }, { colour: wantsColour(process.stdout) })}`,
    );
    if (done.infrastructureError !== undefined) logToStderr(`faultline: ${done.infrastructureError}`);
    return summary;
  } finally {
    interrupt.done();
  }
}
