// A lock service. `design` selects how its leases end, and `restart` what becomes of them in a restart: it
// starts them again (`keeps`), counts toward them, or forgets the long ones.
import { appendFileSync, existsSync, fsyncSync, openSync, readFileSync } from 'node:fs';
import { createServer } from 'node:http';
import { json } from 'node:stream/consumers';

const [port, directory, design, restart] = process.argv.slice(2);
const capMs = design === 'exact' ? Infinity : 3000;
const sweepMs = 1500;
const journal = `${directory}/journal`;
const leases = new Map();
let lastToken = 0;

function endOf({ ttlMs, grantedMs }) {
  const endMs = (restart === 'counts' ? grantedMs : Date.now()) + (design === 'fixed' ? capMs : Math.min(ttlMs, capMs));
  return design === 'swept' ? Math.ceil(endMs / sweepMs) * sweepMs : endMs;
}

function apply({ lock, lease }) {
  leases.set(lock, lease && { ...lease, endMs: endOf(lease) });
  lastToken = Math.max(lastToken, lease?.token ?? 0);
}

function commit(change) {
  appendFileSync(journal, `\n${JSON.stringify(change)};`, { flush: true });
  apply(change);
  return true;
}

const lines = existsSync(journal) ? readFileSync(journal, 'utf8').split('\n') : [];
for (const line of lines) if (line.endsWith(';')) apply(JSON.parse(line.slice(0, -1)));
// Short leases survive, so that only long ones can show the defect.
if (restart === 'forgets') for (const [lock, lease] of leases) if (lease?.ttlMs > 2000) leases.delete(lock);
appendFileSync(journal, '');
fsyncSync(openSync(directory, 'r'));

function holder(lock) {
  const lease = leases.get(lock);
  if (lease !== undefined && lease.endMs <= Date.now()) commit({ lock });
  return leases.get(lock);
}

const routes = {
  acquire({ lock, ttlMs, minTtlMs }) {
    if (minTtlMs !== undefined) throw new Error('minTtlMs is only for the checkers');
    if (design === 'refusing' && ttlMs > capMs) return undefined;
    if (holder(lock)) return { held: true };
    commit({ lock, lease: { token: lastToken + 1, ttlMs, grantedMs: Date.now() } });
    return { token: lastToken };
  },
  release: ({ lock, token }) => holder(lock)?.token === token && commit({ lock }),
};

createServer(async (request, response) => {
  const body = await json(request).catch(() => undefined);
  const result = body === undefined ? null : routes[request.url.slice(1)](body);
  response.writeHead(result === undefined ? 400 : 200).end(JSON.stringify({ result }));
}).listen(Number(port), '127.0.0.1');
