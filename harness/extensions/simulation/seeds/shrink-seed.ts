import { commandOf, plan, type RunRequest } from '../../../run/plan.ts';
import { replayCommand } from '../../../run/stored-run.ts';
import { counted, shellCommand } from '../../../support/format.ts';
import { monotonicMs } from '../../../support/host.ts';
import type { EarlyStop } from '../shrinking/shrink.ts';
import { type ShrinkFailureOptions, type ShrunkFailure, shrinkFailure } from './shrink-failure.ts';
import type { Simulators } from './simulators.ts';
import type { StoredShrunk } from './store-shrunk.ts';

const progressEveryMs = 1000;

export interface ShrunkSeed extends Omit<ShrunkFailure, 'schedule'>, Omit<StoredShrunk, 'directory'> {
  readonly seed: number;
  /** The command that replays the smallest schedule, or the original seed if the schedule was not stored or not reproduced. */
  readonly replay: string;
}

export const formatSize = ({ actions, operations }: ShrunkFailure['to']): string =>
  `${counted(actions, 'fault')}, ${counted(operations, 'operation')}`;

/** Only `replay --shrink` has a time limit. */
export type ShrinkStop = EarlyStop | 'time-limit' | 'error';

const earlyStops: Record<ShrinkStop, string> = {
  'time-limit': 'Shrinking stopped early, at its time limit. To search longer, use faultline replay --shrink-time.',
  error: 'Shrinking stopped early, because several replays in a row could not be run.',
  'run-limit': 'Shrinking stopped early, at its limit of runs. To search longer, raise --shrink-runs.',
  interrupted: 'Shrinking stopped early, because it was interrupted.',
};

/** The lines that introduce a shrunk run. Only the result of a complete search is called the smallest. */
export const shrunkHeading = (details: string, stoppedEarly: ShrinkStop | undefined): string[] =>
  stoppedEarly === undefined
    ? [`Smallest failing run: ${details}`]
    : [earlyStops[stoppedEarly], `Partly shrunk run: ${details}`];

interface ShrinkSeedOptions extends Pick<ShrinkFailureOptions, 'maxRuns' | 'signal' | 'recorded' | 'sought'> {
  readonly runner: Simulators;
  readonly store: string;
  readonly notify: (line: string) => void;
  /** Called if the stored result repeats the violation. */
  readonly onStored?: (directory: string) => void;
}

/** Shrinks a failing run and stores the result as a separate run. Resolves to undefined if the run does not fail. */
export async function shrinkSeed(
  request: RunRequest,
  { store, notify, onStored, ...options }: ShrinkSeedOptions,
): Promise<ShrunkSeed | undefined> {
  let lastPrintedMs = monotonicMs();
  const failure = await shrinkFailure(request, {
    ...options,
    onSmaller({ actions, operations }, runs) {
      if (monotonicMs() - lastPrintedMs < progressEveryMs) return;
      lastPrintedMs = monotonicMs();
      notify(`shrinking: ${formatSize({ actions, operations })} after ${counted(runs, 'run')}`);
    },
  });
  if (failure === undefined) return undefined;
  const { schedule: _, ...details } = failure;
  const { directory, ...problems } = await options.runner.store(failure, store);
  const isReplayable = directory !== undefined && problems.notReproduced === undefined;
  if (isReplayable) onStored?.(directory);
  const replay = shellCommand(isReplayable ? replayCommand(directory) : commandOf(plan(request)));
  return { seed: request.seed, ...details, replay, ...problems };
}

export interface ShrunkRun extends Omit<ShrunkSeed, 'seed' | 'checker' | 'digest' | 'stoppedEarly'> {
  readonly stoppedEarly?: ShrinkStop;
}

export const formatShrunkSeed = (shrunk: ShrunkSeed): string => formatShrunk(shrunk, `seed ${shrunk.seed}`);

/** `original` names the run that was shrunk. */
export const formatShrunk = (
  {
    from,
    to,
    runs,
    stoppedEarly,
    story,
    headline,
    sentence,
    cause,
    replay,
    infrastructureError,
    notReproduced,
  }: ShrunkRun,
  original: string,
): string =>
  [
    ...shrunkHeading(
      `${formatSize(to)} (${original} had ${formatSize(from)}; shrunk in ${counted(runs, 'run')})`,
      stoppedEarly,
    ),
    ...story.map((line) => `  ${line}`),
    `  ${headline}`,
    ...(sentence === '' ? [] : [`  ${sentence}`]),
    ...(cause === undefined ? [] : [`  ${cause}`]),
    `  ${replay}`,
    ...(infrastructureError === undefined ? [] : [`  the shrunk run was not stored: ${infrastructureError}`]),
    ...(notReproduced ? ['  the shrunk run did not repeat exactly, so this command replays the whole seed'] : []),
    '',
  ].join('\n');
