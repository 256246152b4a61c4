// A correct store with registers, counters and leases. n1 keeps the data, and the other nodes forward requests to it.
import { existsSync, fsyncSync, openSync, readFileSync, renameSync, writeFileSync } from 'node:fs';
import { createServer, request as forward } from 'node:http';

const [port, directory, node, primary] = process.argv.slice(2);
const path = `${directory}/state`;
const folder = openSync(directory, 'r');
const state = existsSync(path) ? JSON.parse(readFileSync(path, 'utf8')) : { values: {}, leases: {}, grants: 0 };
const { values, leases } = state;
for (const lease of Object.values(leases)) lease.sinceMs = performance.now();

const isHeld = (lock) => lock in leases && performance.now() < leases[lock].sinceMs + leases[lock].ttlMs;

const operations = {
  read: ({ key }) => values[key] ?? null,
  write({ key, value }) {
    values[key] = value;
    return true;
  },
  txn: ({ ops }) =>
    ops.map(([kind, key, delta]) => {
      values[key] = (values[key] ?? 0) + (delta ?? 0);
      return [kind, key, delta ?? values[key]];
    }),
  acquire({ lock, ttlMs }) {
    if (isHeld(lock)) return { held: true };
    leases[lock] = { token: ++state.grants, ttlMs, sinceMs: performance.now() };
    return { token: state.grants, validMs: ttlMs };
  },
  release: ({ lock, token }) => isHeld(lock) && leases[lock].token === token && delete leases[lock],
};

function save() {
  writeFileSync(`${path}.new`, JSON.stringify(state), { flush: true });
  renameSync(`${path}.new`, path);
  fsyncSync(folder);
}

createServer((request, response) => {
  const operation = operations[request.url.slice(1)];
  if (operation === undefined) return response.end(JSON.stringify({ leads: node === 'n1' }));
  let body = '';
  request.on('data', (chunk) => (body += chunk));
  request.on('end', () => {
    if (node !== 'n1')
      return forward(`http://${primary}${request.url}`, { method: 'POST' }, (reply) => reply.pipe(response))
        .on('error', () => response.destroy())
        .end(body);
    const result = operation(JSON.parse(body));
    save();
    response.end(JSON.stringify({ result }));
  });
}).listen(Number(port), '127.0.0.1');
