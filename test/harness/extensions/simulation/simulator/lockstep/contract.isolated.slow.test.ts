import { mkdtempSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import type { Redis } from 'ioredis';
import type { Client } from 'pg';
import { afterAll, expect, type TestContext, test } from 'vitest';
import { localEnvironment } from '../../../../../../harness/environments/local/local.ts';
import { servers } from '../../../../../../harness/environments/services/catalogue.ts';
import type { Connection } from '../../../../../../harness/environments/services/drivers/connection.ts';
import { findServer } from '../../../../../../harness/environments/services/server-command.ts';
import { simulatedEnvironment } from '../../../../../../harness/extensions/simulation/environment/simulated.ts';
import { retryStalled } from '../../../../../../harness/extensions/simulation/simulator/core/stalled.ts';
import { installPatches } from '../../../../../../harness/extensions/simulation/simulator/runtime/patches.ts';
import { clusterOf } from '../../../../../../harness/run/plan.ts';
import { temporaryStore } from '../../../../../support/command-line.ts';
import { onPostgres, onRedis, type Server } from './scenarios.ts';
import { writeSystem } from './system.ts';

installPatches();
process.env.FAULTLINE_SANITIZE = '1';
const store = temporaryStore();
afterAll(store.remove);

type Kind = keyof typeof servers;
const needs = ({ skip }: TestContext, kind: Kind) => skip(!findServer(servers[kind]), `${kind} is not installed`);

/** Without a seed, the server starts normally. */
const observe = <C, T>(service: Kind, scenario: (server: Server<C>) => Promise<T>, seed?: number) =>
  retryStalled(async () => {
    const environment = seed === undefined ? localEnvironment() : simulatedEnvironment();
    const plan = clusterOf({
      system: writeSystem(store.path, { service }),
      environment: environment.name,
      options: {},
    });
    const directories = { runDirectory: mkdtempSync(join(store.path, 'run-')), storeDirectory: store.path };
    const work = async () => {
      const all = { ...plan, ...directories, bugs: [], seed: seed ?? 1, clientProcesses: 0 };
      const running = await environment.start(all, new AbortController().signal);
      const { processes, addressOf } = running.cluster;
      const connect = () => plan.system.topology!.roles[0]!.connect!(addressOf!('db1')!) as Promise<Connection>;
      const open = async (): Promise<C> => {
        try {
          const connection = await connect();
          await connection.execute(servers[service].probe);
          return await connection.use(async (client: C) => client);
        } catch {
          expect(running.crashes()).toEqual([]);
          return delay(50).then(open);
        }
      };
      const killAndRestart = () => processes!.kill('db1').then(() => processes!.start('db1'));
      return scenario({ open, killAndRestart }).finally(() => running.stop());
    };
    return environment.drive?.(work()) ?? work();
  });

async function expectContract<C>(
  kind: Kind,
  scenario: (server: Server<C>) => Promise<{ seen: object; varying: string }>,
) {
  const real = await observe(kind, scenario);
  const first = await observe(kind, scenario, 1);
  const other = await observe(kind, scenario, 2);
  expect([first.seen, other.seen]).toEqual([real.seen, real.seen]);
  expect(other.varying).not.toBe(first.varying);
  expect(await observe(kind, scenario, 1)).toEqual(first);
  return real.seen;
}

test('PostgreSQL behaves on virtual time as it does normally', async (context) => {
  needs(context, 'postgres');
  expect(await expectContract('postgres', onPostgres)).toMatchObject({
    'G2-item, repeatable read': '1,10 2,20; 1,10 2,20; 1,11 2,21',
    'G2-item, serializable': '1,10 2,20; 1,10 2,20; error 40001; 1,11 2,20',
    deadlock: 'error 40P01; 1,11 2,21',
    lockTimeout: 'error 55P03; 1,11 2,20',
    statementTimeout: 'error 57014',
    idleTimeout: '25P03',
    parallel: '200010000',
    recovery: '1,7 2,21',
    timeUuids: '500',
  });
});

test.for(['redis', 'valkey'] as const)('%s behaves on virtual time as it does normally', async (kind, context) => {
  needs(context, kind);
  expect(await expectContract(kind, onRedis)).toMatchObject({ expired: null, watch: null, recovery: ['7', '10'] });
});

test('an hour passes in PostgreSQL', async (context) => {
  needs(context, 'postgres');
  const scenario = async ({ open }: Server<Client>) =>
    (await (await open()).query("select to_char(clock_timestamp(), 'YYYY-MM-DD HH24:MI') t from pg_sleep(3600)")).rows;
  expect(await observe('postgres', scenario, 1)).toEqual([{ t: '2026-01-01 01:00' }]);
});

test('what would leave the simulation is refused', async (context) => {
  for (const kind of ['postgres', 'redis'] as const) needs(context, kind);
  const query = (text: string) =>
    observe('postgres', async ({ open }: Server<Client>) => (await open()).query(text), 1);
  await expect(query("copy items to program 'true'")).rejects.toThrow('db1 runs another program (true)');
  await expect(query(`copy items to '${store.path}/items'`)).rejects.toThrow('items, outside its {{directory}}');
  const replicate = async ({ open }: Server<Redis>) => (await open()).replicaof('127.0.0.1', 22_000);
  await expect(observe('redis', replicate, 1)).rejects.toThrow('db1 connects to another server');
});
