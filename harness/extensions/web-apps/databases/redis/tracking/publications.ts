/**
 * Collects published messages with MONITOR, which also reports transactions and scripts. A subscription would change the
 * number of receivers that PUBLISH returns. The monitor of ioredis does not undo escapes, so this reads a socket.
 */

import { randomUUID } from 'node:crypto';
import { connect, type Socket } from 'node:net';
import { createInterface } from 'node:readline';
import type { Redis } from 'ioredis';
import { encodeCommand } from '../../../../../environments/services/redis/proxy-login.ts';
import type { Message } from '../../tracking/messages.ts';
import { dataOfBytes } from '../../tracking/values.ts';
import { bytesOf } from './keys.ts';

const publication = /^\+[^"]*"s?publish" "((?:[^"\\]|\\.)*)" "(.*)"$/i;
const escapes: Readonly<Record<string, string>> = { n: '\n', r: '\r', t: '\t', a: '\x07', b: '\b' };

function unescaped(text: string): string {
  const bytes = text.replaceAll(/\\(?:x(..)|(.))/g, (_, hex: string | undefined, letter: string) =>
    hex === undefined ? (escapes[letter] ?? letter) : String.fromCharCode(Number.parseInt(hex, 16)),
  );
  return dataOfBytes(bytesOf(bytes));
}

export class Publications {
  /** The server's error, if it has disabled MONITOR. */
  refusal: string | undefined;
  #messages: Message[] = [];
  #socket: Socket | undefined;
  #onLine: (line: string) => void = () => undefined;
  #onClose: () => void = () => undefined;

  /** The messages of all answered commands since `clear`. */
  async read(client: Redis): Promise<readonly Message[]> {
    if (this.refusal !== undefined) return [];
    const marker = randomUUID();
    await Promise.all([this.#nextLine((line) => line.endsWith(`"${marker}"`)), client.echo(marker)]);
    return this.#messages;
  }

  /** Also connects, at first and after a failure. */
  async clear(client: Redis): Promise<void> {
    if (this.#socket?.destroyed ?? true) await this.#open(client);
    await this.read(client);
    this.#messages = [];
  }

  close(): void {
    this.#socket?.destroy();
  }

  async #open({ options: { host, port, username, password } }: Redis): Promise<void> {
    const socket = connect({ host, port: port! })
      .on('close', () => this.#onClose())
      .on('error', () => undefined);
    this.#socket = socket;
    const lines = createInterface({ input: socket, crlfDelay: Infinity }).on('error', () => undefined);
    lines.on('line', (line) => {
      const match = publication.exec(line);
      if (match === null) this.#onLine(line);
      else this.#messages.push({ channel: unescaped(match[1]!), message: unescaped(match[2]!) });
    });
    socket.write(encodeCommand(['AUTH', username || 'default', password ?? '']));
    await this.#nextLine();
    socket.write(encodeCommand(['MONITOR']));
    const reply = await this.#nextLine();
    this.refusal = reply === '+OK' ? undefined : reply.slice(1);
  }

  #nextLine(isAwaited: (line: string) => boolean = () => true): Promise<string> {
    return new Promise((resolve, reject) => {
      this.#onLine = (line) => isAwaited(line) && resolve(line);
      this.#onClose = () => reject(new Error('the connection that watches for published messages was closed'));
      if (this.#socket!.destroyed) this.#onClose();
    });
  }
}
