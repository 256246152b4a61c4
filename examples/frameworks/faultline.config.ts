/** Two app servers on one small database, all in Node.js. The same definition runs as processes and in simulation. */
import { defineConfig, defineSystem } from 'faultline';
import { io } from 'socket.io-client';
import { Client } from './lines.js';

interface Connection {
  send(request: { list: string; item?: unknown }): Promise<unknown>;
  close(): void;
}

const overHttp = (host: string, port: number): Connection => ({
  async send({ list, item }) {
    const post = { method: 'POST', headers: { 'content-type': 'application/json' }, body: JSON.stringify({ item }) };
    const response = await fetch(`http://${host}:${port}/${list}`, item === undefined ? {} : post);
    const text = await response.text();
    if (!response.ok) throw new Error(`status ${response.status}`);
    return JSON.parse(text);
  },
  close: () => undefined,
});

function overSocketIo(host: string, port: number): Connection {
  const socket = io(`ws://${host}:${port}`, { forceNew: true, transports: ['websocket'], ackTimeout: 3000 });
  return {
    async send(request) {
      const { result, error } = await socket.emitWithAck('request', request);
      if (error !== undefined) throw new Error(error);
      return result;
    },
    close: () => void socket.close(),
  };
}

const lists = defineSystem({
  name: 'lists',
  directory: import.meta.dirname,
  options: {
    framework: {
      summary: 'what the app servers use',
      default: 'express',
      values: ['express', 'fastify', 'hono', 'net', 'socket.io'],
    },
    bug: { summary: 'the bug to enable', default: 'none', values: ['none', 'no-fsync', 'unsafe-retry'] },
  },
  roles: {
    db: { start: ({ host, port, directory, options }) => ['node', 'database.js', host, port, directory, options.bug!] },
    app: {
      count: 2,
      dependsOn: ['db'],
      start: ({ host, port, addresses, options: { framework, bug } }) => [
        'node',
        'app.js',
        host,
        port,
        addresses.db[0],
        framework!,
        bug!,
      ],
    },
  },
  clientsUse: 'app',
  connect({ host, port, options }): Connection {
    if (options.framework === 'net') return new Client(host, port);
    return options.framework === 'socket.io' ? overSocketIo(host, port) : overHttp(host, port);
  },
  close: (connection) => connection.close(),
  operations: {
    'set-add': async (connection, { key, value }) => void (await connection.send({ list: key, item: value })),
    'set-read': async (connection, { key }) => (await connection.send({ list: key })) as number[],
  },
});

export default defineConfig({ systems: [lists] });
