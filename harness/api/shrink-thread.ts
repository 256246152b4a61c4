/** Entry point of the thread that shrinks one failure of a soak. */
import { patchNodeFor } from '../campaign/simulate/prepare.ts';
import { type ShrinkJob, type ShrinkResult, shrinkExample } from '../campaign/soak/shrink-example.ts';
import { useConfig } from './use-config.ts';

export default async function shrinkInThisThread(job: ShrinkJob): Promise<ShrinkResult> {
  await patchNodeFor(job.request.system);
  if (job.config !== undefined) await useConfig(job.config);
  return shrinkExample(job);
}
