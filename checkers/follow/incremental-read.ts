import type { LooseEvent } from '../history/event.ts';
import type { EventScan } from '../history/formats/event-scan.ts';
import type { EventSink } from '../history/formats/jsonl.ts';
import { JsonBytesReader, type ScanSink } from '../history/formats/jsonl-bytes.ts';
import { scannedEvent } from '../history/formats/scanned-event.ts';
import type { History } from '../history/history.ts';
import { isNamedEvent } from '../history/named-events.ts';
import { normalize } from '../history/normalize.ts';
import type { ProcessId } from '../history/operation.ts';
import { Pairing } from '../history/pairing.ts';
import type { Problem } from '../history/problem.ts';
import type { ReadOptions } from '../history/read-options.ts';
import type { Irregularities } from './irregularities.ts';
import type { FilePosition, KeyTracker } from './key-tracker.ts';
import type { PrefixDetector } from './prefix-detector.ts';

const newline = 10;

export type FileReadOptions = Pick<
  ReadOptions,
  'keyed' | 'plainNames' | 'operations' | 'rename' | 'ignore' | 'errors' | 'reuse'
>;

export interface IncrementalReadOptions {
  readonly keys: KeyTracker;
  readonly order: PrefixDetector;
  readonly irregularities: Irregularities;
  readonly from: FilePosition;
  /** Events after this position are new. */
  readonly seen: FilePosition;
  readonly reading: FileReadOptions;
}

/** One pass over a growing JSON Lines file, from a given position to its current end, that skips evicted keys. */
export class IncrementalRead implements EventSink, ScanSink {
  private readonly options: IncrementalReadOptions;
  private readonly pairing: Pairing;
  private readonly reader = new JsonBytesReader(this);
  /** Processes whose pending invocation was kept, in whole or in part. */
  private readonly pending = new Set<ProcessId | string>();
  private bytes: number;
  private lineEnd: number;
  private events: number;

  constructor(options: IncrementalReadOptions) {
    this.options = options;
    this.pairing = new Pairing(options.reading);
    this.bytes = options.from.bytes;
    this.lineEnd = options.from.bytes;
    this.events = options.from.events;
  }

  /** Consumes the next chunk of the file. The caller may reuse the buffer. */
  push(chunk: Uint8Array): void {
    const end = chunk.lastIndexOf(newline);
    if (end !== -1) this.lineEnd = this.bytes + end + 1;
    this.bytes += chunk.length;
    this.reader.push(chunk);
  }

  /** The position after the last complete line. */
  get end(): FilePosition {
    return { bytes: this.lineEnd, events: this.events };
  }

  /** True if the last line is incomplete. */
  get isTruncated(): boolean {
    return this.bytes > this.lineEnd;
  }

  /** Returns the history so far, or an error message. An incomplete last line is ignored. */
  finish(): History | string {
    const paired = this.pairing.finish();
    if (paired.kind === 'malformed') {
      const { line, what, right } = paired.problems[0]!;
      return `line ${line}: ${what}; ${right}`;
    }
    normalize(paired.history, this.options.reading);
    return paired.history;
  }

  takeScanned(scan: EventScan, line: number): boolean {
    const { keys, seen } = this.options;
    if (keys.evictedCount > 0 || this.events >= seen.events) this.take(scannedEvent(scan), line);
    else if (this.pairing.takeScanned(scan, line)) this.events++;
    else return false;
    return true;
  }

  take(event: LooseEvent, line: number): void {
    const { keys, order, irregularities, seen } = this.options;
    const isNew = this.events++ >= seen.events;
    const renamed = irregularities.renamed(event);
    // Like a nemesis event, an ignored event has an index but is not an operation.
    if (isNew) order.note(renamed ?? { ...event, process: 'nemesis' });
    if (renamed === undefined) return;
    if (!isNamedEvent(event)) {
      if (isNew) {
        keys.note(event, seen);
        irregularities.note(renamed);
      }
      if (keys.evictedCount > 0) {
        this.takeActive(event, line);
        return;
      }
    }
    this.pairing.take(event, line);
  }

  refuse(problem: Problem): void {
    this.pairing.refuse(problem);
  }

  warn(problem: Problem): void {
    this.pairing.warn(problem);
  }

  skip(problem: Problem): void {
    this.pairing.skip(problem);
  }

  private takeActive(event: LooseEvent, line: number): void {
    const { process, type } = event;
    const active = this.options.keys.withoutEvicted(event);
    if (type === 'invoke' && active !== undefined) this.pending.add(process);
    else if (type !== 'invoke' && !this.pending.delete(process)) return;
    if (active !== undefined) this.pairing.take(active, line);
  }
}
