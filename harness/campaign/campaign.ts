import { outlivesRun } from '../environments/catalogue.ts';
import { type JobPlan, whyOneCopy } from './races/jobs.ts';
import { type Executor, hasViolation, keyOf, type RaceUnit, type RunResult, type RunUnit } from './work/unit.ts';

export interface CampaignOptions {
  readonly executor: Pick<Executor, 'capacity' | 'run' | 'withdraw'>;
  /** See `RunRecord.campaign`. */
  readonly id?: string;
  readonly signal: AbortSignal;
  readonly onStart: (plan: JobPlan) => void;
  /** Called again for a plan, with the run that it `replaces`, if an earlier attempt turns out to be a violation. */
  readonly onEnd: (ended: FinishedRun, replaces?: FinishedRun) => void;
  /** See `Leftovers.doubt`. */
  readonly onDoubt?: (why: string) => void;
}

export interface FinishedRun extends Omit<RunResult, 'startedAt'> {
  readonly plan: JobPlan;
  readonly startedAt: Date;
}

/**
 * Executes the plans in order, as many at a time as the executor takes.
 *
 * Runs on the user's own clusters execute one at a time, even for different systems: two names may refer to one host,
 * and copies of a Compose project share its fixed ports and named volumes.
 */
export async function runCampaign(plans: readonly JobPlan[], options: CampaignOptions): Promise<FinishedRun[]> {
  const { executor, id, signal } = options;
  const ended: FinishedRun[] = [];
  const waiting = [...plans.entries()];
  let exclusive: JobPlan | undefined;
  // A loop that finds only blocked runs ends. The loop that blocks them executes them.
  const next = (): [number, JobPlan] | undefined => {
    const at = waiting.findIndex(([, plan]) => exclusive === undefined || !isExclusive(plan));
    return at === -1 ? undefined : waiting.splice(at, 1)[0];
  };
  const unitOf = (plan: JobPlan, place: number): RunUnit | RaceUnit =>
    'races' in plan
      ? { kind: 'race', request: plan.request, place }
      : { kind: 'run', request: plan.request, ...(id !== undefined && { campaign: id }), place };
  const work = async (): Promise<void> => {
    for (let entry = next(); entry !== undefined && !signal.aborted; entry = next()) {
      const [place, plan] = entry;
      if (isExclusive(plan)) exclusive = plan;
      options.onStart(plan);
      const result = await executor.run(unitOf(plan, place), signal);
      if (exclusive === plan) exclusive = undefined;
      const run = finishedRun(plan, result);
      ended.push(run);
      options.onEnd(run);
    }
  };
  await Promise.all(Array.from({ length: Math.min(executor.capacity, plans.length) }, work));
  const { violations, doubt } = await executor.withdraw();
  for (const [place, plan] of plans.entries()) {
    const late = violations.get(keyOf(unitOf(plan, place)));
    if (late === undefined || 'report' in late) continue;
    const [run, at] = [finishedRun(plan, late), ended.findIndex((one) => one.plan === plan)];
    const earlier = ended[at];
    if (hasViolation(earlier?.result)) continue;
    ended[at === -1 ? ended.length : at] = run;
    options.onEnd(run, earlier);
  }
  if (doubt !== undefined) options.onDoubt?.(doubt);
  return ended;
}

export const isExclusive = (plan: JobPlan): boolean =>
  'races' in plan ? whyOneCopy(plan) !== undefined : outlivesRun(plan.environment);

const finishedRun = (plan: JobPlan, { startedAt, ...result }: RunResult): FinishedRun => ({
  plan,
  startedAt: new Date(startedAt),
  ...result,
});
