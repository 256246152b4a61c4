import type { Problem } from '../problem.ts';
import { type Decoder, invalidText } from '../text-encoding.ts';
import type { EventReader } from './jsonl.ts';

/** A parser for one format that consumes bytes in chunks, split at arbitrary offsets. */
export interface ByteReader {
  push(bytes: Uint8Array): void;
  end(): void;
}

/** Decodes bytes for a text parser. Invalid bytes are rejected, and the rest of the input is then ignored. */
export class DecodingReader implements ByteReader {
  private readonly decoder: Decoder;
  private readonly reader: EventReader;
  private readonly refuse: (problem: Problem) => void;
  private rejected = false;

  constructor(decoder: Decoder, reader: EventReader, refuse: (problem: Problem) => void) {
    this.decoder = decoder;
    this.reader = reader;
    this.refuse = refuse;
  }

  push(bytes: Uint8Array): void {
    const text = this.rejected ? '' : this.decode(bytes);
    if (text !== '') this.reader.push(text);
  }

  end(): void {
    if (!this.rejected) this.decode();
    if (!this.rejected) this.reader.end();
  }

  /** Without bytes, checks that the input does not end inside a character. */
  private decode(bytes?: Uint8Array): string {
    try {
      return this.decoder.decode(bytes, { stream: bytes !== undefined });
    } catch {
      this.rejected = true;
      this.refuse({ line: 1, ...invalidText });
      return '';
    }
  }
}
