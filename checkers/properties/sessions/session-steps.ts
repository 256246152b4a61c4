import { CannotCheck } from '../../framework/budget.ts';
import type { Evidence } from '../../framework/property.ts';
import { checkReadResult, checkWriteResult } from '../../framework/results.ts';
import type { Skipped, Vocabulary } from '../../framework/skipped.ts';
import { ABSENT, type History, OK } from '../../history/history.ts';
import type { Value } from '../../history/operation.ts';
import { EMPTY } from '../../history/tables/list-index.ts';
import { canonical } from '../../history/tables/values.ts';
import { inputOf } from '../../linearizability/search/recorded.ts';
import { listAppend } from '../../transactions/lists/lists.ts';
import { MicroOperations, transactionNames } from '../../transactions/micro-operations.ts';
import { unknownChanges } from '../../transactions/omissions.ts';
import { rwRegister } from '../../transactions/registers/registers.ts';
import { addOperationNames } from '../sets/set-history.ts';

const plainWrites = [...addOperationNames, 'append'];
export const sessionVocabulary: Vocabulary = { writes: [...plainWrites, 'txn'], reads: ['read'] };

/**
 * Reads and writes in order, one row for each plain operation or step of a transaction. The value of a collection's read
 * is the number of a list in `atoms`. A row that is not checked is a read whose value is `ABSENT`.
 */
export interface Steps
  extends Pick<MicroOperations, 'history' | 'op' | 'key' | 'keys' | 'value' | 'atoms' | 'isWrite' | 'keyName'> {
  /** Whether a write appends to a list, whose reads show the order of its elements. */
  isAppend(row: number): boolean;
  /**
   * Whether a skipped write may have changed the key before the read completed and, if `since` is set, after that
   * operation started.
   */
  isDisturbed(read: number, since?: number): boolean;
}

/** The steps of a history by data type. A type that does not occur is missing. */
export interface SessionSteps {
  readonly collections?: Steps;
  readonly registers?: Steps;
}

/** Skips operations that it cannot parse. `initial` is the value of a register before its first write. */
export function sessionSteps(history: History, evidence: Evidence, initial: Value): SessionSteps {
  const steps = isTransactional(history) ? transactionSteps(history, evidence) : plainSteps(history, evidence, initial);
  if (steps.collections !== undefined && steps.registers !== undefined)
    preventPass(evidence.skipped, 'expected either registers or sets and lists, found both');
  return steps;
}

/** A skipped write could have produced any value, so a read that may have seen one proves nothing about other writes. */
export function withoutDisturbedReads(steps: Steps): Steps {
  const isUsable = (row: number): boolean => steps.isWrite(row) || !steps.isDisturbed(row);
  return { ...steps, value: steps.value.map((value, row) => (value === ABSENT || isUsable(row) ? value : ABSENT)) };
}

export function preventPass(skipped: Skipped, why: string): void {
  skipped.key(() => {
    throw new CannotCheck(why);
  });
}

const stepNames: readonly Value[] = ['r', 'read', ...listAppend.writes, ...rwRegister.writes];

/** `read` and `write` can name transactions as well as plain operations, so the values decide, by majority. */
function isTransactional(history: History): boolean {
  const { values, names, f, input, output } = history;
  const holdsSteps = (id: number): boolean => {
    const list = id === ABSENT ? ABSENT : values.list(id);
    if (list === ABSENT || list === EMPTY || values.parts.list(values.lists.last(list)) === ABSENT) return false;
    const step = values.parts.get(values.lists.last(list)) as readonly Value[];
    return step.length > 1 && stepNames.includes(step[0]!);
  };
  const txn = names.find('txn');
  const transactions = transactionNames.map((name) => names.find(name));
  const plain = ['read', ...plainWrites].map((name) => names.find(name));
  let lead = 0;
  for (let op = 0; op < history.length; op++) {
    if (f[op] === txn || (transactions.includes(f[op]!) && (holdsSteps(input[op]!) || holdsSteps(output[op]!)))) lead++;
    else if (plain.includes(f[op]!)) lead--;
  }
  return lead > 0 || (lead === 0 && txn !== ABSENT);
}

function transactionSteps(history: History, { skipped }: Evidence): SessionSteps {
  const hasWrites = (micro: MicroOperations): boolean => micro.op.some((_, row) => micro.isWrite(row));
  const stepsOf = (micro: MicroOperations): Steps => {
    if (micro.skipped !== undefined) preventPass(skipped, micro.skipped);
    const { op, key, keys, value, atoms } = micro;
    const mayHaveChanged = unknownChanges(micro);
    return {
      history,
      op,
      key,
      keys,
      value,
      atoms,
      isWrite: (row) => micro.isWrite(row),
      isAppend: () => micro.notation.readsLists,
      keyName: (number) => micro.keyName(number),
      isDisturbed: (read, since) =>
        mayHaveChanged(
          key[read]!,
          since === undefined ? -1 : history.invokedAt[since]!,
          history.completedAt[op[read]!]!,
        ),
    };
  };
  const lists = new MicroOperations(history, listAppend);
  if (lists.skipped === undefined) return { collections: stepsOf(lists) };
  const registers = new MicroOperations(history, rwRegister);
  if (!hasWrites(lists)) return { registers: stepsOf(registers) };
  if (!hasWrites(registers)) return { collections: stepsOf(lists) };
  for (const [row, value] of registers.value.entries()) {
    const isList = value !== ABSENT && registers.atoms.list(value) !== ABSENT;
    if (isList && !registers.isWrite(row)) registers.omit(row);
  }
  return { collections: stepsOf(lists), registers: stepsOf(registers) };
}

function plainSteps(history: History, { skipped, skippedWrites }: Evidence, initial: Value): SessionSteps {
  const { keys, values, names, f, output, outcome } = history;
  const [read, txn, append] = ['read', 'txn', 'append'].map((name) => names.find(name));
  const writes = plainWrites.map((name) => names.find(name));
  const nil = values.find(null);
  const key = history.key.map((number) => number + 1);
  const isRegister = registerKeys(history, initial);
  const parse = (op: number): number => {
    const unexpected = (expected: string, found: string): CannotCheck =>
      new CannotCheck(`expected ${expected}, found ${found} at index ${history.index(op)}`);
    if (f[op] === txn) throw unexpected('plain reads and writes', 'a txn');
    (f[op] === read ? checkReadResult : checkWriteResult)(history, op);
    const id = f[op] === read ? output[op]! : inputOf(history, op);
    if (id === ABSENT) throw unexpected(`a value in ${names.get(f[op]!)}`, 'none');
    if (f[op] !== read || isRegister[key[op]!]) return id;
    const list = id === nil ? EMPTY : values.list(id);
    if (list === ABSENT) throw unexpected('a read to return a list', canonical(values.get(id)).slice(0, 80));
    return list;
  };
  const ops = key.map((_, op) => op);
  const parsed = ops.map((op) => {
    const isRelevant = f[op] === read ? outcome[op] === OK : f[op] === txn || writes.includes(f[op]!);
    return isRelevant ? (skipped.operation(op, parse) ?? ABSENT) : ABSENT;
  });
  const stepsOf = (registers: boolean): Steps | undefined => {
    const value = parsed.map((id, op) => (isRegister[key[op]!] === registers ? id : ABSENT));
    if (value.every((id) => id === ABSENT)) return undefined;
    return {
      history,
      op: ops,
      key,
      keys: keys.size + 1,
      value,
      atoms: values,
      isWrite: (op) => value[op] !== ABSENT && f[op] !== read,
      isAppend: (op) => f[op] === append,
      keyName: (number) => (number > 0 ? canonical(keys.get(number - 1)) : registers ? 'the register' : 'the set'),
      isDisturbed: (op, since) =>
        skippedWrites.any &&
        skippedWrites.explain(
          since === undefined ? { operations: [op] } : { operations: [since, op], despite: 'earlier-writes' },
        ),
    };
  };
  const collections = stepsOf(false);
  const registers = stepsOf(true);
  return { ...(collections && { collections }), ...(registers && { registers }) };
}

/**
 * Whether each key is a register, indexed by key + 1. Jepsen also uses `write` for adding to a set, so unless the key
 * has another kind of write, its reads vote: a list that was never written as a whole indicates a set, and any other
 * non-null value a register.
 */
function registerKeys(history: History, initial: Value): readonly boolean[] {
  const { values, names, f, key, output, outcome } = history;
  const read = names.find('read');
  const write = names.find('write');
  const adds = plainWrites.filter((name) => name !== 'write').map((name) => names.find(name));
  const nil = values.find(null);
  const first = values.find(initial);
  const votes = new Float64Array(history.keys.size + 1);
  const writtenLists = new Set<string>();
  for (let op = 0; op < history.length; op++) {
    if (adds.includes(f[op]!)) votes[key[op]! + 1] = Number.NEGATIVE_INFINITY;
    const id = f[op] === write ? inputOf(history, op) : ABSENT;
    if (id !== ABSENT && values.list(id) !== ABSENT) writtenLists.add(`${key[op]} ${id}`);
  }
  for (let op = 0; op < history.length; op++) {
    const id = output[op]!;
    if (f[op] !== read || outcome[op] !== OK || id === ABSENT || id === nil) continue;
    const isWritten = id === first || (writtenLists.size > 0 && writtenLists.has(`${key[op]} ${id}`));
    votes[key[op]! + 1]! += isWritten || values.list(id) === ABSENT ? 1 : -1;
  }
  const hasSets = votes.some((vote) => vote < 0);
  return Array.from(votes, (vote) => vote > 0 || (vote === 0 && !hasSets));
}
