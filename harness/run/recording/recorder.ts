import { serializeEvent } from '../../../checkers/history/formats/jsonl.ts';
import type { EventType, HistoryEvent, Value } from '../../../checkers/history/operation.ts';
import { type InvariantEvaluation, invariantProcess } from '../../../checkers/properties/applications/invariants.ts';
import type { ClientResult } from '../../client/client.ts';
import type { Time } from '../../support/time.ts';
import type { ClientOperation } from '../../workloads/generator/generator.ts';
import type { Redactor } from './redactor.ts';

/** The destination of history lines. */
export interface HistorySink {
  append(line: string): void;
}

/**
 * Assigns every client and nemesis event an index and a timestamp from one monotonic clock. An invocation is stamped
 * before its first byte is sent and a completion after its response is parsed, so the recorded interval contains the
 * true one. This can hide a violation but never create one.
 */
export class Recorder {
  readonly #time: Time;
  readonly #sink: HistorySink;
  readonly #redactor: Pick<Redactor, 'event'> | undefined;
  #index = 0;
  #closed = false;
  /** The run's phase, written into every event. */
  phase = 'start';
  /** The times of the last successful operation, and of the last event of a fault. */
  lastSuccessNs = 0;
  lastNoteNs = Number.NEGATIVE_INFINITY;
  /** The longest time without a success that ended in one, since the caller last reset it. */
  longestStallNs = 0;
  readonly onEvent: ((event: HistoryEvent) => void) | undefined;

  constructor(
    time: Time,
    sink: HistorySink,
    onEvent?: (event: HistoryEvent) => void,
    redactor?: Pick<Redactor, 'event'>,
  ) {
    this.#redactor = redactor;
    this.#time = time;
    this.#sink = sink;
    this.onEvent = onEvent;
  }

  /** Events recorded so far. */
  get count(): number {
    return this.#index;
  }

  /** Returns the index of the event. */
  invoke(process: number, { f, key, value }: ClientOperation): number {
    const index = this.#index;
    this.#record(process, 'invoke', f, { key, value });
    return index;
  }

  /** A response after the end of the run is not recorded. The operation stays indeterminate, which is sound. */
  complete(process: number, { f, key, value }: ClientOperation, result: ClientResult): void {
    const { type, node } = result;
    if (result.type === 'ok') {
      const seen = result.value === undefined ? value : result.value;
      this.#record(process, type, f, { key, value: seen, result: result.result, node });
    } else this.#record(process, type, f, { key, value, node, error: result.error });
  }

  note(f: string, value: Value): void {
    this.#record('nemesis', 'info', f, { value });
  }

  evaluation(invariant: string, value: InvariantEvaluation): void {
    this.#record(invariantProcess, 'info', invariant, { value });
  }

  /** Later events are discarded. */
  close(): void {
    this.#closed = true;
  }

  #record(process: number | string, type: EventType, f: string, { key, value, result, node, error }: Details): void {
    if (this.#closed) return;
    const event: Writable<HistoryEvent> = {
      index: this.#index++,
      time: Math.round(this.#time.nowNs()),
      process,
      type,
      f,
    };
    if (key !== undefined) event.key = key;
    if (value !== undefined) event.value = value;
    if (result !== undefined) event.result = result;
    if (node !== undefined) event.node = node;
    if (error !== undefined) event.error = error;
    event.phase = this.phase;
    const shown = this.#redactor?.event(event) ?? event;
    this.#sink.append(serializeEvent(shown));
    if (process === 'nemesis') this.lastNoteNs = event.time;
    if (type === 'ok') {
      this.longestStallNs = Math.max(this.longestStallNs, event.time - this.lastSuccessNs);
      this.lastSuccessNs = event.time;
    }
    this.onEvent?.(shown);
  }
}

/** The optional fields of an event. */
type Details = {
  readonly [Field in 'key' | 'value' | 'result' | 'node' | 'error']?: HistoryEvent[Field] | undefined;
};
type Writable<T> = { -readonly [Field in keyof T]: T[Field] };
