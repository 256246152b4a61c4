import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { commandOf, plan, type RunRequest } from '../../run/plan.ts';
import { replayCommand, runAndStore } from '../../run/stored-run.ts';
import { files } from '../../store/names.ts';
import { errorFields } from '../../store/run-summary.ts';
import { EnvironmentError, UsageError } from '../../support/errors.ts';
import { counted, shellCommand } from '../../support/format.ts';
import { monotonicMs, requireWritable } from '../../support/host.ts';
import { historyDigest } from './one-run.ts';
import { defaultShrinkLimits, type ShrunkFailure, shrinkFailure, violated } from './shrink-failure.ts';

const progressEveryMs = 1000;

export interface ShrunkSeed extends Omit<ShrunkFailure, 'schedule'> {
  readonly seed: number;
  /** The command that replays the smallest schedule, or the original seed if the schedule was not stored or not reproduced. */
  readonly replay: string;
  /** The error that prevented storing the smallest run. */
  readonly infrastructureError?: string;
  /** Present if the stored run did not fail again with the same history. */
  readonly notReproduced?: true;
}

export const formatSize = ({ deeds, operations }: ShrunkFailure['to']): string =>
  `${counted(deeds, 'fault')}, ${counted(operations, 'operation')}`;

interface ShrinkSeedOptions {
  readonly store: string;
  readonly signal: AbortSignal;
  readonly notify: (line: string) => void;
}

/** Shrinks a failing run and stores the result as a separate run. Resolves to undefined if the run does not fail. */
export async function shrinkSeed(
  request: RunRequest,
  { store, signal, notify }: ShrinkSeedOptions,
): Promise<ShrunkSeed | undefined> {
  let lastPrintedMs = monotonicMs();
  const failure = await shrinkFailure(request, {
    ...defaultShrinkLimits,
    nowMs: monotonicMs,
    signal,
    onSmaller({ deeds, operations }, runs) {
      if (monotonicMs() - lastPrintedMs < progressEveryMs) return;
      lastPrintedMs = monotonicMs();
      notify(`shrinking: ${formatSize({ deeds, operations })} after ${counted(runs, 'run')}`);
    },
  });
  if (failure === undefined) return undefined;
  const { schedule: _, ...details } = failure;
  const { directory, ...problems } = await storeShrunk(failure, store);
  const isReplayable = directory !== undefined && problems.notReproduced === undefined;
  const replay = shellCommand(isReplayable ? replayCommand(directory) : commandOf(plan(request)));
  return { seed: request.seed, ...details, replay, ...problems };
}

/** Runs the smallest schedule again, as a stored run. */
export async function storeShrunk(
  failure: ShrunkFailure,
  store: string,
): Promise<Pick<ShrunkSeed, 'infrastructureError' | 'notReproduced'> & { readonly directory?: string }> {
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
    if (digest !== failure.digest || violated(verdict, failure.checker) === undefined)
      return { directory, notReproduced: true };
    return { directory };
  } catch (error) {
    // Report the failure even if it cannot be stored.
    if (!(error instanceof EnvironmentError || error instanceof UsageError)) throw error;
    return errorFields(error.message);
  }
}

export const formatShrunkSeed = ({
  seed,
  from,
  to,
  runs,
  story,
  headline,
  sentence,
  replay,
  infrastructureError,
  notReproduced,
}: ShrunkSeed): string =>
  [
    `Smallest failing run: ${formatSize(to)} (seed ${seed} had ${formatSize(from)}; shrunk in ${counted(runs, 'run')})`,
    ...story.map((line) => `  ${line}`),
    `  ${headline}`,
    ...(sentence === '' ? [] : [`  ${sentence}`]),
    `  ${replay}`,
    ...(infrastructureError === undefined ? [] : [`  the smallest run was not stored: ${infrastructureError}`]),
    ...(notReproduced ? ['  the smallest run did not repeat exactly, so this command replays the whole seed'] : []),
    '',
  ].join('\n');
