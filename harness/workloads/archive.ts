import { linearizable } from '../../checkers/linearizability/checker.ts';
import { integer } from '../support/random.ts';
import { registerChecks, winnerAssumptions } from './convergent-writes.ts';
import { finalReads } from './final-reads.ts';
import type { ClientOperation, Generator } from './generator/generator.ts';
import { weakRegisterCheckers } from './weak-reads.ts';
import type { Workload } from './workload.ts';

/** A new register is started after this many operations. */
const operationsPerRegister = 20;
/** Clients revisit this many of the most recent registers. */
const registersAlive = 100;

/**
 * `register` finds bugs under contention for a few keys. This workload finds damage to cold data: a lost disk, a
 * flipped bit, a stale copy.
 */
export const archive: Workload = {
  name: 'archive',
  summary: 'write many registers, rarely update them and read them much later; linearizable per key',
  operations: ['read', 'write'],
  traits: { weakReadCheckers: weakRegisterCheckers, convergentChecks: registerChecks },
  assumptions: winnerAssumptions,
  clients: 'in-process',
  sessions: false,
  attempts: 1,
  timeoutMs: 1500,
  load: (series = '') => fill(series, 0),
  final: finalReads,
  checkers: () => [linearizable('kv', { vacuous: 'pass' })],
};

/** `operations` counts the operations so far. It numbers the registers and makes every written value unique. */
const fill = (series: string, operations: number): Generator => ({
  next({ free, random }) {
    const newest = Math.floor(operations / operationsPerRegister);
    const age = random() < 0.3 ? 0 : integer(random, 0, Math.min(newest + 1, registersAlive));
    const key = `a${series}${newest - age}`;
    const isWrite = random() < (age === 0 ? 0.5 : 0.15);
    const operation: ClientOperation = isWrite ? { f: 'write', key, value: operations + 1 } : { f: 'read', key };
    return { kind: 'operation', worker: free[0]!, operation, rest: fill(series, operations + 1) };
  },
  update() {
    return this;
  },
});
