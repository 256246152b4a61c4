import type { SeedResult } from '../../extensions/simulation/seeds/one-run.ts';
import { isSuspect } from '../../store/doubts.ts';
import type { Checkpoint } from './checkpoint.ts';
import { forwarding } from './forwarding.ts';
import { type Executor, idOf, type RunResult, type SeedUnit } from '../../run/jobs/job.ts';

/** Records the results of `inner` in the checkpoint, and answers from it what was finished before an interruption. */
export function resumingExecutor(inner: Executor, checkpoint: Checkpoint): Executor {
  return forwarding(inner, {
    async simulate(unit: SeedUnit, signal): Promise<SeedResult> {
      const id = idOf(unit);
      const earlier = checkpoint.earlier.get(id);
      if (earlier !== undefined) return earlier as SeedResult;
      const result = await inner.simulate(unit, signal);
      checkpoint.add(id, { report: result.report });
      return result;
    },
    async run(unit, signal): Promise<RunResult> {
      const id = idOf(unit);
      const earlier = checkpoint.earlier.get(id);
      if (earlier !== undefined) return earlier as RunResult;
      const done = await inner.run(unit, signal);
      if (isFinished(done, signal)) checkpoint.add(id, { ...done, place: unit.place });
      return done;
    },
  });
}

/** A violation or a suspect stands even if its run was cut short. Other such runs, and those that their machine failed, are repeated. */
function isFinished({ result }: RunResult, signal: AbortSignal): boolean {
  if (result.kind === 'races' || result.kind === 'trial') return !signal.aborted;
  if (result.kind !== 'summary') return false;
  const { verdict, doubts, infrastructureError } = result.summary;
  if (verdict === 'violation' || doubts?.some(isSuspect)) return true;
  return infrastructureError === undefined && (verdict === 'pass' || !signal.aborted);
}
