/** The keys on which weak replicas differ, and what can be proven in spite of them. */
import { judge } from '../../../checkers/checker.ts';
import { byKey } from '../../../checkers/framework/keyed.ts';
import { FAILED, type History, OK } from '../../../checkers/history/history.ts';
import type { Value } from '../../../checkers/history/operation.ts';
import { canonical } from '../../../checkers/history/tables/values.ts';
import { type Finding, findingRecord } from '../../store/run-record.ts';
import type { RecordedRun } from './recorded-run.ts';

export interface DisputedKey {
  readonly operations: readonly number[];
  /** The successful reads, and the final ones among them. */
  readonly reads: readonly number[];
  readonly finals: readonly number[];
  readonly isReadEverywhere: boolean;
}

/** The checkers have already decided on the whole history, so a budget of clock reads suffices for a part of it. */
const maxClockReads = 60_000;

/** The elements of a set can come in any order. */
export const stateOf = (read: Value): string =>
  Array.isArray(read) ? `[${read.map(canonical).sort().join()}]` : canonical(read);

const outputOf = (history: History, op: number): Value => history.operation(op).output ?? null;

/** The keys whose final reads differ, or are missing on some node. */
export function disputedKeys(history: History): DisputedKey[] {
  const names = ['read', 'get'].map((name) => history.names.find(name));
  const isRead = (op: number): boolean => names.some((f) => f === history.f[op]);
  const isFinal = (op: number): boolean => history.phase(op) === 'final';
  const keys = [...byKey(history)].map(({ operations }) => [...operations]);
  const finalAttempts = keys.flat().filter((op) => isRead(op) && isFinal(op));
  const nodes = new Set(finalAttempts.map((op) => history.node(op)));
  return keys.flatMap((operations) => {
    const reads = operations.filter((op) => isRead(op) && history.outcome[op] === OK);
    const finals = reads.filter(isFinal);
    const states = new Set(finals.map((op) => stateOf(outputOf(history, op))));
    // Reads are counted, because several nodes may redirect theirs to the same one.
    const isReadEverywhere = finals.length >= nodes.size;
    return states.size > 1 || !isReadEverywhere ? { operations, reads, finals, isReadEverywhere } : [];
  });
}

/** Runs the checker of the finding again, as if these operations had failed. */
export function violationWithout(
  ignored: Pick<ReadonlySet<number>, 'has'>,
  finding: Finding,
  { history, workload }: Pick<RecordedRun, 'history' | 'workload'>,
): Finding | undefined {
  const outcome = history.outcome.map((own, op) => (ignored.has(op) ? FAILED : own));
  const rest: History = Object.create(history, { outcome: { value: outcome } });
  let clockReads = 0;
  const limits = { timeMs: maxClockReads, memoryBytes: 2 * 2 ** 30, now: () => clockReads++ };
  const checkers = workload.checkers().filter(({ name }) => name === finding.checker);
  return judge(checkers, rest, limits)
    .map(findingRecord)
    .find(({ verdict }) => verdict === 'violation');
}

/**
 * No exchange between the replicas can bring back what none of them has. Counters and siblings are not judged, since each
 * replica may have another part of them.
 */
export function lostOnAllReplicas(
  keys: readonly DisputedKey[],
  finding: Finding,
  run: RecordedRun,
): Finding | undefined {
  if (run.workload.object === 'counter' || finding.checker === 'siblings') return undefined;
  const known = keys.filter(({ isReadEverywhere }) => isReadEverywhere);
  const unread = new Set(keys.flatMap((key) => (key.isReadEverywhere ? [] : key.reads)));
  if (run.workload.operations.includes('add'))
    return violationWithout(unread, finding, { ...run, history: withUnitedSets(run.history, known) });
  for (const key of known.filter((one) => !hasLatestWrite(run.history, one))) {
    const own = new Set(key.operations);
    const states = [...Map.groupBy(key.finals, (op) => stateOf(outputOf(run.history, op))).values()];
    const violations = states.map((same) => {
      const has = (op: number): boolean => !own.has(op) || (key.finals.includes(op) && !same.includes(op));
      return violationWithout({ has }, finding, run);
    });
    if (!violations.includes(undefined)) return violations[0];
  }
  return undefined;
}

/** A view in which each final read of these keys returns the elements of all replicas. */
function withUnitedSets(history: History, keys: readonly DisputedKey[]): History {
  const output = history.output.slice();
  for (const { finals } of keys) {
    const elements = finals.map((op) => outputOf(history, op)).flatMap((read) => (Array.isArray(read) ? read : []));
    const union = history.values.intern([...new Map(elements.map((one) => [canonical(one), one])).values()]);
    for (const op of finals) output[op] = union;
  }
  return Object.create(history, { output: { value: output } });
}

/** Spares the search for most keys. */
function hasLatestWrite(history: History, { operations, reads, finals }: DisputedKey): boolean {
  const latest = operations.findLast((op) => history.outcome[op] === OK && !reads.includes(op));
  return latest === undefined || finals.some((op) => history.output[op] === history.input[latest]);
}
