import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import type { ShrunkRun } from '../../../findings/replay/shrunk-run.ts';
import { plan } from '../../../run/plan.ts';
import { runAndStore } from '../../../run/stored-run.ts';
import { files } from '../../../store/names.ts';
import { EnvironmentError, UsageError } from '../../../support/errors.ts';
import { requireWritable } from '../../../support/host.ts';
import { historyDigest } from './one-run.ts';
import type { ShrunkFailure } from './shrink-failure.ts';

export interface StoredShrunk extends Pick<ShrunkRun, 'infrastructureError' | 'notReproduced'> {
  readonly directory?: string;
}

/** Runs the shrunk schedule again, as a stored run. */
export async function storeShrunk(failure: ShrunkFailure, store: string): Promise<StoredShrunk> {
  const { schedule } = failure;
  const runOptions = {
    plan: plan(schedule.request),
    schedule,
    store,
    signal: new AbortController().signal,
    quiet: true,
  };
  try {
    requireWritable(store);
    const { directory, verdict, infrastructureError } = await runAndStore(runOptions);
    if (infrastructureError !== undefined) throw new EnvironmentError(infrastructureError);
    const digest = historyDigest(await readFile(join(directory, files.history), 'utf8'));
    const hasFailed = verdict.findings.some((one) => one.verdict === 'violation' && one.checker === failure.checker);
    if (digest !== failure.digest || !hasFailed) return { directory, notReproduced: true };
    return { directory };
  } catch (error) {
    // Report the failure even if it cannot be stored.
    if (!(error instanceof EnvironmentError || error instanceof UsageError)) throw error;
    return { infrastructureError: error.message };
  }
}
