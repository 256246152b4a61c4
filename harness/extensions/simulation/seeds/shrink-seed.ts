import { formatShrunk, formatSize, type ShrunkRun } from '../../../findings/replay/shrunk-run.ts';
import { replayCommand } from '../../../run/attempts/attempt.ts';
import { commandOf, plan, type RunRequest } from '../../../run/plan.ts';
import { counted, shellCommand } from '../../../support/format.ts';
import { monotonicMs } from '../../../support/host.ts';
import { type ShrinkFailureOptions, type ShrunkFailure, shrinkFailure } from './shrink-failure.ts';
import type { Simulators } from './simulators.ts';

const progressEveryMs = 1000;

export type ShrunkSeed = ShrunkRun & Omit<ShrunkFailure, 'schedule'> & { readonly seed: number };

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

export const formatShrunkSeed = (shrunk: ShrunkSeed): string => formatShrunk(shrunk, `seed ${shrunk.seed}`);
