import { closeSync, fstatSync, ftruncateSync, openSync } from 'node:fs';
import type { Writable } from 'node:stream';
import { chunksOf, consumeTail, gapMarker, type LogLimit, logLimit, trimLog } from '../../cluster/log-limit.ts';

/** This delays a fault that waits for a log line. */
const relayIntervalMs = 20;

/** Forwards what the node appends to its log, so that the log outlives the container. */
export class LogRelay {
  readonly #path: string;
  readonly #log: number;
  readonly #to: Writable;
  readonly #limit: LogLimit;
  /** Between calls at most `headBytes`, so `trimLog` never moves bytes that were already forwarded. */
  #offset = 0;

  constructor(path: string, to: Writable, limit = logLimit) {
    closeSync(openSync(path, 'a'));
    this.#path = path;
    this.#log = openSync(path, 'r+');
    this.#to = to;
    this.#limit = limit;
    setInterval(() => fstatSync(this.#log).size !== this.#offset && this.relay(), relayIntervalMs).unref();
  }

  relay(): void {
    const { maxBytes, headBytes, tailBytes } = this.#limit;
    trimLog(this.#path, this.#limit);
    for (const chunk of chunksOf(this.#log, this.#offset, maxBytes)) {
      this.#offset += chunk.length;
      this.#to.write(chunk);
    }
    if (this.#offset <= headBytes) return;
    // Forwarding can block, and the node may have logged much meanwhile: keep the end of that.
    const { start, rest } = consumeTail(this.#log, this.#offset, tailBytes, (chunks, start) => ({
      start,
      rest: [...chunks],
    }));
    ftruncateSync(this.#log, 0);
    if (start > this.#offset) this.#to.write(gapMarker(maxBytes));
    this.#offset = 0;
    for (const chunk of rest) this.#to.write(chunk);
  }
}
