import { ABSENT } from './absent.ts';
import { isQuery } from './formats/operation-names.ts';
import type { History } from './history.ts';
import type { Problem } from './problem.ts';
import { OptionalColumn } from './tables/optional-column.ts';
import { isList, type ValueTable } from './tables/values.ts';

/**
 * Jepsen and Maelstrom put an operation's key into its value: `[k v]`, `[k nil]` for the invocation of a read, and `[k
 * [old new]]` or `[k old new]`. Moves such keys into the key column, in place, and returns a warning, if any.
 *
 * If `keyed` is undefined, the values count as keyed when no event has a key, and a read was invoked with `[k nil]`.
 * Another operation without an argument counts as well, if most values are pairs.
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

export const ambiguousPairsWarning: Problem = {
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

/** Whether the values contain keys (`keyed`), do not (`plain`), or are ambiguous pairs (`either`). */
function evidenceOf(history: History): 'keyed' | 'plain' | 'either' {
  const { values, input, output } = history;
  if (history.keys.size > 0 || values.parts.size === 0) return 'plain';
  const transaction = history.names.find('txn');
  const nullId = values.find(null);
  const nullElementId = values.parts.find(null);
  let pairs = 0;
  let others = 0;
  let hasKeyedCall = false;
  let mayBeKeyed = false;
  for (let op = 0; op < history.length; op++) {
    const inputId = input[op]!;
    const outputId = output[op]!;
    const hasNoInput = inputId === ABSENT || inputId === nullId;
    if (hasNoInput && outputId === ABSENT) continue;
    const key = history.f[op] === transaction ? ABSENT : values.part(hasNoInput ? outputId : inputId, 0);
    if (key === ABSENT) others++;
    else pairs++;
    if (key === ABSENT || hasNoInput) continue;
    const f = history.names.get(history.f[op]!);
    // The argument of a cas is a pair anyway, and a pair whose first element is a list is not a key with its value.
    const isPairWithArgument = f !== 'cas' || values.parts.list(values.part(inputId, 1)) !== ABSENT;
    mayBeKeyed ||= isPairWithArgument && values.parts.list(key) === ABSENT;
    if (values.part(inputId, 1) !== nullElementId || operationsWithArgument.has(f)) continue;
    if (isQuery(f)) return 'keyed';
    hasKeyedCall = true;
  }
  if (hasKeyedCall && pairs >= others) return 'keyed';
  return mayBeKeyed && others === 0 ? 'either' : 'plain';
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
    if (named === ABSENT)
      return (outputId === ABSENT && (inputId === ABSENT || inputId === this.nullId)) || this.splitFlatCas(op);
    key[op] = this.idIn(this.history.keys, this.keys, named);
    if (inputKey !== ABSENT) input[op] = this.idIn(values, this.values, this.part(inputId, 1));
    if (outputKey === named) output[op] = this.idIn(values, this.values, this.part(outputId, 1));
    return true;
  }

  /** `[k old new]` */
  private splitFlatCas(op: number): boolean {
    const { f, names, key, keys, input, output, values } = this.history;
    const argument = names.get(f[op]!) === 'cas' && input[op] !== ABSENT ? values.get(input[op]!) : null;
    if (!isList(argument) || argument.length !== 3) return false;
    const [name = null, ...swap] = argument;
    const isEchoed = output[op] === input[op];
    key[op] = keys.intern(name);
    input[op] = values.intern(swap);
    if (isEchoed) output[op] = input[op];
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
