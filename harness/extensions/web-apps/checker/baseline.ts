/** What the repetitions of the serial orders show about an application's values, and comparisons that allow for it. */
import { type Comparison, compare, type Difference, expiryOf } from './compare.ts';
import { GeneratedValues } from './generated.ts';
import type { Ignored } from './items.ts';
import { outcomeTrimmer } from './large-values.ts';
import { type Outcome, type SerialOutcome, withoutChanges } from './outcome.ts';
import type { Tolerances } from './tolerances.ts';

export type Scope = Pick<Comparison, 'requests' | 'withoutExpiring' | 'withoutQueueOrder'>;

export class Baseline {
  /** The repetitions of each order. Orders with more requests come first. */
  readonly groups: readonly (readonly SerialOutcome[])[];
  readonly generated: GeneratedValues;
  /** The durations, expiries and fields of responses that differ between repetitions, and are not compared. */
  readonly varying: Set<string>;
  /** The requests whose bodies differ in more than single fields, and are not compared. */
  readonly varyingBodies = new Set<number>();
  /** An outcome must pass through this before it is compared. */
  readonly trim: (outcome: Outcome) => Outcome;
  readonly ignored: Ignored;
  readonly tolerances: Tolerances;

  constructor(
    serial: readonly SerialOutcome[],
    ignored: Ignored,
    tolerances: Tolerances,
    bodiesMayVary: boolean,
    knownClocks?: Iterable<string>,
  ) {
    this.ignored = ignored;
    this.tolerances = tolerances;
    this.trim = outcomeTrimmer(serial, !tolerances.has('list-order'));
    const sorted = serial.map((one) => ({ ...one, ...this.trim(one) })).sort((a, b) => b.order.length - a.order.length);
    this.groups = [...Map.groupBy(sorted, ({ order, lanes, settledBy }) => `${order} ${lanes} ${settledBy}`).values()];
    this.generated = new GeneratedValues(this.groups, ignored, tolerances, knownClocks);
    this.varying = new Set(this.generated.durations);
    for (const [first, other] of tolerances.has('varying') ? this.repetitions : []) {
      this.#learnExpiries(first, other);
      if (bodiesMayVary) this.#learnBodies(first, other);
    }
  }

  /** Each later execution of an order, with its first. */
  get repetitions(): (readonly [first: SerialOutcome, other: SerialOutcome])[] {
    return this.groups.flatMap(([first, ...others]) => others.map((other) => [first!, other] as const));
  }

  /** The latest executions of each order. */
  get latest(): SerialOutcome[] {
    return this.groups.flatMap((group) => group.slice(-2));
  }

  compare(found: Outcome, expected: Outcome, scope: Scope): Difference | undefined {
    const { generated, ignored, tolerances, varying } = this;
    return compare(found, expected, { ...scope, generated, ignored, tolerances, uncompared: varying });
  }

  /** Without the rows, and so without references to them. */
  compareResponses(found: Outcome, expected: Outcome, requests: readonly number[]): Difference | undefined {
    const all = (): boolean => true;
    return this.compare(withoutChanges(found, all), withoutChanges(expected, all), { requests });
  }

  /** Two short random values may be equal by chance, and then look like a reference. */
  unlessByChance(difference: Difference | undefined): Difference | undefined {
    return difference?.isInReferences && this.tolerances.has('coincidence') ? undefined : difference;
  }

  /** Caches often add a random time to an expiry. */
  #learnExpiries(first: Outcome, other: Outcome): void {
    if (!other.changes.some(({ expiresAtMs }) => expiresAtMs !== undefined)) return;
    const difference = this.compare(other, first, { requests: [], withoutQueueOrder: true });
    for (const { subject, lifetimeMs } of difference?.isInReferences === false ? difference.found : [])
      if (lifetimeMs !== undefined) this.varying.add(expiryOf(subject));
  }

  #learnBodies(first: Outcome, other: Outcome): void {
    for (const [at, response] of other.responses.entries()) {
      if (response?.kind !== 'ok' || this.varyingBodies.has(at)) continue;
      const difference = this.compareResponses(other, first, [at]);
      if (difference?.isInReferences !== false) continue;
      const fields = difference.fields.filter((field) => field.includes('.') && !this.varying.has(field));
      for (const field of fields) this.varying.add(field);
      if (this.compareResponses(other, first, [at])?.isInReferences !== false) continue;
      for (const field of fields) this.varying.delete(field);
      this.varyingBodies.add(at);
    }
  }
}
