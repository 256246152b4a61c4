import { linearizable } from '../../checkers/linearizability/checker.ts';
import { integer } from '../support/random.ts';
import { finalReads } from './final-reads.ts';
import type { ClientOperation, Generator } from './generator/generator.ts';
import { overlapping } from './situations/overlaps.ts';
import { finalReadCheckers } from './weak-reads.ts';
import type { Workload } from './workload.ts';

/** A register is decided once, by its first operations, so a new one is started after this many. */
const operationsPerRegister = 8;
/** Clients revisit this many of the most recent registers, to check that decided values never change. */
const registersAlive = 100;

export const writeOnce: Workload = {
  name: 'write-once',
  summary:
    'clients race to set each new register, which keeps its first value, and read it later; linearizable per key',
  operations: ['propose', 'get'],
  traits: { weakReadCheckers: finalReadCheckers },
  situations: [overlapping('concurrent proposals for one key', ['propose'])],
  clients: 'in-process',
  sessions: false,
  attempts: 1,
  timeoutMs: 1500,
  load: (series = '') => race(series, 0),
  final: (nodes, keys) => finalReads(nodes, keys, (key) => ({ f: 'get', key })),
  checkers: () => [linearizable('write-once', { vacuous: 'pass' })],
};

/** `operations` counts the operations so far. It numbers the registers and makes every proposed value unique. */
const race = (series: string, operations: number): Generator => ({
  next({ free, random }) {
    const newest = Math.floor(operations / operationsPerRegister);
    const age = random() < 0.6 ? 0 : integer(random, 0, Math.min(newest + 1, registersAlive));
    const key = `w${series}${newest - age}`;
    const operation: ClientOperation = random() < 0.5 ? { f: 'propose', key, value: operations } : { f: 'get', key };
    return { kind: 'operation', worker: free[0]!, operation, rest: race(series, operations + 1) };
  },
  update() {
    return this;
  },
});
