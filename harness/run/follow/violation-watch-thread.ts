/** The worker thread of `violation-watch.ts`. */
import { parentPort, workerData } from 'node:worker_threads';
import { defined } from '../../support/defined.ts';
import { workloadNamed } from '../../workloads/catalogue.ts';
import { followFile } from './follow.ts';
import { followerOfRun } from './follow-workload.ts';
import type { WatchReport, WatchRequest } from './violation-watch.ts';

const requests = workerData as readonly WatchRequest[];
const followed = requests.flatMap(({ path, workload, isolation, reads }, at) => {
  const follower = followerOfRun(workloadNamed(workload), {}, isolation, reads);
  return follower === undefined ? [] : { path, workload, follower, isMain: at === 0 };
});
if (followed.length === 0) throw new Error(`the checkers of ${requests[0]?.workload} need the whole history`);

await Promise.all(
  followed.map(async ({ path, workload, follower, isMain }) => {
    const { verdict } = await followFile(path, {
      follower,
      signal: new AbortController().signal,
      isOver: () => Promise.resolve(false), // the parent terminates this thread
      memoryBytes: 2 ** 30,
      // All companions together cost as much as the main workload.
      effort: isMain ? 1 : 1 / (requests.length - 1),
    });
    if (verdict.kind !== 'violation') return;
    const report: WatchReport = isMain ? verdict.why : `${workload}: ${verdict.why}`;
    defined(parentPort, 'this module runs in a worker thread').postMessage(report);
  }),
);
