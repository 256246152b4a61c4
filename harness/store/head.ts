import type { z } from 'zod';
import { runRecordSchema, verdictRecordSchema } from './run-record.ts';

export const runHead = runRecordSchema.pick({
  commit: true,
  system: true,
  workload: true,
  nemesis: true,
  environment: true,
  seed: true,
  bugs: true,
  startedAt: true,
  campaign: true,
  command: true,
  operations: true,
  opsPerSecond: true,
});
export const verdictHead = verdictRecordSchema.pick({ verdict: true, why: true, diagnosis: true });

/** The fields that a run listing needs. They come first in the records, which are about ten times larger. */
export type RunHead = z.infer<typeof runHead> & { readonly races?: readonly RaceHead[] };
export type VerdictHead = z.infer<typeof verdictHead>;
export type RaceHead = VerdictHead & { readonly race: string; readonly findings: number };

/** What every command knows about a directory of the store. */
export interface StoredHead {
  readonly kind: 'run' | 'races';
  readonly run: RunHead;
  /** Undefined while the command runs, and after it was killed. */
  readonly verdict: VerdictHead | undefined;
  /** It has no verdict yet, and its process is alive. */
  readonly isRunning?: true;
}
