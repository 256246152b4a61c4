import fc from 'fast-check';
import { expect, test } from 'vitest';
import { bugs } from '../../../../system-under-test/reference/snowflake/bugs.ts';
import { idOf, sequenceBits, workerBits } from '../../../../system-under-test/reference/snowflake/id.ts';
import { type Range, rules } from '../../../../system-under-test/reference/snowflake/rules.ts';

const startMs = Date.UTC(2026, 0, 1);

test('IDs contain their fields and increase with time, worker and sequence', () => {
  const most = 2 ** workerBits - 1;
  const last = 2 ** sequenceBits - 1;
  const all = [0, 1].flatMap((ms) =>
    [0, most].flatMap((worker) => [0, last].map((sequence) => idOf({ ms: startMs + ms, worker, sequence }))),
  );
  expect(all.toSorted((a, b) => (a < b ? -1 : 1))).toEqual(all);
  expect(new Set(all).size).toBe(all.length);
  expect(all.at(-1)! < 2n ** 63n).toBe(true);
});

test('no ID is issued twice, whatever the clocks show', () => {
  const claim = fc.record({ node: fc.constantFrom('n1', 'n2'), atMs: fc.nat(40), ids: fc.array(fc.nat(40)) });
  fc.assert(
    fc.property(fc.array(claim), fc.nat(2), (claims, maxSequence) => {
      const marks = [0, 0, 0];
      const given = new Set<bigint>();
      for (const { node, atMs, ids } of claims) {
        const nowMs = startMs + atMs;
        const worker = rules.workerFor(marks, node, nowMs);
        if (worker === undefined) continue;
        const untilMs = nowMs + 9;
        marks[worker] = Math.max(marks[worker]!, untilMs);
        let range: Range = { worker, untilMs, lastMs: nowMs - 1, sequence: 0 };
        for (const ms of ids) {
          if (!rules.reaches(range, startMs + ms)) continue;
          const taken = rules.next(range, startMs + ms, maxSequence);
          range = taken.range;
          if (!taken.isNew) continue;
          const id = idOf({ ms: range.lastMs, worker, sequence: range.sequence });
          expect(given).not.toContain(id);
          given.add(id);
        }
      }
    }),
    { numRuns: 500, seed: 1 },
  );
});

test('every rule but one has a planted bug', () => {
  const wrong = new Set(bugs.flatMap((bug) => Object.keys(bug.wrong)));
  // Without `mayExtend` two nodes would share a worker, as with `reaches`.
  expect(new Set([...wrong, 'mayExtend'])).toEqual(new Set(Object.keys(rules)));
});
