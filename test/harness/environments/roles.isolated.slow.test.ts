/** An application with its database, end to end. */

import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, describe, expect, test, vi } from 'vitest';
import { run } from '../../../harness/api/index.ts';
import type { RunOptions } from '../../../harness/api/run.ts';
import { defineSystem } from '../../../harness/config/define-system.ts';
import { freePorts } from '../../../harness/environments/network/free-ports.ts';
import { acceptsConnections } from '../../../harness/environments/processes/node-process.ts';
import type { RunRecord } from '../../../harness/store/run-record.ts';
import { temporaryStore } from '../../support/command-line.ts';
import { nightly } from '../../support/nightly.ts';
import { engineFor } from './engine/need-engine.ts';
import { counters } from './roles/counters.ts';

const store = temporaryStore();
afterAll(store.remove);

type Options = Pick<RunOptions, 'system'> & Partial<RunOptions>;
const runWith = (options: Options) =>
  run({ workload: 'counter', rate: 40, timeLimit: '6s', store: store.path, ...options });

const stored = (directory: string, file: string) => JSON.parse(readFileSync(join(directory, file), 'utf8'));
const targetsOf = ({ dir }: { dir: string }, name: string): unknown[] => {
  const { faults }: RunRecord = stored(dir, 'run.json');
  return faults.find((fault) => fault.name === name)!.evidence.map(({ target }) => target);
};

describe('on local processes', () => {
  test('a correct app passes while its only database is killed and partitioned', async () => {
    const result = await runWith({ system: counters(), nemesis: 'kill:db,partition:app-db,pause:worker1' });
    expect(result.verdict, result.why).toBe('pass');
    expect(stored(result.dir, 'run.json').nodes).toEqual(['db1', 'app1', 'app2', 'worker1']);
    for (const target of targetsOf(result, 'kill')) expect(target).toMatchObject({ nodes: ['db1'] });
    for (const target of targetsOf(result, 'pause')) expect(target).toMatchObject({ nodes: ['worker1'] });
    const { operations } = stored(result.dir, 'schedule.json');
    expect(new Set(operations.map(({ node }: { node: string }) => node))).toEqual(new Set(['app1', 'app2']));
  });

  test('lost replies reveal a retry that adds twice, and the schedule records them', async () => {
    const result = await runWith({ system: counters('retry'), nemesis: 'lost-reply:app-db:reset' });
    expect(result.verdict, result.why).toBe('violation');
    expect(stored(result.dir, 'schedule.json').actions[0]).toMatchObject({ kind: 'lose-replies', outcome: 'reset' });
  });

  test('an app that does not recover is reported as staying down', nightly, async () => {
    const { verdict, why } = await runWith({
      system: counters('give-up'),
      nemesis: 'kill:db',
      timeLimit: '4s',
      rate: 10,
    });
    expect(verdict).toBe('undecided');
    expect(why).toMatch(/app\d stayed down .* although db1 was available again/);
  });

  test('a service that faultline does not start gets link faults, and keeps running', async () => {
    const [port] = await freePorts(1);
    const script = join(import.meta.dirname, 'roles/node.mjs');
    const db = spawn(process.execPath, [script, 'db', '127.0.0.1', String(port), store.path]);
    try {
      await vi.waitUntil(() => acceptsConnections({ host: '127.0.0.1', port: port! }), { timeout: 60_000 });
      const system = counters('correct', { address: async () => `127.0.0.1:${port}` });
      await expect(runWith({ system, nemesis: 'kill:db' })).rejects.toThrow(/no variant "db"/);
      const result = await runWith({ system, nemesis: 'link:delay:db:200ms,connection-reset:clients,kill' });
      expect(result.verdict, result.why).toBe('pass');
      expect(targetsOf(result, 'link')[0]).toMatchObject({ delayMs: 200 });
      expect(db.exitCode ?? db.signalCode).toBeNull();
      db.kill();
      await once(db, 'exit');
      await expect(runWith({ system })).rejects.toThrow(/role 'db' to accept connections/);
    } finally {
      db.kill();
    }
  });

  test('dependents start only after the bootstrap has succeeded and the role is ready', async () => {
    const events: string[] = [];
    const start = ({
      node,
      host,
      port,
      directory,
    }: {
      node: string;
      host: string;
      port: number;
      directory: string;
    }) => {
      events.push(`start ${node}`);
      return ['node', join(import.meta.dirname, 'roles/node.mjs'), 'db', host, port, directory];
    };
    const failsOnce = (event: string) => {
      if (events.includes('start app1')) return true;
      events.push(event);
      if (events.filter((one) => one === event).length === 1) throw new Error('not yet');
      return true;
    };
    const system = defineSystem({
      name: 'ordered',
      roles: {
        app: { dependsOn: ['db'], start },
        db: {
          start,
          async bootstrap({ nodes: [{ name, host, port }] }) {
            if (!(await acceptsConnections({ host, port }))) throw new Error('not listening');
            failsOnce(`form ${name}`);
          },
          ready: () => failsOnce('ready'),
        },
      },
      clientsUse: 'app',
      connect: ({ node }) => node,
      operations: { 'counter-add': () => 0, 'counter-read': () => 0 },
    });
    // In namespaces, its violation would start the roles again for a control run.
    await runWith({ system, timeLimit: '100ms', network: 'proxies' });
    expect(events).toEqual(['start db1', 'form db1', 'form db1', 'ready', 'ready', 'start app1']);
  });
});

test.each([1, 2, 3])('a short delay is held until enough slow operations have succeeded: seed %i', async (seed) => {
  const nemesis = 'link:delay:db:200ms=200ms';
  const result = await runWith({ system: counters(), environment: 'simulated', nemesis, timeLimit: '4s', seed });
  expect(result.verdict, result.why).toBe('pass');
});

describe('roles that run once', () => {
  const seeded = (script: string) =>
    defineSystem({
      name: 'seeded',
      directory: import.meta.dirname,
      roles: {
        db: { command: ['node', 'roles/node.mjs', 'db', '{{host}}', '{{clientPort}}', '{{directory}}'] },
        app: {
          dependsOn: ['db'],
          command: ['node', 'roles/node.mjs', 'app', '{{host}}', '{{clientPort}}', '{{addresses.db[0]}}', 'correct'],
        },
        seed: { once: true, dependsOn: ['app'], command: ['node', '-e', script, '{{urls.app}}'] },
      },
      clientsUse: 'app',
      requests: { read: { method: 'POST', path: '/seats/0' } },
      invariants: { seeded: { request: { method: 'POST', path: '/seats/0' }, holds: 'body = 50' } },
    });
  const runSeeded = (script: string, more = {}) =>
    run({ system: seeded(script), timeLimit: '1s', store: store.path, ...more });

  test('finish before the load, and are not nodes of the cluster', async () => {
    const script = "setTimeout(() => fetch(process.argv[1] + '/seats/50', { method: 'POST' }), 500)";
    const { verdict, why, dir } = await runSeeded(script);
    expect(verdict, why).toBe('pass');
    expect(stored(dir, 'run.json').nodes).toEqual(['db1', 'app1']);
    await expect(runSeeded(script, { nemesis: 'kill:seed' })).rejects.toThrow(/no variant "seed"/);
  });

  test('end the run if they fail, and their log is kept', async () => {
    const { message } = await runSeeded("throw new Error('no such table')").catch((error) => error);
    expect(message).toMatch(/role 'seed' failed: it terminated with exit code 1.*\n +Error: no such table/s);
    expect(readFileSync(/its log (\S+)/.exec(message)![1]!, 'utf8')).toContain('no such table');
  });
});

test('a node can reach its own address as soon as it listens', async () => {
  const program = `
    const [port, address] = process.argv.slice(1);
    require('node:net').createServer((socket) => socket.on('error', () => {}).end('me')).listen(port, '127.0.0.1', () => {
      const socket = require('node:net').connect(address.split(':')[1], '127.0.0.1');
      socket.on('data', (data) => console.log('reached', String(data))).on('error', () => {});
    });`;
  const system = defineSystem({
    name: 'self',
    nodes: 1,
    start: ({ port, address }) => ['node', '-e', program, port, address],
    connect: () => 0,
    operations: { 'counter-add': () => 0, 'counter-read': () => 0 },
  });
  const { dir } = await runWith({ system, timeLimit: '3s' });
  expect(readFileSync(join(dir, 'n1.log'), 'utf8')).toContain('reached me');
});

test('roles work in containers', async (context) => {
  await engineFor(context);
  const result = await runWith({
    system: counters(),
    environment: 'docker',
    nemesis: 'kill:db,partition:db,lost-reply:db',
  });
  expect(result.verdict, result.why).toBe('pass');
});
