// A small store. A key belongs to one of OWNERS, to which the other nodes forward it. BEHAVIOR selects a limit or a bug.
import { appendFileSync, existsSync, fsyncSync, openSync, readFileSync, truncateSync } from 'node:fs';
import { createServer } from 'node:http';
import { text } from 'node:stream/consumers';
import { setTimeout as sleep } from 'node:timers/promises';

const { PORT, DIRECTORY, NODE, BEHAVIOR, OWNERS = '' } = process.env;
const owners = OWNERS.split(',')
  .filter(Boolean)
  .map((owner) => owner.split('='));
const path = `${DIRECTORY}/log`;
const values = new Map();
let writes = 0;

const hasRestarted = existsSync(path);
if (hasRestarted) {
  const log = readFileSync(path, 'latin1');
  for (const line of log.split('\n').slice(0, -1)) {
    const [key, value] = JSON.parse(line);
    values.set(key, BEHAVIOR === 'truncates-at-start' && typeof value === 'string' ? value.slice(0, 1000) : value);
  }
  truncateSync(path, log.lastIndexOf('\n') + 1);
}
const file = openSync(path, 'a');
fsyncSync(file);
fsyncSync(openSync(DIRECTORY, 'r'));

const savesLate = ['saves-at-shutdown', 'never-shuts-down'].includes(BEHAVIOR);
const save = (key, value) => appendFileSync(file, `${JSON.stringify([key, value])}\n`);

process.on('SIGTERM', async () => {
  if (BEHAVIOR === 'never-shuts-down') return;
  if (savesLate) {
    await sleep(200);
    for (const [key, value] of values) save(key, value);
  }
  if (BEHAVIOR === 'forgets-at-shutdown') truncateSync(path, 0);
  if (BEHAVIOR === 'segfaults-at-shutdown') process.kill(process.pid, 'SIGSEGV');
  process.exit(BEHAVIOR === 'fails-at-shutdown' ? 3 : 0);
});

function write(key, value) {
  if (BEHAVIOR === 'crashes-on-strings' && typeof value === 'string') process.exit(1);
  if (BEHAVIOR === 'crashes-on-large-values' && String(value).length > 2000) process.exit(1);
  if (BEHAVIOR === 'only-integers' && typeof value === 'string') return 413;
  if (BEHAVIOR === 'read-only-after-restart' && hasRestarted) return 503;
  writes++;
  if (BEHAVIOR === 'turns-read-only' && writes > 20) return 503;
  if (BEHAVIOR === 'read-only-for-a-while' && writes > 20 && writes < 120) return 503;
  if (BEHAVIOR === 'small-values' && String(value).length > 2000) return 413;
  if (!savesLate) save(key, value);
  if (BEHAVIOR !== 'never-syncs') fsyncSync(file);
  values.set(key, BEHAVIOR === 'truncates' && typeof value === 'string' ? value.slice(0, 255) : value);
  return 200;
}

createServer(async (request, response) => {
  const { method, url } = request;
  const key = url.slice(1);
  const body = await text(request).catch(() => undefined);
  if (body === undefined || key === '') return response.end('{}');
  const [owner, address] = owners[key.charCodeAt(key.length - 1) % owners.length] ?? [NODE];
  if (owner !== NODE) {
    const options = { method, body: body || undefined, signal: AbortSignal.timeout(500) };
    const answer = await fetch(`http://${address}${url}`, options).then(
      (reply) => reply.text(),
      () => undefined,
    );
    return response.writeHead(answer === undefined ? 504 : 200).end(answer);
  }
  if (method === 'PUT') return response.writeHead(write(key, JSON.parse(body).value)).end('{}');
  response.end(JSON.stringify({ value: values.get(key) ?? null }));
}).listen(PORT, '127.0.0.1');
