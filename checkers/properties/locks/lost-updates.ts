import type { Checker } from '../../checker.ts';
import { byKey, ofKey } from '../../framework/keyed.ts';
import { Notes } from '../../framework/notes.ts';
import { checkOptions, oneOf } from '../../framework/options.ts';
import { type PropertySpec, property } from '../../framework/property.ts';
import { checkWriteResult, withRefusalsFailed } from '../../framework/results.ts';
import { noteUnansweredFinalReads } from '../../framework/unanswered-reads.ts';
import { FAILED, type History, OK } from '../../history/history.ts';
import type { Value } from '../../history/operation.ts';
import { pass, undecided } from '../../verdict.ts';
import { field, inputOf, malformed, outputOf } from '../common/operation-fields.ts';
import { lockOperations, requestField } from './lock-operations.ts';

const spec: PropertySpec = {
  name: 'lost-updates',
  writes: ['write', ...lockOperations],
  reads: ['read'],
  others: 'ignored',
  summary: 'read and write of {"n": n}, changed by one client at a time: no two writes produce the same n',
  promise: 'no update under a lock is lost',
  // A system that has only locks gives it nothing to read.
  evidenceByPromise: { 'no update under a lock is lost': 'updates' },
  prefixClosed: true,
  perKey: true,
  violations: {
    'lost-update': {
      kind: 'lost update',
      headline: 'An update[ of {key}] was lost despite its lock',
      what: 'lost updates',
    },
  },
};

export interface LostUpdatesOptions {
  /** The verdict for a history without updates. Default: `undecided`. */
  readonly vacuous?: 'undecided' | 'pass';
  /**
   * Whether an indeterminate write may take effect after later updates, and undo them. Only fencing tokens prevent that.
   * A read must show such a write by its `n` and its `by`, which identifies the grant. Default: `forbidden`.
   */
  readonly lateWrites?: 'forbidden' | 'allowed';
}

/**
 * Checks that no update is lost when clients modify an object one at a time, under a lock.
 *
 * Each client reads `{"n": n}` with `read` and writes n + 1 with `write` (null counts as n = 0). Two acknowledged writes with
 * the same n were computed from the same state, so one overwrote the other. Either two clients held the lock at once, or one
 * continued after losing it; an object that checks fencing tokens rejects the latter (`fencing`).
 *
 * Does not detect lost updates that were never acknowledged. Assumes that clients write only the successor of the value that
 * they read under the same lock.
 *
 * Runs in linear time, with about 50 bytes per write.
 *
 * @example
 * import { lostUpdates, readHistory } from 'faultline/checkers';
 *
 * const read = readHistory(`
 * {"process":0,"type":"invoke","f":"write","key":"r","value":{"n":1}}
 * {"process":0,"type":"ok","f":"write","key":"r","value":{"n":1}}
 * {"process":1,"type":"invoke","f":"write","key":"r","value":{"n":1}}
 * {"process":1,"type":"ok","f":"write","key":"r","value":{"n":1}}
 * `);
 * const limits = { timeMs: 1000, memoryBytes: 2 ** 30, now: () => performance.now() };
 * if (read.kind === 'history') console.log(lostUpdates().check(read.history, limits).verdict.kind); // violation
 */
export function lostUpdates(options: LostUpdatesOptions = {}): Checker {
  checkOptions('lostUpdates', options, {
    vacuous: oneOf(['undecided', 'pass']),
    lateWrites: oneOf(['forbidden', 'allowed']),
  });
  const { vacuous = 'undecided', lateWrites = 'forbidden' } = options;
  return property(spec, (recorded, budget, { violations, skipped }) => {
    const history = withRefusalsFailed(recorded, ['write']);
    const notes = new Notes(history);
    budget.claim(50 * history.length);
    const write = history.names.find('write');
    const read = history.names.find('read');
    let updates = 0;
    for (const { key, operations } of byKey(history)) {
      const writers = new Map<number, number>();
      // The indeterminate writes that no read has shown yet, each with its n.
      const unseen = new Map<string, number>();
      let lastAcknowledged = Number.NEGATIVE_INFINITY;
      for (const op of operations) {
        budget.step();
        if (unseen.size > 0 && history.f[op] === read && history.outcome[op] === OK) {
          const identity = identityOf(outputOf(history, op));
          const n = unseen.get(identity);
          unseen.delete(identity);
          if (n !== undefined && n < lastAcknowledged) {
            writers.clear();
            notes.add('late write', () => [
              `an indeterminate write of n = ${n}${ofKey(history, key)} undid later updates, which only fencing tokens prevent`,
              op,
            ]);
          }
        }
        if (history.f[op] !== write) continue;
        const n = skipped.operation(op, () => countOf(history, op));
        if (n === undefined || history.outcome[op] === FAILED) continue;
        if (history.outcome[op] !== OK) {
          if (lateWrites === 'allowed') unseen.set(identityOf(inputOf(history, op)), n);
          continue;
        }
        lastAcknowledged = n;
        updates++;
        const previous = writers.get(n);
        writers.set(n, op);
        if (previous === undefined) continue;
        const why = () => `two clients wrote n = ${n}${ofKey(history, key)}: one of the updates was lost`;
        violations.add('lost-update', op, () => ({
          why: why(),
          operations: [previous, op],
          despite: 'earlier-writes',
        }));
      }
      noteStaleEnd(history, operations, writers, notes);
    }
    noteUnansweredFinalReads(history, spec.reads, notes);
    if (updates === 0 && vacuous === 'pass' && history.length > 0)
      notes.add('vacuous', () => [
        'nothing was updated with lease-read and lease-write, so lost updates were not checked',
      ]);
    const details = { updates, ...notes.details(), ...violations.details(history) };
    if (violations.any) return { verdict: violations.verdict(history), details };
    return { verdict: updates === 0 && vacuous === 'undecided' ? undecided('nothing was updated') : pass, details };
  });
}

const identityOf = (value: Value = null): string => JSON.stringify([field(value, 'n'), field(value, 'by')]);

function countOf(history: History, op: number): number {
  checkWriteResult(history, op);
  const n = requestField(history, op, 'n');
  if (typeof n === 'number' && Math.abs(n) <= Number.MAX_SAFE_INTEGER) return n;
  throw malformed(history, op, 'a number below 2^53 as "n"', inputOf(history, op));
}

/** No later write exposes the loss of the last update, and a read that misses it may merely be stale. */
function noteStaleEnd(
  history: History,
  operations: Int32Array,
  writers: ReadonlyMap<number, number>,
  notes: Notes,
): void {
  const read = history.names.find('read');
  const last = operations.findLast((op) => history.f[op] === read && history.outcome[op] === OK);
  if (last === undefined) return;
  const value = outputOf(history, last) ?? null;
  const seen = value === null ? 0 : field(value, 'n');
  if (typeof seen !== 'number') return;
  const missed = [...writers].findLast(([n, write]) => n > seen && history.precedes(write, last));
  if (missed === undefined) return;
  const what = `the last read${ofKey(history, history.key[last]!)} returned n = ${seen} after n = ${missed[0]} was written`;
  notes.add('stale end', () => [`${what}: the read is stale, or the update was lost`, last]);
}
