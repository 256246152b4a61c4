import type { Value } from '../operation.ts';
import type { ErrorMeaning } from '../unclear-errors.ts';
import type { Completion } from './interval-events.ts';
import type { EventSink } from './jsonl.ts';
import { isQuery } from './operation-names.ts';

/** See `ReadOptions`. */
export interface PorcupineOptions {
  readonly rawPayloads?: boolean;
  readonly errors?: Readonly<Record<string, ErrorMeaning>>;
  readonly rename?: Readonly<Record<string, string>>;
  /** Called at the end of the file. `emit` repeats its events, with the unclear errors as responses. */
  readonly onErrors?: (found: ErrorReading, emit: (sink: EventSink, absent: Value) => void) => void;
}

export const lostResponse = /time[d ]*out|deadline|cancel|connection|broken pipe|\bEOF\b/i;
/** These describe the service or the outcome, and say nothing about the key. */
const noResponse = /unavailable|unreachable|leader|quorum|maybe|indeterminate|ambiguous/i;

/** Interprets the errors in one of Porcupine's files. */
export class ErrorReading {
  /** The line at which each unclear error first occurs. */
  readonly unclear = new Map<string, number>();
  /** The texts of the option `errors` that matched. */
  readonly used = new Set<string>();
  /** The longest text comes first. */
  private readonly mappings: readonly (readonly [string, ErrorMeaning])[];
  private readonly newNames: ReadonlyMap<string, string>;
  private readonly absent: Value | undefined;

  /** With `absent`, an unclear error means that a query returned this value, and that an update had no effect. */
  constructor({ errors = {}, rename = {} }: PorcupineOptions, absent?: Value) {
    this.mappings = Object.entries(errors).sort(([a], [b]) => b.length - a.length);
    this.newNames = new Map(Object.entries(rename));
    this.absent = absent;
  }

  /** The meaning that the user has stated. */
  meaningOf(error: Value): ErrorMeaning | undefined {
    const [text, meaning] = this.mappings.find(([part]) => textOf(error).includes(part)) ?? [];
    if (text !== undefined) this.used.add(text);
    return meaning;
  }

  completionOf(f: string, error: Value, line: number): Completion {
    const meaning = this.meaningOf(error);
    if (meaning === 'absent') return this.missingKey(f, error, null);
    if (meaning === 'fail') return { type: 'fail', error };
    const text = textOf(error);
    if (meaning === 'info' || lostResponse.test(text) || noResponse.test(text)) return { type: 'info', error };
    if (!this.unclear.has(text)) this.unclear.set(text, line);
    return this.absent === undefined ? { type: 'info', error } : this.missingKey(f, error, this.absent);
  }

  private missingKey(f: string, error: Value, value: Value): Completion {
    return isQuery(this.newNames.get(f) ?? f) ? { type: 'ok', value } : { type: 'fail', error };
  }
}

const textOf = (error: Value): string => (typeof error === 'string' ? error : JSON.stringify(error));
