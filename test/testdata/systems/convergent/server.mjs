// A store in memory whose nodes accept every write and gossip their revisions. The longest branch of a key wins.
import { randomUUID } from 'node:crypto';
import { createServer } from 'node:http';

const [host, port, defect, ...peers] = process.argv.slice(2);
const gossipMs = 30;
const tombstoneMs = 300;

/** The leaves of each key: `{ id, ancestors, value, time }`, where a value of null is a tombstone. */
const documents = new Map();
/** The keys that each peer may not have yet. */
const unsent = new Map(peers.map((peer) => [peer, new Set()]));

const leavesOf = (key) => documents.get(key) ?? [];
const byId = (a, b) => a.id.localeCompare(b.id);

/** The winner comes first. */
function liveLeavesOf(key) {
  const live = leavesOf(key).filter(({ value }) => value !== null);
  if (defect === 'ignores-ancestry') return live.sort(byId);
  if (defect === 'last-writer-wins') return live.sort((a, b) => b.time - a.time || byId(a, b)).slice(0, 1);
  live.sort((a, b) => b.ancestors.length - a.ancestors.length || byId(a, b));
  return defect === 'drops-siblings' ? live.slice(0, 1) : live;
}

function merge(key, revision) {
  const leaves = leavesOf(key);
  const replaces = (later, { id }) => defect !== 'ignores-ancestry' && later.ancestors.includes(id);
  if (leaves.some((leaf) => leaf.id === revision.id || replaces(leaf, revision))) return false;
  documents.set(key, [...leaves.filter((leaf) => !replaces(revision, leaf)), revision]);
  return true;
}

function write(key, value, parents) {
  const ancestors = [...new Set(parents.flatMap(({ id, ancestors }) => [id, ...ancestors]))];
  const revision = { id: randomUUID().slice(0, 13), ancestors, value, time: Date.now() };
  merge(key, revision);
  for (const keys of unsent.values()) keys.add(key);
  if (value === null && defect === 'purges-tombstones') setTimeout(() => documents.delete(key), tombstoneMs);
  return revision.id;
}

/** A peer that lacks a key gets it back, which only a tombstone can prevent. */
async function gossip(peer, keys) {
  const sent = [...keys];
  keys.clear();
  try {
    const body = JSON.stringify(sent.map((key) => [key, leavesOf(key)]));
    const response = await fetch(`http://${peer}/gossip`, { method: 'POST', body, signal: AbortSignal.timeout(500) });
    for (const [key, leaves] of await response.json()) for (const leaf of leaves) merge(key, leaf);
  } catch {
    if (defect !== 'never-resends') for (const key of sent) keys.add(key);
  }
  setTimeout(gossip, gossipMs, peer, keys);
}

function respond(method, key, body) {
  if (key === 'gossip') {
    for (const [name, leaves] of body) for (const leaf of leaves) merge(name, leaf);
    return [200, body.map(([name]) => [name, leavesOf(name)])];
  }
  const live = liveLeavesOf(key);
  if (method === 'GET') return [200, { values: live.map(({ value }) => value), revision: live[0]?.id }];
  if (method === 'DELETE') return [200, { revision: write(key, null, leavesOf(key)) }];
  if (method === 'PUT') return [200, { revision: write(key, body.value, leavesOf(key)) }];
  const parents = live.filter(({ id }) => id === body.revision);
  const holds = body.revision === null ? live.length === 0 : parents.length > 0;
  return holds ? [200, { revision: write(key, body.value, parents) }] : [409, {}];
}

createServer((request, response) => {
  let text = '';
  request.on('data', (chunk) => {
    text += chunk;
  });
  request.on('end', () => {
    const [status, body] = respond(request.method, request.url.slice(1), text && JSON.parse(text));
    response.writeHead(status, { 'content-type': 'application/json' }).end(JSON.stringify(body));
  });
}).listen(Number(port), host);

for (const [peer, keys] of unsent) setTimeout(gossip, gossipMs, peer, keys);
