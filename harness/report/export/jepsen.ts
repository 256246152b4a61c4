import { events } from '../../../checkers/history/events.ts';
import { type EdnEvent, serializeEdnEvent, writeValue } from '../../../checkers/history/formats/edn.ts';
import type { History } from '../../../checkers/history/history.ts';
import type { HistoryEvent, Value } from '../../../checkers/history/operation.ts';
import { timesOf } from '../../../checkers/history/timeline.ts';

const unknownTime = -1;

/**
 * Serializes a history in Jepsen's format, one event per line, for Knossos, Elle and Jepsen's own checkers;
 * docs/reference/history-files.md lists the conventions. With `key`, yields only the operations on that object and
 * omits the key.
 */
export function* jepsenLines(history: History, key?: Value): Generator<string, void, undefined> {
  for (const event of jepsenEvents(history, key)) yield serializeEdnEvent(event);
}

/** A line of Jepsen's `history.txt`: process, type, f, value and error, separated by tabs. */
export function jepsenTextLine({ process, type, f, value = null, error }: EdnEvent): string {
  const columns = [typeof process === 'number' ? process : `:${process}`, `:${type}`, `:${f}`, writeValue(f, value)];
  return [...columns, ...(error === undefined ? [] : [writeValue('', error)])].join('\t');
}

/** The events of `jepsenLines`. */
export function* jepsenEvents(history: History, key?: Value): Generator<EdnEvent, void, undefined> {
  const clients = new Clients(history);
  /** By process: the value of its open invocation. */
  const open = new Map<HistoryEvent['process'], Value>();
  const notes = new Set(history.named.map(({ position }) => position));
  /**
   * If the history has no invocations, all operations are presumed to start before the first completion. These are
   * their values, in order.
   */
  const presumed: Value[] = [];
  let position = 0;
  let completed = 0;
  const hasTimes = hasRealTimes(history);
  for (const recorded of events(history)) {
    const isNote = notes.has(position);
    // Keep the indexes of the history, even if events are filtered out.
    const index = position++ - presumed.length;
    const event = { ...recorded, index, time: hasTimes ? recorded.time : unknownTime };
    if (isNote) {
      if (key === undefined) yield event;
      continue;
    }
    if (event.type === 'invoke' && !history.invocationsKnown) {
      presumed.push(event.value ?? null);
      continue;
    }
    if (event.type === 'invoke') open.set(event.process, event.value ?? null);
    const argument = history.invocationsKnown ? open.get(event.process)! : presumed[completed++]!;
    if (key !== undefined && JSON.stringify(event.key) !== JSON.stringify(key)) continue;
    yield {
      ...keyed(withOutcome(event, argument), key !== undefined),
      ...(lacksArgument(event) ? { 'faultline/no-value': true } : {}),
      // Maelstrom's counter checker treats every operation with this flag as a read.
      ...(event.phase === 'final' && event.f !== 'add' ? { 'final?': true } : {}),
      process: clients.numberOf(event.process),
    };
  }
}

/** No checker looks at the argument of a read, and most invocations are reads. */
const lacksArgument = ({ type, f, value }: HistoryEvent): boolean =>
  type === 'invoke' && value === undefined && f !== 'read';

/**
 * The history reader fills in missing times. If exported, they would look real and determine when a lease expires.
 * Non-monotonic times are real, and are distrusted again on import.
 */
function hasRealTimes(history: History): boolean {
  if (history.timed || !history.invocationsKnown) return history.timed;
  return timesOf(history).some((time, at, times) => at > 0 && time < times[at - 1]!);
}

/**
 * Jepsen's checkers also read the argument from completions. They assume that every `ok` had an effect, so a mismatched
 * compare-and-set and an empty dequeue are exported as failures.
 */
function withOutcome(event: EdnEvent, argument: Value): EdnEvent {
  if (event.type !== 'ok') return { ...event, value: argument };
  const { value, result, error, ...rest } = event;
  const isEmpty = event.f === 'dequeue' && (value ?? null) === null;
  const hasEffect = result !== false && !isEmpty;
  if (hasEffect && value !== undefined) return event;
  const ok = Object.fromEntries(Object.entries({ value, result, error }).filter(([, field]) => field !== undefined));
  if (hasEffect) return { ...event, value: argument, 'faultline/ok': ok };
  return { ...rest, type: 'fail', value: argument, error: result === false ? 'refused' : 'empty', 'faultline/ok': ok };
}

/** Transactions name keys in their steps. */
function keyed({ key, ...event }: EdnEvent, isAlone: boolean): EdnEvent {
  if (key === undefined || isAlone) return event;
  return event.f === 'txn' ? { ...event, key } : { ...event, value: [key, event.value!], 'faultline/keyed': true };
}

/** Jepsen identifies clients by number and treats any other process as a nemesis. */
class Clients {
  readonly #named = new Map<string, number>();
  #next: number;

  constructor({ process }: History) {
    this.#next = process.reduce((max, number) => Math.max(max, number), -1) + 1;
  }

  numberOf(process: HistoryEvent['process']): number {
    if (typeof process === 'number') return process;
    if (!this.#named.has(process)) this.#named.set(process, this.#next++);
    return this.#named.get(process)!;
  }
}
