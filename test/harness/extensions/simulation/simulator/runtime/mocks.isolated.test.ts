import { join } from 'node:path';
import { expect, test } from 'vitest';
import { defineSystem } from '../../../../../../harness/config/define-system.ts';
import { simulatedRun } from '../../../../../../harness/extensions/simulation/seeds/one-run.ts';
import { defaults, plan, type RunRequest } from '../../../../../../harness/run/plan.ts';

const request = (options: RunRequest['options'], nemesis = 'none'): RunRequest => ({
  ...defaults,
  system: join(import.meta.dirname, 'shop/shop.yaml'),
  workload: 'requests',
  environment: 'simulated',
  rate: 10,
  timeLimit: '4s',
  bugs: [],
  seed: 1,
  nemesis,
  options,
});

test.each([
  ['fetch', 'http', 'power:payments'],
  ['fetch', 'https', 'lost-reply:app-payments'],
  ['module', 'http', 'none'],
  ['module', 'https', 'none'],
])('%s reaches a routed mock over %s, with the fault %s', async (via, scheme, nemesis) => {
  const { verdict } = await simulatedRun(request({ via, scheme }, nemesis));
  expect(verdict.verdict, verdict.why).toBe('pass');
});

test('an invariant finds a repeated call, identically in each run', async () => {
  const run = () => simulatedRun(request({ bug: 'no-key' }, 'lost-reply:app-payments'));
  const { verdict, history } = await run();
  expect(verdict).toMatchObject({ verdict: 'violation', why: expect.stringContaining('no order is charged twice') });
  expect((await run()).history).toBe(history);
});

test.each([
  ['other-host', /app1 connects to other\.example\.test:80.*'hosts: \[other\.example\.test\]'/],
  ['failed-seed', /role 'seed' failed: it terminated with exit code 1; .*no such account/],
])('the mistake %s is an error', async (bug, message) => {
  await expect(simulatedRun(request({ bug }))).rejects.toThrow(message);
});

test('hosts are refused outside a simulation', () => {
  expect(() => plan({ ...request({}), environment: 'local' })).toThrow(
    /shop\.yaml:\d+.* would call the real api\.example\.test/,
  );
});

const mock = { any: { path: '/' } };

test.each([
  [{ mock, hosts: ['https://b.test'] }, 'without a scheme'],
  [{ mock, hosts: ['localhost'] }, 'expected an outside host name'],
  [{ mock, hosts: ['a.test'] }, "a.test is already routed to 'first'"],
  [{ command: ['node'], hosts: ['b.test'] }, "needs 'mock'"],
])('the role %j is invalid', (second, message) => {
  const roles = { first: { mock, hosts: ['a.test'] }, second };
  expect(() => defineSystem({ name: 'shop', roles, clientsUse: 'first', requests: mock })).toThrow(message);
});
