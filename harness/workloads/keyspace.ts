import { linearizable } from '../../checkers/linearizability/checker.ts';
import { hasOwnDelete } from '../../system-under-test/contract/system.ts';
import { integer } from '../support/random.ts';
import { registerChecks, winnerAssumptions } from './convergent-writes.ts';
import { finalReads } from './final-reads.ts';
import type { ClientOperation, Generator } from './generator/generator.ts';
import { paddingOf, valueBytesOption } from './value-bytes.ts';
import { areWeak, weakRegisterCheckers } from './weak-reads.ts';
import type { Workload } from './workload.ts';

/** A recent key may still be on its way to a replica. */
const recentKeys = 20;
const maxConcurrentFinalReads = 10;

/**
 * The data keeps growing, and most keys are not written again. So no later write hides a lost one or a deleted key that
 * returns, and snapshots, compactions and migrations have something to move.
 */
export const keyspace: Workload = {
  name: 'keyspace',
  summary:
    'write thousands of keys, overwrite or delete old ones, and read them again at every node; linearizable per key',
  operations: ['read', 'write'],
  occasional: ['delete'],
  traits: { weakReadCheckers: weakRegisterCheckers, convergentChecks: registerChecks },
  assumptions: winnerAssumptions,
  options: { 'value-bytes': valueBytesOption },
  configured(options, system) {
    // As in `register`.
    const mayDelete = !areWeak(system.reads) && !hasOwnDelete(system);
    return { load: loadWith(mayDelete), ...paddingOf(options) };
  },
  clients: 'in-process',
  sessions: false,
  attempts: 1,
  timeoutMs: 1500,
  load: loadWith(false),
  recordedResult: (f, result) => (f === 'delete' && result === true ? undefined : result),
  final: (nodes, keys) => fewAtOnce(finalReads(nodes, keys)),
  checkers: () => [linearizable('kv', { vacuous: 'pass' })],
};

/** Thousands of reads from all clients at once can overload a small cluster until every one of them times out. */
function fewAtOnce(inner: Generator): Generator {
  return {
    next(context) {
      if (context.workers - context.free.length >= maxConcurrentFinalReads) return { kind: 'wait', rest: this };
      const next = inner.next(context);
      return next.kind === 'done' ? next : { ...next, rest: fewAtOnce(next.rest) };
    },
    update: (completed) => fewAtOnce(inner.update(completed)),
  };
}

function loadWith(mayDelete: boolean): Workload['load'] {
  /** `count` numbers the operations, which makes every written value unique. */
  const load = (prefix: string, keys: number, count: number): Generator => ({
    next({ free, random }) {
      const roll = random();
      const isNew = keys === 0 || roll < 0.4;
      const oldest = random() < 0.4 ? Math.max(0, keys - recentKeys) : 0;
      const key = `${prefix}${isNew ? keys : integer(random, oldest, keys)}`;
      let operation: ClientOperation = { f: 'read', key };
      if (isNew || roll < 0.52) operation = { f: 'write', key, value: count };
      else if (mayDelete && roll < 0.67) operation = { f: 'delete', key };
      return {
        kind: 'operation',
        worker: free[0] ?? 0,
        operation,
        rest: load(prefix, keys + Number(isNew), count + 1),
      };
    },
    update() {
      return this;
    },
  });
  return (series = '') => load(`k${series}`, 0, 1);
}
