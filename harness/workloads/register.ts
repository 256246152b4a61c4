import type { Value } from '../../checkers/history/operation.ts';
import { linearizable } from '../../checkers/index.ts';
import { finalReadsOnEveryNode } from './final-reads.ts';
import { perKey } from './generator/combinators.ts';
import type { ClientOperation, Completed, Generator } from './generator/generator.ts';
import type { Workload } from './workload.ts';

/** Keys are few, so that clients contend, and short-lived, so that indeterminate operations do not accumulate. */
const activeKeys = 3;
const operationsPerKey = 150;

export const register: Workload = {
  name: 'register',
  summary: 'read, write and compare-and-set on rotating registers, every written value unique; linearizable per key',
  operations: ['read', 'write', 'cas'],
  optional: ['cas'],
  clients: 'in-process',
  sessions: false,
  attempts: 1,
  timeoutMs: 1500,
  load: (series = '') =>
    perKey({ active: activeKeys, operationsPerKey, start: (number) => registerKey(`r${series}${number}`, 1, null) }),
  // Keys are so few that every node can read all of them.
  final: finalReadsOnEveryNode,
  finalSample: true,
  checkers: () => [linearizable('kv', { vacuous: 'pass' })],
};

/**
 * Half of the clients only read. A write to an isolated leader hangs until it times out, whereas a read-only client
 * keeps sending requests and detects a leader that serves stale reads.
 */
const onlyReads = (worker: number, workers: number): boolean => worker >= workers / 2;

/** `next` is the next value to write. `seen` is the register's last known value, so that some swaps succeed. */
function registerKey(key: string, next: number, seen: Value): Generator {
  return {
    next(context) {
      const worker = context.free[0]!;
      const roll = context.random();
      if (onlyReads(worker, context.workers) || roll < 0.15) {
        return { kind: 'operation', worker, operation: { f: 'read', key }, rest: this };
      }
      const operation: ClientOperation =
        roll < 0.65 ? { f: 'write', key, value: next } : { f: 'cas', key, value: [seen, next] };
      return { kind: 'operation', worker, operation, rest: registerKey(key, next + 1, seen) };
    },
    update(completed) {
      if (completed.operation.key !== key) return this;
      const now = valueAfter(completed);
      return now === undefined ? this : registerKey(key, next, now);
    },
  };
}

function valueAfter({ operation, type, value, result }: Completed): Value | undefined {
  if (type !== 'ok') return undefined;
  if (operation.f === 'read') return value ?? null;
  if (operation.f === 'write') return operation.value;
  return result === true ? (operation.value as readonly Value[])[1] : undefined;
}
