/** The conditions for a pass, as stored under `coverage` in `verdict.json`. Code reads `kind`; `name` is for display. */
import { z } from 'zod';
import { doubtKindSchema } from './doubt-schema.ts';

/** The name of each kind. The star stands for its subject: an operation, a fault or an invariant. */
const namePatterns = {
  completed: 'completed',
  ready: 'ready',
  understood: 'understood',
  assertions: 'assertions were read',
  'mock-calls': 'calls were recorded',
  recovered: 'recovered',
  progress: 'progress',
  available: 'available',
  rate: 'rate',
  'response-size': 'response size',
  'known-outcomes': 'answers',
  'final-requests': 'answered',
  'answered-requests': 'most requests',
  'skipped-faults': 'skipped faults',
  nodes: 'nodes: *',
  situation: 'situation: *',
  'enough-successes': 'enough *',
  'success-share': 'most *',
  'invariant-checks': 'checks of *',
  'load-during-fault': 'operations during *',
  'fault-effect': '* took hold',
  'fault-trigger': '* was triggered',
  'fault-action': '*',
} as const;

export type ConditionKind = keyof typeof namePatterns;
export const conditionKinds = Object.keys(namePatterns) as ConditionKind[];

export const coverageCheckSchema = z.object({
  name: z.string(),
  kind: z.enum(conditionKinds),
  subject: z.string().exactOptional(),
  ok: z.boolean(),
  /** How often a situation occurred. */
  count: z.number().exactOptional(),
  /** It was not met, but the system's `allowDoubts` declares that as normal. */
  declared: z.literal(true).exactOptional(),
  /** A description of the count: "412 operations succeeded while a fault was active". */
  what: z.string(),
  /** Why it is unmet or notable, where `kind` does not say so. */
  cause: z
    .enum([
      'errors',
      'never invoked',
      'missed',
      'no effect',
      'outage',
      'busy',
      'overload',
      'unproven',
      'no bound',
      'unused service',
      'failing request',
      'interrupted',
    ])
    .exactOptional(),
  /** What it means that it is unmet, where `kind` and `cause` do not say so. See `deriveDoubts`. */
  doubt: doubtKindSchema.exactOptional(),
  /** When the outage began that leaves it unmet. */
  atNs: z.number().exactOptional(),
  /** The nodes that leave it unmet, if only some do. */
  nodes: z.array(z.string()).exactOptional(),
  /** Requests that timed out explain it. */
  timedOut: z.literal(true).exactOptional(),
});

/** One condition, and whether it was met. */
export type CoverageCheck = z.infer<typeof coverageCheckSchema>;
type Condition = Pick<CoverageCheck, 'name' | 'kind' | 'subject'>;

export function condition(kind: ConditionKind, subject?: string): Condition {
  const pattern = namePatterns[kind];
  return subject === undefined ? { name: pattern, kind } : { name: pattern.replace('*', () => subject), kind, subject };
}
