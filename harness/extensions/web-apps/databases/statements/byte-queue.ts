/** A parser that yields whenever it needs more bytes. */
export type Parsing<T = void> = Generator<void, T, void>;

const maxLineBytes = 1 << 16;

/** The unread part of a stream. Each byte is copied at most once, however the stream is chunked. */
export class ByteQueue {
  /** The position in the stream of the first unread byte. */
  offset = 0;
  length = 0;
  readonly #chunks: Buffer[] = [];
  #start = 0;

  push(chunk: Buffer): void {
    if (chunk.length > 0) this.#chunks.push(chunk);
    this.length += chunk.length;
  }

  take(count: number): Buffer {
    if (!(count >= 0 && count <= this.length)) throw new Error(`expected the length of a message, got ${count}`);
    const parts: Buffer[] = [];
    let used = 0;
    for (let missing = count; missing > 0; ) {
      const chunk = this.#chunks[used]!;
      const part = chunk.subarray(this.#start, this.#start + missing);
      parts.push(part);
      missing -= part.length;
      this.#start = (this.#start + part.length) % chunk.length;
      if (this.#start === 0) used++;
    }
    if (used > 0) this.#chunks.splice(0, used);
    this.offset += count;
    this.length -= count;
    return parts.length === 1 ? parts[0]! : Buffer.concat(parts);
  }

  *peek(): Parsing<number> {
    while (this.length === 0) yield;
    return this.#chunks[0]![this.#start]!;
  }

  *read(count: number): Parsing<Buffer> {
    while (this.length < count) yield;
    return this.take(count);
  }

  /** Without its line ending. */
  *line(): Parsing<string> {
    for (let at = 0, before = -this.#start; before < maxLineBytes; before += this.#chunks[at++]!.length) {
      while (at === this.#chunks.length) yield;
      const end = this.#chunks[at]!.indexOf(10, at === 0 ? this.#start : 0);
      if (end < 0) continue;
      const line = this.take(before + end + 1);
      return line.toString('utf8', 0, line.length - (line.at(-2) === 13 ? 2 : 1));
    }
    throw new Error(`expected a line of at most ${maxLineBytes} bytes`);
  }
}

/** Reads the fields of one message. */
export class Fields {
  readonly #bytes: Buffer;
  #at: number;

  constructor(bytes: Buffer, at = 0) {
    this.#bytes = bytes;
    this.#at = at;
  }

  get remaining(): number {
    return this.#bytes.length - this.#at;
  }

  bytes(count = this.remaining): Buffer {
    if (count < 0 || count > this.remaining) throw new Error('a message ends in the middle of a field');
    this.#at += count;
    return this.#bytes.subarray(this.#at - count, this.#at);
  }

  bigEndian(size: number): number {
    return this.bytes(size).readUIntBE(0, size);
  }

  littleEndian(size: number): number {
    return this.bytes(size).readUIntLE(0, Math.min(size, 6));
  }

  /** Up to a zero byte. */
  string(): string {
    const text = this.bytes(this.#bytes.indexOf(0, this.#at) - this.#at).toString();
    this.#at++;
    return text;
  }

  list<T>(count: number, read: (at: number) => T): T[] {
    const items: T[] = [];
    while (items.length < count) items.push(read(items.length));
    return items;
  }
}
