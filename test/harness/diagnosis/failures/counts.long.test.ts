import fc from 'fast-check';
import { expect, test } from 'vitest';
import { unpackOperations } from '../../../../checkers/affected.ts';
import type { Checker } from '../../../../checkers/checker.ts';
import type { HistoryEvent } from '../../../../checkers/history/operation.ts';
import { historyOf } from '../../../../checkers/history/pairing.ts';
import { registerAnomalies } from '../../../../checkers/linearizability/affected/affected.ts';
import { models } from '../../../../checkers/models/models.ts';
import { definiteHoldOverlap } from '../../../../checkers/properties/locks/definite-hold.ts';
import { setFull } from '../../../../checkers/properties/sets/set-full.ts';
import { explainable } from '../../../checkers/linearizability/brute-force.ts';
import { generated } from '../../../checkers/linearizability/generated.ts';
import { objects } from '../../../checkers/linearizability/objects.ts';
import { type Call, inOrder, record } from '../../../checkers/linearizability/recording.ts';
import { unlimited } from '../../../checkers/properties/check-helpers.ts';
import { sweep } from '../../../checkers/sweep.ts';

const affectedIn = (details: unknown, kind: string): number[] =>
  unpackOperations((details as { affected?: Record<string, string> } | undefined)?.affected?.[kind] ?? '');

test('a read of a register is stale exactly if one other operation contradicts it', () => {
  const register = objects.find(({ model }) => model === 'register')!;
  const seen = { stale: 0, unwritten: 0, right: 0 };
  for (let seed = 1; seed <= sweep(2000); seed++) {
    const calls = inOrder(generated(register, seed, 8));
    if (calls.some(({ key }) => key !== undefined)) continue;
    const found = registerAnomalies(models.get('register')!, record(calls));
    const expected = contradictedReads(calls);
    for (const kind of ['stale', 'unwritten'] as const) {
      expect(unpackOperations(found[kind] ?? ''), `seed ${seed}, ${kind}: ${JSON.stringify(calls)}`).toEqual(
        expected[kind],
      );
      seen[kind] += expected[kind].length;
    }
    seen.right += calls.length;
  }
  expect(seen.stale).toBeGreaterThan(100);
  expect(seen.unwritten).toBeGreaterThan(100);

  /**
   * Brute force: tries all orders of a read, the writes of its value, and one other operation that completed before it.
   */
  function contradictedReads(calls: readonly Call[]): { stale: number[]; unwritten: number[] } {
    const stale: number[] = [];
    const unwritten: number[] = [];
    const reads = [...calls.entries()].filter(([, { f, outcome }]) => f === 'read' && outcome === 'ok');
    for (const [at, read] of reads.toSorted(([, a], [, b]) => a.returnedAt - b.returnedAt)) {
      const value = read.output ?? null;
      const writes = calls.filter(
        ({ f, input, outcome, invokedAt }) =>
          f === 'write' && input === value && outcome !== 'failed' && invokedAt < read.returnedAt,
      );
      if (!isLegal([...writes, read])) {
        unwritten.push(at);
        continue;
      }
      const others = calls.filter(
        (other, place) =>
          other.outcome === 'ok' &&
          other.returnedAt < read.invokedAt &&
          !stale.includes(place) &&
          !unwritten.includes(place),
      );
      const finders = others.filter(({ f, output }) => f === 'read' && (output ?? null) === value);
      // The register held any value that another operation shows at some point during that operation.
      const shown = others.map(
        (other): Call => ({ ...other, f: 'write', input: other.f === 'read' ? (other.output ?? null) : other.input! }),
      );
      const isContradicted = shown.some(
        (other) =>
          other.input !== value &&
          [undefined, ...finders].some(
            (finder) => !isLegal([...writes, other, read, ...(finder === undefined ? [] : [finder])]),
          ),
      );
      if (isContradicted) stale.push(at);
    }
    return { stale: stale.sort((a, b) => a - b), unwritten: unwritten.sort((a, b) => a - b) };
  }

  function isLegal(calls: readonly Call[]): boolean {
    return explainable(
      register,
      calls.map(({ output, ...call }) => (call.f === 'read' ? { ...call, output: output ?? null } : call)),
      { failedCas: 'ignore' },
    );
  }
});

/** Operations start one per step, and each completes some steps later. */
interface Step {
  readonly f: string;
  readonly value: unknown;
  readonly answer?: unknown;
  readonly result?: unknown;
  readonly lasts: number;
}

/** Operation i of the history is step i, and each has its own process. */
function eventsOf(steps: readonly Step[]): HistoryEvent[] {
  const moments = steps.flatMap(({ f, value, answer = value, result, lasts }, process) => [
    { at: process, event: { process, type: 'invoke', f, value } },
    {
      at: process + lasts + 0.5,
      event: { process, type: 'ok', f, value: answer, ...(result === undefined ? {} : { result }) },
    },
  ]);
  return moments
    .sort((a, b) => a.at - b.at)
    .map(({ event }, index) => ({ index, time: index * 1e6, ...event }) as HistoryEvent);
}

const isBefore = (steps: readonly Step[], a: number, b: number): boolean => a + steps[a]!.lasts + 0.5 < b;
const found = (checker: Checker, steps: readonly Step[], kind: string): number[] =>
  affectedIn(checker.check(historyOf(eventsOf(steps)), unlimited).details, kind);

test('lists all lost elements and all stale reads of a set', () => {
  const lasts = fc.nat({ max: 3 });
  const add = fc.record({ f: fc.constant('add'), value: fc.nat({ max: 20 }), lasts });
  const read = fc.record({
    f: fc.constant('read'),
    value: fc.constant(null),
    answer: fc.subarray([0, 1, 2, 3, 4, 5]),
    lasts,
  });
  const seen = { lost: 0, stale: 0 };
  fc.assert(
    fc.property(fc.array(fc.oneof(add, read), { minLength: 3, maxLength: 14 }), (drawn) => {
      // Each element once, from 0 on.
      let next = 0;
      const steps = drawn.map((step): Step => (step.f === 'add' ? { ...step, value: next++ } : step));
      const shows = (read: Step, element: unknown): boolean => (read.answer as unknown[]).includes(element);
      const reads = steps.flatMap((step, at) => (step.f === 'read' ? [at] : []));
      const adds = steps.flatMap((step, at) => (step.f === 'add' ? [at] : []));
      /** The reads that must contain the element, because its addition, or a read that may follow that, had completed. */
      const owed = (op: number): number[] => {
        const element = steps[op]!.value;
        const known = [op, ...reads.filter((read) => shows(steps[read]!, element) && !isBefore(steps, read, op))];
        return reads.filter((read) => known.some((one) => isBefore(steps, one, read)));
      };
      const missedBy = (op: number): number[] => owed(op).filter((read) => !shows(steps[read]!, steps[op]!.value));
      const isKept = (op: number): boolean => reads.length > 0 && shows(steps[reads.at(-1)!]!, steps[op]!.value);
      const lost = adds.filter((op) => missedBy(op).length > 0 && !isKept(op));
      const stale = [...new Set(adds.filter(isKept).flatMap(missedBy))].sort((a, b) => a - b);
      // Elements that were never added are a different kind of violation.
      fc.pre(reads.every((read) => (steps[read]!.answer as number[]).every((element) => element < next)));
      expect(found(setFull(), steps, 'lost')).toEqual(lost);
      expect(found(setFull(), steps, 'stale')).toEqual(stale);
      seen.lost += lost.length;
      seen.stale += stale.length;
    }),
    { seed: 5, numRuns: sweep(2000) },
  );
  expect(Math.min(seen.lost, seen.stale)).toBeGreaterThan(100);
});

test('lists every grant of a lock that another client holds', () => {
  const client = fc.nat({ max: 3 });
  let overlaps = 0;
  fc.assert(
    fc.property(fc.array(fc.record({ client, isRelease: fc.boolean() }), { minLength: 2, maxLength: 14 }), (drawn) => {
      // Only the holder releases the lock, and it does nothing else.
      const tokens = new Map<number, number>();
      const steps = drawn.map(({ client, isRelease }, at): Step => {
        const token = tokens.get(client);
        if (token !== undefined && isRelease) {
          tokens.delete(client);
          return { f: 'release', value: { owner: client, token }, result: true, lasts: 0 };
        }
        if (token !== undefined) return { f: 'renew', value: { owner: client, token }, result: true, lasts: 0 };
        tokens.set(client, at);
        return { f: 'acquire', value: { owner: client }, result: at, lasts: 0 };
      });
      const ownerOf = ({ value }: Step): unknown => (value as { owner: number }).owner;
      const endOf = (op: number): number => {
        const end = steps.findIndex(
          (step, at) => at > op && step.f === 'release' && ownerOf(step) === ownerOf(steps[op]!),
        );
        return end < 0 ? Number.POSITIVE_INFINITY : end;
      };
      const grants = steps.flatMap((step, at) => (step.f === 'acquire' ? [at] : []));
      const expected = grants.filter((op) =>
        grants.some(
          (other) =>
            other < op &&
            ownerOf(steps[other]!) !== ownerOf(steps[op]!) &&
            endOf(other) > op + 0.5 &&
            endOf(op) > op + 0.5,
        ),
      );
      expect(found(definiteHoldOverlap(), steps, 'overlap')).toEqual(expected);
      overlaps += expected.length;
    }),
    { seed: 6, numRuns: sweep(1000) },
  );
  expect(overlaps).toBeGreaterThan(100);
});
