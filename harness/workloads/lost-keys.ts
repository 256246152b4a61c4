import type { Checker } from '../../checkers/checker.ts';
import { FAILED, type History, OK, type Operation } from '../../checkers/history/history.ts';
import type { Value } from '../../checkers/history/operation.ts';
import { canonical } from '../../checkers/history/tables/values.ts';
import { pass, violation } from '../../checkers/verdict.ts';
import { defined } from '../support/defined.ts';
import { counted } from '../support/format.ts';
import { nsPerSecond } from '../support/time.ts';

const name = 'lost-keys';

/** The `settleMs` of workloads with this checker, whose replicas may lag. */
export const convergenceMs = 5000;
/** A single node gets no time to converge, but may still read from a slightly old snapshot. */
const graceNs = nsPerSecond;

type Step = readonly [f: string, key: Value, value: Value];

/**
 * Finds final reads that return nothing for a key with acknowledged writes. Session guarantees, weak isolation levels and a
 * bank's total all allow that. With `onlyNotes`, a loss is a note instead of a violation. `perKey` states that
 * operations with different `key`s share no data. With `balances`, a number must also be a possible sum of its key's
 * additions, because later transfers refill the accounts of a bank that has lost everything.
 */
export const lostKeys = ({ onlyNotes = false, perKey = false, balances = false } = {}): Checker => ({
  name,
  traits: {
    promise: 'acknowledged writes survive',
    ...(onlyNotes && { onlyNotes }),
    keySubsets: true,
    ...(perKey && { perKey }),
  },
  check(history) {
    const losses = history.timed ? lossesIn(history, balances) : [];
    const [first] = losses;
    if (first === undefined) return { checker: name, verdict: pass };
    const { key, found, operations } = first;
    const content = found === 0 ? 'empty' : `at ${found}, which is no possible sum of its additions`;
    const why = `${counted(losses.length, 'key')} lost acknowledged writes: a final read found ${key} ${content}`;
    if (onlyNotes) return { checker: name, verdict: pass, details: { notes: [why] } };
    return { checker: name, verdict: violation(why, operations) };
  },
});

interface Loss {
  readonly key: string;
  /** 0 for an empty key. */
  readonly found: number;
  /** The indexes of a write and of the read that misses it. */
  readonly operations: number[];
}

function lossesIn(history: History, balances: boolean): Loss[] {
  const finalReads = new Map<string, { readonly read: Operation; readonly found: number }[]>();
  for (let op = 0; op < history.length; op++) {
    if (history.phase(op) !== 'final' || history.outcome[op] !== OK) continue;
    const read = history.operation(op);
    if (read.result === false) continue;
    for (const [f, key, value] of stepsOf(read, read.output)) {
      const found = isEmpty(value) ? 0 : balances && value;
      if (f !== 'r' || typeof found !== 'number') continue;
      finalReads.set(canonical(key), [...(finalReads.get(canonical(key)) ?? []), { read, found }]);
    }
  }

  const contents = new Map<string, Content>();
  for (let op = 0; op < history.length && finalReads.size > 0; op++) {
    if (history.outcome[op] === FAILED) continue;
    const write = history.operation(op);
    if (write.result === false) continue;
    for (const step of stepsOf(write, write.input ?? null)) {
      const key = canonical(step[1]);
      const read = finalReads.get(key)?.[0]?.read;
      if (step[0] === 'r' || read === undefined) continue;
      const isDue = write.completedNs + graceNs <= read.invokedNs;
      contents.set(key, withStep(contents.get(key) ?? { min: 0, max: 0 }, step, isDue ? write.index : undefined));
    }
  }
  return [...contents].flatMap(([key, { min, max, write }]) => {
    const wrong = defined(finalReads.get(key), 'each key that is judged has final reads').find(
      ({ found }) => found < min || found > max,
    );
    if (wrong === undefined || write === undefined) return [];
    return { key, found: wrong.found, operations: [write, wrong.read.index] };
  });
}

/** The bounds of a balance, or of the number of writes in effect. The key can be empty only if they include zero. */
interface Content {
  readonly min: number;
  readonly max: number;
  /** The index of the last write that must be visible. */
  readonly write?: number;
}

/** `write` is undefined if the step need not be visible. */
function withStep(content: Content, [f, , value]: Step, write: number | undefined): Content {
  const isAddition = f === 'add' && typeof value === 'number';
  // Any other step may have cleared the key.
  if (!isAddition && f !== 'append' && (f !== 'w' || isEmpty(value))) return { min: -Infinity, max: Infinity };
  const change = isAddition ? value : 1;
  const { min, max } = content;
  if (write !== undefined) return { min: min + change, max: max + change, write };
  return { ...content, min: min + Math.min(change, 0), max: max + Math.max(change, 0) };
}

/** An operation on a set is treated as a transaction on a list. */
function stepsOf({ f, key = null }: Operation, value: Value | undefined): readonly Step[] {
  if (value === undefined) return [];
  if (f === 'txn') return Array.isArray(value) ? value.filter((step) => Array.isArray(step) && step.length === 3) : [];
  return [[f === 'read' ? 'r' : f === 'add' ? 'append' : f, key, value]];
}

const isEmpty = (value: Value): boolean =>
  value === null || value === 0 || (Array.isArray(value) && value.length === 0);
