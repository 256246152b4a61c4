import type { Checker } from '../../checker.ts';
import { checkNoOptions } from '../../framework/options.ts';
import { prerequisiteCheck } from './prerequisites.ts';
import { type SessionSpec, sessionProperty } from './session-property.ts';
import { RealTimeOrder } from './write-order.ts';

const spec: SessionSpec = {
  name: 'causal-reverse',
  summary: 'sets and lists: a write appears only with all writes that completed before it was invoked',
  promise: 'writes appear in order',
  prefixClosed: true,
  keySubsets: true,
  violations: {
    missing: {
      kind: 'causal reverse',
      headline: 'A read saw a write but missed an earlier one',
      what: 'reads that miss an earlier write',
    },
  },
};

/**
 * Checks that a read that observes a write also observes all writes that completed before that one started.
 *
 * This is Jepsen's `causal-reverse`. A serializable history may violate it; a strictly serializable one cannot.
 *
 * Applies to sets and to lists that transactions append to. A transaction that reads several of them is assumed to read them
 * atomically. Does not detect reads that are merely stale, or anomalies that span several operations.
 *
 * @example
 * import { causalReverse, readHistory } from 'faultline/checkers';
 *
 * const read = readHistory(`
 * {"process":0,"type":"invoke","f":"add","value":1}
 * {"process":0,"type":"ok","f":"add","value":1}
 * {"process":0,"type":"invoke","f":"add","value":2}
 * {"process":0,"type":"ok","f":"add","value":2}
 * {"process":1,"type":"invoke","f":"read"}
 * {"process":1,"type":"ok","f":"read","value":[2]}
 * `);
 * const limits = { timeMs: 1000, memoryBytes: 2 ** 30, now: () => performance.now() };
 * if (read.kind === 'history') console.log(causalReverse().check(read.history, limits).verdict.kind); // violation
 */
export function causalReverse(...none: []): Checker {
  checkNoOptions(spec.name, none);
  return sessionProperty(spec, {
    collections: prerequisiteCheck({
      name: spec.name,
      order: (writes) => new RealTimeOrder(writes),
      hasAtomicReads: true,
      checksSessions: false,
    }),
  });
}
