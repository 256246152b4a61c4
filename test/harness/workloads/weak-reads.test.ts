import { expect, test } from 'vitest';
import { judge } from '../../../checkers/checker.ts';
import { readHistory } from '../../../checkers/history/format.ts';
import { systemNamed } from '../../../harness/config/systems.ts';
import { withGuaranteesOf } from '../../../harness/run/planning/checks.ts';
import { randomFrom } from '../../../harness/support/random.ts';
import { workloadNamed } from '../../../harness/workloads/catalogue.ts';
import { atReads, whyUnsuitable } from '../../../harness/workloads/weak-reads.ts';

const limits = { timeMs: 1000, memoryBytes: 2 ** 30, now: () => 0 };

/** Sequential operations, as in `1 write 7`. Process 9 performs the final reads. */
function violated(workload: string, reads: 'sequential' | 'eventual', steps: string) {
  const events = steps.split(', ').flatMap((step) => {
    const [process, f, value] = step.split(' ');
    const common = { process: Number(process), f, key: 'k', node: 'n1', phase: process === '9' ? 'final' : 'load' };
    return [
      { ...common, type: 'invoke', ...(f !== 'read' && { value: JSON.parse(value!) }) },
      { ...common, type: 'ok', value: JSON.parse(value!) },
    ];
  });
  const read = readHistory(events.map((event) => `${JSON.stringify(event)}\n`).join(''), { format: 'jsonl' });
  if (read.kind !== 'history') throw new Error(JSON.stringify(read.problems));
  return judge(atReads(workloadNamed(workload), reads).checkers(), read.history, limits)
    .filter(({ verdict }) => verdict.kind === 'violation')
    .map(({ checker }) => checker);
}

test.each([
  ['a stale read', 'register', '0 write 1, 0 write 2, 1 read 1, 9 read 2', [], []],
  ['a read that goes back', 'register', '0 write 1, 0 write 2, 1 read 2, 1 read 1, 9 read 2', [], ['ordered reads']],
  ['a missed own write', 'register', '0 write 1, 0 read null, 9 read 1', [], ['ordered reads']],
  ['a lost write', 'register', '0 write 1, 0 write 2, 9 read 1', ['linearizable kv'], []],
  ['an unwritten value', 'register', '0 write 1, 1 read 5, 9 read 1', ['written values'], []],
  ['a stale set', 'set', '0 add 1, 1 read [], 9 read [1]', [], []],
  ['a set that shrinks', 'set', '0 add 1, 1 read [1], 1 read [], 9 read [1]', [], ['monotonic-reads']],
  ['a lost element', 'set', '0 add 1, 9 read []', ['set-full'], []],
])('%s', (_, workload, steps, always, ifSequential) => {
  expect(violated(workload, 'eventual', steps)).toEqual(always);
  expect(violated(workload, 'sequential', steps)).toEqual([...always, ...ifSequential]);
});

test('a workload that needs current reads is refused', () => {
  const system = { ...systemNamed('raft-kv'), reads: 'eventual' as const };
  expect(() => withGuaranteesOf(system, {}, workloadNamed('sessions'))).toThrow(
    /needs stronger reads than .*'reads: eventual'/,
  );
});

test('weak reads exclude locks only if they protect a resource', () => {
  const { operations } = systemNamed('redlock');
  const { 'lease-read': _, ...withoutResource } = operations;
  const workload = workloadNamed('unfenced-lock');
  expect(whyUnsuitable(workload, { reads: 'eventual', operations })).toMatch(/needs stronger reads/);
  expect(whyUnsuitable(workload, { reads: 'eventual', operations: withoutResource })).toBeUndefined();
});

test.each(['set', 'counter', 'write-once', 'archive', 'register'])('%s reads every key on every node', (name) => {
  const nodes = ['n1', 'n2', 'n3'];
  const keys = Array.from({ length: 45 }, (_, number) => `k${number}`);
  const context = { nowNs: 0, free: [0], workers: 1, processOf: () => 0, random: randomFrom(1, 'test') };
  const reads = [];
  let next = atReads(workloadNamed(name), 'eventual').final(nodes, keys).next(context);
  while (next.kind === 'operation') {
    const { operation, rest } = next;
    reads.push(`${operation.key} at ${operation.node}`);
    next = rest.update({ operation, type: 'ok' } as never).next(context);
  }
  expect(reads).toEqual(keys.flatMap((key) => nodes.map((node) => `${key} at ${node}`)));
});
