import { markRunning } from '../../store/running.ts';
import { describeDiskErrorOfRun } from '../../support/disk-errors.ts';
import { EnvironmentError, UsageError } from '../../support/errors.ts';
import { monotonicMs } from '../../support/host.ts';
import { removeTree } from '../../support/locked-files.ts';
import { type Attempt, attemptRun, newDirectory } from '../attempts/attempt.ts';
import { Waits } from '../attempts/waits.ts';
import { isValidRequest, plan as planOf } from '../plan.ts';
import { blamesInstrument, type ControlOutcome, type ControlRun } from './experiment.ts';
import { experimentOn, type Instrument, type InstrumentedRun } from './instruments.ts';

/** Resolves to the first instrument that its control experiment blames for the run's finding. */
export async function findBlame(
  attempt: Attempt,
  doubted: readonly Instrument[],
  run: InstrumentedRun,
): Promise<{ instrument: Instrument; what: string } | undefined> {
  for (const instrument of doubted) {
    const experiment = await experimentOn(instrument, run);
    if (experiment === undefined || attempt.signal.aborted) continue;
    if (!attempt.quiet) process.stderr.write(`${experiment.announcement}\n`);
    const isBlamed = await blamesInstrument(experiment, (control) => runControl(attempt, control));
    if (isBlamed) return { instrument, what: experiment.blame };
  }
  return undefined;
}

/** Such a run is not stored. */
async function runControl(attempt: Attempt, { request, ...control }: ControlRun): Promise<ControlOutcome | undefined> {
  const { store, basePort, signal, campaign, waits = new Waits(monotonicMs) } = attempt;
  if (signal.aborted || !isValidRequest(request)) return undefined;
  const plan = planOf(request);
  using _ = waits.begin('a control run', plan.timeLimitMs);
  const common = { store, basePort, signal, campaign, waits, quiet: true, stopOnViolation: true };
  let directory: string | undefined;
  try {
    directory = await newDirectory(store, plan);
    using _running = markRunning(directory);
    return await attemptRun(directory, { ...common, ...control, plan, isControl: true });
  } catch (error) {
    if (error instanceof EnvironmentError || error instanceof UsageError || describeDiskErrorOfRun(error, store))
      return undefined;
    throw error;
  } finally {
    if (directory !== undefined) removeTree(directory);
  }
}
