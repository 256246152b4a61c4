import { keyOf, type Leftovers, NoResult } from '../../../run/jobs/job.ts';
import type { RunRequest } from '../../../run/plan.ts';
import type { SeedReport, SeedResult } from '../seeds/one-run.ts';
import type { SeedExecutor, SeedUnit } from '../seeds/seed-kind.ts';
import type { SoakGroup, SoakRecord } from './record.ts';
import { tallyError, tallyReport } from './tally.ts';

/** Enough to hide the latency of a queue, and few enough that little is withdrawn at the deadline. */
const pendingPerSlot = 4;
/** Seeds are repeated to check their determinism: the first, and then one of this many. */
const repeatEvery = 1000;
const maxErrorsInARow = 20;

export interface FeederOptions {
  readonly record: SoakRecord;
  readonly executor: Pick<SeedExecutor, 'capacity' | 'slots' | 'run' | 'withdraw'>;
  readonly requestOf: (seed: number) => RunRequest;
  /** Called after each seed, with the group that it has created. */
  onSettled(created: SoakGroup | undefined): void;
}

/** Keeps an executor supplied with seeds, and counts each in the record exactly once. */
export class SeedFeeder {
  /** Set after many errors in a row, which indicate a problem that all seeds share. */
  fatal: { readonly error: unknown } | undefined;
  /** See `Leftovers.doubt`. */
  doubt: string | undefined;
  readonly #options: FeederOptions;
  /** Seeds that were started earlier and have no result. */
  readonly #unfinished: number[];
  /** Each seed has its own signal, because an executor may leave its listeners on it. */
  readonly #running = new Map<number, AbortController>();
  /** Not counted until another seed succeeds, so that a resumed soak repeats them if the executor itself was broken. */
  readonly #errors = new Map<number, unknown>();
  #isWithdrawn = false;
  #hasLeftovers = false;

  constructor(options: FeederOptions) {
    this.#options = options;
    this.#unfinished = [...options.record.pending];
  }

  get running(): number {
    return this.#running.size;
  }

  get isDone(): boolean {
    return this.#hasLeftovers && this.#running.size === 0;
  }

  /** See `SoakRecord.pending`. */
  get pending(): number[] {
    return [...this.#unfinished, ...this.#running.keys(), ...this.#errors.keys()].sort((a, b) => a - b);
  }

  fill(): void {
    const { executor, record } = this.#options;
    while (this.#running.size < Math.min(executor.capacity, pendingPerSlot * executor.slots))
      void this.#simulate(this.#unfinished.shift() ?? record.nextSeed++);
  }

  /** Only the first call has an effect. */
  withdraw(limitMs: number): void {
    if (this.#isWithdrawn) return;
    this.#isWithdrawn = true;
    void this.#options.executor.withdraw(limitMs).then(({ violations, doubt }) => {
      this.#countLate(violations);
      this.doubt = doubt;
      this.#hasLeftovers = true;
      this.#options.onSettled(undefined);
    });
  }

  /** Stops waiting for the running seeds. They stay pending. */
  abandon(reason: unknown): void {
    const running = [...this.#running];
    this.#running.clear();
    for (const [seed, controller] of running) {
      this.#unfinished.push(seed);
      controller.abort(reason);
    }
  }

  /** Counts the errors that no success has followed yet. If no seed has ever succeeded, they are fatal instead. */
  countErrors(): void {
    const { record, requestOf } = this.#options;
    if (record.totals.seeds === 0 && this.#errors.size > 0) this.#giveUp();
    if (this.fatal !== undefined) return;
    for (const [seed, error] of this.#errors) tallyError(record, error, requestOf(seed));
    this.#errors.clear();
  }

  #countLate(violations: Leftovers<SeedResult>['violations']): void {
    const { record, onSettled } = this.#options;
    for (const [key, late] of violations) {
      if (!('report' in late)) continue;
      const { seed } = late.report;
      const isKnown =
        record.lateSeeds?.includes(seed) || record.groups.some(({ firstSeeds }) => firstSeeds.includes(seed));
      if (isKnown || seed < record.firstSeed || key !== keyOf(this.#unitOf(seed))) continue;
      // A soak that was killed may have started seeds that its record does not have.
      while (record.nextSeed <= seed) this.#unfinished.push(record.nextSeed++);
      const at = this.#unfinished.indexOf(seed);
      if (at !== -1) this.#unfinished.splice(at, 1);
      // Otherwise another attempt at the seed has been counted.
      else if (!this.#errors.delete(seed) && !this.#running.delete(seed) && record.totals.seeds > 0)
        record.totals.seeds--;
      record.lateSeeds = [...(record.lateSeeds ?? []), seed];
      onSettled(tallyReport(record, late.report, this.#unitOf(seed).request));
    }
  }

  #giveUp(): void {
    this.fatal ??= { error: this.#errors.get(Math.min(...this.#errors.keys())) };
  }

  async #simulate(seed: number): Promise<void> {
    const { record, onSettled } = this.#options;
    const controller = new AbortController();
    this.#running.set(seed, controller);
    const outcome = await this.#execute(seed, controller.signal).catch((error: unknown) => ({ error }));
    if (!this.#running.delete(seed)) return;
    let created: SoakGroup | undefined;
    if ('report' in outcome) {
      created = tallyReport(record, outcome.report, outcome.request);
      this.countErrors();
    } else if (!(outcome.error instanceof NoResult)) {
      if (this.#errors.set(seed, outcome.error).size >= maxErrorsInARow) this.#giveUp();
    } else if (this.#isWithdrawn) this.#unfinished.push(seed);
    else record.givenUp++;
    onSettled(created);
  }

  async #execute(seed: number, signal: AbortSignal): Promise<{ report: SeedReport; request: RunRequest }> {
    const unit = this.#unitOf(seed);
    return { report: (await this.#options.executor.run(unit, signal)).report, request: unit.request };
  }

  #unitOf(seed: number): SeedUnit {
    const { requestOf, record } = this.#options;
    const repeat = (seed - record.firstSeed) % repeatEvery === 0 ? 'always' : 'on-violation';
    return { kind: 'seed', request: requestOf(seed), repeat };
  }
}
