/** The conditions for a pass, as stored under `vacuity` in `verdict.json`. Code reads `kind`; `name` is for display. */
import { z } from 'zod';
import { doubtKindSchema } from './doubt-schema.ts';

/** The released name of each kind. The star stands for its subject: an operation, a fault or an invariant. */
const namePatterns = {
  completed: 'completed',
  ready: 'ready',
  understood: 'understood',
  recovered: 'recovered',
  progress: 'progress',
  available: 'available',
  rate: 'rate',
  'response-size': 'response size',
  'known-outcomes': 'answers',
  'final-requests': 'answered',
  'answered-requests': 'most requests',
  'skipped-faults': 'skipped faults',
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
const kinds = Object.keys(namePatterns) as ConditionKind[];

const check = z.object({
  name: z.string(),
  kind: z.enum(kinds),
  subject: z.string().exactOptional(),
  ok: z.boolean(),
  /** How often a situation occurred. */
  count: z.number().exactOptional(),
  /** The condition was met, but the run provides less evidence than its duration suggests. */
  weak: z.literal(true).exactOptional(),
  /** A description of the count: "412 operations succeeded while a fault was active". */
  what: z.string(),
  /** Why it is unmet or weak, where `kind` does not say so. */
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
    ])
    .exactOptional(),
  /** What it means that it is unmet, where `kind` and `cause` do not say so. See `deriveDoubts`. */
  doubt: doubtKindSchema.exactOptional(),
  /** When the outage began that leaves it unmet. */
  atNs: z.number().exactOptional(),
  /** Requests that timed out explain it. */
  timedOut: z.literal(true).exactOptional(),
});

/** One condition, and whether it was met. */
export type CoverageCheck = z.infer<typeof check>;
type Condition = Pick<CoverageCheck, 'name' | 'kind' | 'subject'>;

export function condition(kind: ConditionKind, subject?: string): Condition {
  const pattern = namePatterns[kind];
  return subject === undefined ? { name: pattern, kind } : { name: pattern.replace('*', () => subject), kind, subject };
}

/** Records without `kind` have only text, from which their other fields are restored. */
export const coverageCheckSchema = check
  .extend({ kind: z.enum([...kinds, 'replayed-faults']).optional() })
  .transform(({ kind, ...stored }): CoverageCheck => {
    // Replays once had one condition for all their faults.
    if (kind === 'replayed-faults' || stored.name === 'replayed faults') return { ...stored, kind: 'fault-effect' };
    return kind === undefined ? migrate(stored) : { ...stored, kind };
  });

function migrate(stored: Omit<CoverageCheck, 'kind'>): CoverageCheck {
  const { name, what } = stored;
  const migrated: CoverageCheck = { ...stored, ...conditionNamed(name) };
  if (what.includes('--request-timeout')) migrated.timedOut = true;
  if (migrated.kind === 'completed' && what.includes('the request never succeeded')) migrated.cause = 'failing request';
  if (migrated.kind === 'completed' && what.includes('never connected to')) migrated.cause = 'unused service';
  return migrated;
}

function conditionNamed(name: string): Condition {
  for (const kind of kinds) {
    const match = new RegExp(`^${namePatterns[kind].replace('*', '(.*)')}$`, 's').exec(name);
    if (match !== null) return condition(kind, match[1]);
  }
  throw new Error('the last pattern matches every name');
}
