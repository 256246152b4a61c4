// Objects with ETags, and locks. Each mode is another design, or a defect.
import { createServer } from 'node:http';
import { json } from 'node:stream/consumers';

const [host, port, mode] = process.argv.slice(2);
const objects = new Map();
const leases = new Map();
let count = 0;

function nextTag(key) {
  if (mode === 'tags-restart') return (objects.get(key)?.tag ?? 0) + 1;
  return mode === 'tags-by-time' ? Math.floor(Date.now() / 1000) : ++count;
}

const liveLease = (lock) => (performance.now() < leases.get(lock)?.until ? leases.get(lock) : undefined);

const routes = {
  read: ({ key }) => objects.get(key) ?? {},
  put({ key, value, tag }) {
    if (tag !== undefined && tag !== (objects.get(key)?.tag ?? null)) return { ok: false };
    objects.set(key, value === undefined ? undefined : { value, tag: nextTag(key) });
    return { ok: true };
  },
  acquire({ lock, owner, ttlMs }) {
    const lease = liveLease(lock);
    if (mode === 'long-leases' && (ttlMs < 15_000 || ttlMs > 60_000)) process.exit(1);
    if (lease !== undefined) return lease.owner === owner ? { token: lease.token } : { held: true };
    const token = String(2n ** 63n + BigInt(mode === 'tokens-fall' ? --count : ++count));
    leases.set(lock, { owner, token, until: performance.now() + ttlMs });
    return { token };
  },
  release({ lock, token }) {
    if (mode === 'busy' && ++count % 5 === 0) return { busy: true };
    if (liveLease(lock)?.token === token || mode === 'anyone-releases') leases.delete(lock);
    return {};
  },
};

createServer(async (request, response) => {
  const body = await json(request).catch(() => ({}));
  response.end(JSON.stringify(routes[request.url.slice(1)]?.(body) ?? {}));
}).listen(Number(port), host);
