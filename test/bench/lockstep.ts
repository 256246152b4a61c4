/** Seeds of a small application on PostgreSQL: their time beside the first, which creates the database, and what they leave. */
import { globSync, mkdtempSync, rmSync, statSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';
import { simulatedRun } from '../../harness/extensions/simulation/seeds/one-run.ts';
import { installPatches } from '../../harness/extensions/simulation/simulator/runtime/patches.ts';
import { scratchParent } from '../../harness/extensions/simulation/simulator/runtime/sqlite/scratch.ts';
import { defaults } from '../../harness/run/plan.ts';
import { writeSystem } from '../harness/extensions/simulation/simulator/lockstep/system.ts';
import { print } from './print.ts';

installPatches();
setFlagsFromString('--expose-gc');
const collectGarbage = runInNewContext('gc') as () => void;
const directory = mkdtempSync(join(tmpdir(), 'faultline-bench-'));
process.once('exit', () => rmSync(directory, { recursive: true }));
const system = writeSystem(directory, { service: 'postgres' });
const load = { workload: 'set', nemesis: 'none', environment: 'simulated', nodes: 2, rate: 20, timeLimit: '1s' };
const mebibytes = (bytes: number): number => Math.round(bytes / 2 ** 20);

/** The scratch directory whose FIFO this process has open. */
function scratchBytes(): number {
  const open = globSync('/proc/self/fd/*').map((fd) => statSync(fd, { throwIfNoEntry: false }));
  const isOwn = (fifo: string) => open.some((file) => file?.isFIFO() && file.ino === statSync(fifo).ino);
  const fifo = globSync(join(scratchParent(), 'faultline-server-*/requests')).find(isOwn)!;
  return globSync(join(fifo, '../**')).reduce((sum, path) => sum + 512 * statSync(path).blocks, 0);
}

const rows = [];
let seed = 0;
for (const last of process.argv.includes('small') ? [1, 10, 50] : [1, 100, 1000]) {
  const count = last - seed;
  const startMs = performance.now();
  while (seed < last) {
    const { infrastructureError } = await simulatedRun({
      ...defaults,
      ...load,
      system,
      seed: ++seed,
      bugs: [],
      options: {},
    });
    if (infrastructureError !== undefined) throw new Error(infrastructureError);
  }
  const ms = Math.round((performance.now() - startMs) / count);
  collectGarbage();
  const { heapUsed, external } = process.memoryUsage();
  rows.push({
    seeds: last,
    'ms per seed': ms,
    'live MiB': mebibytes(heapUsed + external),
    'disk MiB': mebibytes(scratchBytes()),
  });
}
print('Seeds of 1 s at 20 operations/s, with PostgreSQL and a migration', rows);
