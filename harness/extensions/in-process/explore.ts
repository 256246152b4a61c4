import { type Arbitrary, array, asyncProperty, check, integer, nat, noShrink, oneof, record, tuple } from 'fast-check';
import { hostClock } from '../../../system-under-test/kit/world/clock.ts';
import { type Attempt, type AttemptOptions, attempt, type Failure } from './attempt.ts';
import { overlap, type PlannedCall } from './call.ts';

export interface SearchOptions extends AttemptOptions {
  /** Arbitraries for the arguments of each method. */
  readonly operations: Readonly<Record<string, readonly Arbitrary<unknown>[]>>;
  readonly clients: number;
  readonly callsPerRun: number;
  readonly runs: number;
  /** Random if undefined. */
  readonly seed: number | undefined;
}

export interface ObjectSearchResult {
  /** The smallest failure found. `callsAtFirst` is its number of calls before shrinking. */
  readonly failure?: Failure;
  readonly callsAtFirst: number;
  /** Number of runs. */
  readonly runs: number;
  /** Number of calls in all runs. */
  readonly calls: number;
  /** Number of calls that overlapped another. */
  readonly overlapping: number;
  /** Number of calls that returned a value or threw. */
  readonly informative: number;
  /** Reproduces the runs. */
  readonly seed: number;
}

/** A shrunk list of calls may need a different interleaving to fail. */
const interleavingsPerShrink = 30;
const maxShrinkMs = 10_000;

/** Executes random calls until a run fails, then shrinks the failure to fewer and simpler calls. */
export async function search(options: SearchOptions): Promise<ObjectSearchResult> {
  const { operations, clients, callsPerRun, runs, seed } = options;
  const counts = { runs: 0, calls: 0, overlapping: 0, informative: 0 };
  const smallest: { failure?: Failure; callsAtFirst: number } = { callsAtFirst: 0 };
  let endMs = 0;

  async function passes(planned: readonly PlannedCall[], order: number): Promise<boolean> {
    const made = await attempt(planned, order, options);
    count(made, counts);
    if (made.failure === undefined) return true;
    smallest.failure = made.failure;
    smallest.callsAtFirst = planned.length;
    endMs = hostClock.monotonicMs() + maxShrinkMs;
    return false;
  }

  async function smallerPasses(planned: readonly PlannedCall[], order: number): Promise<boolean> {
    for (let tried = 0; tried < interleavingsPerShrink && hostClock.monotonicMs() < endMs; tried++) {
      const made = await attempt(planned, order + tried, options);
      if (made.failure === undefined) continue;
      smallest.failure = made.failure;
      return false;
    }
    return true;
  }

  const calls = array(record({ client: nat(clients - 1), call: oneof(...Object.entries(operations).map(callOf)) }), {
    // With a minimum length of 1, fast-check would never remove the last call while shrinking.
    minLength: 0,
    maxLength: callsPerRun,
    size: 'max',
  }).map((list) => list.map(({ client, call }) => ({ client, ...call })));
  const property = asyncProperty(calls, noShrink(integer()), (planned, order) =>
    smallest.failure === undefined ? passes(planned, order) : smallerPasses(planned, order),
  );
  const details = await check(property, { numRuns: runs, ...(seed !== undefined && { seed }) });
  // An error thrown outside a call, by the object or its specification, is not a call outcome.
  if (details.failed && smallest.failure === undefined) throw details.errorInstance;
  return { ...smallest, ...counts, seed: details.seed };
}

const callOf = ([name, args]: readonly [string, readonly Arbitrary<unknown>[]]) =>
  tuple(...args).map((values) => ({ name, arguments: values }));

function count(
  { run: { calls } }: Attempt,
  counts: { -readonly [Count in 'runs' | 'calls' | 'overlapping' | 'informative']: number },
): void {
  counts.runs++;
  counts.calls += calls.length;
  counts.overlapping += calls.filter((call) => calls.some((other) => other !== call && overlap(call, other))).length;
  counts.informative += calls.filter(({ answer }) => answer !== undefined && answer !== 'undefined').length;
}
