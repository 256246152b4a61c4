/** Forwards a connection to an existing server. The last bytes of a message wait until it has been checked. */

import type { Socket } from 'node:net';
import { Transform } from 'node:stream';
import { databaseOf } from '../catalogue.ts';
import { ByteQueue } from '../statements/byte-queue.ts';
import type { Side } from '../statements/decoder.ts';
import type { Reply, Statement } from '../statements/exchange.ts';
import type { ExistingServer } from './existing-server.ts';

/** A rejection closes the connection. */
export interface Checks {
  readonly existing: Pick<ExistingServer, 'database' | 'dialect'>;
  /** A client that only prefers TLS then continues without it. */
  readonly declinesTls: boolean;
  onSelect(database: string): Promise<void>;
  onStatement(statement: Statement): Promise<void>;
  onReply(statements: readonly Statement[], reply: Reply): Promise<void>;
  /** The server has refused a login to a foreign database. */
  onBarrier(): Promise<void>;
  /** As with TLS or compression. The traffic passes unchecked from now on. */
  onUnreadable(): void;
  onRejection(error: Error): void;
}

export function forwardChecked(client: Socket, server: Socket, checks: Checks): void {
  const { existing, declinesTls } = checks;
  const { readSelections, declineTls, refusedLogin } = existing.dialect;
  const due: (() => Promise<void>)[] = [];
  const decoder = databaseOf(existing.database.protocol).createDecoder({
    request(_, call) {
      if (call === undefined) return;
      call.isSent = true;
      for (const statement of call.statements) due.push(() => checks.onStatement(statement));
    },
    reply: ({ statements }, reply) => due.push(() => checks.onReply(statements, reply)),
  });
  const requests = new ByteQueue();
  const selections = readSelections(requests, {
    onSelect: (database) => due.push(() => checks.onSelect(database)),
    onPrepare: (text) => due.push(() => checks.onStatement({ text, parameters: [] })),
  });
  let isReadable = true;

  function decode(side: Side, chunk: Buffer): void {
    try {
      if (side === 'client') requests.push(chunk);
      if (selections.next().done) requests.take(requests.length);
      decoder.push(side, chunk);
      decoder.settle();
    } catch {
      isReadable = false;
      checks.onUnreadable();
    }
  }

  async function check(side: Side, chunk: Buffer): Promise<Buffer | undefined> {
    if (declinesTls && isReadable && decoder.sessionId === undefined) {
      const reply = declineTls(side, chunk);
      if (reply !== undefined) return void client.write(reply);
    }
    if (isReadable) decode(side, chunk);
    if (side === 'server' && refusedLogin !== undefined && chunk.includes(refusedLogin)) due.push(checks.onBarrier);
    for (const run of due.splice(0)) await run();
    return chunk;
  }

  function close(): void {
    client.destroy();
    server.destroy();
  }

  const checked = (side: Side): Transform =>
    new Transform({ transform: (chunk, _, done) => void check(side, chunk).then((bytes) => done(null, bytes), done) })
      .on('error', checks.onRejection)
      .on('error', close);
  client.on('error', close).on('close', close).pipe(checked('client')).pipe(server);
  server.on('error', close).pipe(checked('server')).pipe(client);
}
