/** Shrinks a failure of a soak in a thread, because a simulation blocks the event loop that feeds the workers. */
import { readlinkSync, rmdirSync, rmSync } from 'node:fs';
import { basename, dirname, join, relative } from 'node:path';
import Tinypool from 'tinypool';
import { configPath } from '../../../config/in-use.ts';
import type { ScheduleSize } from '../../../findings/replay/shrunk-run.ts';
import { replayCommand } from '../../../run/attempts/attempt.ts';
import type { RunRequest } from '../../../run/plan.ts';
import { latestIn } from '../../../store/latest.ts';
import { removeRuns } from '../../../store/old-passes.ts';
import { shrinkFailure } from '../seeds/shrink-failure.ts';
import { threadOptions } from '../seeds/simulators.ts';
import { storeShrunk } from '../seeds/store-shrunk.ts';
import type { SoakExample } from './record.ts';

export interface ShrinkTask {
  readonly request: RunRequest;
  /** The size of the current example. A result that is not smaller is not stored. */
  readonly toBeat: ScheduleSize | undefined;
}

/** Empty if the result is not smaller. */
export interface ShrinkResult {
  readonly example?: SoakExample;
  readonly problem?: string;
}

/** `signal` abandons the search. */
export type Shrink = (task: ShrinkTask, signal: AbortSignal) => Promise<ShrinkResult>;

export interface ShrinkJob extends ShrinkTask {
  readonly store: string;
  readonly config: string | undefined;
  readonly maxRuns: number | undefined;
}

/** Each task gets a new thread, which has no state from other seeds, like the process of a later replay. */
export const shrinkInThread =
  (program: URL, store: string, maxRuns: number | undefined): Shrink =>
  async (task, signal) => {
    const job: ShrinkJob = { ...task, store, config: configPath(), maxRuns };
    const pool = new Tinypool({ ...threadOptions(program), maxThreads: 1 });
    try {
      return await pool.run(job, { signal });
    } finally {
      await pool.destroy();
    }
  };

export async function shrinkExample({ request, toBeat, store, maxRuns }: ShrinkJob): Promise<ShrinkResult> {
  const { signal } = new AbortController();
  const failure = await shrinkFailure(request, { maxRuns, signal, keepsKind: true });
  if (failure === undefined) return { problem: `seed ${request.seed} did not fail again in a new thread` };
  const { to: size, headline, sentence, story, stoppedEarly } = failure;
  if (toBeat !== undefined && (size.actions - toBeat.actions || size.operations - toBeat.operations) >= 0) return {};
  const { directory, notReproduced, infrastructureError } = await storeShrunk(failure, store);
  if (directory === undefined) return { problem: `the shrunk run was not stored: ${infrastructureError}` };
  const run = relative(store, directory);
  if (notReproduced) {
    removeExample(store, run);
    return { problem: 'the shrunk run did not repeat exactly' };
  }
  const shrunk = { run, size, story: [...story], ...(stoppedEarly && { stoppedEarly }) };
  return { example: { seed: request.seed, headline, sentence, command: replayCommand(directory), shrunk } };
}

/** Deletes a stored run, the `latest` links to it, and its parent directory if that is then empty. */
export function removeExample(store: string, run: string): void {
  const directory = join(store, run);
  const parent = join(store, dirname(run));
  const unlink = (link: string, target: string) => () => readlinkSync(link) === target && rmSync(link);
  for (const step of [
    unlink(latestIn(store), run),
    unlink(latestIn(parent), basename(run)),
    () => removeRuns(store, [{ directory }]),
    () => rmdirSync(parent),
  ]) {
    try {
      step();
    } catch {
      // The user has deleted it already, or the directory has other runs.
    }
  }
}
