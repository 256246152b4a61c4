import { once } from 'node:events';
import { type AddressInfo, createServer } from 'node:net';
import { expect, onTestFinished, test } from 'vitest';
import { PortCheck } from '../../../harness/environments/local/port-check.ts';
import { type Listener, listenersOf } from '../../../harness/environments/network/socket-owners.ts';
import { runOnceRole } from '../../../harness/environments/processes/once-role.ts';
import { nsPerMs } from '../../../harness/support/time.ts';
import type { System } from '../../../system-under-test/contract/system.ts';
import { topologyOf } from '../../../system-under-test/define/roles.ts';
import { VirtualTime } from '../../support/virtual-time.ts';

const plan = { system: { topology: topologyOf({ app: { count: 2 } }, 'app') } as System, runDirectory: 'missing' };
const { signal } = new AbortController();

/** app1 is expected on port 20001, and `listeners` are its sockets at each time. */
function checkOf(listeners: (ms: number) => Listener[], environment = {}) {
  const time = new VirtualTime();
  const warnings: string[] = [];
  const now = () => listeners(time.nowNs() / nsPerMs);
  const check = new PortCheck({
    plan,
    time,
    signal,
    listenersOf: now,
    firstCrash: () => undefined,
    endpointOf: (node) => ({ host: '127.0.0.1', port: 20_000 + Number(node.at(-1)) }),
    commandOf: () => ({ arguments: [], environment }),
    responds: async () => now().some(({ host, port }) => host === '127.0.0.1' && port === 20_001),
    notify: (line) => warnings.push(line),
  });
  return { check, warnings, wait: () => time.run(check.untilListening(['app1'])) };
}

const on = (port: number, host = '127.0.0.1'): Listener[] => [{ host, port }];

test('a server on another port is named at once, and fails at the deadline', async () => {
  const { wait, warnings } = checkOf(() => on(3000), { PORT: '20001' });
  await expect(wait()).rejects.toThrow(/not listen on port 20001 within 15 s, but on port 3000; .* variable PORT/);
  expect(warnings).toEqual([expect.stringContaining('so far it listens only on port 3000')]);
});

test.each([
  [9229, 0],
  [8081, 1],
])('a slow starter that opens port %i first succeeds, with %i warnings', async (first, count) => {
  const { wait, warnings } = checkOf((ms) => on(ms < 14_000 ? first : 20_001));
  await wait();
  expect(warnings).toHaveLength(count);
});

test('a server on ::1 fails, unless it also binds 127.0.0.1', async () => {
  await expect(checkOf(() => on(20_001, '::1')).wait()).rejects.toThrow('on port 20001 only at ::1');
  await checkOf((ms) => on(20_001, ms < 1000 ? '::1' : '127.0.0.1')).wait();
});

test('a node that exits because its fixed port is in use gets the same advice', () => {
  const { check } = checkOf(() => on(3000));
  for (const message of ['EADDRINUSE 127.0.0.1:3000', 'it terminated with exit code 0'])
    expect(check.explainExit('app2', message)).toContain("environment: { PORT: '{{clientPort}}' }");
  for (const message of ['EADDRINUSE 127.0.0.1:20002', 'SECRET is not set'])
    expect(check.explainExit('app2', message)).toBe(message);
});

test('a second instance that fails for another reason is not blamed on its port', async () => {
  const { check } = checkOf(() => on(20_001));
  for (const message of ['it terminated with exit code 0', 'the lock file is held', 'the report is in use'])
    expect(check.explainExit('app2', message)).toBe(
      `${message}. app1 started with the same command; if only one instance can run, set count: 1`,
    );
  expect(check.explainExit('app2', 'EADDRINUSE :::9464')).toMatch(/:9464\. app1 listens on its assigned port, so /);
  const tls = 'The server does not support SSL connections';
  expect(check.explainExit('app2', tls)).toBe(tls);
  const socket = 'listen EADDRINUSE: address already in use /tmp/app.sock';
  expect(checkOf(() => []).check.explainExit('app2', socket)).toBe(socket);
  expect(checkOf(() => on(9229)).check.explainExit('app2', 'it terminated with exit code 0')).not.toContain('port');
});

test('a second instance that hangs is not blamed on its port', async () => {
  const time = new VirtualTime();
  const check = new PortCheck({
    plan,
    time,
    signal,
    listenersOf: () => [],
    firstCrash: () => undefined,
    endpointOf: () => ({ host: '127.0.0.1', port: 20_001 }),
    commandOf: () => undefined,
    responds: async (node) => node === 'app1',
    notify: () => undefined,
  });
  const { message } = await time.run(check.untilListening(['app1', 'app2'])).catch((error) => error);
  expect(message).toMatch(/^node app2 did not start within 15 s; .*app1 started with the same command/);
  expect(message).not.toMatch(/port/i);
});

test('a role with once that never exits is reported', async () => {
  const node = { name: 'seed1', runToCompletion: () => new Promise<never>(() => undefined) };
  const time = new VirtualTime();
  const running = runOnceRole({ name: 'seed' }, node, { plan, time, notify: () => undefined, signal });
  await expect(time.run(running)).rejects.toThrow("role 'seed' failed: it did not exit within 120 s");
});

test("finds a process's listeners on Linux", async () => {
  const server = createServer().listen(0, '127.0.0.1');
  onTestFinished(() => void server.close());
  await once(server, 'listening');
  const { port } = server.address() as AddressInfo;
  const found = listenersOf([process.pid]).filter((one) => one.port === port);
  expect(found).toEqual(process.platform === 'linux' ? on(port) : []);
});
