import { outlivesRun } from '../environments/catalogue.ts';
import type { RunPlan } from '../run/plan.ts';
import { type Executor, keyOf, type RunResult, type RunUnit } from './work/unit.ts';

export interface CampaignOptions {
  readonly executor: Pick<Executor, 'capacity' | 'run' | 'withdraw'>;
  /** See `RunRecord.campaign`. */
  readonly id?: string;
  readonly signal: AbortSignal;
  readonly onStart: (plan: RunPlan) => void;
  /** Called again for a plan, with the run that it `replaces`, if an earlier attempt turns out to be a violation. */
  readonly onEnd: (ended: FinishedRun, replaces?: FinishedRun) => void;
  /** See `Leftovers.doubt`. */
  readonly onDoubt?: (why: string) => void;
}

export interface FinishedRun extends Omit<RunResult, 'startedAt'> {
  readonly plan: RunPlan;
  readonly startedAt: Date;
}

/**
 * Executes the plans in order, as many at a time as the executor takes.
 *
 * Runs on the user's own clusters execute one at a time, even for different systems: two names may refer to one host,
 * and copies of a Compose project share its fixed ports and named volumes.
 */
export async function runCampaign(plans: readonly RunPlan[], options: CampaignOptions): Promise<FinishedRun[]> {
  const { executor, id, signal } = options;
  const ended: FinishedRun[] = [];
  const waiting = [...plans.entries()];
  let exclusive: RunPlan | undefined;
  // A loop that finds only blocked runs ends. The loop that blocks them executes them.
  const next = (): [number, RunPlan] | undefined => {
    const at = waiting.findIndex(([, { environment }]) => exclusive === undefined || !outlivesRun(environment));
    return at === -1 ? undefined : waiting.splice(at, 1)[0];
  };
  const unitOf = ({ request }: RunPlan, place: number): RunUnit => ({
    kind: 'run',
    request,
    ...(id !== undefined && { campaign: id }),
    place,
  });
  const work = async (): Promise<void> => {
    for (let entry = next(); entry !== undefined && !signal.aborted; entry = next()) {
      const [place, plan] = entry;
      if (outlivesRun(plan.environment)) exclusive = plan;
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
    if (earlier?.result.kind === 'summary' && earlier.result.summary.verdict === 'violation') continue;
    ended[at === -1 ? ended.length : at] = run;
    options.onEnd(run, earlier);
  }
  if (doubt !== undefined) options.onDoubt?.(doubt);
  return ended;
}

const finishedRun = (plan: RunPlan, { startedAt, ...result }: RunResult): FinishedRun => ({
  plan,
  startedAt: new Date(startedAt),
  ...result,
});
