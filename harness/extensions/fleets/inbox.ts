import type { JobKind } from '../../run/jobs/job.ts';
import { oneLine } from '../../support/terminal.ts';
import { messageOf } from './connection.ts';
import { unpackRun } from './evidence.ts';
import { LateViolations } from './late-violations.ts';
import { kindOfFinding, type Receipt, type Violation } from './protocol.ts';

interface InboxOptions {
  readonly submission: string;
  readonly store: string;
  notify(line: string): void;
}

/** Returns false if the job is not pending. */
type Resolve = (job: string, kind: JobKind, result: unknown) => boolean;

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
    const kind = kindOfFinding(violation.finding);
    if (this.#resolve(job, kind, result)) this.markCounted(job);
    else if (!this.#counted.has(job) && !this.late.results.has(unit)) {
      this.late.add(unit, kind.toCheckpoint(result, false));
      if (violation.finding.kind === 'run' && kind.remote === undefined) {
        const { directory, headline } = kind.outcomeOf(result);
        const what = receipt === 'stored' ? directory : headline;
        this.#options.notify(oneLine(`worker ${worker} found a violation after it had lost its job: ${what}`));
      }
    }
    return receipt;
  }

  markCounted(job: string): void {
    this.#counted.add(job);
  }

  /** The violation that arrived before its job was submitted, which happens after `--resume`. */
  take(job: string, unit: string): unknown {
    const result = this.late.results.get(unit);
    if (this.late.results.delete(unit)) this.markCounted(job);
    return result;
  }

  async #read({ finding, worker, keptIn }: Violation): Promise<{ result: unknown; receipt: Receipt }> {
    if (finding.kind === 'value') return { result: finding.result, receipt: 'stored' };
    const { store, notify } = this.#options;
    const { evidence, ...bare } = finding.run;
    let why = 'the worker could not send it';
    try {
      // Only a run needs its files.
      const isComplete = evidence !== undefined || bare.of !== undefined;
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
