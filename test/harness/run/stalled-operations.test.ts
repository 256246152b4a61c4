import { expect, test } from 'vitest';
import { StalledOperations } from '../../../harness/run/stalled-operations.ts';

/** Each of 30 rounds has a read and a write at two nodes. */
function stalledAfter(fails: (f: string, node: string, round: number) => boolean) {
  const stalls = new StalledOperations();
  for (let round = 0; round < 30; round++)
    for (const node of ['n1', 'n2']) for (const f of ['read', 'write']) stalls.record(f, node, !fails(f, node, round));
  return stalls.stalled.map(({ f, node = 'all' }) => `${f} ${node}`);
}

test.each<[string, Parameters<typeof stalledAfter>[0], string[]]>([
  ['writes that stop', (f, _, round) => f === 'write' && round > 5, ['write all', 'write n1', 'write n2']],
  ['one node that stops writing', (f, node, round) => f === 'write' && node === 'n2' && round > 5, ['write n2']],
  ['a node that never writes', (f, node) => f === 'write' && node === 'n2', ['write n2']],
  ['a leader that changes', (f, node, round) => f === 'write' && node === (round > 5 ? 'n1' : 'n2'), ['write n1']],
  ['writes that return', (f, _, round) => f === 'write' && round > 5 && round < 29, []],
  ['a few failures at the end', (f, _, round) => f === 'write' && round > 25, []],
  ['a total outage, which the final operations test', (_, __, round) => round > 5, []],
])('%s', (_, fails, expected) => {
  expect(stalledAfter(fails)).toEqual(expected);
});
