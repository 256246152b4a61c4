// A lock server without state. With `read-then-delete`, a lease can end between the two queries of a release.
import { randomUUID } from 'node:crypto';
import { createServer } from 'node:http';
import { json } from 'node:stream/consumers';

const [port, storeUrl, release] = process.argv.slice(2);

const query = async (command, body) =>
  (await fetch(`${storeUrl}/${command}`, { method: 'POST', body: JSON.stringify(body) })).json();

const routes = {
  async acquire({ lock, ttlMs }) {
    const token = randomUUID();
    return (await query('add', { key: lock, value: token, ttlMs })) ? { token, validMs: ttlMs } : { held: true };
  },
  async release({ lock, token }) {
    if (release === 'atomic') return query('delete', { key: lock, ifValue: token });
    if ((await query('get', { key: lock })) !== token) return false;
    await query('delete', { key: lock });
    return true;
  },
};

createServer(async (request, response) => {
  try {
    const route = routes[request.url.slice(1)];
    response.end(JSON.stringify({ result: route === undefined ? null : await route(await json(request)) }));
  } catch {
    response.writeHead(503).end();
  }
}).listen(Number(port), '127.0.0.1');
