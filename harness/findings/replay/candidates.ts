/**
 * Decides what to replay next on real processes, and which smaller run to accept. Replays of one schedule differ, so it
 * compares runs by their failures per second, and never rejects one on evidence that luck explains.
 */
import { defined } from '../../support/defined.ts';
import { binomialCdf, type Rate } from './luck.ts';
import type { Part, Removed } from './parts.ts';
import type { Removal } from './removals.ts';
import type { Shrinkable } from './shrinkable.ts';

/** One replay. It has no result while it runs. */
export interface Trial {
  readonly removed: Removed;
  hasFailed?: boolean;
  /** See `Rest`. */
  momentsMs?: readonly number[];
}

interface Candidate extends Omit<Removal, 'parts'> {
  readonly removed: Removed;
  /** The key of the parts that it removes from its parent. */
  readonly change: string;
  readonly isWindow: boolean;
}

/** The original run, or a smaller one that was accepted. */
interface Accepted {
  readonly removed: Removed;
  readonly candidates: readonly Candidate[];
  /** The number of trials at the time. */
  readonly since: number;
}

interface Tally extends Rate {
  readonly running: number;
}

/** The rate that is assumed before any replay has failed. */
const assumedRate = 1 / 3;
/** A candidate is given up once so few failures would be this improbable at the current rate. */
const significance = 0.05;
const maxReplays = 10;
/** A smaller run may have this share of the failures per second. Removing no fault is not worth a lower rate. */
const standards = {
  fewerFaults: { failures: 2, share: 0.75 },
  other: { failures: 3, share: 0.95 },
};
/** However short a run is, a fix is hard to confirm with one that rarely fails. */
const comfortableRate = 0.6;
/** The best run is replayed once more for this many other replays, and at the end until it has had `minChecks`. */
const replaysPerCheck = 5;
const minChecks = 5;

export class Candidates {
  readonly #run: Shrinkable;
  readonly #trials: Trial[] = [];
  /** From the original to the best. */
  readonly #chain: Accepted[] = [];
  readonly #invalid = new Set<Removed>();
  /** The time that a replay takes besides its load. */
  overheadMs = 3000;

  /** `known` are the earlier replays of the whole run. */
  constructor(run: Shrinkable, momentsMs: readonly number[], known: Rate = { failed: 0, replays: 0 }) {
    this.#run = run;
    for (let at = 0; at < known.replays; at++) this.#trials.push({ removed: new Set(), hasFailed: at < known.failed });
    this.#accept(new Set(), momentsMs);
  }

  /** Some smaller run has failed often enough to be accepted. */
  get hasAccepted(): boolean {
    return this.#chain.length > 1;
  }

  get #best(): Accepted {
    return defined(this.#chain.at(-1), 'the original is never withdrawn');
  }

  /** The best accepted run or, before one, the smallest that has failed at all. */
  get best(): Removed | undefined {
    if (this.#chain.length > 1) return this.#best.removed;
    const failed = this.#trials.filter(({ hasFailed }) => hasFailed).map(({ removed }) => removed);
    return failed.sort((a, b) => this.#sizeOf(a) - this.#sizeOf(b))[0];
  }

  /** The estimated share of the best run's replays that fail. */
  get rate(): number {
    return this.#rateAt(this.#chain.length - 1);
  }

  costMs(removed: Removed): number {
    return this.overheadMs + this.#run.lengthMs(removed);
  }

  /** Starts the most useful trial. Undefined if there is none until a running one ends. */
  next(): Trial | undefined {
    const removed = this.#choose();
    if (removed === undefined) return undefined;
    const trial = { removed };
    this.#trials.push(trial);
    return trial;
  }

  /** For a trial that was interrupted. With `isInvalid`, it is not tried again. */
  forget(trial: Trial, isInvalid = false): void {
    this.#trials.splice(this.#trials.indexOf(trial), 1);
    if (isInvalid) this.#invalid.add(trial.removed);
  }

  /** Takes the result of a trial into account. */
  update(): void {
    while (this.#isRefuted()) this.#chain.pop();
    const [winner] = this.#open()
      .filter(({ removed, tally }) => this.#passes(removed, tally, this.#chain.length - 1))
      .flatMap(({ removed }) => this.#failureOf(removed) ?? [])
      .sort((a, b) => this.#sizeOf(a.removed) - this.#sizeOf(b.removed));
    if (winner !== undefined) this.#accept(winner.removed, winner.momentsMs ?? []);
  }

  #failureOf(removed: Removed): Trial | undefined {
    const key = keyOf(removed);
    return this.#trials.find((trial) => trial.hasFailed && keyOf(trial.removed) === key);
  }

  #accept(removed: Removed, momentsMs: readonly number[]): void {
    const windows = this.#run.windows(removed, momentsMs);
    const candidates = [...windows, ...this.#run.reductions(removed, momentsMs)]
      .filter(({ parts }) => parts.length > 0)
      .map((removal) => ({
        removed: new Set([...removed, ...removal.parts]),
        change: keyOf(removal.parts),
        chance: removal.chance,
        minRate: removal.minRate ?? 0,
        isWindow: windows.includes(removal),
      }));
    this.#chain.push({ removed, candidates, since: this.#trials.length });
  }

  /** Later replays may show that a run was accepted by luck. */
  #isRefuted(): boolean {
    const parent = this.#chain.length - 2;
    if (parent < 0) return false;
    const tally = this.#tallyAt(parent + 1);
    return !this.#passes(this.#best.removed, tally, parent) && isImprobable(tally, this.#rateAt(parent));
  }

  /** The replays of a removal also count if they ran before other removals were accepted. */
  #talliesAfter(parent: Accepted): (change: string) => Tally {
    const groups = Map.groupBy(this.#trials, ({ removed }) => changeFrom(parent, removed));
    return (change) => {
      const results = (groups.get(change) ?? []).map(({ hasFailed }) => hasFailed);
      const running = results.filter((hasFailed) => hasFailed === undefined).length;
      return { failed: results.filter(Boolean).length, replays: results.length - running, running };
    };
  }

  #tallyAt(at: number): Tally {
    const accepted = defined(this.#chain[at], 'the index is in the chain');
    const parent = this.#chain[at - 1] ?? accepted;
    return this.#talliesAfter(parent)(changeFrom(parent, accepted.removed));
  }

  /** By Laplace's rule of succession. */
  #rateAt(at: number): number {
    const { failed, replays } = this.#tallyAt(at);
    return failed === 0 ? assumedRate : (failed + 1) / (replays + 2);
  }

  #standardFor(removed: Removed, parent: Accepted): (typeof standards)['other'] {
    const hasFewerFaults = this.#run.faults(removed) < this.#run.faults(parent.removed);
    return hasFewerFaults ? standards.fewerFaults : standards.other;
  }

  #passes(removed: Removed, { failed, replays }: Rate, parentAt: number): boolean {
    const parent = defined(this.#chain[parentAt], 'the index is in the chain');
    const { failures, share } = this.#standardFor(removed, parent);
    if (failed < failures) return false;
    const rate = this.#rateAt(parentAt);
    const samePerSecond = (rate * this.costMs(removed)) / this.costMs(parent.removed);
    return failed / replays >= share * Math.max(samePerSecond, Math.min(rate, comfortableRate));
  }

  /** The smaller runs that are still worth a replay. */
  #open(): (Candidate & { readonly tally: Tally })[] {
    const best = this.#best;
    const tallyOf = this.#talliesAfter(best);
    // Until a replay has failed, the others would take as long as the whole run.
    const isProven = this.#chain.length > 1 || this.#trials.some(({ hasFailed }) => hasFailed);
    const { rate } = this;
    return best.candidates
      .filter(({ minRate = 0 }) => rate >= minRate)
      .filter(({ removed, isWindow }) => (isProven || isWindow) && !this.#invalid.has(removed))
      .map((candidate) => ({ ...candidate, tally: tallyOf(candidate.change) }));
  }

  #choose(): Removed | undefined {
    const { rate } = this;
    const best = this.#best;
    const open = this.#open().filter(
      ({ tally }) => !isImprobable(tally, rate) && tally.replays + tally.running < maxReplays,
    );
    const isOriginal = this.#chain.length === 1;
    // At first, any window that fails is about equally useful, since every further replay depends on it.
    const gainOf = (removed: Removed): number =>
      Math.min(isOriginal ? 1 : Infinity, Math.log(this.#sizeOf(best.removed) / this.#sizeOf(removed)));
    const ranked = open
      .map(({ removed, tally: { failed, replays, running }, chance }) => {
        const missing = Math.max(1, this.#standardFor(removed, best).failures - failed);
        // A running replay counts as a miss, so that the others try something else.
        const likelihood = binomialCdf(failed, replays + running, isOriginal ? Math.max(rate, 0.5) : rate);
        const isPromising = failed > 0 && running * rate < missing;
        const probability = isPromising ? 2 * likelihood : chance * likelihood * (failed > 0 ? 1 - rate : 1);
        const isSaturated = failed === 0 && isImprobable({ failed, replays: replays + running }, rate);
        return { removed, value: isSaturated ? 0 : (probability * gainOf(removed)) / this.costMs(removed) };
      })
      .filter(({ value }) => value > 0)
      .sort((a, b) => b.value - a.value);
    const own = this.#tallyAt(this.#chain.length - 1);
    const started = own.replays + own.running;
    if (
      this.#invalid.has(best.removed) ||
      started >= maxReplays ||
      (own.failed === 0 && isImprobable({ failed: 0, replays: started }, rate))
    )
      return ranked[0]?.removed;
    const others = this.#trials.length - best.since;
    const due = isOriginal ? Math.floor(others / (2 * replaysPerCheck)) : 2 + Math.floor(others / replaysPerCheck);
    const isLast = ranked.length === 0 && (started < minChecks || own.failed === 0);
    return started < due || isLast ? best.removed : ranked[0]?.removed;
  }

  /** Faults count most, and the load least. */
  #sizeOf(removed: Removed): number {
    return (this.#run.faults(removed) + 1) * this.costMs(removed) * this.#run.weight(removed);
  }
}

const changeFrom = (parent: Accepted, removed: Removed): string =>
  keyOf([...removed].filter((part) => !parent.removed.has(part)));

const isImprobable = ({ failed, replays }: Rate, rate: number): boolean =>
  binomialCdf(failed, replays, rate) < significance;

export const keyOf = (parts: Iterable<Part>): string => [...parts].sort().join();
