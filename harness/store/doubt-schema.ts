/** Apart from the doubts themselves, which a report's page uses without loading zod. */
import { z } from 'zod';
import { type Doubt, doubtClasses, doubtKinds } from './doubts.ts';

export const doubtKindSchema = z.enum(doubtKinds);

export const doubtSchema = z.object({
  class: z.enum(doubtClasses),
  kind: doubtKindSchema,
  subject: z.string().exactOptional(),
  what: z.string(),
  atNs: z.number().exactOptional(),
  nodes: z.array(z.string()).exactOptional(),
  story: z.array(z.string()).exactOptional(),
  boundSeconds: z.number().exactOptional(),
}) satisfies z.ZodType<Doubt>;
