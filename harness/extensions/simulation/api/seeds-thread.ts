/** Entry point of the pool's worker threads, each of which simulates one run at a time. */

import { useConfig } from '../../../api/use-config.ts';
import { patchNodeFor } from '../environment/patch-node.ts';
import { performJob, replyOf, type ThreadJob, type ThreadReply } from '../seeds/simulators.ts';

const simulateInThread = ({ config, ...job }: ThreadJob): Promise<ThreadReply> =>
  replyOf(async () => {
    await patchNodeFor(job.request.system);
    if (config !== undefined) await useConfig(config);
    return performJob(job);
  });

export default simulateInThread;
