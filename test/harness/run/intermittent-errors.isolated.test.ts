import { join } from 'node:path';
import { expect, test } from 'vitest';
import { faultline } from '../../support/command-line.ts';
import { writeProject } from '../../support/project.ts';

/** For `forMs` after a restart, every second request gets an error. */
const server = (forMs: number) => `
import { appendFileSync, existsSync, readFileSync } from 'node:fs';
import { createServer } from 'node:http';
const [port, directory] = process.argv.slice(2);
const path = directory + '/journal';
const untilMs = existsSync(path) ? Date.now() + ${forMs} : 0;
appendFileSync(path, '');
const values = new Map(readFileSync(path, 'utf8').split('\\n').map((line) => line.split('=')));
let count = 0;
createServer(({ url }, response) => {
  const [, key, value] = url.split('/');
  if (key && Date.now() < untilMs && count++ % 2) return response.writeHead(500).end();
  if (value !== undefined) {
    appendFileSync(path, key + '=' + value + '\\n');
    values.set(key, value);
  }
  response.end(values.get(key) ?? 'null');
}).listen(port, '127.0.0.1');`;

const system = JSON.stringify({
  name: 'shaky',
  summary: 'fails after a restart',
  start: { command: ['node', 'server.mjs', '{{clientPort}}', '{{directory}}'], nodes: 1 },
  operations: {
    read: { request: { path: '/{{key}}' }, answers: [{ when: 'status = 200', ok: 'body' }] },
    write: { request: { method: 'PUT', path: '/{{key}}/{{value}}' }, answers: [{ when: 'status = 200', ok: true }] },
  },
});

test.each([
  [3000, 'pass', 'no violation'],
  [Infinity, 'undecided', 'many requests at n1 kept failing'],
])('errors for %d ms after a restart give %s', async (forMs, verdict, why) => {
  const project = writeProject({ 'server.mjs': server(forMs), 'system.yaml': system });
  const flags = '--workload register --nemesis kill=1s+60s --environment simulated --rate 50 --time-limit 4s --seed 1';
  const places = ['--system', join(project, 'system.yaml'), '--store', join(project, 'store')];
  const { stdout, stderr } = await faultline('run', ...flags.split(' '), ...places, '--json');
  expect(JSON.parse(stdout), stderr).toMatchObject({ verdict, why: expect.stringContaining(why) });
});
