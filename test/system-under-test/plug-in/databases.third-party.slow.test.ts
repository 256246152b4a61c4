import { afterAll, afterEach, describe, expect, test } from 'vitest';
import { summaryOfRun, temporaryStore } from '../../support/command-line.ts';
import { filesWithSecrets } from './leaked-secrets.ts';
import { needs } from './need-program.ts';

const store = temporaryStore();
afterAll(() => store.remove());
afterEach(() => expect(filesWithSecrets(store.path)).toEqual([]));

const run = (system: string, workload: string, ...more: readonly string[]) =>
  summaryOfRun('--system', system, '--workload', workload, '--rate', '100', '--store', store.path, ...more);

const zookeeper = '/usr/share/zookeeper/bin/zkServer.sh';

describe('with the default options of its plug-in', () => {
  const plugIns = [
    ['zookeeper', zookeeper, 'register'],
    ['patroni', 'patroni', 'append'],
    ['galera', 'mariadbd', 'set'],
    ['tarantool', 'tarantool', 'append'],
  ] as const;
  test.for(plugIns)('%s passes on two nodes', async ([system, program, workload], context) => {
    needs(program)(context);
    const { verdict, why } = await run(system, workload, '--nodes', '2', '--time-limit', '3s');
    expect(verdict, why).toBe('pass');
  });
});

test('a Raft library from npm is a store whose reads go through its log', async () => {
  const { verdict, why } = await run('gaggle', 'register', '--nodes', '3', '--time-limit', '3s');
  expect(verdict, why).toBe('pass');
});

describe('with a popular option', () => {
  const untilCaught = ['--time-limit', '90s', '--stop-on-violation'];

  test('PostgreSQL is not serializable', async (context) => {
    needs('patroni')(context);
    const asked = ['--nodes', '1', '--concurrency', '10', '--rate', '500', '--option', 'isolation=read-committed'];
    const { verdict, why } = await run('patroni', 'append', ...asked, ...untilCaught);
    expect(verdict, why).toBe('violation');
    expect(why).toMatch(/^not strict-serializable: /);
  });
});
