import type { Checker } from '../../checker.ts';
import { CannotCheck } from '../../framework/budget.ts';
import { byKey } from '../../framework/keyed.ts';
import { Notes } from '../../framework/notes.ts';
import { checkNoOptions } from '../../framework/options.ts';
import { type Evidence, type PropertySpec, property } from '../../framework/property.ts';
import { checkReadResult, checkWriteResult, withRefusalsFailed } from '../../framework/results.ts';
import type { History, Operation } from '../../history/history.ts';
import { canonical } from '../../history/tables/values.ts';
import { onlyWritten } from '../../traits.ts';
import { pass, undecided } from '../../verdict.ts';
import { isFinal, isReadAfter } from '../common/final-reads.ts';

const spec: PropertySpec = {
  name: 'deleted-keys',
  writes: ['write', 'delete'],
  reads: ['read'],
  summary: 'in final reads, deleted keys are absent and all other keys have their value',
  promise: 'acknowledged writes survive',
  promiseByKind: { resurrected: 'deleted keys stay deleted', unexpected: onlyWritten },
  evidenceByPromise: { 'acknowledged writes survive': 'kept' },
  violations: {
    resurrected: {
      kind: 'deleted key returned',
      headline: 'The deleted key[ {key}] returned',
      many: '{count} deleted keys returned',
      what: 'undone deletes',
    },
    lost: {
      kind: 'lost write',
      headline: 'The key[ {key}] was lost, although no client deleted it',
      many: '{count} keys were lost, although no client deleted them',
      what: 'lost writes',
    },
    unexpected: {
      kind: 'phantom value',
      headline: 'A read returned a value that was never written',
      what: 'reads of unwritten values',
    },
  },
};

/**
 * Checks that deleted keys stay deleted, and that no other key is lost. Each key is written at most once.
 *
 * Only final reads must be current, so the property holds for eventually consistent stores. A delete must take effect
 * only if its node had returned the value, because a replica may ignore the delete of a key that it has not received.
 *
 * @example
 * import { deletedKeys } from 'faultline/checkers';
 *
 * export const checkers = () => [deletedKeys()];
 */
export function deletedKeys(...none: []): Checker {
  checkNoOptions('deletedKeys', none);
  return property(spec, (recorded, budget, evidence) => {
    const { violations, skipped } = evidence;
    const history = withRefusalsFailed(recorded, ['write']);
    budget.claim(8 * history.length);
    const notes = new Notes(history);
    const counts = { deleted: 0, kept: 0, diverged: 0, indeterminate: 0, unread: 0 };
    for (const { operations } of byKey(history)) {
      const parsed = Array.from(operations).flatMap((op) => {
        budget.step();
        return skipped.operation(op, () => parse(history, op)) ?? [];
      });
      const state = skipped.key(() => checkKey(history, parsed, evidence));
      if (state !== undefined) counts[state]++;
      if (state === 'unread') notes.add('unread', () => ['a key without a final read was not checked', operations[0]!]);
      else
        for (const op of unansweredFinalReads(history, Array.from(operations)))
          notes.add('unanswered', () => ['a key was not checked on a node that did not answer its final read', op]);
    }
    const details = { ...counts, ...notes.details(), ...violations.details(history) };
    if (violations.any) return { verdict: violations.verdict(history), details };
    return { verdict: counts.deleted > 0 ? pass : undecided(nothingDeleted), details };
  });
}

const nothingDeleted = 'no key was written, then read and deleted on one node, and then read in the final phase';

/** Undefined for a failed operation. @throws CannotCheck */
function parse(history: History, op: number): Operation | undefined {
  const operation = history.operation(op);
  const { f, outcome, input, output, result, index } = operation;
  if (outcome === 'failed') return undefined;
  if (f === 'read') checkReadResult(history, op);
  else if (result !== false) checkWriteResult(history, op);
  const lacksValue =
    f === 'write' ? (input ?? null) === null : f === 'read' && outcome === 'ok' && output === undefined;
  if (lacksValue) throw new CannotCheck(`${f} at index ${index}: expected a value, found none`);
  return operation;
}

/** One read for each node on which no final read of the key succeeded. */
function unansweredFinalReads(history: History, operations: readonly number[]): number[] {
  const unanswered = new Map<unknown, number>();
  const answered = new Set<unknown>();
  for (const op of operations.filter((one) => isFinal(history, one))) {
    const { f, outcome, node, process } = history.operation(op);
    if (f !== 'read') continue;
    if (outcome === 'ok') answered.add(node ?? process);
    else unanswered.set(node ?? process, op);
  }
  return [...unanswered].filter(([reader]) => !answered.has(reader)).map(([, op]) => op);
}

type KeyState = 'deleted' | 'kept' | 'diverged' | 'indeterminate' | 'unread';

/** Returns the state that the key's final reads were checked against, or `diverged` if only some nodes have it. @throws CannotCheck */
function checkKey(history: History, operations: readonly Operation[], { violations }: Evidence): KeyState {
  const [write, second] = operations.filter(({ f }) => f === 'write');
  if (second !== undefined)
    throw new CannotCheck(`write at index ${second.index}: expected one write per key, found a second`);
  const reads = operations.filter(({ f, outcome }) => f === 'read' && outcome === 'ok');
  const deletes = operations.filter(({ f }) => f === 'delete');
  const hasValue = ({ output }: Operation): boolean => !!write && canonical(output!) === canonical(write.input!);
  const report = (kind: string, read: Operation, causes: readonly Operation[], why: string): void =>
    violations.add(kind, (causes.at(-1) ?? read).op, () => ({
      why: `${describeRead(history, read)}, ${why}`,
      operations: [...causes, read].map(({ op }) => op),
    }));

  for (const read of reads)
    if (read.output !== null && !hasValue(read)) report('unexpected', read, [], 'which was never written to it');
  if (write?.outcome !== 'ok') return 'indeterminate';

  const removal = deletes.find((one) => mustApply(history, one, write, reads.filter(hasValue)));
  if (removal === undefined && deletes.length > 0) return 'indeterminate';
  const last = removal ?? write;
  const finalReads = reads.filter(({ op }) => isFinal(history, op) && isReadAfter(history, last.op, op));
  if (finalReads.length === 0) return 'unread';
  const isWrong = (read: Operation): boolean => (removal ? hasValue(read) : read.output === null);
  const wrong = finalReads.find(isWrong);
  if (wrong !== undefined) {
    const why = `but its ${last.f} was acknowledged ${timeBetween(history, last, wrong)}earlier`;
    if (removal) report('resurrected', wrong, [write, removal], why);
    else report('lost', wrong, [write], `${why} and no client deleted it`);
    if (finalReads.some((read) => read.node !== wrong.node && !isWrong(read))) return 'diverged';
  }
  return removal ? 'deleted' : 'kept';
}

/** A delete that found no key may or may not have left a tombstone. */
const mustApply = (history: History, removal: Operation, write: Operation, sightings: readonly Operation[]): boolean =>
  removal.outcome === 'ok' &&
  removal.result !== false &&
  history.completedAt[write.op]! < history.invokedAt[removal.op]! &&
  sightings.some(({ op, node }) => node === removal.node && history.completedAt[op]! < history.invokedAt[removal.op]!);

function describeRead(history: History, { op, key = null, node, output }: Operation): string {
  const place = node === undefined ? '' : ` on ${node}`;
  return `a ${isFinal(history, op) ? 'final ' : ''}read of key ${canonical(key)}${place} returned ${canonical(output!)}`;
}

const timeBetween = ({ timed }: History, from: Operation, to: Operation): string =>
  timed ? `${((to.invokedNs - from.completedNs) / 1e9).toFixed(1)} s ` : '';
