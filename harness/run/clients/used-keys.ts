import type { HistoryEvent, Value } from '../../../checkers/history/operation.ts';
import { canonical } from '../../../checkers/history/tables/values.ts';
import { brief } from '../../../system-under-test/contract/json.ts';
import { count, counted } from '../../support/format.ts';

/** Tracks the keys of a run, and which of them the final operations have read back. */
export class UsedKeys {
  /** Oldest first. */
  readonly all: Value[] = [];
  /** When a final operation last read a key of the load back, unless it had been read once for each node. */
  progressNs = 0;
  /** For each key that takes any number in any state: its first acknowledged write. */
  readonly firstWrites = new Map<Value, { readonly f: string; readonly key: Value; readonly time: number }>();
  readonly #nodeCount: number;
  /** How many final operations have succeeded on each key. */
  readonly #reads = new Map<Value, number>();
  readonly #acknowledged = new Set<Value>();
  /** A final operation without a key, such as an audit, may cover any key. */
  #isAudited = false;

  constructor(nodeCount: number) {
    this.#nodeCount = nodeCount;
  }

  record(event: HistoryEvent): void {
    const { type, phase, time, f, value } = event;
    if (type !== 'invoke' && type !== 'ok') return;
    const keys = keysOf(event);
    if (phase === 'final') {
      if (type === 'ok') this.#readBack(keys, time);
      return;
    }
    for (const key of keys) {
      const id = idOf(key);
      const isPlainWrite = (f === 'write' || f === 'add') && typeof value === 'number';
      if (type === 'ok' && isPlainWrite && !this.firstWrites.has(id)) this.firstWrites.set(id, { f, key, time });
      if (type === 'ok') this.#acknowledged.add(id);
      else if (!this.#reads.has(id)) {
        this.#reads.set(id, 0);
        this.all.push(key);
      }
    }
  }

  /** Describes the keys that the final operations have left out. */
  get unread(): string | undefined {
    const unread = this.all.filter((key) => this.#reads.get(idOf(key)) === 0 && this.#acknowledged.has(idOf(key)));
    const [example] = unread;
    if (example === undefined || this.#isAudited) return undefined;
    return `no final operation succeeded on ${count(unread.length)} of ${counted(this.#acknowledged.size, 'key')}, such as ${brief(example)}, so a loss there may go unnoticed`;
  }

  #readBack(keys: readonly Value[], nowNs: number): void {
    this.#isAudited ||= keys.length === 0;
    for (const id of keys.map(idOf)) {
      const reads = this.#reads.get(id);
      if (reads === undefined || reads >= this.#nodeCount) continue;
      this.#reads.set(id, reads + 1);
      this.progressNs = nowNs;
    }
  }
}

/** Keys are compared by structure. The prefix separates an object from a string with the same text. */
const idOf = (key: Value): Value => (typeof key === 'object' ? `\0${canonical(key)}` : key);

const noKeys: readonly Value[] = [];

/** The keys that an operation touches. A transaction without a key lists them in its steps. */
export function keysOf({ f, key, value }: Pick<HistoryEvent, 'f' | 'key' | 'value'>): readonly Value[] {
  if (key !== undefined) return [key];
  return f === 'txn' && Array.isArray(value) ? value.filter(Array.isArray).flatMap((step) => step.slice(1, 2)) : noKeys;
}
