import type { HistorySink } from './recorder.ts';

/** Concatenated strings are trees of many small objects. Encoding them early keeps them out of garbage collections. */
const maxPendingChars = 16 * 1024;

/** The history of a run that has no files. */
export class HistoryBuffer implements HistorySink {
  events = 0;
  #chunks: Buffer[] = [];
  #pending = '';

  append(line: string): void {
    this.events++;
    this.#pending += `${line}\n`;
    if (this.#pending.length > maxPendingChars) this.#encode();
  }

  close(): void {}

  readBack(): Buffer {
    if (this.#pending !== '') this.#encode();
    const [first] = this.#chunks;
    if (first !== undefined && this.#chunks.length === 1) return first;
    const whole = Buffer.concat(this.#chunks);
    this.#chunks = [whole];
    return whole;
  }

  #encode(): void {
    this.#chunks.push(Buffer.from(this.#pending));
    this.#pending = '';
  }
}
