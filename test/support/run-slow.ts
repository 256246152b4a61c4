/**
 * `npm run test:slow -- [PART OR PATH...] [OPTIONS OF VITEST]`. Tests in real time fail if they are starved, so each has
 * a core. They wait for part of their time, which the tests that only compute use at a lower priority.
 */
import { existsSync, writeFileSync } from 'node:fs';
import { availableParallelism } from 'node:os';
import { execa } from 'execa';
import { filesOf, partNames, partOf } from './parts.ts';

const niceness = '8';

const given = process.argv.slice(2);
const firstOption = given.findIndex((word) => word.startsWith('-'));
const selection = firstOption === -1 ? given : given.slice(0, firstOption);
const files = new Set((selection.length === 0 ? ['all'] : selection).flatMap(filesOf));

function vitest(name: string, projects: readonly string[], workers: number): string[] {
  return [
    'vitest',
    'run',
    ...files,
    // A part or a shard may have no file for these projects.
    '--passWithNoTests',
    ...projects.map((project) => `--project=${project}`),
    `--maxWorkers=${workers}`,
    `--outputFile=node_modules/.cache/test-results/${name}.json`,
    ...given.slice(selection.length),
  ];
}

// Otherwise several workers would build the package and the clone's bundle at once.
await import('../../harness/package/build.ts');

const cores = availableParallelism();
const run = execa({ stdio: 'inherit', preferLocal: true, reject: false });
// `vite` has the examples of `checkObject`, whose shrinking ends after a time limit.
const realTime = run`${vitest('real-time', ['slow', 'isolated-slow', 'vite'], cores)}`;
// These need less than half a core.
const waiting = run`${vitest('waiting', ['waiting'], Math.ceil(cores / 2))}`;

// Linux divides the CPU among sessions first (see "autogroup" in sched(7)), and nodes have their own. So a low priority
// must be that of a whole session, which the terminal's signals do not reach.
const command = vitest('computing', ['long', 'isolated'], cores);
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
const started = new Set([...files].map(partOf));
const omitted = partNames.filter((name) => !started.has(name));
if (omitted.length > 0) console.log(`parts that were not run: ${omitted.join(', ')}`);
if (results.some(({ failed }) => failed)) process.exitCode = 1;
