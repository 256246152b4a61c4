import type { Checker } from '../../checker.ts';
import { causalPast } from './required-writes.ts';
import { inconsistentOrder, type SessionOptions, type SessionSpec, sessionProperty } from './session-property.ts';
import { staleReads } from './stale-reads.ts';

const spec: SessionSpec = {
  name: 'causal',
  summary: 'registers: no read is older than a write that causally precedes it; --initial VALUE',
  promise: 'reads respect causality',
  perSession: true,
  violations: {
    unwritten: {
      kind: 'phantom value',
      headline: 'A read returned a value that was never written',
      what: 'reads of unwritten values',
    },
    cyclic: {
      kind: 'causal cycle',
      headline: 'A read returned a value that depends on that read',
      what: 'reads in a causal cycle',
    },
    missing: {
      kind: 'causality broken',
      headline: 'A read missed a write that causally precedes it',
      what: 'reads that miss a preceding write',
    },
    'inconsistent-order': inconsistentOrder,
  },
};

/**
 * Causal consistency of registers with unique values: a read returns nothing older than a write that causally precedes it.
 *
 * Clients may disagree on the order of concurrent writes, and the steps of a transaction count individually. The isolation
 * level `causal` also requires one order for all clients, and atomic transactions.
 *
 * @example
 * import { causal, readHistory } from 'faultline/checkers';
 *
 * const read = readHistory(`
 * {"process":0,"type":"ok","f":"write","key":"post","value":1}
 * {"process":0,"type":"ok","f":"write","key":"reply","value":2}
 * {"process":1,"type":"ok","f":"read","key":"reply","value":2}
 * {"process":1,"type":"ok","f":"read","key":"post","value":null}
 * `);
 * const limits = { timeMs: 1000, memoryBytes: 2 ** 30, now: () => performance.now() };
 * if (read.kind === 'history') console.log(causal().check(read.history, limits).verdict.kind); // violation
 */
export const causal = (options: SessionOptions = {}): Checker =>
  sessionProperty(spec, { registers: staleReads(causalPast, 'violation') }, options);
