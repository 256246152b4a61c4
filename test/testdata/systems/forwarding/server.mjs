// Registers that n1 owns. n2 forwards its requests, or with a defect answers reads from a cache that is never updated.
import { createServer } from 'node:http';

const [port, node, owner, defect] = process.argv.slice(2);
const values = new Map();

async function respond(path) {
  if (path === '/port') return port;
  const [, key, value] = path.split('/');
  if (node === 'n1') {
    if (value !== undefined) values.set(key, value);
    return values.get(key) ?? 'null';
  }
  const ask = async (what) => (await fetch(`http://${owner}${what}`, { signal: AbortSignal.timeout(500) })).text();
  const isProxied = async () => !owner.endsWith(`:${await ask('/port')}`);
  const caches = defect === 'always' || (defect === 'behind-proxy' && (await isProxied()));
  if (!caches || value !== undefined) return ask(path);
  if (!values.has(key)) values.set(key, await ask(path));
  return values.get(key);
}

createServer(({ url }, response) =>
  respond(url).then(
    (body) => response.end(body),
    () => response.writeHead(503).end(),
  ),
).listen(Number(port), '127.0.0.1');
