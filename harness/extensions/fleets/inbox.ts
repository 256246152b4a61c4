import { type PackedRun, unpackRun } from './evidence.ts';
import type { RunResult } from '../../run/jobs/job.ts';
import { oneLine } from '../../support/terminal.ts';
import type { SeedResult } from '../simulation/seeds/one-run.ts';
import { messageOf } from './connection.ts';
import { LateViolations } from './late-violations.ts';
import type { Receipt, Violation } from './protocol.ts';

interface InboxOptions {
  readonly submission: string;
  readonly store: string;
  notify(line: string): void;
}

/** Returns false if the job is not pending. */
type Resolve = (job: string, result: SeedResult | RunResult) => boolean;

/** The submitter's end of a `Delivery`. The first violation of a job counts, whenever it arrives. */
export class Inbox {
  readonly late: LateViolations;
  /** Set if a violation could not be read. */
  problem: string | undefined;
  readonly #options: InboxOptions;
  readonly #resolve: Resolve;
  /** The jobs whose violations the command has. */
  readonly #counted = new Set<string>();

  constructor(options: InboxOptions, resolve: Resolve) {
    this.#options = options;
    this.#resolve = resolve;
    this.late = new LateViolations(options.store, options.submission, options.notify);
  }

  async receive(violation: Violation | undefined): Promise<Receipt> {
    const read = violation && (await this.#read(violation).catch(() => undefined));
    if (violation === undefined || read === undefined) {
      this.problem = oneLine(`the report of ${violation?.worker ?? 'an unknown worker'} is malformed`);
      return 'unreadable';
    }
    const { job, unit, worker } = violation;
    const { result, receipt } = read;
    if (this.#resolve(job, result)) this.markCounted(job);
    else if (!this.#counted.has(job) && !this.late.results.has(unit)) {
      this.late.add(unit, result);
      if ('result' in result && result.result.kind === 'summary') {
        const { dir, why } = result.result.summary;
        const what = receipt === 'stored' ? dir : why;
        this.#options.notify(oneLine(`worker ${worker} found a violation after it had lost its job: ${what}`));
      }
    }
    return receipt;
  }

  markCounted(job: string): void {
    this.#counted.add(job);
  }

  /** The violation that arrived before its job was submitted, which happens after `--resume`. */
  take(job: string, unit: string): SeedResult | RunResult | undefined {
    const result = this.late.results.get(unit);
    if (this.late.results.delete(unit)) this.markCounted(job);
    return result;
  }

  async #read({ finding, worker, keptIn }: Violation): Promise<{ result: SeedResult | RunResult; receipt: Receipt }> {
    if (finding.kind === 'seed') return { result: finding.result, receipt: 'stored' };
    const { store, notify } = this.#options;
    const bare: PackedRun = { result: finding.run.result };
    let why = 'the worker could not send it';
    try {
      // The result of a race has its evidence, apart from the logs.
      const isComplete = finding.run.evidence !== undefined || bare.result.result.kind === 'races';
      if (isComplete) return { result: await unpackRun(finding.run, store), receipt: 'stored' };
    } catch (error) {
      why = messageOf(error);
    }
    const result = await unpackRun(bare, store);
    const where = keptIn === undefined ? '' : `; it is in ${keptIn} on that machine`;
    notify(oneLine(`the evidence of a violation of worker ${worker} is missing: ${why}${where}`));
    return { result, receipt: 'without evidence' };
  }
}
