import type { Argv } from 'yargs';
import { monotonicMs } from '../../../checkers/parallel/runtime.ts';
import type { Verdict } from '../../../checkers/verdict.ts';
import { extensions } from '../../extensions/index.ts';
import type { CiCase } from '../../report/ci/results.ts';
import type { Diagnosis } from '../../store/diagnosis.ts';
import { invariantsIn } from '../../store/invariants.ts';
import { UsageError } from '../../support/errors.ts';
import { type ExitOutcome, exitCodes, mostSevere } from '../../support/exit-codes.ts';
import { now } from '../../support/host.ts';
import { onInterrupt } from '../../support/interrupt.ts';
import { displayPath, standardInput } from '../../support/standard-input.ts';
import { durationMs, sizeBytes } from '../../support/units.ts';
import { CiReporter, ciOptions } from '../ci-reporter.ts';
import { type Args, type Command, flag, logToStderr, requiredText, text, texts, warnIgnored } from '../command.ts';
import { historyPath } from '../history-path.ts';
import { OutputFile } from '../output-file.ts';
import { storeOption } from '../store-option.ts';
import type { FileLimits } from './budget.ts';
import { type CheckedFile, checkFile, type FileRequest } from './check-file.ts';
import { caseOfFile, caseOfInvalidFile, resultsOfFiles } from './ci-results.ts';
import type { FollowRequest } from './follow.ts';
import { followOptions } from './follow-options.ts';
import { hintsFor } from './hints.ts';
import { warnIgnoredChecks } from './ignored-flags.ts';
import { modelOptions } from './model-options.ts';
import { formatCheckedFile } from './print.ts';
import { type PropertyCheck, propertyCheckOf } from './property-check.ts';
import type { ReadSettings } from './read.ts';
import { readingOf, readingOptions } from './reading-options.ts';

/** `faultline check FILE…`: checks histories recorded by faultline or another tool, sequentially in one process. */
export const check: Command = {
  options: (argv: Argv) =>
    ciOptions(modelOptions(readingOptions(followOptions(storeOption(argv)))))
      .positional('file', {
        type: 'string',
        array: true,
        describe: "history files, run directories, or 'latest'",
      })
      .option('time-limit', { type: 'string', default: '60s', describe: 'time limit for each file, including reading' })
      .option('memory-limit', { type: 'string', default: '4G', describe: 'memory limit of the whole process' })
      .option('report', { type: 'string', describe: 'also write an HTML report to this file' })
      .option('explain', {
        type: 'boolean',
        default: true,
        describe: 'shrink and explain violations of linearizability; --no-explain gives the same verdict sooner',
      })
      .option('per-key', { type: 'boolean', describe: 'also print the verdict for each key' })
      .option('json', { type: 'boolean', describe: 'print one JSON object per file' })
      .group(['model', 'workload', 'isolation', 'consistency'], 'What to check:')
      .group(['initial', 'failed-cas', 'nil-reads', 'accounts', 'negative-balances', 'linearizable'], 'Model settings:')
      .group(['format', 'keyed', 'rename', 'ignore', 'map-error', 'follow', 'idle', 'store'], 'Input:')
      .group(['time-limit', 'memory-limit'], 'Limits:')
      .group(['json', 'report', 'explain', 'per-key', 'junit', 'summary'], 'Output:'),
  run: (args) => (flag(args, 'follow') ? follow(args) : checkFiles(args)),
};

async function checkFiles(args: Args): Promise<number> {
  warnIgnored(args, ['idle'], 'it applies only with --follow');
  const files = texts(args, 'file');
  const plans = await plansOf(files, args);
  if (args.report !== undefined && files.length > 1) throw new UsageError('--report takes one file at a time');
  const report = OutputFile.of(args, 'report', 'page');
  const ended: ExitOutcome[] = [];
  const cases: CiCase[] = [];
  const startedAt = now();
  const ci = new CiReporter(args);
  let hasInvalidFile = false;
  await withLimits(args, async (limits) => {
    // Process startup counts against the first file's time limit.
    let sinceMs = 0;
    for (const [at, { file, fileArgs, property, reading }] of plans.entries()) {
      // After Ctrl-C the current file is undecided and the remaining files are skipped.
      if (limits.signal.aborted) {
        logToStderr(`faultline: interrupted: ${plans.length - at} of ${plans.length} files were not checked`);
        ended.push('undecided');
        return;
      }
      const checked = await tryCheckFile(file, property, fileArgs, { ...limits, sinceMs });
      sinceMs = monotonicMs();
      if (checked === undefined) {
        hasInvalidFile = true;
        cases.push(caseOfInvalidFile(file));
        continue;
      }
      const diagnosis =
        property === undefined
          ? await diagnoseViolation(checked, historyPath(file, requiredText(args, 'store')))
          : undefined;
      print(checked, args, diagnosis);
      printHints(checked, reading);
      ended.push(checked.verdict.kind);
      cases.push(caseOfFile(checked, diagnosis));
      if (report === undefined) continue;
      const writeError = await (await import('./report.ts')).writeCheckReport(checked, report);
      if (writeError === undefined) continue;
      logToStderr(`faultline: --report: ${writeError}`);
      ended.push('error');
    }
  });
  const worst = mostSevere([...ended, await ci.report(resultsOfFiles(cases, startedAt), 'file')]);
  return hasInvalidFile && worst !== 'violation' ? exitCodes.usage : exitCodes[worst];
}

interface FilePlan {
  readonly file: string;
  /** The arguments, with the model that was inferred for this file, if any. */
  readonly fileArgs: Args;
  readonly property: PropertyCheck | undefined;
  readonly reading: ReadSettings;
}

/** Validates the options for all files before the first is checked. @throws UsageError */
async function plansOf(files: readonly string[], args: Args): Promise<FilePlan[]> {
  const byModel = new Map<string | undefined, PropertyCheck | undefined>();
  const plans: FilePlan[] = [];
  for (const file of files) {
    const fileArgs = await withInferredModel(args, file);
    const model = text(fileArgs, 'model');
    if (!byModel.has(model)) byModel.set(model, await propertyCheckOf(fileArgs));
    const property = byModel.get(model);
    plans.push({ file, fileArgs, property, reading: readingOf(fileArgs, property) });
  }
  return plans;
}

/** Reports a bad file on stderr instead of throwing, so that the other files are still checked. */
async function tryCheckFile(
  file: string,
  property: PropertyCheck | undefined,
  args: Args,
  limits: FileLimits,
): Promise<CheckedFile | undefined> {
  try {
    return await checkFile(await requestOf(file, property, args), limits);
  } catch (error) {
    if (!(error instanceof UsageError)) throw error;
    logToStderr(`faultline: ${error.message}`);
    return undefined;
  }
}

/** Follows a file that is still being written. The final check is the same as for any other file. */
async function follow(given: Args): Promise<number> {
  const [file, ...more] = texts(given, 'file');
  if (file === undefined || more.length > 0) throw new UsageError('--follow takes one file at a time');
  if (file === standardInput) throw new UsageError('--follow needs a file, not standard input');
  const args = await withInferredModel(given, file);
  const property = await propertyCheckOf(args);
  if (text(args, 'report') !== undefined) throw new UsageError('--report cannot be combined with --follow');
  if (text(args, 'junit') !== undefined || text(args, 'summary') !== undefined)
    throw new UsageError('--junit and --summary cannot be combined with --follow');
  const { checkFollowing } = await import('./follow.ts');
  const reading = readingOf(args, property);
  const request: FollowRequest = {
    file,
    reading,
    propertiesAt: async (path: string) => (property === undefined ? await checksWithoutModel(path, args) : [property]),
    async check() {
      const checked = await withLimits(args, async (limits) =>
        checkFile(await requestOf(file, property, args), limits),
      );
      const hasInvariants = invariantsIn(checked.results).length > 0;
      const diagnosis = hasInvariants
        ? await diagnoseViolation(checked, historyPath(file, requiredText(args, 'store')))
        : undefined;
      return {
        verdict: checked.verdict,
        print(verdict: Verdict) {
          print({ ...checked, verdict }, args, diagnosis);
          printHints({ ...checked, verdict }, reading);
        },
      };
    },
  };
  return checkFollowing(request, args);
}

const diagnoseViolation = async (checked: CheckedFile, path: string): Promise<Diagnosis | undefined> =>
  checked.verdict.kind === 'violation' ? (await import('./diagnosis.ts')).diagnosisOf(checked, path) : undefined;

const print = (checked: CheckedFile, args: Args, diagnosis?: Diagnosis): void => {
  const options = { json: flag(args, 'json'), perKey: flag(args, 'per-key'), diagnosis };
  process.stdout.write(formatCheckedFile(checked, options));
};

function printHints({ file, verdict, history, isOutOfTime }: CheckedFile, reading: ReadSettings): void {
  if (verdict.kind !== 'undecided') return;
  if (isOutOfTime) logToStderr(`${file}: hint: to allow more time, raise --time-limit`);
  if (history === undefined) return;
  for (const hint of hintsFor(history, reading)) logToStderr(`${file}: hint: ${hint}`);
}

/** Runs `work` under the configured time and memory limits, and cancels it on Ctrl-C. */
async function withLimits<Result>(args: Args, work: (limits: FileLimits) => Promise<Result>): Promise<Result> {
  const interrupt = onInterrupt();
  const stop = new AbortController();
  // Checkers poll `aborted`, which is slow on a signal from `AbortSignal.any`.
  interrupt.signal.addEventListener('abort', () => stop.abort(interrupt.signal.reason));
  try {
    return await work({
      sinceMs: monotonicMs(),
      timeMs: durationMs(requiredText(args, 'time-limit'), '--time-limit'),
      memoryBytes: sizeBytes(requiredText(args, 'memory-limit'), '--memory-limit'),
      signal: stop.signal,
      onSigint: () => stop.abort(),
    });
  } finally {
    interrupt.done();
  }
}

async function requestOf(file: string, property: PropertyCheck | undefined, args: Args): Promise<FileRequest> {
  const path = historyPath(file, requiredText(args, 'store'));
  if (path === standardInput && property === undefined && text(args, 'workload') === undefined)
    throw new UsageError('standard input requires --model; see faultline list models');
  const properties = property === undefined ? await checksWithoutModel(path, args) : [property];
  warnIgnoredChecks(args, displayPath(file), properties);
  // The diagnosis of a stored run reads the explanations of all keys.
  const printsAllKeys = flag(args, 'per-key') || text(args, 'report') !== undefined || property === undefined;
  const explain = args.explain !== false && (printsAllKeys ? 'all' : 'verdict');
  return { file: displayPath(file), path, reading: readingOf(args, property), properties, explain };
}

async function withInferredModel(args: Args, file: string): Promise<Args> {
  if ((text(args, 'model') ?? text(args, 'workload')) !== undefined) return args;
  for (const { modelFor } of extensions) {
    const model = await modelFor?.(file, args);
    if (model !== undefined) return { ...args, model };
  }
  return args;
}

async function checksWithoutModel(path: string, args: Args): Promise<readonly PropertyCheck[]> {
  return (await import('./run-checks.ts')).checksWithoutModel(path, args);
}
