/** Simulation of an unchanged npm package beside a reference system, and the memory that many seeds leave behind. */
import { setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';
import { simulatedRun } from '../../harness/extensions/simulation/seeds/one-run.ts';
import { defaults, type RunRequest } from '../../harness/run/plan.ts';
import { print } from './print.ts';

const isSmall = process.argv.includes('small');

const requestOf = (system: string, seed: number, timeLimit: string): RunRequest => ({
  ...defaults,
  system,
  seed,
  timeLimit,
  workload: 'register',
  nodes: 3,
  rate: 50,
  bugs: [],
  options: {},
  // Without faults no node crashes, so every virtual second has the full load.
  nemesis: timeLimit === '30s' ? 'none' : 'kill',
});

async function speedOf(system: string, seeds: number): Promise<number> {
  const before = process.cpuUsage();
  let virtualSeconds = 0;
  for (let seed = 1; seed <= seeds; seed++)
    virtualSeconds += (await simulatedRun(requestOf(system, seed, '30s'))).virtualSeconds;
  const { user, system: kernel } = process.cpuUsage(before);
  return virtualSeconds / ((user + kernel) / 1e6);
}

const seeds = isSmall ? 5 : 40;
const baseline = await speedOf('raft-kv', seeds);
const unchanged = await speedOf('antietcd', seeds);
print(
  `Three nodes, 50 operations/s, ${seeds} seeds of 30 s, including compilation and checking`,
  Object.entries({ 'raft-kv': baseline, antietcd: unchanged }).map(([system, speed]) => ({
    system,
    'virtual s per CPU s': Math.round(speed),
    'ratio to raft-kv': Number((speed / baseline).toFixed(2)),
  })),
);

setFlagsFromString('--expose-gc');
const collectGarbage = runInNewContext('gc') as () => void;
const checkpoints = isSmall ? [10, 100] : [100, 1000];
const rows = [];
for (let seed = 1; seed <= checkpoints.at(-1)!; seed++) {
  await simulatedRun(requestOf('antietcd', seed, '3s'));
  if (!checkpoints.includes(seed)) continue;
  collectGarbage();
  const { heapUsed, external, rss } = process.memoryUsage();
  const mebibytes = (bytes: number): number => Math.round(bytes / 2 ** 20);
  rows.push({ seeds: seed, 'live MiB': mebibytes(heapUsed + external), 'resident MiB': mebibytes(rss) });
}
print('Memory after seeds of antietcd (3 s each, with kills) and a garbage collection', rows);
