/**
 * `npm run test:slow [-- OPTIONS OF VITEST]`. Tests in real time fail if they are starved, so each has a core. They wait
 * for part of their time, which the tests that only compute use at a lower priority.
 */
import { existsSync, writeFileSync } from 'node:fs';
import { availableParallelism } from 'node:os';
import { execa } from 'execa';

const niceness = '8';

function vitest(name: string, projects: readonly string[], workers: number): string[] {
  return [
    'vitest',
    'run',
    ...projects.map((project) => `--project=${project}`),
    `--maxWorkers=${workers}`,
    `--outputFile=node_modules/.cache/test-results/${name}.json`,
    ...process.argv.slice(2),
  ];
}

// Otherwise several workers would build the package and the clone's bundle at once.
await import('../../harness/package/build.ts');

const cores = availableParallelism();
const run = execa({ stdio: 'inherit', preferLocal: true, reject: false });
const realTime = run`${vitest('real-time', ['slow', 'isolated-slow'], cores)}`;
// These need less than half a core. There are few of them, so a shard or a filter may leave none.
const waiting = run`${vitest('waiting', ['waiting'], Math.ceil(cores / 2))} --passWithNoTests`;

// Linux divides the CPU among sessions first (see "autogroup" in sched(7)), and nodes have their own. So a low priority
// must be that of a whole session, which the terminal's signals do not reach.
const command = vitest('computing', ['long', 'isolated', 'vite'], cores);
const computing = run({ detached: true })`nice -n ${niceness} ${command}`;
const autogroup = `/proc/${computing.pid}/autogroup`;
if (existsSync(autogroup)) writeFileSync(autogroup, niceness);
for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP'] as const)
  process.once(signal, () => {
    realTime.kill(signal);
    waiting.kill(signal);
    if (computing.exitCode === null) process.kill(-computing.pid!, signal);
  });

const results = await Promise.all([realTime, waiting, computing]);
if (results.some(({ failed }) => failed)) process.exitCode = 1;
