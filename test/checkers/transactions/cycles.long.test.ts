import fc from 'fast-check';
import { expect, test } from 'vitest';
import { historyOf } from '../../../checkers/history/pairing.ts';
import { components } from '../../../checkers/transactions/components.ts';
import { findCycles } from '../../../checkers/transactions/cycles.ts';
import {
  ANY_RW,
  EdgeList,
  Graph,
  INDETERMINATE_WW,
  PROCESS,
  REALTIME,
  RW,
  WR,
  WW,
} from '../../../checkers/transactions/graph.ts';
import {
  type Anomaly,
  type CycleForm,
  type CycleKind,
  cycleForms,
  cycleKinds,
} from '../../../checkers/transactions/isolation.ts';
import { successors } from '../../../checkers/transactions/registers/real-time-order.ts';
import { sweep } from '../sweep.ts';

const count = 5;
const node = fc.nat(count - 1);
const kinds = [WW, WR, RW, INDETERMINATE_WW] as const;
const edges = fc.array(fc.tuple(node, node, fc.constantFrom(...kinds)), { maxLength: 9 });
/** The order of events: a transaction's first occurrence starts it, and its second completes it. */
const moments = fc.shuffledSubarray(
  Array.from({ length: 2 * count }, (_, at) => at % count),
  { minLength: 2 * count },
);
const settings = { numRuns: sweep(3000), seed: 1 };

test('components are the sets of mutually reachable nodes, with and without real time', () => {
  fc.assert(
    fc.property(edges, moments, fc.constantFrom(WW | RW, WW | WR | RW, WW | WR | REALTIME), (list, turns, mask) => {
      const { graph, leads } = worldOf(list, turns);
      const reaches = closure((from, to) => leads(from, to).some((kind) => (kind & mask) !== 0));
      const { of: component, cyclic } = components(graph, mask);
      for (let from = 0; from < count; from++) {
        for (let to = 0; to < count; to++) {
          if (from === to) continue;
          expect(component[from] === component[to]).toBe(reaches[from]![to]! && reaches[to]![from]!);
          if (reaches[from]![to]) expect(component[to]!).toBeLessThanOrEqual(component[from]!);
        }
      }
      expect([...cyclic]).toEqual([...Array(count).keys()].filter((each) => reaches[each]![each]));
    }),
    settings,
  );
});

test('a cycle of each kind is found unless a stronger one subsumes it, and no spurious cycle is found', () => {
  fc.assert(
    fc.property(edges, moments, (list, turns) => {
      const { graph, history, leads } = worldOf(list, turns);
      const there = allCycles(leads);
      const found = findCycles(graph, history, () => {});
      for (const { anomaly, nodes, kinds: steps } of found) {
        expect(there).toContain(anomaly);
        for (const [at, kind] of steps.entries())
          expect(leads(nodes[at]!, nodes[(at + 1) % nodes.length]!)).toContain(kind);
      }
      for (const anomaly of there) expect(found.some((cycle) => subsumes(cycle.anomaly, anomaly))).toBe(true);
    }),
    settings,
  );
});

test('all later versions are reachable through immediate successors', () => {
  const span = fc
    .tuple(fc.nat(30), fc.nat(30))
    .map(([a, b]) => ({ firstCompletion: 2 * a, lastInvocation: 2 * b + 1 }));
  fc.assert(
    fc.property(fc.array(span, { minLength: count, maxLength: count }), (spans) => {
      const isLater = (from: number, to: number) =>
        from !== to && spans[from]!.firstCompletion < spans[to]!.lastInvocation;
      const next = new Map(successors(spans));
      for (const [from, those] of next) for (const to of those) expect(isLater(from, to)).toBe(true);
      const all = closure(isLater);
      const found = closure((from, to) => next.get(from)?.includes(to) === true);
      // If the versions form a cycle, finding one cycle is enough.
      const isOrder = all.every((row, at) => !row[at]);
      if (isOrder) expect(found).toEqual(all);
      else expect(found.some((row, at) => row[at])).toBe(true);
    }),
    settings,
  );
});

/** A graph of transactions with the given event order, and the kinds of edges between each pair. */
function worldOf(list: readonly (readonly [number, number, number])[], turns: readonly number[]) {
  const number = new Map<number, number>();
  const ended = new Set<number>();
  const after = new Int32Array(count);
  const events = turns.map((who) => {
    const isEnd = number.has(who);
    if (!isEnd) number.set(who, number.size);
    const op = number.get(who)!;
    if (isEnd) after[op] = number.size;
    if (isEnd) ended.add(op);
    return { process: who, type: isEnd ? 'ok' : 'invoke', f: 'txn' } as const;
  });
  const found = new EdgeList(list.length);
  for (const [from, to, kind] of list) found.add(from, to, kind);
  const leads = (from: number, to: number): number[] => {
    const data = list.filter(([a, b]) => a === from && b === to && a !== b).map(([, , kind]) => kind);
    return after[from]! <= to ? [...data, REALTIME] : data;
  };
  return { graph: new Graph(found, after, count, count), history: historyOf(events), leads };
}

function closure(leads: (from: number, to: number) => boolean): boolean[][] {
  const reaches = Array.from({ length: count }, (_, from) => Array.from({ length: count }, (_, to) => leads(from, to)));
  for (let by = 0; by < count; by++) {
    for (const row of reaches) for (let to = 0; to < count; to++) row[to] ||= row[by]! && reaches[by]![to]!;
  }
  return reaches;
}

/** The anomaly names of all simple cycles of a graph. */
function allCycles(leads: (from: number, to: number) => readonly number[]): Anomaly[] {
  const names = new Set<Anomaly>();
  const walk = (path: readonly number[], kindsSoFar: readonly number[]): void => {
    for (let to = path[0]!; to < count; to++) {
      for (const kind of leads(path.at(-1)!, to)) {
        if (to === path[0]) names.add(nameOf([...kindsSoFar, kind]));
        else if (!path.includes(to)) walk([...path, to], [...kindsSoFar, kind]);
      }
    }
  };
  for (let start = 0; start < count; start++) walk([start], []);
  return [...names];
}

function nameOf(steps: readonly number[]): Anomaly {
  const antiDependencies = steps.filter((kind) => kind & ANY_RW).length;
  const areAdjacent = steps.some((kind, at) => kind & steps[(at + 1) % steps.length]! & ANY_RW);
  const form: CycleForm = steps.includes(REALTIME) ? '-realtime' : steps.includes(PROCESS) ? '-process' : '';
  const isWritten = steps.every((kind) => kind & (WW | REALTIME | PROCESS));
  const dependencies: CycleKind = isWritten ? 'G0' : 'G1c';
  const kind: CycleKind = areAdjacent ? 'G2-item' : antiDependencies > 1 ? 'G-nonadjacent' : 'G-single';
  return `${antiDependencies === 0 ? dependencies : kind}${form}`;
}

/**
 * True if the first anomaly rules out every level that the second does: its kind and its form are at least as strong.
 */
function subsumes(one: Anomaly, other: Anomaly): boolean {
  const rank = (anomaly: Anomaly) => cycleKinds.findIndex((kind) => anomaly.startsWith(kind));
  const form = (anomaly: Anomaly) => cycleForms.findLastIndex((each) => anomaly.endsWith(each));
  return rank(one) <= rank(other) && form(one) <= form(other);
}
