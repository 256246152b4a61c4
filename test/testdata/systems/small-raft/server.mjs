// A Raft store over HTTP, with planted liveness bugs. small-raft.yaml describes its options.
import { createHash } from 'node:crypto';
import { appendFileSync, existsSync, readFileSync } from 'node:fs';
import { Agent, createServer, request } from 'node:http';
import { json } from 'node:stream/consumers';

const [name, port, directory, bug, followers, ...members] = process.argv.slice(2);
const addresses = new Map(members.map((member) => member.split('=')));
const peers = [...addresses.keys()].filter((node) => node !== name);
const quorum = Math.floor(addresses.size / 2) + 1;
const agent = new Agent({ keepAlive: true });

const journal = `${directory}/journal`;
const durable = { term: 0, vote: null, log: [{ term: 0 }] };
function apply({ from, entries, ...ballot }) {
  if (entries === undefined) Object.assign(durable, ballot);
  else durable.log.splice(from, durable.log.length, ...entries);
}
function persist(change) {
  appendFileSync(journal, `${JSON.stringify(change)}\n`);
  apply(change);
}
if (existsSync(journal)) for (const line of readFileSync(journal, 'utf8').match(/.*\n/g) ?? []) apply(JSON.parse(line));

const { log } = durable;
const store = new Map();
const waiters = new Map();
let replicas = new Map();
let leader = null;
let applied = 0;
let electionAt = 0;
let isStuck = false;

function resetTimer() {
  electionAt = performance.now() + 300 + 300 * Math.random();
}

function adopt(term) {
  if (term <= durable.term) return;
  persist({ term, vote: null });
  leader = null;
}

function commit(index) {
  while (applied < index && !(bug === 'snapshot-stall' && applied === 60)) {
    const entry = log[++applied];
    const isSkipped = bug === 'diverges' && name === 'n3' && applied === 20;
    if (applied === 20) store.set('marker', !isSkipped);
    if (bug === 'logs-panic' && name === 'n2' && applied === 20) console.error("thread 'wal' panicked at wal.rs:7:1:");
    if ('value' in entry) store.set(entry.key, entry.value);
    waiters.get(entry)?.(store.get(entry.key) ?? null);
    waiters.delete(entry);
  }
}

const call = (node, path, body, timeoutMs = 250) =>
  new Promise((resolve) => {
    const options = { method: 'POST', agent, signal: AbortSignal.timeout(timeoutMs) };
    const onResponse = (response) => resolve(json(response).catch(() => undefined));
    request(`http://${addresses.get(node)}${path}`, options, onResponse)
      .on('error', () => resolve(undefined))
      .end(JSON.stringify(body));
  });

function standForElection() {
  resetTimer();
  if (isStuck || (bug === 'no-failover' && name !== 'n1')) return;
  leader = null;
  const term = durable.term + 1;
  persist({ term, vote: name });
  let votes = 1;
  const ask = async (peer) => {
    const reply = await call(peer, '/vote', { term, from: name, length: log.length, lastTerm: log.at(-1).term });
    adopt(reply?.term ?? 0);
    if (bug === 'endless-elections' && log.length > 1) return;
    if (!reply?.granted || durable.term !== term || ++votes !== quorum) return;
    leader = name;
    replicas = new Map(peers.map((node) => [node, { next: log.length, match: 0, isBusy: false }]));
    void propose({});
  };
  peers.forEach(ask);
}

function propose(command) {
  const entry = { ...command, term: durable.term };
  persist({ from: log.length, entries: [entry] });
  peers.forEach(replicate);
  return new Promise((resolve) => waiters.set(entry, resolve));
}

async function replicate(peer) {
  const replica = replicas.get(peer);
  if (leader !== name || replica.isBusy) return;
  const { term } = durable;
  // The entries count as compacted, and the leader cannot send a snapshot.
  const isCompacted = bug === 'no-catch-up' && log.length - replica.next > 15;
  const from = isCompacted ? 1 : replica.next;
  const entries = isCompacted ? [] : log.slice(from);
  replica.isBusy = true;
  const message = { term, leader: name, from, previousTerm: log[from - 1].term, entries, committed: applied };
  const reply = await call(peer, '/append', message);
  replica.isBusy = false;
  adopt(reply?.term ?? 0);
  if (reply === undefined || durable.term !== term || isCompacted) return;
  replica.next = reply.next;
  if (reply.accepted) replica.match = reply.next - 1;
  const matches = [log.length - 1, ...Array.from(replicas.values(), ({ match }) => match)].sort((a, b) => b - a);
  if (log[matches[quorum - 1]].term === term) commit(matches[quorum - 1]);
  if (replica.next < log.length) await replicate(peer);
}

const routes = {
  '/vote'({ term, from, length, lastTerm }) {
    adopt(term);
    const isCurrent = (lastTerm - log.at(-1).term || length - log.length) >= 0;
    const granted = term === durable.term && isCurrent && (durable.vote ?? from) === from;
    if (granted) {
      persist({ term, vote: from });
      resetTimer();
    }
    return { term: durable.term, granted };
  },
  '/append'({ term, leader: sender, from, previousTerm, entries, committed }) {
    adopt(term);
    if (term < durable.term) return { term: durable.term };
    leader = sender;
    resetTimer();
    if (log[from - 1]?.term !== previousTerm) return { term, next: from > log.length ? log.length : applied + 1 };
    const first = entries.findIndex((entry, at) => log[from + at]?.term !== entry.term);
    if (first >= 0) persist({ from: from + first, entries: entries.slice(first) });
    if (!isStuck) commit(Math.min(committed, from - 1 + entries.length));
    return { term, accepted: true, next: from + entries.length };
  },
  '/status'() {
    const digest = createHash('sha1')
      .update(JSON.stringify([...store]))
      .digest('hex');
    return { leads: leader === name, term: durable.term, applied, digest: digest.slice(0, 8) };
  },
  async '/command'(command) {
    if (followers === 'read-locally' && !('value' in command)) return { value: store.get(command.key) ?? null };
    if (leader === name) return { value: await propose(command) };
    if (leader === null || followers === 'refuse') return { refused: true };
    if (followers === 'redirect') return { location: `http://${addresses.get(leader)}/command` };
    return (await call(leader, '/command', command, 1000)) ?? { timedOut: true };
  },
};

// A restart cures it.
if (bug === 'stuck-after-pause') process.on('SIGCONT', () => (isStuck = true));

resetTimer();
setInterval(() => {
  if (leader === name) peers.forEach(replicate);
  else if (performance.now() > electionAt) standForElection();
}, 60);

createServer(async (incoming, response) => {
  const body = await json(incoming).catch(() => undefined);
  const reply = body === undefined ? {} : await routes[incoming.url]?.(body);
  if (reply?.location) return void response.writeHead(307, { location: reply.location, 'content-length': 0 }).end();
  response.statusCode = reply?.timedOut ? 504 : 200;
  response.setHeader('content-type', 'application/json');
  response.end(JSON.stringify(reply ?? {}));
}).listen(Number(port), '127.0.0.1');
