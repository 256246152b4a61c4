/**
 * `npm run test:slow [-- OPTIONS OF VITEST]`. Tests in real time wait for about half of their time, and fail if they
 * are starved. So they get a fixed number of workers, and tests that only compute run beside them at a lower priority.
 */
import { availableParallelism } from 'node:os';
import { execa } from 'execa';
import { currentBundle } from '../../harness/support/clone-bundle.ts';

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

// Otherwise both would build it at once.
await currentBundle();

const cores = availableParallelism();
const realTime = vitest('real-time', ['slow'], cores + 1);
const computing = vitest('computing', ['long', 'isolated', 'vite'], Math.ceil(cores / 2));
const run = execa({ stdio: 'inherit', preferLocal: true, reject: false });
const results = await Promise.all([run`${realTime}`, run`nice -n 5 ${computing}`]);
if (results.some(({ failed }) => failed)) process.exitCode = 1;
