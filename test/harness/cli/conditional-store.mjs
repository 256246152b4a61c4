// A correct store with conditional writes, which take the given number of milliseconds.
import { createServer } from 'node:http';
import { text } from 'node:stream/consumers';
import { setTimeout } from 'node:timers/promises';

const [port, writeMs] = process.argv.slice(2).map(Number);
const stored = new Map();

createServer(async (request, response) => {
  const { method, url, headers } = request;
  if (url === '/admin') return response.writeHead(403).end('login required');
  if (method === 'GET') return response.end(stored.get(url) ?? 'null');
  const value = await text(request);
  await setTimeout(writeMs);
  const mismatch = 'if-match' in headers && headers['if-match'] !== stored.get(url);
  if (mismatch || ('if-none-match' in headers && stored.has(url))) return response.writeHead(412).end();
  stored.set(url, value);
  response.end();
}).listen(port, '127.0.0.1');
