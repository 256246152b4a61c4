import type { Checker } from '../../checker.ts';
import { OK } from '../../history/history.ts';
import { checkAppendOrder } from './append-order.ts';
import { prerequisiteCheck } from './prerequisites.ts';
import { ReadsFromOrder } from './reads-from-order.ts';
import { earlierWritesOfWriters, ownWrites, writesAlreadyRead, writesReadByWriters } from './required-writes.ts';
import { inconsistentOrder, type SessionOptions, type SessionSpec, sessionProperty } from './session-property.ts';
import { staleReads } from './stale-reads.ts';
import { type Obligation, visibilityCheck } from './visibility.ts';
import { ProgramOrder } from './write-order.ts';

/**
 * The guarantees of Terry et al., *Session Guarantees for Weakly Consistent Replicated Data*, 1994. A session is a process
 * of the history, whichever nodes serve it. Each guarantee has its own checker, since a system may provide only some.
 *
 * For sets and for lists that transactions append to, across all keys, a violation is reported if and only if a single
 * operation exhibits it. An anomaly that spans several reads of a process has two possible causes, and is undecided. A failed
 * or indeterminate write need not be visible, but once it is, its prerequisites must be too. Elements that were never
 * written are ignored. For registers, see `staleReads` and docs/reference/session-guarantees.md.
 */

const ownWrite: Obligation = (collection, read, element) => {
  const step = collection.writes[element]!;
  const isOwn = step.process === read.process && step.row < read.row;
  return isOwn && collection.history.outcome[step.op] === OK ? step : undefined;
};

const firstOwnRead: Obligation = (collection, read, element) => {
  const step = collection.observations[element]!.find(
    ({ process, row }) => process === read.process || row >= read.row,
  );
  return step !== undefined && step.row < read.row ? step : undefined;
};

const lastOwnRead: Obligation = (collection, read, element) =>
  collection.reads.findLast(
    (step) => step.process === read.process && step.row < read.row && collection.inOrder(step).has(element),
  );

const readYourWritesSpec: SessionSpec = {
  name: 'read-your-writes',
  summary: 'sets, lists and registers: a process reads its own writes',
  promise: 'a client never reads older data',
  prefixClosed: true,
  keySubsets: true,
  perSession: true,
  violations: {
    missing: {
      kind: 'read-your-writes broken',
      headline: 'A client did not see its own write[ at {node}]',
      what: 'reads that miss a required write',
    },
    'inconsistent-order': inconsistentOrder,
  },
};

/**
 * A client must see its own earlier writes.
 *
 * @example
 * import { readHistory, readYourWrites } from 'faultline/checkers';
 *
 * const read = readHistory(`
 * {"process":0,"type":"invoke","f":"add","value":1}
 * {"process":0,"type":"ok","f":"add","value":1}
 * {"process":0,"type":"invoke","f":"read"}
 * {"process":0,"type":"ok","f":"read","value":[]}
 * `);
 * const limits = { timeMs: 1000, memoryBytes: 2 ** 30, now: () => performance.now() };
 * if (read.kind === 'history') console.log(readYourWrites().check(read.history, limits).verdict.kind); // violation
 */
export const readYourWrites = (options: SessionOptions = {}): Checker =>
  sessionProperty(
    readYourWritesSpec,
    { collections: visibilityCheck(ownWrite), registers: staleReads(ownWrites) },
    options,
  );

const monotonicReadsSpec: SessionSpec = {
  name: 'monotonic-reads',
  summary: 'sets, lists and registers: a process never reads an older state than it has already read',
  promise: 'a client never reads older data',
  prefixClosed: true,
  keySubsets: true,
  perSession: true,
  violations: {
    missing: {
      kind: 'monotonic-reads broken',
      headline: 'A client no longer saw a write it had read[ at {node}]',
      what: 'reads that miss a required write',
    },
    'inconsistent-order': inconsistentOrder,
  },
};

/**
 * A write that a client has observed must be visible to all of its later reads.
 *
 * @example
 * import { monotonicReads, readHistory } from 'faultline/checkers';
 *
 * const read = readHistory(`
 * {"process":0,"type":"invoke","f":"add","value":1}
 * {"process":0,"type":"ok","f":"add","value":1}
 * {"process":1,"type":"invoke","f":"read"}
 * {"process":1,"type":"ok","f":"read","value":[1]}
 * {"process":1,"type":"invoke","f":"read"}
 * {"process":1,"type":"ok","f":"read","value":[]}
 * `);
 * const limits = { timeMs: 1000, memoryBytes: 2 ** 30, now: () => performance.now() };
 * if (read.kind === 'history') console.log(monotonicReads().check(read.history, limits).verdict.kind); // violation
 */
export function monotonicReads(options: SessionOptions = {}): Checker {
  const collections = visibilityCheck(firstOwnRead, lastOwnRead);
  return sessionProperty(monotonicReadsSpec, { collections, registers: staleReads(writesAlreadyRead) }, options);
}

const monotonicWritesSpec: SessionSpec = {
  name: 'monotonic-writes',
  summary: 'sets, lists and registers: the writes of a process appear in order',
  promise: 'writes appear in order',
  prefixClosed: true,
  keySubsets: true,
  perSession: true,
  violations: {
    missing: {
      kind: 'monotonic-writes broken',
      headline: "A read saw a client's write but missed its earlier one",
      what: 'reads that miss a required write',
    },
    reordered: {
      kind: 'monotonic-writes broken',
      headline: "A read returned a client's appends out of order",
      what: 'reads with reordered appends',
    },
    'inconsistent-order': inconsistentOrder,
  },
};

/**
 * A read that shows a write must also show the earlier writes of the same client; in a list, before it.
 *
 * @example
 * import { monotonicWrites, readHistory } from 'faultline/checkers';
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
 * if (read.kind === 'history') console.log(monotonicWrites().check(read.history, limits).verdict.kind); // violation
 */
export function monotonicWrites(options: SessionOptions = {}): Checker {
  const collections = prerequisiteCheck({
    name: monotonicWritesSpec.name,
    order: (writes) => new ProgramOrder(writes),
    hasAtomicReads: false,
    checksSessions: true,
    checkOrder: checkAppendOrder,
  });
  return sessionProperty(monotonicWritesSpec, { collections, registers: staleReads(earlierWritesOfWriters) }, options);
}

const writesFollowReadsSpec: SessionSpec = {
  name: 'writes-follow-reads',
  summary: 'sets, lists and registers: a write appears only together with the writes that its process had read',
  promise: 'writes appear in order',
  prefixClosed: true,
  keySubsets: true,
  perSession: true,
  violations: {
    missing: {
      kind: 'writes-follow-reads broken',
      headline: 'A read saw a write but missed one it depends on',
      what: 'reads that miss a required write',
    },
    'inconsistent-order': inconsistentOrder,
  },
};

/**
 * A read that shows a write must also show everything that the writer had read before writing.
 *
 * @example
 * import { readHistory, writesFollowReads } from 'faultline/checkers';
 *
 * const read = readHistory(`
 * {"process":0,"type":"invoke","f":"add","value":"post"}
 * {"process":0,"type":"ok","f":"add","value":"post"}
 * {"process":1,"type":"invoke","f":"read"}
 * {"process":1,"type":"ok","f":"read","value":["post"]}
 * {"process":1,"type":"invoke","f":"add","value":"reply"}
 * {"process":1,"type":"ok","f":"add","value":"reply"}
 * {"process":2,"type":"invoke","f":"read"}
 * {"process":2,"type":"ok","f":"read","value":["reply"]}
 * `);
 * const limits = { timeMs: 1000, memoryBytes: 2 ** 30, now: () => performance.now() };
 * if (read.kind === 'history') console.log(writesFollowReads().check(read.history, limits).verdict.kind); // violation
 */
export function writesFollowReads(options: SessionOptions = {}): Checker {
  const collections = prerequisiteCheck({
    name: writesFollowReadsSpec.name,
    order: (writes, budget) => new ReadsFromOrder(writes, budget),
    hasAtomicReads: false,
    checksSessions: true,
  });
  return sessionProperty(writesFollowReadsSpec, { collections, registers: staleReads(writesReadByWriters) }, options);
}
