import { appendFileSync, existsSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { appendFile } from 'node:fs/promises';
import { dirname } from 'node:path';
import type { Argv } from 'yargs';
import { junitOf } from '../campaign/ci/junit.ts';
import { markdownOf } from '../campaign/ci/markdown.ts';
import { type CiResults, tally } from '../campaign/ci/results.ts';
import { WorkflowCommands } from '../campaign/ci/workflow-commands.ts';
import { temporaryBeside, writeFileAtomic } from '../store/atomic-file.ts';
import { UsageError } from '../support/errors.ts';
import type { ExitOutcome } from '../support/exit-codes.ts';
import { makeWritable } from '../support/host.ts';
import { type Args, logToStderr, text } from './command.ts';

export const ciOptions = (argv: Argv): Argv =>
  argv
    .option('junit', { type: 'string', describe: 'also write the results to this file, as JUnit XML' })
    .option('summary', {
      type: 'string',
      describe: 'also append the results to this file, as Markdown; default in GitHub Actions: the job summary',
    });

/** GitHub rejects a step's entire summary if it exceeds this size. */
const maxSummaryBytes = 1024 * 1024;

/** Writes results for CI: the requested JUnit and Markdown files, and annotations when running in GitHub Actions. */
export class CiReporter {
  readonly #junit: string | undefined;
  readonly #summary: string | undefined;
  /** False if the summary path came from the environment instead of `--summary`. */
  readonly #isAsked: boolean;
  readonly #commands: WorkflowCommands | undefined;

  /** @throws UsageError if a file is not writable, before any work is done. */
  constructor(args: Args, environment = process.env) {
    this.#junit = writable(text(args, 'junit'), '--junit');
    this.#summary = writable(text(args, 'summary'), '--summary') ?? (environment.GITHUB_STEP_SUMMARY || undefined);
    this.#isAsked = text(args, 'summary') !== undefined;
    // Use stderr because scripts parse stdout. Write to it directly because the usual helper escapes workflow commands.
    if (environment.GITHUB_ACTIONS === 'true')
      this.#commands = new WorkflowCommands((line) => void process.stderr.write(`${line}\n`));
  }

  /**
   * Must be a command's last output, because nothing may follow the annotations. `noun` names a case (`run`, `file`).
   * Resolves to `error` if a requested file could not be written; the verdicts are unaffected.
   */
  async report(results: CiResults, noun: string): Promise<ExitOutcome> {
    let outcomeKind: ExitOutcome = 'pass';
    const attempt = async (write: () => Promise<void> | void, isRequested = true): Promise<void> => {
      try {
        await write();
      } catch (error) {
        if (isRequested) outcomeKind = 'error';
        logToStderr(`faultline: the results could not be written: ${(error as Error).message}`);
      }
    };
    const junit = this.#junit;
    const summary = this.#summary;
    if (junit !== undefined) await attempt(() => write(junit, junitOf(results)));
    if (summary !== undefined) await attempt(() => addSummary(summary, results, noun), this.#isAsked);
    await this.#commands?.annotate(results);
    return outcomeKind;
  }
}

function writable(path: string | undefined, option: string): string | undefined {
  if (path === undefined) return undefined;
  if (existsSync(path) && statSync(path).isDirectory())
    throw new UsageError(`${option}: expected a file, but '${path}' is a directory`);
  try {
    if (isDevice(path)) return path;
    makeWritable(dirname(path));
    const probe = temporaryBeside(path);
    writeFileSync(probe, '');
    rmSync(probe);
    return path;
  } catch (error) {
    throw new UsageError(`${option}: cannot write '${path}': ${(error as Error).message}`, { cause: error });
  }
}

/** True for `/dev/stdout`, a pipe or anything else that must not be replaced by a regular file. */
const isDevice = (path: string): boolean => statSync(path, { throwIfNoEntry: false })?.isFile() === false;

const write = (path: string, text: string): Promise<void> =>
  isDevice(path) ? appendFile(path, text) : writeFileAtomic(path, text);

/** Appends, because other commands in the same step may have written to the file. */
function addSummary(path: string, results: CiResults, noun: string): void {
  const usedBytes = statSync(path, { throwIfNoEntry: false })?.size ?? 0;
  const outcome = tally(
    results.cases.map(({ verdict }) => verdict),
    noun,
  );
  const markdown = markdownOf(results, outcome, maxSummaryBytes - usedBytes);
  if (markdown !== undefined) appendFileSync(path, markdown);
}
