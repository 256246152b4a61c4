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
const signals = ['SIGINT', 'SIGTERM', 'SIGHUP'] as const;

const given = process.argv.slice(2);
const firstOption = given.findIndex((word) => word.startsWith('-'));
const words = firstOption === -1 ? given : given.slice(0, firstOption);
const selection = selectionOf(words.length === 0 ? ['all'] : words);
console.log(describeSelection(selection));

// Otherwise several workers would build the package and the clone's bundle at once.
await import('../../harness/package/build.ts');

const { files, whole } = selection;
let isInterrupted = false;
await runFiles(
  [...files].filter((file) => !whole.has(file)),
  { hasNightly: false },
);
await runFiles([...whole], { hasNightly: true });

async function runFiles(chosen: readonly string[], { hasNightly }: { readonly hasNightly: boolean }): Promise<void> {
  // Without a file, Vitest would run all.
  if (chosen.length === 0 || isInterrupted) return;
  const vitest = (name: string, projects: readonly string[], workers: number): string[] => [
    'vitest',
    'run',
    ...chosen,
    // A part or a shard may have no file for these projects.
    '--passWithNoTests',
    ...projects.map((project) => `--project=${project}`),
    ...(hasNightly ? [] : ['--tagsFilter=!nightly']),
    `--maxWorkers=${workers}`,
    `--outputFile=node_modules/.cache/test-results/${name}${hasNightly ? '-whole' : ''}.json`,
    ...given.slice(words.length),
  ];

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
  const forward = (signal: NodeJS.Signals): void => {
    realTime.kill(signal);
    if (computing.exitCode === null) process.kill(-computing.pid!, signal);
    isInterrupted = true;
  };
  for (const signal of signals) process.once(signal, forward);

  const results = await Promise.all([realTime, computing]);
  for (const signal of signals) process.off(signal, forward);
  if (results.some(({ failed }) => failed)) process.exitCode = 1;
}
