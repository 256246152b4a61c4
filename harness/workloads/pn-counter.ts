import { pnCounter } from '../../checkers/properties/counters/pn-counter.ts';
import { integer } from '../support/random.ts';
import { sameChecks } from './convergent-writes.ts';
import { finalReads } from './final-reads.ts';
import { each, perKey } from './generator/combinators.ts';
import { overlapping } from './situations/overlaps.ts';
import type { Workload } from './workload.ts';

/** Only the final reads are checked, and each key is read on every node, so keys are few and long-lived. */
const activeCounters = 3;
const operationsPerCounter = 400;

/**
 * Reads before the final phase are not checked, so a counter may stay available on every side of a partition. Each
 * addition is sent once, because a retry would count twice.
 */
export const pnCounterWorkload: Workload = {
  name: 'pn-counter',
  summary: 'add to and subtract from counters; every node eventually returns the sum',
  operations: ['add', 'read'],
  situations: [overlapping('concurrent additions to one counter', ['add'])],
  traits: { convergentChecks: sameChecks },
  object: 'counter',
  clients: 'in-process',
  sessions: false,
  attempts: 1,
  timeoutMs: 1000,
  settleMs: 5000,
  load: (series = '') =>
    perKey({
      active: activeCounters,
      operationsPerKey: operationsPerCounter,
      start: (n) => counterKey(`pn${series}${n}`),
    }),
  final: finalReads,
  checkers: () => [pnCounter()],
};

/** Added occasionally, so that small additions are applied to totals beyond 2^24, where a 32-bit float is inexact. */
const large = 20_000_000;

const counterKey = (key: string) =>
  each((_worker, { random }) => {
    if (random() < 0.2) return { f: 'read', key };
    const amount = random() < 0.01 ? large : integer(random, 1, 10);
    return { f: 'add', key, value: amount * (random() < 0.4 ? -1 : 1) };
  });
