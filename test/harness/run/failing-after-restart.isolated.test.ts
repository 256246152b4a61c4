import { join } from 'node:path';
import { expect, test } from 'vitest';
import { faultline } from '../../support/command-line.ts';
import { writeProject } from '../../support/project.ts';

/** After a restart, `defect` runs before each request for a key. */
const server = (defect: string) => `
import { appendFileSync, existsSync, readFileSync } from 'node:fs';
import { createServer } from 'node:http';
const [port, directory] = process.argv.slice(2);
const path = directory + '/journal';
const isRestarted = existsSync(path);
const startMs = Date.now();
appendFileSync(path, '');
const values = new Map(readFileSync(path, 'utf8').split('\\n').map((line) => line.split('=')));
const oldKeys = new Set(values.keys());
let count = 0;
createServer(({ url }, response) => {
  const [, key, value, expected] = url.split('/');
  if (key === 'status') return response.end('true');
  const fail = (status = 500) => response.writeHead(status).end();
  if (key && isRestarted) { ${defect} }
  if (expected !== undefined && expected !== (values.get(key) ?? 'null')) return response.end('false');
  if (value !== undefined) {
    appendFileSync(path, key + '=' + value + '\\n');
    values.set(key, value);
  }
  response.end(expected === undefined ? (values.get(key) ?? 'null') : 'true');
}).listen(port, '127.0.0.1');`;

const system = {
  name: 'shaky',
  summary: 'fails after a restart',
  start: { command: ['node', 'server.mjs', '{{clientPort}}', '{{directory}}'], nodes: 1 },
  operations: {
    read: { request: { path: '/{{key}}' }, answers: [{ when: 'status = 200', ok: 'body' }] },
    write: { request: { method: 'PUT', path: '/{{key}}/{{value}}' }, answers: [{ when: 'status = 200', ok: true }] },
    cas: {
      request: { method: 'PUT', path: '/{{key}}/{{to}}/{{from}}' },
      answers: [{ when: 'status = 200', ok: 'body' }],
    },
  },
  answers: [{ when: 'status = 502', failed: 'status' }],
};
const leaderOnly = { status: { request: { path: '/status' }, leads: 'body', onlyLeaderServes: true } };

test.each([
  ['errors for 3 s', 'if (Date.now() < startMs + 3000 && ++count % 10 === 0) return fail();', /^no violation/, {}],
  ['errors on a tenth', 'if (++count % 10 === 0) return fail();', /at n1 kept failing/, {}],
  ['timeouts on a tenth', 'if (++count % 10 === 0) return;', /at n1 kept failing/, { requestTimeout: '300ms' }],
  ['failed comparisons', 'if (expected && count++ % 2) return fail(502);', /cas at n1 kept failing/, {}],
  ['errors of the only server', 'if (++count % 10 === 0) return fail();', /kept failing/, leaderOnly],
  ['read-only old keys', 'if (value && oldKeys.has(key)) return fail();', /write of the earlier key "r\d" at n1/, {}],
])('%s after a restart', async (_, defect, why, more) => {
  const project = writeProject({ 'server.mjs': server(defect), 'system.yaml': JSON.stringify({ ...system, ...more }) });
  const flags = '--workload register --nemesis kill=1s+60s --environment simulated --rate 60 --time-limit 8s --seed 1';
  const places = ['--system', join(project, 'system.yaml'), '--store', join(project, 'store')];
  const { stdout, stderr } = await faultline('run', ...flags.split(' '), ...places, '--json');
  expect(stdout, stderr).not.toBe('');
  expect(JSON.parse(stdout).why).toMatch(why);
});
