import fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { readHistory } from '../../../../checkers/history/format.ts';
import { Attempts } from '../../../../harness/run/availability/attempts.ts';
import { missedBounds } from '../../../../harness/run/availability/missed-bounds.ts';
import { healthyNodes } from '../../../../harness/run/availability/needs.ts';
import type { Period } from '../../../../harness/run/availability/periods.ts';
import { register } from '../../../../harness/workloads/register.ts';

const ms = 1e6;
type Write = { from: number; took: number; type: string; node: string };

function attemptsOf(writes: readonly Write[], periods: readonly Period[]) {
  const events = writes
    .flatMap(({ from, took, type, node }, process) => [
      { time: from * ms, process, type: 'invoke', f: 'write', value: process },
      { time: (from + took) * ms, process, type, f: 'write', value: process, node },
    ])
    .sort((a, b) => a.time - b.time);
  const read = readHistory(events.map((event) => `${JSON.stringify(event)}\n`).join(''), { format: 'jsonl' });
  if (read.kind !== 'history') throw new Error(JSON.stringify(read.problems));
  return new Attempts(read.history, register, periods, false);
}

const periodOf = (from: number, to: number, healthy = ['n1', 'n2']) => ({
  fromNs: from * ms,
  toNs: to * ms,
  faults: ['kill'],
  healthy,
});

test('the longest outage is the longest time between two attempts with no success inside', () => {
  const write = fc.record({
    from: fc.nat(60),
    took: fc.integer({ min: 1, max: 15 }),
    type: fc.constantFrom('ok', 'fail', 'info'),
    node: fc.constantFrom('n1', 'n3'),
  });
  const histories = fc.uniqueArray(write, { minLength: 1, maxLength: 12, selector: ({ from, took }) => from + took });
  fc.assert(
    fc.property(histories, fc.nat(30), fc.nat(50), (writes, from, length) => {
      const to = from + length;
      const counted = writes.filter(({ type, node }) => type === 'ok' || node === 'n1');
      // Every pair of attempts, which may be the same one, delimits a candidate.
      const lengths = counted.flatMap((first) =>
        counted.flatMap((last) => {
          const end = Math.min(to, last.from + last.took);
          if (last.from >= to) return [];
          const starts = Array.from({ length: first.took }, (_, at) => first.from + at).filter((at) => at >= from);
          const isServed = (start: number) =>
            writes.some((one) => one.type === 'ok' && one.from + one.took > start && one.from + one.took < end);
          return starts.filter((start) => !isServed(start)).map((start) => end - start);
        }),
      );
      const [kind] = attemptsOf(writes, [periodOf(0, 100)]).kinds;
      const outage = kind!.longestOutage(periodOf(from, to));
      expect(outage === undefined ? 0 : (outage.toNs - outage.fromNs) / ms).toBe(Math.max(0, ...lengths));
    }),
    { seed: 1, numRuns: 500 },
  );
});

describe('a bound of 100 ms', () => {
  const success = { from: 0, took: 1, type: 'ok', node: 'n1' };
  const failures = (node: string, until: number) =>
    Array.from({ length: until / 10 }, (_, at) => ({ from: 5 + 10 * at, took: 1, type: 'fail', node }));
  const missed = (writes: Write[], periods = [periodOf(0, 300)]) =>
    missedBounds(attemptsOf(writes, periods), periods, { withinMs: 100, requestTimeoutMs: 50, nodes: 3 }).filter(
      ({ doubt }) => doubt === undefined,
    );

  test('is missed if healthy nodes keep failing', () => {
    expect(missed([success, ...failures('n2', 200)])).toMatchObject([{ kind: 'write', fault: 'kill', fromNs: 5 * ms }]);
  });

  test.each([
    ['only a node outside the majority fails', [success, ...failures('n3', 200)], undefined],
    ['clients stop trying', [success, ...failures('n2', 120)], undefined],
    ['no write ever succeeded', failures('n2', 200), undefined],
    ['there is no majority', [success, ...failures('n2', 200)], [periodOf(0, 300, [])]],
    ['another fault begins in time', [success, ...failures('n2', 200)], [periodOf(0, 100), periodOf(100, 200)]],
  ])('is not proven to be missed if %s', (_, writes, periods) => {
    expect(missed(writes, periods)).toEqual([]);
  });
});

describe('the nodes that must serve', () => {
  const serving = ['n1', 'n2', 'n3', 'n4', 'n5'];
  const impairmentOf = (down: string[], cut: string[][] = []) => ({
    nodes: new Set(down),
    areConnected: (a: string, b: string) => a === b || !cut.some((link) => link.includes(a) && link.includes(b)),
    leaders: ['n1'],
  });
  const majority = { serving, required: [], quorum: 'majority' } as const;

  test('are always a majority that is up and fully connected', () => {
    const links = fc.array(fc.shuffledSubarray(serving, { minLength: 2, maxLength: 2 }));
    fc.assert(
      fc.property(fc.subarray(serving), links, (down, cut) => {
        const healthy = healthyNodes(majority, impairmentOf(down, cut));
        expect([0, 3, 4, 5]).toContain(healthy.length);
        expect(healthy.filter((node) => down.includes(node))).toEqual([]);
        expect(cut.filter((link) => link.every((node) => healthy.includes(node)))).toEqual([]);
      }),
      { seed: 1 },
    );
  });

  test('include a node that bridges the old leader and a majority', () => {
    const cut = [...['n3', 'n4', 'n5'].map((node) => ['n1', node]), ...['n2', 'n3', 'n4'].map((node) => ['n5', node])];
    expect(healthyNodes(majority, impairmentOf([], cut))).toEqual(['n2', 'n3', 'n4']);
  });

  test.each([
    [{ quorum: 'leader' }, ['n2', 'n3', 'n4'], ['n1']],
    [{ quorum: 'leader' }, ['n1'], []],
    [{ quorum: 'any' }, ['n1', 'n2', 'n3', 'n4'], ['n5']],
    [{ required: ['db1'] }, ['db1'], []],
  ] as const)('with %j and %j down are %j', (needs, down, expected) => {
    expect(healthyNodes({ ...majority, ...needs }, impairmentOf([...down]))).toEqual(expected);
  });

  test('need a majority of every group, also behind routers', () => {
    const shards = ['a', 'b'].map((name) => ({ nodes: [1, 2, 3].map((at) => `${name}${at}`), hasLeader: true }));
    const stores = shards.flatMap(({ nodes }) => nodes);
    fc.assert(
      fc.property(fc.subarray(stores), (down) => {
        const hasMajorities = ['a', 'b'].every((name) => down.filter((node) => node.startsWith(name)).length < 2);
        const up = stores.filter((node) => !down.includes(node));
        const direct = { ...majority, serving: stores };
        const routed = { ...majority, serving: ['router1'], required: stores };
        expect(healthyNodes(direct, impairmentOf(down), shards)).toEqual(hasMajorities ? up : []);
        expect(healthyNodes(routed, impairmentOf(down), shards)).toEqual(hasMajorities ? ['router1'] : []);
        const unreplicated = shards.map(({ nodes }) => ({ nodes, hasLeader: false }));
        expect(healthyNodes(routed, impairmentOf(down), unreplicated)).toEqual(down.length === 0 ? ['router1'] : []);
      }),
      { seed: 1 },
    );
  });
});
