import { afterAll, describe, expect, test } from 'vitest';
import '../../../harness/api/vitest.ts';
import { defineSystem, run } from '../../../harness/api/index.ts';
import { temporaryStore } from '../../support/command-line.ts';

const store = temporaryStore();
afterAll(() => store.remove());

/**
 * A system whose clients share one in-memory map and never contact the server. With `stale`, reads return the previous
 * value.
 */
function inMemory(name: string, { stale }: { readonly stale: boolean }) {
  const values = new Map<string, unknown>();
  const before = new Map<string, unknown>();
  return defineSystem({
    name,
    nodes: 1,
    start: () => [process.execPath, '-e', 'setInterval(() => {}, 1000)'],
    connect: () => values,
    operations: {
      read: (_, { key }) => ((stale ? before : values).get(key) ?? null) as number | null,
      write: (_, { key, value }) => before.set(key, values.get(key) ?? null) && values.set(key, value),
    },
  });
}

const runOptions = { workload: 'register', timeLimit: '1s', store: store.path, rate: 200 } as const;

test('a correct system passes', async () => {
  const result = await run({ system: inMemory('honest', { stale: false }), ...runOptions });
  expect(result).toPass();
  expect(result).toMatchObject({ system: 'honest', workload: 'register', nemesis: 'none' });
});

test('a run that does not pass fails with the explanation', async () => {
  const result = await run({ system: inMemory('stale', { stale: true }), ...runOptions });
  expect(result.verdict).toBe('violation');
  expect(() => expect(result).toPass()).toThrow(/^violation: [\s\S]*repeat {2}npx faultline run --system stale/);
});

test('invalid options are rejected before anything starts', async () => {
  await expect(run({ system: 'honest', ...runOptions, workload: 'registre' })).rejects.toThrow(
    "did you mean 'register'",
  );
  await expect(run({ system: inMemory('etcd', { stale: false }), ...runOptions })).rejects.toThrow(
    'choose another name',
  );
});

describe('toBeLinearizable', () => {
  const write = (value: number) => ({ process: 0, f: 'write', key: 'x', value });
  const read = (value: number | null) => ({ process: 1, f: 'read', key: 'x', value });
  const done = (operation: ReturnType<typeof write>) =>
    (['invoke', 'ok'] as const).map((type) => ({ type, ...operation }));

  test('accepts a linearizable history, or fails with the explanation', () => {
    const right = [...done(write(1)), ...done(read(1) as never)];
    expect(right).toBeLinearizable('kv');
    const wrong = [...done(write(1)), ...done(write(2)), ...done(read(1) as never)];
    expect(wrong).not.toBeLinearizable('kv');
    expect(() => expect(wrong).toBeLinearizable('kv')).toThrow(/^not linearizable: .*\n\nStale read: read of "x" 1/);
    expect(wrong.map((event) => JSON.stringify(event)).join('\n')).not.toBeLinearizable('kv');
  });

  test('throws for an unknown model or an invalid history', () => {
    expect(() => expect([]).toBeLinearizable('kw')).toThrow("unknown model 'kw': did you mean 'kv'?");
    expect(() => expect('nonsense').toBeLinearizable('kv')).toThrow('invalid history: event 1');
  });
});
