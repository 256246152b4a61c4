/** Entry point of the thread that shrinks one failure of a soak. */

import { useConfig } from '../../../api/use-config.ts';
import { patchNodeFor } from '../environment/patch-node.ts';
import { type ShrinkJob, type ShrinkResult, shrinkExample } from '../soak/shrink-example.ts';

export default async function shrinkInThisThread(job: ShrinkJob): Promise<ShrinkResult> {
  await patchNodeFor(job.request.system);
  if (job.config !== undefined) await useConfig(job.config);
  return shrinkExample(job);
}
