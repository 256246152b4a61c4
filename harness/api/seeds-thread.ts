/** Entry point of the pool's worker threads: simulates one seed. */
import { simulateSeed } from '../campaign/simulate/one-run.ts';
import { patchNodeFor } from '../campaign/simulate/prepare.ts';
import { replyOf, type ThreadJob, type ThreadReply } from '../campaign/simulate/simulators.ts';
import { useConfig } from './use-config.ts';

const simulateInThread = ({ config, ...job }: ThreadJob): Promise<ThreadReply> =>
  replyOf(async () => {
    await patchNodeFor(job.request.system);
    if (config !== undefined) await useConfig(config);
    return simulateSeed(job);
  });

export default simulateInThread;
