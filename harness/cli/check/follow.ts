import { existsSync, statSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import type { Checker } from '../../../checkers/checker.ts';
import { Follower, type FollowOptions } from '../../../checkers/follow/follower.ts';
import { isPrefixClosed } from '../../../checkers/follow/unit.ts';
import { type Verdict, violation } from '../../../checkers/verdict.ts';
import { type FollowEnd, type FollowResult, followFile } from '../../run/follow/follow.ts';
import { followerOfRun } from '../../run/follow/follow-workload.ts';
import { isRunFinished } from '../../run/follow/run-over.ts';
import { FileChanged } from '../../run/follow/tail.ts';
import { readRunRecord } from '../../store/layout.ts';
import { files } from '../../store/names.ts';
import { UsageError } from '../../support/errors.ts';
import { exitCodes } from '../../support/exit-codes.ts';
import { counted } from '../../support/format.ts';
import { monotonicMs } from '../../support/host.ts';
import { onInterrupt } from '../../support/interrupt.ts';
import { oneLine, printable } from '../../support/terminal.ts';
import { durationMs, sizeBytes } from '../../support/units.ts';
import { workloadNamed } from '../../workloads/catalogue.ts';
import { type Args, flag, requiredText, text } from '../command.ts';
import { inStoreOrAsGiven } from '../history-path.ts';
import { FollowProgress } from './follow-progress.ts';
import { warnIgnoredChecks } from './ignored-flags.ts';
import type { PropertyCheck } from './property-check.ts';
import { workloadOf } from './run-checks.ts';

/** How long to wait for a file that does not exist yet. A run creates its directory before its history. */
const fileWaitTimeoutMs = 5000;

/** A file or run directory to follow. */
export interface FollowRequest {
  /** As given on the command line. */
  readonly file: string;
  readonly reading: NonNullable<FollowOptions['reading']>;
  /** The properties that an ordinary check would use for the history at this path. @throws UsageError */
  propertiesAt(path: string): Promise<readonly PropertyCheck[]>;
  /** Runs an ordinary check on the current contents of the file. */
  check(): Promise<FinalCheck>;
}

export interface FinalCheck {
  readonly verdict: Verdict;
  /** Prints the result with this verdict. */
  print(verdict: Verdict): void;
}

/**
 * `faultline check --follow`: resolves to the exit code. The result is printed once, and equals that of an ordinary
 * check of the file at that point.
 *
 * @throws UsageError if the file was truncated or replaced, or is not a history
 */
export async function checkFollowing(request: FollowRequest, args: Args): Promise<number> {
  const format = text(args, 'format') ?? 'jsonl';
  if (format !== 'jsonl') throw new UsageError(`--follow reads JSON lines only, not ${format}`);
  const progress = flag(args, 'json') ? undefined : new FollowProgress(process.stderr);
  const interrupt = onInterrupt();
  const { signal } = interrupt;
  try {
    const path = await historyIn(inStoreOrAsGiven(request.file, requiredText(args, 'store')), signal);
    const properties = await request.propertiesAt(path);
    const { reading } = request;
    const follower = await followerOf(properties, path, args, { reading, mayHang: !properties.every(isTrusted) });
    const idle = text(args, 'idle');
    progress?.print(`following ${request.file}; press Ctrl-C to stop`);
    const followed = await followFile(path, {
      follower,
      signal,
      isOver: async () => existsSync(join(dirname(path), files.run)) && (await isRunFinished(dirname(path))),
      ...(idle === undefined ? {} : { idleMs: durationMs(idle, '--idle') }),
      memoryBytes: sizeBytes(requiredText(args, 'memory-limit'), '--memory-limit'),
      onVerdict: (verdict) => progress?.update(verdict, follower),
    });
    progress?.print(describeEnd(followed));
    const isConclusive = properties.length === 1 && isTrusted(properties[0]!) && !flag(args, 'per-key');
    if (isConclusive && followed.verdict.kind === 'pass' && follower?.isVerdictComplete === true) {
      warnIgnoredChecks(args, request.file, properties);
      printPass(request.file, follower, flag(args, 'json'), followed.workMs);
      return exitCodes.pass;
    }
    return await conclude(request, followed.verdict);
  } catch (error) {
    if (error instanceof FileChanged) throw new UsageError(error.message, { cause: error });
    throw error;
  } finally {
    progress?.clear();
    interrupt.done();
  }
}

/**
 * Checks and explains the whole file. If that check hits a limit, a violation found while following is still reported.
 */
async function conclude(request: FollowRequest, seen: Verdict): Promise<number> {
  const finalCheck = await request.check();
  const isSeen = finalCheck.verdict.kind === 'undecided' && !finalCheck.verdict.isExcused && seen.kind === 'violation';
  const verdict = isSeen ? violation(seen.why, seen.operations) : finalCheck.verdict;
  finalCheck.print(verdict);
  return exitCodes[verdict.kind];
}

/** Returns undefined if the properties can only be checked on a complete history. */
async function followerOf(
  properties: readonly PropertyCheck[],
  path: string,
  args: Args,
  options: FollowOptions,
): Promise<Follower | undefined> {
  const workload = text(args, 'workload');
  if (workload !== undefined) return followerOfRun(workloadNamed(workload), options, text(args, 'isolation'));
  if (text(args, 'model') === undefined) {
    const run = await readRunRecord(dirname(path));
    return run.ok
      ? followerOfRun(
          await workloadOf(run.record, dirname(path)),
          options,
          text(args, 'isolation') ?? run.record.isolation,
          run.record.reads,
        )
      : undefined;
  }
  const checkers: Checker[] = [];
  for (const property of properties) {
    if (property.kind === 'sequential' || property.kind === 'run' || mayPassLater(property.checker, args))
      return undefined;
    checkers.push(property.checker);
  }
  const [property] = properties;
  return new Follower(checkers, {
    ...options,
    prepare: property && 'prepare' in property ? property.prepare : undefined,
  });
}

/** A missing set element may still appear later, and a bank's accounts are known only after all transactions. */
function mayPassLater(checker: Checker, args: Args): boolean {
  if (checker.name === 'set-full') return !flag(args, 'linearizable');
  if (checker.name === 'bank') return args.accounts === undefined;
  return !isPrefixClosed(checker);
}

/** A user-defined model is untrusted: its laws must be tested on the whole history. */
const isTrusted = (property: PropertyCheck): boolean => !('modelUrl' in property);

/** Parsing and checking were interleaved, so all of the time is reported as check time. */
function printPass(file: string, { counts }: Follower, json: boolean, workMs: number): void {
  const result = { file, verdict: 'pass', ...counts, procedure: 'following' };
  const checkMs = Math.round(workMs * 1000) / 1000;
  process.stdout.write(
    json
      ? `${printable(JSON.stringify({ ...result, parseMs: 0, checkMs }))}\n`
      : `pass  ${oneLine(file)}  ${counted(counts.operations, 'operation')}, ${counted(counts.keys, 'key')}, ${Math.round(checkMs)} ms  (${result.procedure})\n`,
  );
}

function describeEnd({ end, verdict }: FollowResult): string {
  const endings: Readonly<Record<FollowEnd, string>> = {
    violation: `violation: ${verdict.kind === 'violation' ? verdict.why : ''}`,
    over: 'the run has finished',
    idle: 'the file stopped growing',
    interrupted: 'interrupted: checked the events written so far',
  };
  return endings[end];
}

/** The path of the history, once it is there. @throws UsageError */
async function historyIn(file: string, signal: AbortSignal): Promise<string> {
  await waitForFile(file, signal);
  const path = statSync(file).isDirectory() ? join(file, files.history) : file;
  await waitForFile(path, signal);
  return path;
}

async function waitForFile(path: string, signal: AbortSignal): Promise<void> {
  const untilMs = monotonicMs() + fileWaitTimeoutMs;
  while (!existsSync(path)) {
    if (monotonicMs() > untilMs || signal.aborted) {
      throw new UsageError(`cannot follow '${path}': no such file after ${fileWaitTimeoutMs / 1000} s`);
    }
    await pause(50);
  }
}
