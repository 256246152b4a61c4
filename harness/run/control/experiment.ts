/**
 * Finds out whether one of faultline's own instruments has caused a finding. Nothing in a single run shows that reliably,
 * so control runs alternate between having the instrument and not having it.
 */
import type { TracedCalls } from '../../config/traced-calls.ts';
import { isSuspect } from '../../store/doubts.ts';
import type { Schedule } from '../../store/schedule/schedule.ts';
import type { RunOutcome } from '../check-run.ts';
import type { RunRequest } from '../plan.ts';

export interface ControlRun {
  readonly request: RunRequest;
  readonly schedule?: Schedule;
  /** See `RunOptions.tracedCalls`. */
  readonly tracedCalls?: TracedCalls;
}

export type ControlOutcome = Pick<RunOutcome, 'record' | 'verdict' | 'schedule' | 'infrastructureError'>;

export interface Experiment {
  /** Printed before the first run. */
  readonly announcement: string;
  /** The two runs of a round, which differ only in the instrument. Rounds count from 1. */
  runsOf(round: number): Readonly<Record<Arm, ControlRun>>;
  /** The run that more likely ends the experiment for a real bug, or else the cheaper one. */
  readonly first: Arm;
  showsFinding(control: ControlOutcome): boolean;
  /** The excuse for the finding, if the instrument has caused it. */
  readonly blame: string;
}

type Arm = 'with' | 'without';

/** A bug that shows in a run with any fixed probability is blamed on an instrument at most once in 64 times. */
export const rounds = 3;

/** A violation that is already unproven has its own cause. */
export const looksWrong = ({ verdict, infrastructureError }: ControlOutcome): boolean =>
  infrastructureError === undefined &&
  (verdict.verdict === 'violation' ||
    verdict.doubts.some((one) => isSuspect(one) && !['unproven-violation', 'not-ready'].includes(one.kind)));

const successesOf = ({ record }: ControlOutcome): number =>
  Object.values(record.operations)
    .flatMap((kinds) => Object.values(kinds))
    .reduce((sum, { ok }) => sum + ok, 0);

/** A short run may lack coverage, but it must have served about as many operations as one that failed. */
function passes(control: ControlOutcome, minSuccesses: number): boolean {
  if (control.verdict.verdict !== 'undecided') return control.verdict.verdict === 'pass';
  return control.verdict.doubts.every((one) => one.class === 'thin') && successesOf(control) >= minSuccesses;
}

/**
 * Whether every run with the instrument shows the finding, and every run without it passes. The first other result ends
 * the experiment. `run` resolves to undefined if the run was impossible, or did not start.
 */
export async function blamesInstrument(
  { runsOf, first, showsFinding }: Experiment,
  run: (control: ControlRun) => Promise<ControlOutcome | undefined>,
): Promise<boolean> {
  const arms: Arm[] = first === 'with' ? ['with', 'without'] : ['without', 'with'];
  let minSuccesses = 1;
  for (let round = 1; round <= rounds; round++) {
    for (const arm of arms) {
      const control = await run(runsOf(round)[arm]);
      if (control === undefined) return false;
      if (!(arm === 'with' ? showsFinding(control) : passes(control, minSuccesses))) return false;
      if (arm === 'with') minSuccesses = Math.max(minSuccesses, successesOf(control) / 2);
    }
  }
  return true;
}
