/** Whole runs of a system with requests and invariants. The examples cover databases, mocks and faults. */
import { mkdtempSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, expect, test } from 'vitest';
import { faultline, temporaryStore } from '../../../../support/command-line.ts';
import { writeProject } from '../../../../support/project.ts';

const server = `import http from 'node:http';
const seats = [];
const { BUG, PORT } = process.env;
http.createServer(async ({ url, method }, response) => {
  const send = (status, body) => response.writeHead(status).end(JSON.stringify(body));
  if (url === '/seats') return send(200, seats);
  const [, seat] = /^\\/seats\\/(\\d+)$/.exec(url) ?? [];
  if (seat === undefined || method !== 'POST') return send(404, 'no such route');
  if (BUG === 'breaks' && seats.length > 5) return send(500, 'the pool is closed');
  if (seats.some((one) => one.seat === seat)) return send(409, 'taken');
  if (BUG === 'race') await new Promise((resolve) => setTimeout(resolve, 50));
  const booking = { seat, paid: false };
  seats.push(booking);
  if (BUG !== 'stuck') setTimeout(() => (booking.paid = true), 100);
  send(201, { seat, token: 'issued-credential' });
}).listen(Number(PORT), '127.0.0.1');
`;

const file = `name: seats
summary: seats in memory
options: { bug: { summary: bug, default: none, values: [none, race, stuck, breaks] } }
roles:
  app: { command: [node, server.mjs], environment: { PORT: '{{clientPort}}', BUG: '{{options.bug}}' } }
clientsUse: app
requests:
  txn: { method: POST, path: '/seats/{{$randomInt(1, 900)}}' }
invariants:
  sold once: { request: { path: /seats }, unique: body.seat }
  confirmed: { request: { path: /seats }, none: '$missing(responses.txn.body.seat, body.seat)' }
  paid: { request: { path: /seats }, none: 'body[paid = false]', within: 2s }
`;

const projects = temporaryStore();
afterAll(projects.remove);

async function run(bug: string, text = file, timeLimit = '2s') {
  const directory = writeProject(
    { 'server.mjs': server, 'seats.yaml': text },
    mkdtempSync(join(projects.path, 'seats-')),
  );
  const { code, stdout, stderr } = await faultline(
    ...['run', '--system', join(directory, 'seats.yaml'), '--store', directory, '--json'],
    ...['--option', `bug=${bug}`, '--time-limit', timeLimit],
  );
  const { why = stderr, dir = '' } = stdout === '' ? {} : JSON.parse(stdout);
  return { code, why, history: join(dir, 'history.jsonl') };
}

// These runs mostly wait.
test.concurrent.each([
  ['none', 0, 'no violation'],
  ['race', 1, 'sold once'],
  ['stuck', 1, 'paid'],
  ['breaks', 2, 'the pool is closed'],
])('bug %s gives exit code %i, also when the stored run is checked', async (bug, expected, reason) => {
  const { code, why, history } = await run(bug);
  expect({ code, why }).toEqual({ code: expected, why: expect.stringContaining(reason) });
  expect((await faultline('check', history)).code).toBe(expected);
  expect(readFileSync(history, 'utf8')).not.toContain('issued-credential');
});

test.concurrent.each([
  ['a wrong path', "'/seats/{{", "'/seat/{{", 2, /seats\.yaml:8.* never succeeded.* POST \/seat\/\d+: HTTP 404/],
  ['a wrong path of an invariant', '/seats }, unique', '/sets }, unique', 3, /"sold once" cannot be evaluated.* 404/],
  [
    'a database that the application does not use',
    /(roles:\n {2}app: \{)(.*)/s,
    'roles:\n  db: { service: redis }\n  app: { dependsOn: [db],$2  empty: { redis: [KEYS, "*"] }\n',
    2,
    /never connected to db/,
  ],
])('%s is named', async (what, from, to, code, reason) => {
  const ended = await run('none', file.replace(from, to), what === 'a wrong path' ? '10m' : '1s');
  expect(ended).toMatchObject({ code, why: expect.stringMatching(reason) });
});
