// Requests and replies as lines of JSON over TCP.
import { connect, createServer } from 'node:net';

function onLines(socket, listener) {
  let rest = '';
  socket.setEncoding('utf8').on('data', (text) => {
    const lines = (rest + text).split('\n');
    rest = lines.pop();
    for (const line of lines) listener(JSON.parse(line));
  });
}

export const serve = (host, port, handle) =>
  createServer((socket) => {
    socket.on('error', () => socket.destroy());
    onLines(socket, async ({ id, request }) => {
      const reply = await handle(request).then(
        (result) => ({ id, result }),
        (error) => ({ id, error: error.message }),
      );
      socket.write(`${JSON.stringify(reply)}\n`);
    });
  }).listen(Number(port), host);

/** Connects on demand. If the connection breaks or stays silent, the pending requests fail. */
export class Client {
  #pending = new Map();
  #nextId = 0;
  #socket;

  constructor(host, port) {
    this.address = { host, port: Number(port), noDelay: true };
  }

  send(request) {
    this.#socket ??= this.#connect();
    const id = this.#nextId++;
    const socket = this.#socket;
    const timer = setTimeout(() => socket.destroy(), 1000);
    socket.write(`${JSON.stringify({ id, request })}\n`);
    return new Promise((resolve, reject) => this.#pending.set(id, { resolve, reject })).finally(() => {
      clearTimeout(timer);
      this.#pending.delete(id);
    });
  }

  close() {
    this.#socket?.destroy();
  }

  #connect() {
    const socket = connect(this.address).on('error', () => socket.destroy());
    onLines(socket, ({ id, result, error }) => {
      if (error === undefined) this.#pending.get(id).resolve(result);
      else this.#pending.get(id).reject(new Error(error));
    });
    return socket.on('close', () => {
      this.#socket = undefined;
      for (const { reject } of this.#pending.values()) reject(new Error('connection lost'));
    });
  }
}
