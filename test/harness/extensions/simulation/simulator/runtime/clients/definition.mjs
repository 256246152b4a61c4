import { randomUUID } from 'node:crypto';
import { once } from 'node:events';
import { readFile } from 'node:fs/promises';
import WebSocket from 'ws';

const token = randomUUID();

async function ask(socket, request) {
  socket.send(JSON.stringify(request));
  return JSON.parse((await once(socket, 'message'))[0]);
}

// ws keeps a pool of random bytes at module level.
export default {
  nodes: 1,
  directory: import.meta.dirname,
  start: ({ port }) => ['node', 'server.cjs', port, token],
  async connect({ host, port }) {
    await readFile(import.meta.filename);
    const socket = new WebSocket(`ws://${host}:${port}/${token}`);
    await once(socket, 'open');
    return socket;
  },
  close: (socket) => socket.terminate(),
  operations: {
    'set-add': async (socket, { key, value }) => void (await ask(socket, { key, id: randomUUID(), value })),
    'set-read': (socket, { key }) => ask(socket, { key }),
  },
};
