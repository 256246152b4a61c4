// Keys that expire. Each request is atomic.
import { createServer } from 'node:http';
import { json } from 'node:stream/consumers';

const entries = new Map();
const read = (key) => (entries.get(key)?.endMs > Date.now() ? entries.get(key).value : null);

const commands = {
  get: ({ key }) => read(key),
  add: ({ key, value, ttlMs }) => read(key) === null && Boolean(entries.set(key, { value, endMs: Date.now() + ttlMs })),
  delete: ({ key, ifValue }) => (ifValue === undefined || read(key) === ifValue) && entries.delete(key),
};

createServer(async (request, response) => {
  const body = await json(request).catch(() => undefined);
  response.end(JSON.stringify(body === undefined ? null : commands[request.url.slice(1)](body)));
}).listen(Number(process.argv[2]), '127.0.0.1');
