import type { History } from '../../checkers/history/history.ts';
import { ABSENT, UNKNOWN } from '../../checkers/history/history.ts';
import { faultEvents } from '../../checkers/history/named-events.ts';
import type { HistoryEvent, Outcome, Value } from '../../checkers/history/operation.ts';
import type { ValueTable } from '../../checkers/history/tables/values.ts';
import { hasRequests, requestLabel } from '../diagnosis/describe-request.ts';
import {
  type Counts,
  codeOfNumber,
  maxNatural,
  none,
  type Operations,
  outcomes,
  processOfName,
  textOf,
} from './data/operations.ts';
import { withDrawnTimes } from './drawn-times.ts';
import { describeMessages, messagesIn } from './feed/messages.ts';

/** A history in the form that the page displays. */
export interface HistoryData {
  readonly operations: Operations;
  readonly counts: Counts;
  /** The number of operations in the history; exceeds `operations.length` if they were truncated. */
  readonly total: number;
  /** Events of the nemesis. */
  readonly notes: readonly HistoryEvent[];
  /** Time of the last event. */
  readonly endNs: number;
}

export interface CollectOptions {
  /** The event indexes of the invocations that a finding cites. They are always kept, with longer values. */
  readonly involved?: ReadonlySet<number>;
  /** The limit on rows, not counting the involved ones. */
  readonly maxOperations?: number;
  /** Supplies the phase of an event that has none. */
  readonly phaseAt?: (atNs: number) => string | undefined;
}

const defaultMaxOperations = 1_000_000;
const maxInvolvedTextLength = 4_000;

/** Converts a history to columns for the page. Linear in the number of operations. */
export function collectHistoryData(recorded: History, options: CollectOptions = {}): HistoryData {
  const history = withDrawnTimes(recorded);
  const { involved, maxOperations = defaultMaxOperations, phaseAt } = options;
  const kept = keptOf(history, maxOperations, involved);
  const texts = new TextTable();
  const values = new ValueCodes(history.values, texts);
  const keys = new ValueCodes(history.keys, texts);
  const counts = new Counter();
  const gaveUp = gaveUpOf(history);
  const isHttp = hasRequests(history);

  const ints = (): Int32Array<ArrayBuffer> => new Int32Array(kept.length).fill(none);
  const columns = {
    number: ints(),
    index: ints(),
    completionIndex: ints(),
    invokedNs: new Float64Array(kept.length),
    completedNs: new Float64Array(kept.length).fill(none),
    process: ints(),
    outcome: ints(),
    f: ints(),
    key: ints(),
    input: ints(),
    output: ints(),
    result: ints(),
    node: ints(),
    phase: ints(),
    error: ints(),
    label: ints(),
  };
  let row = 0;
  let endNs = 0;
  for (let op = 0; op < history.length; op++) {
    const invokedAt = history.invokedAt[op]!;
    const invokedNs = history.invokedNs[op]!;
    const outcome = history.outcome[op]!;
    const f = history.names.get(history.f[op]!);
    const phase = history.phase(op) ?? phaseAt?.(invokedNs);
    counts.add(phase ?? '', f, outcomes[outcome]!);
    const hasResponse = outcome !== UNKNOWN;
    const givenUpRow = gaveUp.get(op);
    const completedAt = hasResponse
      ? history.completedAt[op]!
      : givenUpRow === undefined
        ? none
        : history.givenUp.at[givenUpRow]!;
    const completedNs = hasResponse
      ? history.completedNs[op]!
      : givenUpRow === undefined
        ? none
        : history.givenUp.ns[givenUpRow]!;
    endNs = Math.max(endNs, invokedNs, completedNs);
    if (kept[row] !== op) continue;

    const index = history.index(op);
    const whole = involved?.has(index) === true;
    const process = history.processName(op);
    const node = history.node(op);
    const error = history.error(op);
    columns.number[row] = op;
    columns.index[row] = index;
    // Indexes in the file need not start at 0.
    if (completedAt !== none) columns.completionIndex[row] = completedAt + index - invokedAt;
    columns.invokedNs[row] = invokedNs;
    columns.completedNs[row] = completedNs;
    columns.process[row] = typeof process === 'string' ? processOfName(texts.code(process)) : process;
    columns.outcome[row] = outcome;
    columns.f[row] = texts.code(f);
    columns.key[row] = keys.code(history.key[op]!, whole);
    columns.input[row] = values.code(history.input[op]!, whole);
    columns.output[row] = values.code(history.output[op]!, whole);
    columns.result[row] =
      f === 'watch' ? values.messages(history.result[op]!, whole) : values.code(history.result[op]!, whole);
    if (node !== undefined) columns.node[row] = texts.code(node);
    if (phase !== undefined) columns.phase[row] = texts.code(phase);
    if (error !== undefined) columns.error[row] = texts.code(textOf(error, maxInvolvedTextLength));
    if (isHttp) columns.label[row] = texts.code(requestLabel(history.operation(op)));
    row++;
  }
  const notes = faultEvents(history).map(({ position: _, ...note }) => note);
  return {
    operations: { length: kept.length, columns, texts: texts.all },
    counts: counts.all(),
    total: history.length,
    notes,
    endNs: history.named.reduce((latest, { time }) => Math.max(latest, time), endNs),
  };
}

/** Selects the first `maxOperations` operations and all involved ones. */
function keptOf(history: History, maxOperations: number, involved?: ReadonlySet<number>): Int32Array {
  const kept: number[] = [];
  for (let op = maxOperations; op < history.length; op++) if (involved?.has(history.index(op))) kept.push(op);
  const first = Math.min(history.length, maxOperations);
  const all = new Int32Array(first + kept.length);
  for (let op = 0; op < first; op++) all[op] = op;
  all.set(kept, first);
  return all;
}

/** Maps an operation to its row in `history.givenUp`. */
function gaveUpOf({ givenUp }: History): ReadonlyMap<number, number> {
  const places = new Map<number, number>();
  for (let at = 0; at < givenUp.op.length; at++) places.set(givenUp.op[at]!, at);
  return places;
}

/** Interns strings. */
class TextTable {
  readonly all: string[] = [];
  private readonly codes = new Map<string, number>();

  code(text: string): number {
    const known = this.codes.get(text);
    if (known !== undefined) return known;
    const code = this.all.push(text) - 1;
    this.codes.set(text, code);
    return code;
  }
}

/** The approximate budget for the text of all values. */
const maxTotalCharacters = 20_000_000;
const minTextLength = 24;
const maxTextLength = 160;

/** Encodes the values of a table lazily. */
class ValueCodes {
  private readonly table: ValueTable;
  private readonly texts: TextTable;
  private readonly codes: Int32Array;
  private readonly maxTextLength: number;

  constructor(table: ValueTable, texts: TextTable) {
    this.table = table;
    this.texts = texts;
    this.codes = new Int32Array(table.size).fill(none);
    this.maxTextLength = Math.min(maxTextLength, Math.max(minTextLength, Math.floor(maxTotalCharacters / table.size)));
  }

  code(id: number, whole: boolean): number {
    if (id === ABSENT) return none;
    if (whole) return this.encode(this.table.get(id), maxInvolvedTextLength);
    if (this.codes[id] === none) this.codes[id] = this.encode(this.table.get(id), this.maxTextLength);
    return this.codes[id]!;
  }

  /** Encodes the result of a `watch`, whose JSON would be cut off after two events. */
  messages(id: number, whole: boolean): number {
    const messages = id === ABSENT ? undefined : messagesIn(this.table.get(id));
    if (messages === undefined) return this.code(id, whole);
    return this.texts.code(describeMessages(messages, whole ? maxInvolvedTextLength : this.maxTextLength));
  }

  private encode(value: Value, maxLength: number): number {
    const isNatural = typeof value === 'number' && Number.isInteger(value) && value >= 0 && value <= maxNatural;
    return isNatural ? codeOfNumber(value) : this.texts.code(textOf(value, maxLength));
  }
}

/** Uses maps, because an operation may be named `constructor`. */
class Counter {
  private readonly phases = new Map<string, Map<string, Record<Outcome, number>>>();

  add(phase: string, f: string, outcome: Outcome): void {
    const kinds = this.phases.get(phase) ?? new Map<string, Record<Outcome, number>>();
    const count = kinds.get(f) ?? { ok: 0, failed: 0, unknown: 0 };
    count[outcome]++;
    if (count.ok + count.failed + count.unknown === 1) this.phases.set(phase, kinds.set(f, count));
  }

  all(): Counts {
    return Object.fromEntries([...this.phases].map(([phase, kinds]) => [phase, Object.fromEntries(kinds)]));
  }
}
