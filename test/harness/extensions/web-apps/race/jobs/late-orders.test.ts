import fc from 'fast-check';
import { expect, test } from 'vitest';
import { lateOrders } from '../../../../../../harness/extensions/web-apps/race/jobs/late-orders.ts';
import { Footprint } from '../../../../../../harness/extensions/web-apps/race/traffic/footprint.ts';

const permutations = (items: number[]): number[][] =>
  items.length === 0
    ? [[]]
    : items.flatMap((one) => permutations(items.filter((other) => other !== one)).map((rest) => [one, ...rest]));

test('the listed orders have the outcomes of all orders in which each job follows its cause', () => {
  const name = fc.constantFrom('a', 'b', 'c', 'd');
  const programs = fc.array(fc.record({ from: name, to: name, parent: fc.nat(), rank: fc.nat() }), {
    minLength: 3,
    maxLength: 6,
  });
  const property = fc.property(programs, (all) => {
    const units = all.map(({ from, to, parent, rank }, lane) => ({
      lane,
      rank,
      isLate: lane > 1,
      cause: lane > 1 ? parent % lane : undefined,
      footprint: Footprint.of('db', [{ reads: [from], writes: [to] }]),
    }));
    function outcomeOf(order: readonly number[] | undefined): string {
      const data = { a: '', b: '', c: '', d: '' };
      for (const lane of order!) data[all[lane]!.to] = `${lane}(${data[all[lane]!.from]})`;
      return JSON.stringify(data);
    }
    const causal = permutations([...all.keys()]).filter((order) =>
      units.every(({ lane, cause = -1 }) => order.indexOf(cause) < order.indexOf(lane)),
    );
    const listed = lateOrders(
      units.toSorted((a, b) => a.rank - b.rank),
      [0, 1],
    );
    expect(new Set(Array.from(listed, outcomeOf))).toEqual(new Set(causal.map(outcomeOf)));
  });
  fc.assert(property, { seed: 1, numRuns: 60 });
});
