import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { cpSync, existsSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, beforeEach, expect, onTestFinished, test } from 'vitest';
import { freePorts } from '../../../harness/environments/network/free-ports.ts';
import { faultline } from '../../support/command-line.ts';
import { nightly } from '../../support/nightly.ts';
import { needs } from '../../system-under-test/plug-in/need-program.ts';

/** Three Python nodes, started by the test rather than by the harness. */
const directory = mkdtempSync(join(tmpdir(), 'faultline-test-'));
const file = join(directory, 'mine.yaml');
const nodes: ChildProcess[] = [];
const secret = 'open-sesame';
process.env.FAULTLINE_TEST_SECRET = secret;

beforeAll(async () => {
  const ports = await freePorts(3);
  cpSync(
    join(import.meta.dirname, '../../../system-under-test/plug-in/contract/server.py'),
    join(directory, 'server.py'),
  );
  for (const [at, port] of ports.entries()) {
    const role = at === 0 ? 'keeper' : 'messenger';
    const words = ['server.py', '127.0.0.1', String(port), `127.0.0.1:${ports[0]}`, role, 'keeper'];
    const node = spawn('python3', words, { cwd: directory, stdio: 'ignore' });
    node.on('error', () => undefined); // without Python every test is skipped
    nodes.push(node);
    writeFileSync(join(directory, `n${at + 1}.pid`), String(node.pid));
  }
  writeFileSync(
    file,
    `name: mine
summary: runs already
external:
  urls: [${ports.map((port) => `"http://127.0.0.1:${port}"`).join(', ')}]
  hooks:
    pause: kill -STOP $(cat {{node}}.pid)
    resume: kill -CONT $(cat {{node}}.pid); sleep 20 & # a background process must not block the hook
    kill: 'false'
    start: 'true'
    cut: 'true'
    heal: 'true'
secrets: [FAULTLINE_TEST_SECRET]
headers: { authorization: 'Bearer {{secrets.FAULTLINE_TEST_SECRET}}' }
serves: [read, write, cas]
`,
  );
});
afterAll(() => {
  for (const node of nodes) node.kill('SIGKILL');
  rmSync(directory, { recursive: true });
});
beforeEach(needs('python3'));

async function run(nemesis: string, ...more: readonly string[]) {
  const asked = ['--system', file, '--workload', 'register', '--environment', 'external', '--nemesis', nemesis];
  const { stdout, stderr } = await faultline(
    'run',
    '--json',
    ...asked,
    '--time-limit',
    '4s',
    '--store',
    directory,
    ...more,
  );
  return stdout === '' ? { verdict: 'none', why: stderr } : JSON.parse(stdout);
}

test('external nodes are paused by their hooks, the pause is observed, and secrets are not leaked', async () => {
  // With this seed, the target is not always the node that holds the data.
  const { verdict, why, faults, dir } = await run('pause:minority', '--seed', '2');
  expect(verdict, why).toBe('pass');
  expect(faults[0].proven).toBeGreaterThan(0);
  const kept = readdirSync(dir, { withFileTypes: true }).filter((entry) => entry.isFile());
  expect(kept.length).toBeGreaterThan(4);
  for (const { name } of kept) expect(readFileSync(join(dir, name), 'utf8').includes(secret), name).toBe(false);
});

test('an unmeasurable partition of the same nodes is not proven', nightly, async () => {
  const { verdict, why } = await run('partition');
  expect(why).toMatch(/fault 'partition' is unproven: none of its \d+ injections could be measured/);
  expect(verdict).toBe('undecided');
});

test('faults without a hook are rejected', async () => {
  expect(await run('clock')).toMatchObject({ verdict: 'none', why: expect.stringMatching(/clock/) });
});

test('a paused node that resets connections is resumed, although it looks dead', nightly, async () => {
  const marker = join(directory, 'paused');
  const server = createServer((request, response) =>
    existsSync(marker) ? request.socket.destroy() : response.end('{"ok":true,"value":null}'),
  ).listen(0, '127.0.0.1');
  onTestFinished(() => void server.close());
  await once(server, 'listening');
  const resetting = join(directory, 'resetting.yaml');
  writeFileSync(
    resetting,
    `name: resetting
summary: resets connections while it is paused
external:
  urls: ["http://127.0.0.1:${(server.address() as AddressInfo).port}"]
  hooks: { pause: touch paused was-paused, resume: rm paused, kill: 'false', start: 'true' }
serves: [read, write, cas]
`,
  );
  await run('pause', '--system', resetting, '--time-limit', '2s', '--rate', '20');
  expect([existsSync(join(directory, 'was-paused')), existsSync(marker)]).toEqual([true, false]);
});
