import 'faultline/vitest';
import { run } from 'faultline';
import { expect, test } from 'vitest';

const call = (f: string, value: number) => (['invoke', 'ok'] as const).map((type) => ({ process: 0, type, f, value }));

test('toBeLinearizable', () => {
  expect([...call('write', 1), ...call('read', 1)]).toBeLinearizable('register');
  expect([...call('write', 1), ...call('read', 2)]).not.toBeLinearizable('register');
});

test('toPass', { timeout: 60_000 }, async () => {
  const result = await run({ system: 'raft-kv', workload: 'set', environment: 'simulated', timeLimit: '2s', seed: 1 });
  expect(result).toPass();
  expect(() => expect(result).not.toPass()).toThrow();
});
