import { expect, test } from 'vitest';
import type { HistoryEvent } from '../../../../checkers/history/operation.ts';
import { historyOf } from '../../../../checkers/history/pairing.ts';
import { situationsByStep, type WalkRecord } from '../../../../harness/run/verdict/step-situations.ts';

const during = (number: number, name: string, fromNs: number, toNs: number) => ({
  step: { number, name, seed: 1 },
  atMs: 0,
  untilMs: 0,
  fromNs,
  toNs,
});

/** The step `isolate` lasts from 100 to 200, and `restart` until 300. */
const actions: WalkRecord['actions'] = [
  { kind: 'cut', links: [], ...during(1, 'isolate', 100, 250) },
  { kind: 'kill', node: 'n3', ...during(2, 'restart', 200, 220) },
];

const write = (process: number, time: number, type: string) => [
  { process, type: 'invoke', f: 'write', value: 1, time },
  { process, type, f: 'write', value: 1, time: time + 1 },
];

function situationsOf(observed: Partial<WalkRecord['observations']>, events: object[] = []) {
  const observations = { leaders: [], processes: [], statuses: [], ...observed };
  const history = historyOf(events as HistoryEvent[]);
  const found = situationsByStep({ history, actions, observations, loadEndNs: 300 });
  return Object.fromEntries(Array.from(found, ([name, situations]) => [name, [...situations]]));
}

const status = (node: string, applied: number, fromNs: number, toNs: number) => ({
  node,
  applied,
  fromNs,
  toNs,
  count: 2,
});
const leaders = (...sightings: [string, number][]) => sightings.map(([node, atNs]) => ({ node, atNs }));

test('the service of each step is judged by the operations that began in it', () => {
  expect(situationsOf({}, [...write(0, 110, 'info'), ...write(1, 210, 'ok')])).toEqual({
    isolate: ['an outage, unknown outcomes, under partition'],
    restart: ['service, under kill+partition'],
  });
});

test('elections are distinguished by their winner', () => {
  const { isolate, restart } = situationsOf({
    leaders: leaders(['n1', 0], ['n2', 120], ['n1', 150], ['n3', 230]),
    processes: [{ node: 'n3', event: 'start', atNs: 220 }],
    statuses: [status('n3', 10, 50, 190), status('n1', 40, 160, 190)],
  });
  expect(isolate).toEqual([
    'several elections, of the old leader, under partition',
    'a replica behind, a new leader, under partition',
  ]);
  expect(restart).toContain('one election, of a restarted node, of a lagging node, under kill+partition');
});

test('replicas of different groups do not lag behind each other', () => {
  const statuses = [status('n1', 10, 110, 190), { ...status('n2', 900, 110, 190), group: 'other' }];
  expect(situationsOf({ statuses })).toEqual({ isolate: [], restart: [] });
});

test('a log event belongs to the step in which it was logged', () => {
  const logs = { matches: [], nodes: {}, eventsNs: { snapshots: [50, 240] } };
  expect(situationsOf({ logs })).toEqual({ isolate: [], restart: ['snapshots, under kill+partition'] });
});
