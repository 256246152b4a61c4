/** Copies a container's output to a node log. The engine ends a log stream whenever the container exits. */

import { type Readable, Writable } from 'node:stream';
import { finished } from 'node:stream/promises';
import { setTimeout as wait } from 'node:timers/promises';
import type Docker from 'dockerode';
import { limitedLogStream } from '../cluster/log-limit.ts';
import { messagePrefix } from '../engine/serve.ts';

const timestamp = /^(\d{4}-\d\d-\d\dT[\d:.]+Z) /gm;
/** Time for the last lines to arrive from a container that keeps running. */
const drainMs = 200;

/** The engine's format for `since`, one nanosecond after an RFC 3339 time. */
function justAfter(time: string): string {
  const fraction = (/\.(\d+)/.exec(time)?.[1] ?? '').padEnd(9, '0');
  const ns = String(BigInt(Date.parse(time.replace(/\.\d+/, ''))) * 1_000_000n + BigInt(fraction) + 1n);
  return `${ns.slice(0, -9)}.${ns.slice(-9)}`;
}

export class ContainerLog {
  readonly #container: Docker.Container;
  readonly #file: Writable;
  /** The time of the last line copied, by the engine's clock. */
  #last: string;
  #copying: Promise<void> = Promise.resolve();
  #stream: Readable | undefined;
  #isClosed = false;

  constructor(container: Docker.Container, path: string, since: string) {
    this.#container = container;
    this.#file = limitedLogStream(path).on('error', () => undefined);
    this.#last = since;
  }

  /** Copies the lines that follow those already copied. Resolves when the container has exited. */
  follow(hasTty: boolean): Promise<void> {
    this.#copying = this.#copying
      .then(() => this.#copy(hasTty))
      .catch((error: Error) => {
        if (!this.#isClosed) this.#file.write(`[faultline: cannot read the container's log: ${error.message}]\n`);
      });
    return this.#copying;
  }

  /** Resolves when the streams that are being followed have ended. */
  get copied(): Promise<void> {
    return this.#copying;
  }

  async #copy(hasTty: boolean): Promise<void> {
    if (this.#isClosed) return;
    const options = { stdout: true, stderr: true, timestamps: true, since: justAfter(this.#last) };
    const stream = (await this.#container.logs({ ...options, follow: true })) as Readable;
    this.#stream = stream;
    if (this.#isClosed) return void stream.destroy();
    const lines = new Writable({
      write: (chunk: Buffer, _encoding, done) => {
        const text = chunk.toString('latin1').replaceAll(timestamp, (_, time: string) => {
          this.#last = time;
          return '';
        });
        if (!text.startsWith(messagePrefix)) this.#file.write(Buffer.from(text, 'latin1'));
        done();
      },
    });
    if (hasTty) stream.pipe(lines);
    else this.#container.modem.demuxStream(stream, lines, lines);
    await finished(stream);
  }

  async close(): Promise<void> {
    await Promise.race([this.#copying, wait(drainMs)]);
    this.#isClosed = true;
    this.#stream?.destroy();
    await this.#copying;
    this.#file.destroy();
  }
}
