import fc from 'fast-check';
import { expect, test } from 'vitest';
import { historyOf } from '../../../checkers/history/pairing.ts';
import { linearizable } from '../../../checkers/linearizability/checker.ts';
import { describePartition } from '../../../harness/diagnosis/describe-partition.ts';
import { diagnose } from '../../../harness/diagnosis/diagnose.ts';
import { factsOf } from '../../../harness/diagnosis/run-facts.ts';
import { shortStory } from '../../../harness/diagnosis/short-story.ts';
import { mergedNotes, overloadOf } from '../../../harness/report/data/warnings.ts';
import { condition } from '../../../harness/store/conditions.ts';
import type { StatusSample } from '../../../harness/store/observations.ts';
import { findingRecord } from '../../../harness/store/run-record.ts';
import type { Action, DirectedLink } from '../../../nemesis/actions/action.ts';
import { unlimited } from '../../checkers/properties/check-helpers.ts';
import { sampleVerdict } from '../store/sample-run.ts';
import { Oracle } from './truth/oracle.ts';

const nodes = ['n1', 'n2', 'n3'];
type Call = readonly [atMs: number, f: string, value: number | null, node: string, phase?: string];

function diagnosed(calls: readonly Call[], actions: Action[] = [], statuses: StatusSample[] = [], more = {}) {
  const events = calls.flatMap(([atMs, f, value, node, phase = 'load'], process) => {
    const common = { process, f, key: 'x', node, phase, ...(f === 'write' && { value }) };
    return [
      { ...common, type: 'invoke', time: (atMs - 10) * 1e6 },
      { ...common, type: 'ok', time: atMs * 1e6, ...(f === 'read' && { value }) },
    ];
  });
  const history = historyOf(events.map((event, index) => ({ index, ...event })) as never);
  const findings = [findingRecord(linearizable('kv').check(history, unlimited))];
  const run = { nodes, phases: [{ name: 'load', startNs: 0, endNs: 60e9 }], concurrency: 1, ...more };
  const schedule = { leaders: [{ node: 'n1', atMs: 0, untilMs: 0 }], actions };
  const diagnosis = diagnose({
    history,
    findings,
    facts: factsOf(history, { run, schedule, observations: { statuses } }),
  })!;
  return { ...diagnosis, lines: diagnosis.story.map(({ text }) => text) };
}

const status = (node: string, fromMs: number, toMs: number, more: Partial<StatusSample>): StatusSample => ({
  node,
  fromNs: fromMs * 1e6,
  toNs: toMs * 1e6,
  count: 100,
  ...more,
});
const isolating = (node: string): DirectedLink[] =>
  nodes.filter((other) => other !== node).flatMap((other): DirectedLink[] => [[node, other], [other, node]]); // biome-ignore format: pairs
const staleRead: Call[] = [
  [29_000, 'write', 1, 'n1'],
  [30_600, 'write', 2, 'n2'],
  [31_100, 'read', 1, 'n1'],
];
const oldPauses = [1, 2, 3, 4, 5, 6].map(
  (at): Action => ({ kind: 'pause', node: 'n1', atMs: at * 3000, untilMs: at * 3000 + 500 }),
);

test('a story has the leaders with their terms, the steps, and no old faults', () => {
  const step = { number: 9, name: 'depose leaders', seed: 1 };
  const { lines, sentence } = diagnosed(
    staleRead,
    [
      ...oldPauses,
      { kind: 'cut', links: isolating('n1'), atMs: 30_000, untilMs: 31_000, step },
      { kind: 'cut', links: isolating('n2'), atMs: 31_000, untilMs: 32_000, step },
    ],
    [
      status('n1', 20_000, 30_100, { leads: true, term: 3 }),
      status('n2', 30_500, 31_500, { leads: true, term: 4 }),
      status('n3', 0, 40_000, { term: 3 }),
      status('n1', 31_020, 31_040, { term: 3 }),
      status('n1', 31_050, 31_200, { leads: true, term: 3 }),
    ],
  );
  expect(lines).toEqual([
    'n1 leads 3 nodes, in term 3',
    'client 0 writes 1 to x at n1: ok',
    'n1 is partitioned from n2 and n3',
    'n2 is the leader in term 4',
    'client 1 writes 2 to x at n2: ok',
    'instead, n2 is partitioned from n1 and n3',
    'n1 still claims to be the leader in term 3',
    'client 2 reads x at n1: 1, already overwritten by 2',
  ]);
  expect(sentence).not.toContain(step.name);
});

test('a coordinator is not counted as a follower, and each group has its own leader', () => {
  const replicas = [status('n1', 0, 40_000, { leads: true, term: 1 }), status('n2', 0, 40_000, { term: 1 })];
  expect(diagnosed(staleRead, [], [...replicas, status('n3', 0, 40_000, {})]).lines[0]).toBe('n1 is the leader');
  const groups = nodes.slice(0, 2).map((node, at) => status(node, 0, 40_000, { leads: true, group: `g${at}` }));
  expect(diagnosed(staleRead, [], groups).lines.slice(0, 2)).toEqual([
    'n1 leads the group g0',
    'n2 leads the group g1',
  ]);
});

test('a leader among several roles leads no counted nodes', () => {
  const statuses = nodes.map((node) => status(node, 0, 40_000, { ...(node === 'n1' && { leads: true }), term: 1 }));
  expect(diagnosed(staleRead, [], statuses).lines[0]).toBe('n1 leads 3 nodes');
  expect(diagnosed(staleRead, [], statuses, { clientsUse: ['n1', 'n2'] }).lines[0]).toBe('n1 is the leader');
});

test.each([
  [{ outcome: { node: 'n3', succeeded: true } }, 'compact is ordered at n3: ok'],
  [{ outcome: { node: 'n3', succeeded: false } }, 'compact is ordered at n3: failed'],
  [{}, 'compact is ordered'],
])('an admin action with %j', (more, line) => {
  const action: Action = { kind: 'administer', order: 'compact', choice: 0, atMs: 30_800, untilMs: 30_800, ...more };
  expect(diagnosed(staleRead, [action]).lines).toContain(line);
});

test('the picture covers a long proof, and the short story keeps its operations', () => {
  const { window, story } = diagnosed(
    [
      [500, 'write', 1, 'n1'],
      [1000, 'write', 2, 'n1'],
      [40_000, 'read', 1, 'n2'],
    ],
    oldPauses,
  );
  expect([window.fromNs <= 1e9, window.toNs >= 40e9]).toEqual([true, true]);
  const short = shortStory(story);
  expect(short.filter((line) => line !== '…')).toHaveLength(7);
  expect(short.join('\n')).toMatch(/writes 2 .*\n…\n[\s\S]*18\.500 s {2}n1 is resumed\n.*overwritten by 2$/);
});

test.each(['load', 'final'])('a deleted key that returns in the %s phase is called that', (phase) => {
  const { headline, lines } = diagnosed([
    [50, 'read', null, 'n1'],
    [100, 'write', 7, 'n1'],
    [200, 'delete', null, 'n1'],
    [300, 'read', 7, 'n2', phase],
  ]);
  expect([headline, lines.at(-1)]).toEqual([
    'The deleted key x returned',
    'client 3 reads x at n2: 7, although the key was deleted',
  ]);
});

test('any set of cut links is described as the pairs of nodes that it disconnects', () => {
  const five = ['n1', 'n2', 'n3', 'n4', 'n5'];
  const all = five.flatMap((from) => five.filter((to) => to !== from).map((to): DirectedLink => [from, to]));
  fc.assert(
    fc.property(fc.subarray(all, { minLength: 1 }), (links) => {
      const text = describePartition(links, 'now');
      const accepts = (cut: readonly DirectedLink[]) => {
        const actions = [{ kind: 'cut', links: cut, atMs: 1, untilMs: 9 } as const];
        const oracle = new Oracle({ nodes: five, beganNs: 0, actions, leaders: [], events: [], wrong: [] });
        return oracle.acceptsLine({ atNs: 1e6, text });
      };
      expect([text.includes('links between'), accepts(links), accepts(links.slice(1))], text).toEqual([
        false,
        true,
        false,
      ]);
    }),
    { seed: 1 },
  );
});

test('an overload is mentioned only beside a violation that it can explain', () => {
  const coverage = [{ ...condition('rate'), ok: true, what: 'the CPUs were busy', cause: 'overload' } as const];
  const { lines: _, ...diagnosis } = diagnosed(staleRead);
  const warns = (kind: string, reads?: 'eventual') =>
    overloadOf(sampleVerdict({ verdict: 'violation', coverage, diagnosis: { ...diagnosis, kind } }), {
      ...(reads && { reads }),
    }) !== undefined;
  expect([
    warns('stale read'),
    warns('stale read', 'eventual'),
    warns('no progress'),
    warns('lock held twice'),
  ]).toEqual([false, true, true, true]);
});

test('notes that differ only in nodes and numbers are merged', () => {
  expect(mergedNotes(['n1 exited after 1.5 s', 'other', 'n3 exited after 12 s', 'other'])).toEqual([
    'n1 exited after 1.5 s (and 1 similar note)',
    'other',
  ]);
});
