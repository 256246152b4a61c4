import { type ByteReader, DecodingReader } from './formats/decoded-bytes.ts';
import type { Format } from './formats/detect-format.ts';
import { type EventReader, type EventSink, JsonLinesReader } from './formats/jsonl.ts';
import { JsonBytesReader } from './formats/jsonl-bytes.ts';
import type { PorcupineOptions } from './formats/porcupine-errors.ts';
import type { History } from './history.ts';
import { normalize } from './normalize.ts';
import { type Paired, Pairing } from './pairing.ts';
import type { Problem } from './problem.ts';
import type { ReadOptions } from './read-options.ts';
import { suspiciousFields } from './suspicious.ts';
import { decoderFor, invalidText, maxByteOrderMarkBytes, startsWithZeroByte } from './text-encoding.ts';
import { checkMappings, type UnclearErrors, unclearErrors, unusedMappings } from './unclear-errors.ts';

export interface FormatReaders {
  readonly formats: readonly Format[];
  detectFormat(prefix: string, name?: string): Format | undefined;
  readerOf(format: Format, sink: EventSink, porcupine: PorcupineOptions): EventReader;
}

const unknownFormat = ({ formats }: FormatReaders) => ({
  what: 'cannot detect the format of the history',
  right: `specify one of ${formats.join(', ')}`,
});

const jepsenStore = {
  what: 'the file is the binary test.jepsen, not a history',
  right: 'use history.edn in the same directory',
};

/** Number of characters that format detection examines. */
const maxSniffLength = 64 * 1024;

/** The part of `HistoryReader` that all formats share. */
export class ChunkReader {
  private readonly readers: FormatReaders;
  private readonly pairing: Pairing;
  private readonly options: ReadOptions;
  private text: EventReader | undefined;
  private bytes: ByteReader | undefined;
  /** Input buffered until the format is known. */
  private firstText = '';
  private firstBytes = new Uint8Array(0);
  /** Number of characters or bytes to buffer before the format is chosen. */
  private readonly minSniffLength: number;
  private hasText = false;
  private rejected = false;
  private usePlainNames: boolean;
  private unclear: UnclearErrors | undefined;
  private mappedErrors: ReadonlySet<string> = new Set();

  constructor(options: ReadOptions, readers: FormatReaders) {
    checkMappings(options.errors);
    this.readers = readers;
    this.options = options;
    this.usePlainNames = options.plainNames ?? false;
    this.pairing = new Pairing(options);
    this.minSniffLength = options.format === undefined ? maxSniffLength : maxByteOrderMarkBytes;
  }

  /** Consumes the next chunk. */
  push(chunk: string | Uint8Array): void {
    if (this.rejected || chunk.length === 0) return;
    if (typeof chunk === 'string') this.pushText(chunk);
    else this.pushBytes(chunk);
  }

  /** Returns the history, or its problems if it is malformed. */
  end(): Paired {
    if (this.rejected) return this.pairing.finish();
    if (this.firstBytes.length > 0) this.startByteReader();
    else if (this.text === undefined && this.bytes === undefined) this.startTextReader();
    if (!this.rejected) (this.bytes ?? this.text)?.end();
    const paired = this.pairing.finish();
    if (paired.kind === 'malformed') return paired;
    const warning = this.normalize(paired.history);
    if (this.unclear !== undefined) unclearErrors.set(paired.history, this.unclear);
    const warnings = [
      ...paired.warnings,
      ...(warning === undefined ? [] : [warning]),
      ...suspiciousFields(paired.history),
      ...unusedMappings(this.options.errors, new Set([...this.mappedErrors, ...this.pairing.unreadFields.used])),
    ];
    if (warnings.length > 0) Object.assign(paired.history, { warnings });
    return { ...paired, warnings };
  }

  private normalize(history: History): Problem | undefined {
    return normalize(history, {
      ...(this.options.rawPayloads && { keyed: false }),
      ...this.options,
      plainNames: this.usePlainNames,
    });
  }

  private porcupineOptions(): PorcupineOptions {
    return {
      ...this.options,
      onErrors: ({ unclear, used }, emit) => {
        this.mappedErrors = used;
        if (unclear.size > 0)
          this.unclear = { lines: unclear, asResponses: (absent) => this.pairAgain((sink) => emit(sink, absent)) };
      },
    };
  }

  private pairAgain(emit: (sink: Pairing) => void): History {
    const { checkpoint: _, ...options } = this.options;
    const pairing = new Pairing(options);
    emit(pairing);
    const paired = pairing.finish();
    if (paired.kind === 'malformed')
      throw new Error(`cannot read the errors as responses: ${paired.problems[0]?.what}`);
    this.normalize(paired.history);
    return paired.history;
  }

  private pushText(chunk: string): void {
    if (this.bytes !== undefined || this.firstBytes.length > 0)
      throw new TypeError('cannot mix text and bytes in one history');
    const text = this.hasText ? chunk : chunk.replace(/^\uFEFF/, '');
    this.hasText = true;
    if (this.text !== undefined) {
      this.text.push(text);
      return;
    }
    this.firstText += text;
    if (this.firstText.length >= this.minSniffLength) this.startTextReader();
  }

  private pushBytes(chunk: Uint8Array): void {
    if (this.hasText) throw new TypeError('cannot mix text and bytes in one history');
    if (this.bytes !== undefined) {
      this.bytes.push(chunk);
      return;
    }
    this.firstBytes = concatBytes(this.firstBytes, chunk);
    if (this.firstBytes.length >= this.minSniffLength) this.startByteReader();
  }

  private startTextReader(): void {
    const format = this.format(this.firstText);
    if (format === undefined) return;
    this.text = this.readers.readerOf(format, this.pairing, this.porcupineOptions());
    this.text.push(this.firstText);
    this.firstText = '';
  }

  private startByteReader(): void {
    const prefix = this.firstBytes;
    this.firstBytes = new Uint8Array(0);
    const start = decoderFor(prefix, { fatal: false }).decode(prefix.subarray(0, maxSniffLength), { stream: true });
    const format = this.format(start);
    if (format === undefined) return;
    const decoder = decoderFor(prefix);
    if (format === 'jsonl' && decoder.encoding === 'utf-8') this.bytes = new JsonBytesReader(this.pairing);
    else
      this.bytes = new DecodingReader(
        decoder,
        this.readers.readerOf(format, this.pairing, this.porcupineOptions()),
        (problem) => this.pairing.refuse(problem),
      );
    this.bytes.push(prefix);
  }

  /**
   * The format from the options, or else the detected one. If there is neither, rejects the file and returns undefined.
   */
  private format(prefix: string): Format | undefined {
    if (prefix.startsWith('JEPSEN')) return this.reject(jepsenStore);
    if (startsWithZeroByte(prefix)) return this.reject(invalidText);
    const format = this.options.format ?? this.readers.detectFormat(prefix, this.options.name);
    this.usePlainNames = this.options.plainNames ?? (format === 'edn' || format === 'jepsen-log');
    return format ?? this.reject(prefix.includes('\uFFFD') ? invalidText : unknownFormat(this.readers));
  }

  private reject(why: Omit<Problem, 'line'>): undefined {
    this.pairing.refuse({ line: 1, ...why });
    this.rejected = true;
    return undefined;
  }
}

function concatBytes(a: Uint8Array, b: Uint8Array): Uint8Array<ArrayBuffer> {
  const both = new Uint8Array(a.length + b.length);
  both.set(a);
  both.set(b, a.length);
  return both;
}

const onlyJsonLines: FormatReaders = {
  formats: ['jsonl'],
  detectFormat: () => 'jsonl',
  readerOf: (_, sink) => new JsonLinesReader(sink),
};

/** For faultline's own histories. Unlike `HistoryReader`, it does not load the readers of other tools' formats. */
export class OwnHistoryReader extends ChunkReader {
  constructor(options: ReadOptions = {}) {
    super({ ...options, format: 'jsonl' }, onlyJsonLines);
  }
}

export function readOwnHistory(content: string | Uint8Array): Paired {
  const reader = new OwnHistoryReader();
  reader.push(content);
  return reader.end();
}
