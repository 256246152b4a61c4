import { expect, test } from 'vitest';
import { faultEpisodesOf } from '../../../harness/diagnosis/fault-episodes.ts';
import { migrate } from '../../../harness/store/migrate.ts';
import type { Action } from '../../../nemesis/actions/action.ts';

const span = { atMs: 1000, untilMs: 2000 };

function faultsOf(actions: Action[], notes: { f: string; time: number }[] = []): string[] {
  const facts = { notes, nodes: ['n1', 'n2', 'n3'], beganNs: 0, endNs: 9e9, concurrency: 1 };
  return faultEpisodesOf({ ...facts, schedule: { actions, leaders: [] } }).map(({ fault }) => fault);
}

test('a power loss is no kill, however late its note is', () => {
  const loss: Action = { kind: 'kill', node: 'n1', power: true, ...span };
  const late = [{ f: 'power-start', time: 1.2e9 }];
  expect(faultsOf([{ ...loss, fault: 'power' }], late)).toEqual(['power']);
  expect(faultsOf([loss], late)).toEqual(['power']);
});

test('overlapping faults keep their own actions', () => {
  const actions: Action[] = [
    { kind: 'kill', node: 'n1', fault: 'disk', ...span },
    { kind: 'kill', node: 'n2', fault: 'kill', ...span },
    { kind: 'cut', links: [['n1', 'n3']], fault: 'figure-8', ...span },
  ];
  expect(faultsOf(actions)).toEqual(['disk', 'kill', 'figure-8']);
});

test('a failed start extends the kill before it, and a second kill does not', () => {
  const first: Action = { kind: 'kill', node: 'n1', ...span };
  const second = { ...first, atMs: 2100, untilMs: 3000 };
  expect(faultsOf([first, { ...second, fault: 'failed-start' }])).toEqual(['kill']);
  expect(faultsOf([first, second])).toEqual(['kill', 'kill']);
});

test.each([
  ['kill,figure-8', ['kill', 'figure-8', 'kill']],
  ['disk,partition', ['disk', 'partition', 'kill']],
])('a schedule of version 1 with %s gets its faults from the request', (nemesis, faults) => {
  const deeds = [
    { kind: 'kill', node: 'n1', ...span },
    { kind: 'cut', links: [['n1', 'n3']], ...span },
    { kind: 'kill', node: 'n2', atMs: 6000, untilMs: 7000 },
  ];
  const stored = { version: 1, request: { nemesis }, majority: true, endedMs: 5000, deeds };
  const { actions } = migrate('schedule', stored, 'schedule.json') as { actions: Action[] };
  expect([faultsOf(actions), actions[2]?.fault]).toEqual([faults, 'minority']);
});
