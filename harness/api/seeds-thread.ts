/** Entry point of the pool's worker threads, each of which simulates one run at a time. */
import { patchNodeFor } from '../campaign/simulate/prepare.ts';
import { performJob, replyOf, type ThreadJob, type ThreadReply } from '../campaign/simulate/simulators.ts';
import { useConfig } from './use-config.ts';

const simulateInThread = ({ config, ...job }: ThreadJob): Promise<ThreadReply> =>
  replyOf(async () => {
    await patchNodeFor(job.request.system);
    if (config !== undefined) await useConfig(config);
    return performJob(job);
  });

export default simulateInThread;
