/**
 * `npm run test:slow -- [changed | PART | PATH...] [OPTIONS OF VITEST]`. Tests in real time fail if they are starved, but
 * wait for over half of their time, so three of them share two cores. Tests that only compute use the rest at a lower
 * priority.
 */
import { existsSync, writeFileSync } from 'node:fs';
import { availableParallelism } from 'node:os';
import { execa } from 'execa';
import { describeSelection, selectionOf } from './selection.ts';

const niceness = '8';

const given = process.argv.slice(2);
const firstOption = given.findIndex((word) => word.startsWith('-'));
const words = firstOption === -1 ? given : given.slice(0, firstOption);
const selection = selectionOf(words.length === 0 ? ['all'] : words);
const omitsNightly = words.includes('ci') || words.includes('changed');
console.log(describeSelection(selection));
if (omitsNightly) console.log('the tests with the tag nightly are left out; `all`, a part or a path includes them');

function vitest(name: string, projects: readonly string[], workers: number): string[] {
  return [
    'vitest',
    'run',
    ...selection.files,
    // A part or a shard may have no file for these projects.
    '--passWithNoTests',
    ...projects.map((project) => `--project=${project}`),
    ...(omitsNightly ? ['--tagsFilter=!nightly'] : []),
    `--maxWorkers=${workers}`,
    `--outputFile=node_modules/.cache/test-results/${name}.json`,
    ...given.slice(words.length),
  ];
}

// Otherwise several workers would build the package and the clone's bundle at once.
await import('../../harness/package/build.ts');

const cores = availableParallelism();
const run = execa({ stdio: 'inherit', preferLocal: true, reject: false });
// `vite` has the examples of `checkObject`, whose shrinking ends after a time limit.
const realTime = run`${vitest('real-time', ['slow', 'isolated-slow', 'vite'], Math.floor(1.5 * cores))}`;

// Linux divides the CPU among sessions first (see "autogroup" in sched(7)), and nodes have their own. So a low priority
// must be that of a whole session, which the terminal's signals do not reach.
const command = vitest('computing', ['long', 'isolated'], cores);
const computing = run({ detached: true })`nice -n ${niceness} ${command}`;
const autogroup = `/proc/${computing.pid}/autogroup`;
if (existsSync(autogroup)) writeFileSync(autogroup, niceness);
for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP'] as const)
  process.once(signal, () => {
    realTime.kill(signal);
    if (computing.exitCode === null) process.kill(-computing.pid!, signal);
  });

const results = await Promise.all([realTime, computing]);
if (results.some(({ failed }) => failed)) process.exitCode = 1;
