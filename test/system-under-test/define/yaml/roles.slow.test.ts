import { copyFileSync, existsSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, expect, test } from 'vitest';
import { faultline, summaryOfRun, temporaryStore } from '../../../support/command-line.ts';
import { nightly } from '../../../support/nightly.ts';

const fixture = join(import.meta.dirname, '../../../harness/environments/roles');
const file = join(fixture, 'counters.yaml');
const store = temporaryStore();
copyFileSync(join(fixture, 'node.mjs'), join(store.path, 'node.mjs'));
afterAll(() => store.remove());

function check(source: string) {
  const path = join(store.path, 'it.yaml');
  writeFileSync(path, source);
  return faultline('system', 'check', path);
}

// environments/roles.isolated.slow.test.ts runs the correct behaviour.
test('with lost replies, a retry is a violation', nightly, async () => {
  const { verdict } = await summaryOfRun(
    ...['--system', file, '--option', 'behaviour=retry', '--workload', 'counter'],
    ...['--nemesis', 'lost-reply:db', '--rate', '100', '--time-limit', '8s', '--store', store.path],
  );
  expect(verdict).toBe('violation');
});

test('systems lists the roles and their nodes', async () => {
  const { stdout } = await faultline('list', 'systems', file);
  expect(stdout).toMatch(
    / db +db1\n +app +app1, app2; used by clients; depends on db\n +worker +worker1; depends on db\n/,
  );
});

test('system check starts all roles, and sends operations to the nodes that clients use', async () => {
  const { code, stdout } = await faultline('system', 'check', file);
  expect(stdout).toContain('ok  all roles start (db1, app1, app2, worker1)\nok  the nodes become ready\n');
  expect(stdout).toContain('ok  a counter adds up');
  expect(code).toBe(0);
});

test.each([
  ['does not start', 'node.mjs, db', 'missing.mjs, db', /it\.yaml:15:3: node db1 did not start/],
  ['is never ready', 'body = 0', 'body = 1', /it\.yaml:10:5: app1, app2 did not become ready .* got HTTP 200 0/],
])('system check locates a role that %s, and keeps its log', async (_, right, wrong, message) => {
  const { code, stdout } = await check(`${readFileSync(file, 'utf8').replace(right, wrong)}readyWithin: 4s\n`);
  expect(stdout).toMatch(message);
  const [log] = /\S+faultline-system-\S+\.log/.exec(stdout)!;
  expect(existsSync(log)).toBe(true);
  rmSync(log.replace(/(faultline-system-\w+).*/, '$1'), { recursive: true });
  expect(code).toBe(1);
});

test.each([
  [1, '0', /ok {2}the node becomes ready\nok {2}the probe .*\nok/, 0],
  [1, 'PONG', /no {2}the probe .*\n.*it\.yaml:4:1: expected a reply that contains "PONG"/, 1],
  [2, '0', /ok {2}the probe .*\nok/, 0],
  [2, 'PONG', /no {2}the probe .*\n.*it\.yaml:4:1: expected a reply that contains "PONG"/, 1],
])('system check tries the probe: %i nodes, expecting %s', async (nodes, reply, message, exitCode) => {
  const server = "require('http').createServer((_, response) => response.end('0')).listen({{clientPort}}, '{{host}}')";
  const { code, stdout } = await check(`name: it
summary: s
start: { nodes: ${nodes}, command: [node, -e, "${server}"] }
probe: { send: "GET / HTTP/1.0\\r\\n\\r\\n", expect: '${reply}' }
`);
  expect(stdout).toMatch(message);
  expect(code).toBe(exitCode);
});
