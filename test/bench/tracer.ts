/** The cost of tracing: etcd's writes, and a sync of one page in a small and a large file. Needs etcd and Python. */
import { mkdtempSync, realpathSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { execa } from 'execa';
import { Pool } from 'undici';
import { buildTracer } from '../../harness/environments/tracer/build.ts';
import { TracedDisk } from '../../harness/environments/tracer/disk/traced-disk.ts';
import { FileUses } from '../../harness/environments/tracer/file-uses.ts';
import { TracedClock } from '../../harness/environments/tracer/traced-clock.ts';
import { Tracer } from '../../harness/environments/tracer/tracer.ts';
import { realTime } from '../../harness/support/real-time.ts';
import { freePorts, untilFound } from './local-nodes.ts';
import { median, print } from './print.ts';

const rounds = 5;
const clients = 10;
const loadMs = 3000;
const program = await buildTracer();

type Mode = 'untraced' | 'clock' | 'partition' | 'power';

async function start(mode: Mode, command: readonly string[]) {
  const cwd = realpathSync(mkdtempSync(join(tmpdir(), 'faultline-bench-')));
  const disk = new TracedDisk(cwd, false);
  const clock = new TracedClock(realTime());
  const uses = new FileUses({
    directories: [cwd],
    usesInotify: mode === 'partition',
    isIgnored: () => false,
  }).interceptorOf('n1');
  const interceptors = { clock: [clock], partition: [uses], power: [disk, uses] };
  const tracer = mode === 'untraced' ? undefined : new Tracer(program, cwd, interceptors[mode]);
  const [file, ...args] = [...((await tracer?.launcher()) ?? []), ...command];
  if (mode === 'clock') await clock.setRate(1.05);
  const child = execa(file!, args, { cwd, reject: false, stderr: 'ignore' });
  return {
    child,
    async [Symbol.asyncDispose]() {
      child.kill('SIGKILL');
      await Promise.all([child, tracer?.end()]);
      disk.cache.clear();
      rmSync(cwd, { recursive: true });
      if (mode === 'power' && disk.syncs === 0) throw new Error(`no sync was traced: ${tracer!.problem}`);
    },
  };
}

async function writesPerSecond(mode: Mode): Promise<number> {
  const [url, peer] = (await freePorts(2)).map((port) => `http://127.0.0.1:${port}`) as [string, string];
  await using _etcd = await start(mode, [
    'etcd',
    '--listen-client-urls',
    url,
    '--advertise-client-urls',
    url,
    '--listen-peer-urls',
    peer,
  ]);
  const pool = new Pool(url, { connections: clients });
  async function put(): Promise<boolean> {
    const { statusCode, body } = await pool.request({
      method: 'POST',
      path: '/v3/kv/put',
      body: '{"key":"YQ==","value":"Yg=="}',
    });
    await body.dump();
    return statusCode === 200;
  }
  await untilFound([url], put);
  const endMs = performance.now() + loadMs;
  let writes = 0;
  async function client(): Promise<void> {
    while (performance.now() < endMs) if (await put()) writes++;
  }
  await Promise.all(Array.from({ length: clients }, client));
  await pool.close();
  return (writes * 1000) / loadMs;
}

const syncPages = `
import os, random, statistics, sys, time
megabytes = int(sys.argv[1])
file = os.open('data', os.O_RDWR | os.O_CREAT)
for _ in range(megabytes): os.write(file, b'x' * 10**6)
os.fsync(file)
def once():
    start = time.perf_counter()
    os.pwrite(file, b'y' * 4096, 4096 * random.randrange(megabytes * 244))
    os.fdatasync(file)
    return time.perf_counter() - start
print(statistics.median(once() for _ in range(2000)) * 1e6)`;

async function microsecondsPerSync(mode: Mode, megabytes: number): Promise<number> {
  await using python = await start(mode, ['python3', '-c', syncPages, `${megabytes}`]);
  return Math.round(Number((await python.child).stdout));
}

const rates: Record<Mode, number[]> = { untraced: [], clock: [], partition: [], power: [] };
for (let round = 0; round < rounds; round++)
  for (const [mode, measured] of Object.entries(rates)) measured.push(await writesPerSecond(mode as Mode));
print(
  `One etcd node, ${clients} clients; medians of ${rounds} alternating rounds`,
  Object.entries(rates).map(([mode, measured]) => {
    const ratios = measured.map((rate, round) => rate / rates.untraced[round]!);
    const range = `${Math.min(...ratios).toFixed(2)} to ${Math.max(...ratios).toFixed(2)}`;
    return { mode, 'writes/s': Math.round(median(measured)), ratio: median(ratios).toFixed(2), range };
  }),
);

const rows = [];
for (const megabytes of [10, 1000]) {
  const untraced = await microsecondsPerSync('untraced', megabytes);
  const traced = await microsecondsPerSync('power', megabytes);
  rows.push({ megabytes, 'untraced, µs': untraced, 'traced, µs': traced, ratio: (traced / untraced).toFixed(2) });
}
print('Overwriting and syncing one page', rows);
