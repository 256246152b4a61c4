import { appendFileSync, statSync } from 'node:fs';
import type { Argv } from 'yargs';
import type { CiResults } from '../report/ci/results.ts';
import { WorkflowCommands } from '../report/ci/workflow-commands.ts';
import type { ExitOutcome } from '../support/exit-codes.ts';
import { type Args, logToStderr } from './command.ts';
import { OutputFile } from './output-file.ts';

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
  readonly #junit: OutputFile | undefined;
  readonly #summary: OutputFile | undefined;
  /** The file that GitHub Actions provides, unless `--summary` is given. */
  readonly #jobSummary: string | undefined;
  readonly #commands: WorkflowCommands | undefined;

  /** @throws UsageError if a file is not writable, before any work is done. */
  constructor(args: Args) {
    this.#junit = OutputFile.of(args, 'junit', 'junit');
    this.#summary = OutputFile.of(args, 'summary', 'summary');
    this.#jobSummary = (this.#summary === undefined && process.env.GITHUB_STEP_SUMMARY) || undefined;
    // Use stderr because scripts parse stdout. Write to it directly because the usual helper escapes workflow commands.
    if (process.env.GITHUB_ACTIONS === 'true')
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
    const jobSummary = this.#jobSummary;
    if (junit !== undefined)
      await attempt(async () => junit.write((await import('../report/ci/junit.ts')).junitOf(results)));
    if (summary !== undefined) await attempt(async () => summary.write(await summaryFor(summary.path, results, noun)));
    if (jobSummary !== undefined)
      await attempt(async () => appendFileSync(jobSummary, await summaryFor(jobSummary, results, noun)), false);
    await this.#commands?.annotate(results);
    return outcomeKind;
  }
}

/** Other commands in the same step may have used some of the space. */
async function summaryFor(path: string, results: CiResults, noun: string): Promise<string> {
  const { markdownOf } = await import('../report/ci/markdown.ts');
  const { tally } = await import('../report/ci/results.ts');
  const usedBytes = statSync(path, { throwIfNoEntry: false })?.size ?? 0;
  const outcome = tally(
    results.cases.map(({ verdict }) => verdict),
    noun,
  );
  return markdownOf(results, outcome, maxSummaryBytes - usedBytes) ?? '';
}
