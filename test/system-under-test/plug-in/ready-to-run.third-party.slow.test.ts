import { afterAll, afterEach, beforeEach, describe, expect, test } from 'vitest';
import { summaryOfRun, temporaryStore } from '../../support/command-line.ts';
import { filesWithSecrets } from './leaked-secrets.ts';
import { needs } from './need-program.ts';

const store = temporaryStore();
afterAll(() => store.remove());
afterEach(() => expect(filesWithSecrets(store.path)).toEqual([]));

const run = (system: string, workload: string, ...more: readonly string[]) =>
  summaryOfRun('--system', system, '--workload', workload, '--rate', '100', '--store', store.path, ...more);

describe('Redis with Sentinel', () => {
  beforeEach((context) => {
    needs('redis-server')(context);
    needs('webdis')(context);
  });

  test('keeps acknowledged writes without faults', async () => {
    const { verdict, why } = await run('sentinel', 'set', '--nodes', '3', '--nemesis', 'none', '--time-limit', '3s');
    expect(verdict, why).toBe('pass');
  });
});

describe('RabbitMQ', () => {
  beforeEach(needs('rabbitmq-server'));

  test('keeps acknowledged messages without faults', async () => {
    const { verdict, why } = await run('rabbitmq', 'queue', '--nodes', '1', '--nemesis', 'none', '--time-limit', '3s');
    expect(verdict, why).toBe('pass');
  });
});

describe('NATS JetStream', () => {
  beforeEach(needs('nats-server'));

  test.each(['log', 'queue'])('keeps its %s as long as nothing fails', async (workload) => {
    const { verdict, why } = await run('nats', workload, '--nodes', '1', '--nemesis', 'none', '--time-limit', '2s');
    expect(verdict, why).toBe('pass');
  });

  test('loses a log in memory when its node is killed', async () => {
    const asked = ['--nodes', '1', '--nemesis', 'kill', '--option', 'storage=memory', '--time-limit', '5s'];
    const { verdict, why } = await run('nats', 'log', ...asked);
    expect(verdict, why).toBe('violation');
    expect(why).toMatch(/was acknowledged at offset \d+, .*missing from the final log/);
  });
});
