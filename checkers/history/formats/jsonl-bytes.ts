import { ABSENT } from '../absent.ts';
import { invalidText } from '../text-encoding.ts';
import { AnyLayoutScan } from './any-layout-scan.ts';
import { EventScan, SLACK } from './event-scan.ts';
import { type EventSink, JsonLineParser, lineTooLong, maxEventLength } from './jsonl.ts';
import { scannedEvent } from './scanned-event.ts';

/** A sink that accepts events in numeric form, which avoids allocating objects. */
export interface ScanSink {
  /**
   * Consumes the event in `scan`, which is valid only during the call. Returning false must leave the sink unchanged;
   * the event is then passed to `EventSink.take`.
   */
  takeScanned(scan: EventScan, line: number): boolean;
}

const NEWLINE = 10;

/**
 * Reads JSON Lines from UTF-8 bytes in chunks split at arbitrary offsets, for files with millions of lines and files
 * that are still being written. Produces exactly the same events, errors and warnings as `JsonLinesReader`, except
 * that any line may start with a byte-order mark.
 *
 * Lines with plain values are scanned in place, without allocation if the sink is a `ScanSink`. Every other line
 * is decoded and takes the slow path through `JSON.parse`. Invalid UTF-8 is rejected, and the rest of the input is then
 * ignored. Only one line is held in memory.
 */
export class JsonBytesReader {
  private readonly sink: EventSink;
  private readonly scanned: ScanSink;
  private readonly slowPath: JsonLineParser;
  private readonly scan = new EventScan();
  private readonly anyLayout: AnyLayoutScan;
  private readonly decoder = new TextDecoder('utf-8', { fatal: true });
  /** Buffer for an incomplete line. The last lines of a chunk are also copied here. */
  private rest = new Uint8Array(1024);
  private restLength = 0;
  private line = 0;
  private stopped = false;

  constructor(sink: EventSink & Partial<ScanSink>) {
    this.sink = sink;
    this.slowPath = new JsonLineParser(sink);
    this.anyLayout = new AnyLayoutScan(
      this.scan,
      this.slowPath.unknownFields.canSkip,
      (field) => sink.ignores?.(field) ?? false,
    );
    this.scanned = takesScanned(sink) ? sink : new ObjectSinkAdapter(sink);
  }

  /** Consumes the next chunk. The caller may reuse the buffer as soon as this returns. */
  push(chunk: Uint8Array): void {
    if (this.stopped) return;
    let from = this.restLength === 0 ? 0 : this.bufferLine(chunk, 0);
    // A scan may read a few bytes past its line, so the last lines of a chunk are read from a copy.
    const last = chunk.length > SLACK ? chunk.lastIndexOf(NEWLINE, chunk.length - 1 - SLACK) : -1;
    if (from <= last) from = this.readLines(chunk, from, last);
    while (from < chunk.length && !this.stopped) from = this.bufferLine(chunk, from);
  }

  /** Signals the end of the input. A last line without a newline is read now. */
  end(): void {
    if (this.restLength > 0 && !this.stopped) this.readBuffered(false);
  }

  /** Reads the lines from `from` to the newline at `last` in place. Returns the offset of the next line. */
  private readLines(chunk: Uint8Array, from: number, last: number): number {
    const { scan, scanned } = this;
    this.anyLayout.setBuffer(chunk);
    let at = from;
    while (at <= last) {
      this.line++;
      const next = this.scanLine(at);
      if (next !== ABSENT && scanned.takeScanned(scan, this.line)) at = next;
      else {
        const newline = chunk.indexOf(NEWLINE, at);
        this.readSlow(chunk.subarray(at, newline), true);
        at = this.stopped ? chunk.length : newline + 1;
      }
    }
    return at;
  }

  /**
   * Buffers the bytes up to the next newline, and reads the line if it is complete. Returns the offset of the next
   * line.
   */
  private bufferLine(chunk: Uint8Array, from: number): number {
    const newline = chunk.indexOf(NEWLINE, from);
    const to = newline === -1 ? chunk.length : newline;
    if (this.restLength + to - from > maxEventLength) {
      this.sink.refuse({ line: this.line + 1, ...lineTooLong });
      this.stopped = true;
      return chunk.length;
    }
    this.keep(chunk, from, to);
    if (newline === -1) return to;
    this.readBuffered(true);
    return to + 1;
  }

  private scanLine(from: number): number {
    const next = this.scan.scan(from);
    return next === ABSENT ? this.anyLayout.scan(from) : next;
  }

  private keep(chunk: Uint8Array, from: number, to: number): void {
    const length = this.restLength + to - from;
    if (length + 1 + SLACK > this.rest.length) {
      const rest = new Uint8Array(2 * length + 1 + SLACK);
      rest.set(this.rest.subarray(0, this.restLength));
      this.rest = rest;
    }
    this.rest.set(chunk.subarray(from, to), this.restLength);
    this.restLength = length;
  }

  /** Reads the buffered line. `ended` is true if it had a newline. */
  private readBuffered(ended: boolean): void {
    const { scan, rest, restLength } = this;
    this.restLength = 0;
    this.line++;
    rest[restLength] = NEWLINE;
    this.anyLayout.setBuffer(rest);
    if (this.scanLine(0) !== ABSENT && this.scanned.takeScanned(scan, this.line)) return;
    this.readSlow(rest.subarray(0, restLength), ended);
  }

  /** The slow path, which handles any line. */
  private readSlow(bytes: Uint8Array, ended: boolean): void {
    const text = ended ? this.decode(bytes) : this.decodeTruncated(bytes);
    if (text !== undefined) this.slowPath.read(text, this.line, ended);
  }

  private decode(bytes: Uint8Array, stream = false): string | undefined {
    try {
      return this.decoder.decode(bytes, { stream });
    } catch {
      this.sink.refuse({ line: this.line, ...invalidText });
      this.stopped = true;
      return undefined;
    }
  }

  /** The last line may end in the middle of a character if the file is still being written. */
  private decodeTruncated(bytes: Uint8Array): string | undefined {
    const text = this.decode(bytes, true);
    try {
      return text === undefined ? undefined : text + this.decoder.decode();
    } catch {
      return `${text}\uFFFD`;
    }
  }
}

const takesScanned = (sink: EventSink & Partial<ScanSink>): sink is EventSink & ScanSink =>
  sink.takeScanned !== undefined;

/** Adapts a sink that only accepts event objects. */
class ObjectSinkAdapter implements ScanSink {
  private readonly sink: EventSink;

  constructor(sink: EventSink) {
    this.sink = sink;
  }

  takeScanned(scan: EventScan, line: number): boolean {
    this.sink.take(scannedEvent(scan), line);
    return true;
  }
}
