import { appendFileSync, writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { logToStderr, warn } from '../../../cli/command.ts';
import { findEnvironment } from '../../../environments/catalogue.ts';
import { runSummary } from '../../../report/run-text.ts';
import { plan as planOf, type RunPlan, type RunRequest } from '../../../run/plan.ts';
import { runAndStore, type StoredRun } from '../../../run/stored-run.ts';
import { maelstromFiles } from '../../../store/names.ts';
import { defined } from '../../../support/defined.ts';
import { UsageError } from '../../../support/errors.ts';
import { type ExitOutcome, exitCodes } from '../../../support/exit-codes.ts';
import { freshSeed, now, requireWritable } from '../../../support/host.ts';
import { onInterrupt } from '../../../support/interrupt.ts';
import { adviseFor } from '../../../support/settings.ts';
import { printable, wantsColour } from '../../../support/terminal.ts';
import { prettyEdn } from './edn.ts';
import type { TestArguments } from './flags.ts';
import { flagWarnings } from './ignored-flags.ts';
import { requestOf, wholeNumber } from './request.ts';
import { resultsOf } from './results.ts';
import { historyOf, linkNodeLogs, logEntry, writeHistories } from './store-files.ts';
import { linkAsMaelstrom } from './store-links.ts';

/** Scripts search for these lines. */
const lastLines: Readonly<Record<ExitOutcome, string>> = {
  pass: 'Everything looks good! ヽ(‘ー`)ノ',
  violation: 'Analysis invalid! (ﾉಥ益ಥ）ﾉ ┻━┻',
  undecided: 'Errors occurred during analysis, but no anomalies found. ಠ~ಠ',
  error: 'The test crashed.',
};

/** `faultline maelstrom test`. Resolves to one of faultline's exit codes. */
export async function runTests(given: TestArguments): Promise<number> {
  const request = requestOf(given, freshSeed(), warn);
  using _ = adviseFor({ system: request.system, workload: request.workload });
  for (const line of flagWarnings(given, request)) warn(line);
  const count = wholeNumber(given, 'test-count', 1)!;
  await findEnvironment(request.environment)?.patchNode?.(request.system);
  const store = resolve(given.last('store')!);
  const interrupt = onInterrupt();
  try {
    for (let done = 0; done < count; done++) {
      const plan = planWithFlagNames({ ...request, seed: request.seed + done });
      requireWritable(store);
      const run = await runAndStore({ plan, store, signal: interrupt.signal, quiet: false });
      const outcome = await publish(store, plan, run, given.last('logging-json') !== undefined);
      if (outcome !== 'pass') return exitCodes[outcome];
    }
    return exitCodes.pass;
  } finally {
    interrupt.done();
  }
}

/** The plan's errors name the options of `faultline run`. */
function planWithFlagNames(request: RunRequest): RunPlan {
  try {
    return planOf(request);
  } catch (error) {
    if (!(error instanceof UsageError)) throw error;
    const message = error.message
      .replace(/^--nodes:/, '--node-count:')
      .replace(/^--option node-names/, '--nodes')
      .replace(/^--option /, '--')
      .replace(/^unknown value of option '([\w-]+)'/, 'unknown value of --$1');
    throw new UsageError(message, { cause: error });
  }
}

/** Writes Maelstrom's files and prints the results. */
async function publish(store: string, plan: RunPlan, run: StoredRun, logsJson: boolean): Promise<ExitOutcome> {
  const { directory, record, verdict, reportPath, infrastructureError } = run;
  if (infrastructureError !== undefined) logToStderr(`faultline: ${infrastructureError}`);
  const history = historyOf(run);
  const stats = writeHistories(run, history, logsJson);
  const { map, outcome, remarks } = resultsOf(run, {
    history,
    stats,
    limits: defined(plan.system.stdio, 'the plan is that of a Maelstrom test').limits,
  });
  const results = prettyEdn(map);
  const ending = printable([...remarks, lastLines[outcome]].join('\n'));
  const output = (colour: boolean): string =>
    `${printable(results)}\n\n${runSummary({ run: record, verdict, reportPath }, { colour })}\n${ending}`;
  writeFileSync(join(directory, maelstromFiles.results), `${results}\n`);
  const entry = logEntry(logsJson, now(), 'jepsen test runner', 'jepsen.core', output(false));
  appendFileSync(join(directory, maelstromFiles.log), `${entry}\n`);
  linkNodeLogs(run);
  await linkAsMaelstrom(store, directory, record);
  process.stdout.write(`\n${output(wantsColour(process.stdout))}\n`);
  return outcome;
}
