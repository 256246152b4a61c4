import { ABSENT } from './absent.ts';
import type { History } from './history.ts';
import type { Problem } from './problem.ts';
import { OptionalColumn } from './tables/optional-column.ts';
import type { ValueTable } from './tables/values.ts';

/**
 * Jepsen and Maelstrom put an operation's key into its value: `[k v]`, `[k nil]` for the invocation of a read, and `[k
 * [old new]]`. Moves such keys into the key column, in place, and returns a warning, if any.
 *
 * If `keyed` is undefined, the values count as keyed when no event has a key, every value is a pair, and some operation
 * that takes no argument was invoked with `[k nil]`. The scan stops at the first value that is not a pair, so other
 * histories pay almost nothing.
 */
export function keysOutOfValues(history: History, keyed: boolean | undefined): Problem | undefined {
  if (keyed === false) return undefined;
  const evidence = keyed === undefined ? evidenceOf(history) : 'asked';
  if (evidence === 'plain') return undefined;
  if (evidence === 'either') return ambiguousPairsWarning;
  const pairs = new PairSplitter(history);
  let others = 0;
  let firstOther = ABSENT;
  for (let op = 0; op < history.length; op++) {
    if (pairs.split(op)) continue;
    others++;
    if (firstOther === ABSENT) firstOther = op;
  }
  return others === 0 ? undefined : notAllKeyed(others, history.length, history.index(firstOther));
}

const ambiguousPairsWarning: Problem = {
  line: 1,
  what: 'every value is a pair, and is read as a plain value; if the pairs are [key, value], add --keyed',
  right: 'if they are not, add --no-keyed',
};

const notAllKeyed = (others: number, all: number, index: number): Problem => ({
  line: 1,
  what:
    `values are read as [key, value], but ${others} of ${all} operations have none (the first: index ${index}) ` +
    'and are read as plain values; to read all values as plain values, add --no-keyed',
  right: 'expected every value to be a [key, value] pair',
});

/** Operations that take an argument, so even `[1 nil]` may be a plain value for them. */
const operationsWithArgument: ReadonlySet<string> = new Set(['write', 'put', 'add', 'enqueue', 'append', 'cas']);

/**
 * Classifies the values: they contain keys (`keyed`), all but a few do (`mostly`), they do not (`plain`), or they are
 * ambiguous pairs (`either`).
 */
function evidenceOf(history: History): 'keyed' | 'mostly' | 'plain' | 'either' {
  const { values, input, output } = history;
  if (history.length === 0 || history.keys.size > 0) return 'plain';
  const transaction = history.names.find('txn');
  const nullId = values.find(null);
  const nullElementId = values.parts.find(null);
  let hasKeyedRead = false;
  let mayBeKeyed = false;
  for (let op = 0; op < history.length; op++) {
    const inputId = input[op]!;
    const outputId = output[op]!;
    const hasNoInput = inputId === ABSENT || inputId === nullId;
    if (hasNoInput && outputId === ABSENT) continue;
    const value = hasNoInput ? outputId : inputId;
    const key = values.part(value, 0);
    if (history.f[op] === transaction || key === ABSENT) return hasKeyedRead ? 'mostly' : 'plain';
    if (hasNoInput) continue;
    const f = history.names.get(history.f[op]!);
    // The argument of a cas is a pair anyway, and a pair whose first element is a list is not a key with its value.
    mayBeKeyed ||= f !== 'cas' && values.parts.list(key) === ABSENT;
    hasKeyedRead ||= values.part(inputId, 1) === nullElementId && !operationsWithArgument.has(f);
  }
  if (hasKeyedRead) return 'keyed';
  return mayBeKeyed ? 'either' : 'plain';
}

/** Splits the `[key, value]` pairs of a history. */
class PairSplitter {
  private readonly history: History;
  private readonly nullId: number;
  /** Map the id of a pair's element to its id in the key table and in the value table. */
  private readonly keys = new OptionalColumn();
  private readonly values = new OptionalColumn();

  constructor(history: History) {
    this.history = history;
    this.nullId = history.values.find(null);
  }

  /** Moves the key from the operation's values to its key column. Returns false if the values are not pairs. */
  split(op: number): boolean {
    const { key, input, output, values } = this.history;
    if (key[op] !== ABSENT) return true;
    const inputId = input[op]!;
    const outputId = output[op]!;
    const inputKey = this.part(inputId, 0);
    const outputKey = this.part(outputId, 0);
    const named = inputKey === ABSENT ? outputKey : inputKey;
    if (named === ABSENT) return outputId === ABSENT && (inputId === ABSENT || inputId === this.nullId);
    key[op] = this.idIn(this.history.keys, this.keys, named);
    if (inputKey !== ABSENT) input[op] = this.idIn(values, this.values, this.part(inputId, 1));
    if (outputKey === named) output[op] = this.idIn(values, this.values, this.part(outputId, 1));
    return true;
  }

  private part(value: number, at: 0 | 1): number {
    return value === ABSENT ? ABSENT : this.history.values.part(value, at);
  }

  private idIn(table: ValueTable, known: OptionalColumn, part: number): number {
    const number = known.get(part);
    if (number !== ABSENT) return number;
    const added = table.intern(this.history.values.parts.get(part));
    known.set(part, added);
    return added;
  }
}
