/** The server of the protocol by which a hook in a test process reports requests. See docs/reference/test-recording.md. */

import { once } from 'node:events';
import { mkdtempSync, rmSync } from 'node:fs';
import { createServer, type Socket } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { z } from 'zod';
import { parseRecord } from '../../../../../store/run-record.ts';
import { UsageError } from '../../../../../support/errors.ts';
import { oneLine } from '../../../../../support/terminal.ts';
import type { RawMessage } from '../record/recording.ts';
import type { Recorder } from './recorder.ts';

const headers = z.array(z.tuple([z.string(), z.coerce.string()])).transform((pairs): RawMessage['headers'] => {
  const byName = Map.groupBy(pairs, ([name]) => name.toLowerCase());
  const all = Array.from(byName, ([name, same]) => [name, same.map(([, value]) => value)] as const);
  return Object.fromEntries(all.map(([name, values]) => [name, name === 'set-cookie' ? values : values.join(', ')]));
});
const body = z
  .string()
  .default('')
  .transform((text) => Buffer.from(text, 'base64'));

const beginning = z.strictObject({
  method: z.string(),
  path: z.string(),
  headers,
  test: z.string().nullish(),
  worker: z.string().nullish(),
  context: z.string().nullish(),
  environment: z.record(z.string(), z.coerce.string()).nullish(),
});
const ending = z.strictObject({ body, response: z.strictObject({ status: z.int(), headers, body }).nullish() });

export class HookServer {
  /** Only this user can reach the socket. */
  readonly #directory = mkdtempSync(join(tmpdir(), 'faultline-hook-'));
  readonly #server = createServer();
  readonly #served = new Map<Socket, Promise<void>>();
  readonly #recorder: Recorder;

  constructor(recorder: Recorder) {
    this.#recorder = recorder;
    this.#server.on('connection', (socket) => {
      const served = this.#serve(socket).catch((error: unknown) => recorder.failure.abort(error));
      this.#served.set(socket, served);
      void served.then(() => this.#served.delete(socket.destroy()));
    });
  }

  /** For the reports of the application's hooks in the tests. They have the values of statements. */
  get logPath(): string {
    return join(this.#directory, 'calls');
  }

  /** Resolves to the path of its socket. */
  async listen(): Promise<string> {
    const path = join(this.#directory, 's');
    await once(this.#server.listen(path), 'listening');
    return path;
  }

  async close(): Promise<void> {
    this.#server.close();
    for (const socket of this.#served.keys()) socket.destroy();
    await Promise.all(this.#served.values());
    rmSync(this.#directory, { recursive: true, force: true });
  }

  async #serve(socket: Socket): Promise<void> {
    const reader = createInterface(socket);
    const lines = reader[Symbol.asyncIterator]();
    socket.on('error', () => undefined).on('close', () => reader.close());
    async function next<Message>(schema: z.ZodType<Message>, which: string): Promise<Message | undefined> {
      const line: string | undefined = (await lines.next().catch(() => undefined))?.value;
      // A process may exit in the middle of a line.
      if (line === undefined || (socket.readableEnded && !line.trimEnd().endsWith('}'))) return undefined;
      const read = parseRecord(schema, line);
      if (read.ok) return read.record;
      throw new UsageError(`--record: the ${which} line that a hook sent is invalid: ${oneLine(read.problem)}`);
    }
    const first = await next(beginning, 'first');
    if (first === undefined) return;
    const end = await this.#recorder.beginInProcess(
      first.test ?? undefined,
      first.worker ?? '',
      first.context ?? undefined,
      first.environment ?? undefined,
    );
    socket.write('\n');
    const second = await next(ending, 'second');
    const request = { ...first, method: first.method.toUpperCase(), body: second?.body ?? Buffer.alloc(0) };
    end(request, second?.response ?? undefined);
  }
}
