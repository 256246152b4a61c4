/**
 * Judges data by what the application answers afterwards. The reads are sent in two rounds, because the first answer may
 * rightly show a cache miss or a flash message.
 */
import { Baseline } from './baseline.ts';
import type { Difference } from './compare.ts';
import type { Ignored } from './items.ts';
import {
  isAmong,
  type Outcome,
  type RaceResponse,
  type RowChange,
  type SerialOutcome,
  withoutChanges,
} from './outcome.ts';
import type { Tolerances } from './tolerances.ts';

export class LaterReads {
  readonly baseline: Baseline;
  /** The answers whose status differs between repetitions. */
  readonly #unstable = new Set<number>();

  constructor(serial: readonly SerialOutcome[], ignored: Ignored, tolerances: Tolerances) {
    const samples = serial.flatMap(({ later, order, lanes }) => (later ? [{ ...later, order, lanes }] : []));
    this.baseline = new Baseline(samples, ignored, tolerances, true);
    for (const [first, other] of tolerances.has('varying') ? this.baseline.repetitions : [])
      for (const [at, answer] of other.responses.entries())
        if (answer!.status !== first.responses[at]!.status) this.#unstable.add(at);
  }

  /** By their position in a round, the reads that succeeded after no serial order. */
  get failing(): Map<number, RaceResponse> {
    const { latest } = this.baseline;
    const answers = latest[0]?.responses ?? [];
    const firstRound = answers.slice(0, answers.length / 2) as RaceResponse[];
    return new Map(
      [...firstRound.entries()].filter(([at]) => latest.every(({ responses }) => responses[at]!.kind !== 'ok')),
    );
  }

  /** How the answers of the second round differ from those after the order. */
  differenceFrom(order: readonly number[], later: Outcome): Difference | undefined {
    const found = this.baseline.trim(later);
    return unlessAnyEqual(this.#after(order).map((expected) => this.#compare(found, expected, secondRound(found))));
  }

  /** An answer of the first round that follows no serial order of all requests, in either round. */
  firstAnswerDifference(later: Outcome): Difference | undefined {
    const found = this.baseline.trim(later);
    const { latest } = this.baseline;
    const count = found.responses.length / 2;
    const complete = latest.filter(({ order }) => order.length === latest[0]!.order.length);
    const rounds = [...complete, found].map((one) => ({ ...one, responses: one.responses.slice(count) }));
    return secondRound(found)
      .map((at) =>
        unlessAnyEqual([...complete, ...rounds].map((expected) => this.#compare(found, expected, [at - count]))),
      )
      .find(Boolean);
  }

  /** Whether this request was one of the reads, and its answer is compared. */
  hasRepeated(later: Outcome, request: string | undefined): boolean {
    return secondRound(later).some((at) => this.#isCompared(later, at) && later.responses[at]!.request === request);
  }

  /** Whether a read of the changed table or key answers otherwise than without any request. */
  shows(later: Outcome, change: RowChange): boolean {
    const readers = [...later.responses.keys()].filter((at) => isAmong(change, later.responses[at]!.reads));
    const found = this.baseline.trim(later);
    return unlessAnyEqual(this.#after([]).map((expected) => this.#compare(found, expected, readers))) !== undefined;
  }

  /** Whether the reads have left the selected changes as they do after the order. */
  hasConverged(order: readonly number[], later: Outcome, isSelected: (change: RowChange) => boolean): boolean {
    const selected = (outcome: Outcome): Outcome => withoutChanges(outcome, (change) => !isSelected(change));
    const found = selected(this.baseline.trim(later));
    const scope = { requests: [], withoutExpiring: 'missing' } as const;
    return this.#after(order).some((expected) => !this.baseline.compare(found, selected(expected), scope));
  }

  #after(order: readonly number[]): SerialOutcome[] {
    return this.baseline.latest.filter((one) => `${one.order}` === `${order}`);
  }

  #isCompared({ responses }: Outcome, at: number): boolean {
    return responses[at]!.kind === 'ok' && !this.#unstable.has(at) && !this.baseline.varyingBodies.has(at);
  }

  #compare(found: Outcome, expected: Outcome, reads: readonly number[]): Difference | undefined {
    const hasOtherStatus = (at: number): boolean =>
      !this.#unstable.has(at) && found.responses[at]!.status !== expected.responses[at]!.status;
    const compared = reads.filter((at) => this.#isCompared(found, at) || hasOtherStatus(at));
    return this.baseline.unlessByChance(this.baseline.compareResponses(found, expected, compared));
  }
}

const secondRound = ({ responses }: Outcome): number[] => [...responses.keys()].slice(responses.length / 2);

const unlessAnyEqual = (differences: readonly (Difference | undefined)[]): Difference | undefined =>
  differences.includes(undefined) ? undefined : differences[0];
