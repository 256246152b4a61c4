import { existsSync, globSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeEach, expect, test } from 'vitest';
import { reportOf } from '../../../../../../harness/extensions/simulation/seeds/one-run.ts';
import { installPatches } from '../../../../../../harness/extensions/simulation/simulator/runtime/patches.ts';
import { defaults } from '../../../../../../harness/run/plan.ts';
import { textOf } from '../../../../../../harness/support/process-scan.ts';
import { faultline, start, temporaryStore } from '../../../../../support/command-line.ts';
import { needs } from '../../../../../system-under-test/plug-in/need-program.ts';
import { writeSystem } from './system.ts';

installPatches();
process.env.FAULTLINE_SANITIZE = '1';
const store = temporaryStore();
afterAll(store.remove);
for (const program of ['pg_ctlcluster', 'redis-server'] as const) beforeEach(needs(program));

const seedOf = (db: object, nemesis: string, timeLimit = '6s') =>
  reportOf({
    ...defaults,
    system: writeSystem(store.path, db),
    workload: 'set',
    environment: 'simulated',
    nemesis,
    timeLimit,
    seed: 1,
    nodes: 2,
    rate: 30,
    bugs: [],
    options: {},
  });
const ownRedis = ['redis-server', '--port', '{{clientPort}}', '--dir', '{{directory}}'];

test.each([
  [{ service: 'postgres' }, 'power:db', 'pass'],
  [{ service: 'postgres', config: { synchronous_commit: 'off' } }, 'power:db', 'violation'],
  [{ service: 'postgres', config: { fsync: 'off' } }, 'kill:db', 'pass'],
  [{ service: 'postgres', config: { fsync: 'off' } }, 'power:db', 'violation'],
  [{ service: 'redis' }, 'power:db', 'pass'],
  [{ service: 'redis', config: { appendfsync: 'everysec' } }, 'power:db', 'violation'],
  [{ command: ownRedis }, 'pause:db', 'pass'],
  [{ command: ownRedis }, 'kill:db', 'violation'],
])('%j under %s: %s', async (db, nemesis, expected) => {
  const { verdict, why } = await seedOf(db, nemesis);
  expect(verdict, why).toBe(expected);
});

test.each([
  [{ service: 'mysql' }, 'is a MySQL server'],
  [{ service: 'redis', image: 'redis:7' }, 'runs in a container'],
  [{ command: ['sleep', '1'] }, 'is not a Node.js script, PostgreSQL, Redis or Valkey'],
  [{ command: [...ownRedis, '--port', '7'] }, 'listens on port 7'],
  [{ service: 'redis', config: { 'io-threads': 2 } }, '(io-threads)'],
  [
    { service: 'redis', config: { appendfsync: 'often' } },
    "did not start: it terminated with exit code 1; its log ends with: 'appendfsync often'",
  ],
])('%j fails with its cause', async (db, cause) => {
  await expect(seedOf(db, 'none')).rejects.toThrow(cause);
});

test('a broken SQL invariant shrinks and replays, with logs and statements', async () => {
  const application = {
    requests: { add: { method: 'POST', path: '/key/{{$randomInt(1, 1000000000)}}', retries: 2 } },
    invariants: { once: { sql: 'select value from items group by value having count(*) > 1' } },
  };
  const system = writeSystem(store.path, { service: 'postgres' }, application);
  const load =
    '--workload requests --nemesis lost-reply --time-limit 4s --rate 20 --seeds 1..5 --jobs 1 --shrink-runs 8';
  const found = await faultline('simulate', '--system', system, ...load.split(' '), '--store', store.path, '--json');
  expect(found.code, found.stderr).toBe(1);
  const { shrunk } = JSON.parse(found.stdout);
  expect(shrunk.to.operations).toBeLessThan(shrunk.from.operations);

  const stored = (name: string) => globSync(join(store.path, '**', name))[0]!;
  expect(readFileSync(stored('db1.log'), 'utf8')).toContain('database system is ready');
  expect(readFileSync(stored('migrate1.log'), 'utf8')).toContain('migrated in 2025');
  expect(readFileSync(stored('verdict.json'), 'utf8')).toContain('insert into items');
  const schedule = JSON.parse(readFileSync(stored('schedule.json'), 'utf8'));
  schedule.servers[0].digest = 'another';
  writeFileSync(stored('schedule.json'), JSON.stringify(schedule));
  const { stdout } = await faultline('replay', 'latest', '--store', store.path);
  expect(stdout).toContain(`digest  ${shrunk.digest.slice(0, 16)}`);
  expect(stdout).toContain('the server of db1 is another build');
});

test('no process or directory survives a SIGKILL of faultline', async () => {
  const system = writeSystem(store.path, { service: 'postgres' });
  const load = '--workload set --nemesis none --time-limit 1h --seeds 1'.split(' ');
  const { child, ended } = start(['simulate', '--system', system, ...load, '--store', store.path], { ownGroup: true });
  const commandOf = (pid: string) => textOf(`/proc/${pid}/cmdline`);
  const descendants = (parent: string): string[] =>
    readdirSync('/proc')
      .filter((pid) => /^\d+$/.test(pid) && textOf(`/proc/${pid}/status`).includes(`\nPPid:\t${parent}\n`))
      .flatMap((pid) => [pid, ...descendants(pid)]);
  let pids: string[] = [];
  const commands = () => {
    pids = descendants(String(child.pid));
    return pids.map(commandOf).join();
  };
  let home = '';
  try {
    await expect.poll(commands, { timeout: 200_000, interval: 500 }).toContain('checkpointer');
    home = /[^\0]*faultline-server-[^\0/]*/.exec(commands())![0];
    expect(existsSync(home)).toBe(true);
  } finally {
    process.kill(-child.pid!, 'SIGKILL');
  }
  await ended;
  await expect.poll(() => [existsSync(home), pids.map(commandOf).join('')], { timeout: 60_000 }).toEqual([false, '']);
});
