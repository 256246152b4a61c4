import fc from 'fast-check';
import { expect, test } from 'vitest';
import { historyOf } from '../../../checkers/history/pairing.ts';
import { collectHistoryData } from '../../../harness/report/collect.ts';
import { byClient } from '../../../harness/report/page/timeline/client-lanes.ts';
import { faultRowsOf } from '../../../harness/report/page/timeline/fault-rows.ts';
import { layoutOf } from '../../../harness/report/page/timeline/layout.ts';
import { defaultState, hashOf, parseHash, type TimelineState } from '../../../harness/report/page/timeline/link.ts';
import { firstEndingAt, nextEndingAt, type Strip } from '../../../harness/report/page/timeline/strips.ts';
import { sampleHistory } from './sample-history.ts';

const sample = (seed: number, workers: number) =>
  collectHistoryData(historyOf(sampleHistory({ operations: 400, seed, workers }).events));

test.each(['clients', 'nodes'] as const)('by %s: every operation has a lane, and none overlap', (rows) => {
  fc.assert(
    fc.property(fc.integer({ min: 0, max: 1e6 }), fc.integer({ min: 1, max: 12 }), (seed, workers) => {
      const { operations, endNs } = sample(seed, workers);
      const layout = layoutOf(operations, byClient(operations, endNs), [], { rows, key: undefined });
      const { invokedNs, outcome } = operations.columns;
      const freeAtNs = new Float64Array(layout.lanes.length);
      for (let row = 0; row < operations.length; row++) {
        const lane = layout.laneOf[row]!;
        expect(invokedNs[row]).toBeGreaterThanOrEqual(freeAtNs[lane]!);
        freeAtNs[lane] = layout.endNs[row]!;
        expect(layout.lanes[lane]![outcome[row]!]!.rows).toContain(row);
      }
      const placed = layout.lanes.flat().reduce((sum, strip) => sum + strip.rows.length, 0);
      expect(placed).toBe(operations.length);
    }),
    { seed: 1, numRuns: 25 },
  );
});

test('a few clients have a lane each, even if they never overlap', () => {
  const events = [0, 1, 2].flatMap((process) =>
    (['invoke', 'ok'] as const).map((type) => ({ process, type, f: 'read' })),
  );
  const { operations, endNs } = collectHistoryData(historyOf(events));
  expect([...byClient(operations, endNs).laneOf]).toEqual([0, 1, 2]);
});

test('the lanes of a node hold the operations it served, below its fault row', () => {
  const { operations, endNs } = sample(3, 8);
  const spans = ['n2', 'n1'].map((node) => ({ node, state: 'killed' as const, fromNs: 0, toNs: 1, text: 'killed' }));
  const faultRows = faultRowsOf({ run: undefined, spans, bands: [] });
  const layout = layoutOf(operations, byClient(operations, endNs), faultRows, { rows: 'nodes', key: undefined });
  const { node } = operations.columns;
  for (let row = 0; row < operations.length; row++) {
    const top = layout.laneTops[layout.laneOf[row]!]!;
    const above = layout.faults.findLast((fault) => fault.top < top)!;
    expect(above.row.name).toBe(operations.texts[node[row]!] ?? 'no node');
  }
});

test('a key filter hides the other keys', () => {
  const { operations, endNs } = sample(4, 5);
  const layout = layoutOf(operations, byClient(operations, endNs), [], { rows: 'clients', key: 'k2' });
  const shown = [...layout.laneOf.keys()].filter((row) => layout.laneOf[row] !== -1);
  expect(shown.length).toBeGreaterThan(10);
  expect(shown).toEqual(
    [...operations.columns.key.keys()].filter((row) => operations.texts[operations.columns.key[row]!] === 'k2'),
  );
});

test('overlapping faults of a node are stacked', () => {
  const at = (fromNs: number, toNs: number) => ({ node: 'n1', state: 'paused' as const, fromNs, toNs, text: '' });
  const [row] = faultRowsOf({ run: undefined, spans: [at(0, 10), at(5, 8), at(7, 12), at(10, 11)], bands: [] });
  expect(row!.bars.map(({ level }) => level)).toEqual([0, 1, 2, 0]);
  expect(row!.levels).toBe(3);
});

test('the next operation is found from any earlier one', () => {
  const ends = fc.array(fc.integer({ min: 0, max: 50 }), { maxLength: 40 }).map((all) => all.sort((a, b) => a - b));
  fc.assert(
    fc.property(ends, fc.nat(60), fc.nat(40), (all, atNs, from) => {
      const strip: Strip = {
        rows: new Int32Array(all.length),
        startNs: Float64Array.from(all),
        endNs: Float64Array.from(all),
      };
      const first = firstEndingAt(strip, atNs);
      const start = Math.min(from, first);
      expect(nextEndingAt(strip, start, atNs)).toBe(first);
    }),
    { seed: 5, numRuns: 500 },
  );
});

test('the timeline state survives a round trip through the URL, for any key or search', () => {
  const ns = fc.integer({ min: 0, max: 1e15 });
  const place: fc.Arbitrary<TimelineState> = fc
    .record({
      rows: fc.constantFrom('clients', 'nodes'),
      search: fc.string({ unit: 'grapheme' }),
      key: fc.option(fc.string({ unit: 'grapheme' }), { nil: undefined }),
      words: fc.option(fc.string({ unit: 'grapheme' }), { nil: undefined }),
      operation: fc.option(fc.nat(), { nil: undefined }),
      stretch: fc.option(fc.tuple(ns, fc.integer({ min: 1, max: 1e12 })), { nil: undefined }),
    })
    .map(({ stretch, ...rest }) =>
      stretch === undefined ? rest : { ...rest, fromNs: stretch[0], toNs: stretch[0] + stretch[1] },
    );
  fc.assert(
    fc.property(place, (there) => {
      expect(parseHash(hashOf(there))).toEqual(there);
    }),
    { seed: 6, numRuns: 500 },
  );
});

test.each([
  ['', defaultState],
  ['#timeline', defaultState],
  ['#fair-test', undefined],
  ['#from=3&to=2', defaultState],
  ['#from=x&to=2&operation=-1&rows=lines', defaultState],
])('parses the fragment %j', (hash, place) => {
  expect(parseHash(hash)).toEqual(place);
});
