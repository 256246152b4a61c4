/** When each key can have existed, been absent or had a value. Times are positions of events. */

import type { Value } from '../../history/operation.ts';
import { canonical } from '../../history/tables/values.ts';
import { firstIndex } from '../common/first-index.ts';

/** A write, or a delete if the value is null. One that may still take effect completes at infinity. */
export interface Change {
  readonly op: number;
  readonly value: Value;
  readonly invokedAt: number;
  readonly completedAt: number;
}

/** An open interval. */
export interface Span {
  readonly from: number;
  readonly until: number;
}

/** Adds a span to disjoint, ascending spans, none of which starts later. */
function extend(spans: Span[], span: Span): void {
  const last = spans.at(-1);
  if (last === undefined || last.until <= span.from) spans.push(span);
  else spans[spans.length - 1] = { from: last.from, until: Math.max(last.until, span.until) };
}

/**
 * The effect of a change can be visible from its invocation until a change that started after it has completed. That is
 * all that real time implies, so the spans include every moment at which a linearizable store could have had the state.
 */
export class KeyStates {
  readonly #changes: readonly Change[];
  readonly #absent: Span[] = [];
  readonly #present: Span[] = [];
  readonly #byValue = new Map<string, Span[]>();

  /** `changes` are in the order of their invocations. O(n log n). */
  constructor(changes: readonly Change[]) {
    this.#changes = changes;
    const earliestCompletion = changes.map(({ completedAt }) => completedAt);
    for (let at = changes.length - 2; at >= 0; at--)
      earliestCompletion[at] = Math.min(Number(earliestCompletion[at]), Number(earliestCompletion[at + 1]));
    this.#absent.push({ from: -Infinity, until: earliestCompletion[0] ?? Infinity });
    for (const { value, invokedAt, completedAt } of changes) {
      const until = earliestCompletion[firstIndex(changes, (later) => later.invokedAt > completedAt)] ?? Infinity;
      const span = { from: invokedAt, until };
      extend(value === null ? this.#absent : this.#present, span);
      if (value === null) continue;
      const ofValue = this.#byValue.get(canonical(value)) ?? [];
      extend(ofValue, span);
      this.#byValue.set(canonical(value), ofValue);
    }
  }

  /** The parts of `window` in which the key can have been absent. */
  absentIn(window: Span): Span[] {
    return within(this.#absent, window);
  }

  /** The closed intervals in which the key cannot have been absent. */
  certainlyPresent(): Span[] {
    const gaps = this.#absent.map(({ until }, at) => ({ from: until, until: this.#absent[at + 1]?.from ?? Infinity }));
    return gaps.filter(({ from }) => from !== Infinity);
  }

  /** The parts of `window` in which it can have had this value, or any value if that is undefined. */
  presentIn(window: Span, value?: Value): Span[] {
    return within(value === undefined ? this.#present : (this.#byValue.get(canonical(value)) ?? []), window);
  }

  /** The last change that had completed by then. For explanations; O(n). */
  lastBefore(position: number): Change | undefined {
    return this.#changes.findLast(({ completedAt }) => completedAt < position);
  }

  /** The changes that overlap the window. For explanations; O(n). */
  during({ from, until }: Span): Change[] {
    return this.#changes.filter(({ invokedAt, completedAt }) => invokedAt < until && completedAt > from);
  }

  writeOf(value: Value): Change | undefined {
    return this.#changes.find((change) => canonical(change.value) === canonical(value));
  }
}

function within(spans: readonly Span[], { from, until }: Span): Span[] {
  const overlapping = spans.slice(
    firstIndex(spans, (span) => span.until > from),
    firstIndex(spans, (span) => span.from >= until),
  );
  return overlapping.map((span) => ({ from: Math.max(from, span.from), until: Math.min(until, span.until) }));
}
