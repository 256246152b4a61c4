/** A start can be mostly work, such as copying a database, which fast timeouts cut short again and again. */
import { incidentIn } from '../../store/observations.ts';
import { EnvironmentError } from '../../support/errors.ts';
import { plan as planOf, type RunPlan } from '../plan.ts';
import type { RunOutcome } from '../run.ts';

const slowdown = 3;

/** If the cluster does not start on fast clocks, this repeats the run once at a lower speed, with a note. */
export async function repeatSlower<T extends RunOutcome>(
  plan: RunPlan,
  attempt: (plan: RunPlan, notes: readonly string[]) => Promise<T>,
  signal: AbortSignal,
): Promise<T> {
  const { speed = 1, ...request } = plan.request;
  if (speed === 1) return attempt(plan, []);
  let why: string;
  try {
    const first = await attempt(plan, []);
    const failure = incidentIn(first.observations, 'failed-start', 'not-ready');
    if (failure === undefined || first.verdict.verdict === 'violation' || signal.aborted) return first;
    why = failure.what;
  } catch (error) {
    if (!(error instanceof EnvironmentError) || signal.aborted) throw error;
    why = error.message;
  }
  const lower = Math.ceil(speed / slowdown);
  const notes = [
    `the cluster did not start at speed ${speed}, so the run was repeated at speed ${lower}`,
    `at speed ${speed}: ${why}`,
  ];
  return attempt(planOf(lower === 1 ? request : { ...request, speed: lower }), notes);
}
