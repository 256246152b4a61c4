import { addedElements } from '../../checkers/properties/sessions/added-elements.ts';
import {
  monotonicReads,
  monotonicWrites,
  readYourWrites,
  writesFollowReads,
} from '../../checkers/properties/sessions/session-guarantees.ts';
import { finalReads } from './final-reads.ts';
import { perKey } from './generator/combinators.ts';
import type { Generator } from './generator/generator.ts';
import { convergenceMs, lostKeys } from './lost-keys.ts';
import type { Workload } from './workload.ts';

const activeSets = 3;
/** A read returns the whole set, so short-lived sets keep reads small. */
const operationsPerSet = 120;

/**
 * A set read reveals every write that its node has applied. Clients move between nodes, since a client that stays with
 * one replica would not notice that the others lag.
 */
export const sessions: Workload = {
  name: 'sessions',
  summary:
    'add to rotating sets and read them, each time on another node; clients keep seeing what they read and wrote',
  operations: ['add', 'read'],
  traits: { unsuitableReads: ['eventual'] },
  object: 'set',
  clients: 'in-process',
  roaming: true,
  sessions: false,
  attempts: 1,
  timeoutMs: 1000,
  settleMs: convergenceMs,
  load: (series = '') =>
    perKey({ active: activeSets, operationsPerKey: operationsPerSet, start: (n) => setKey(`v${series}${n}`, 1) }),
  final: finalReads,
  checkers: () => [
    readYourWrites(),
    monotonicReads(),
    monotonicWrites(),
    writesFollowReads(),
    lostKeys({ perKey: true }),
    addedElements(),
  ],
};

/**
 * Half of the clients only read, because an add that times out ends the session and any anomaly it could have observed.
 */
function setKey(key: string, next: number): Generator {
  return {
    next({ free, workers, random }) {
      const worker = free[0]!;
      if (worker >= workers / 2 || random() < 0.4) {
        return { kind: 'operation', worker, operation: { f: 'read', key }, rest: this };
      }
      return { kind: 'operation', worker, operation: { f: 'add', key, value: next }, rest: setKey(key, next + 1) };
    },
    update() {
      return this;
    },
  };
}
