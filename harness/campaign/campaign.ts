import { outlivesRun } from '../environments/catalogue.ts';
import type { RunPlan } from '../run/plan.ts';
import type { Executor, RunResult } from './work/unit.ts';

export interface CampaignOptions {
  readonly executor: Pick<Executor, 'capacity' | 'run'>;
  /** See `RunRecord.campaign`. */
  readonly id?: string;
  readonly signal: AbortSignal;
  readonly onStart: (plan: RunPlan) => void;
  readonly onEnd: (ended: FinishedRun) => void;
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
  const work = async (): Promise<void> => {
    for (let entry = next(); entry !== undefined && !signal.aborted; entry = next()) {
      const [place, plan] = entry;
      if (outlivesRun(plan.environment)) exclusive = plan;
      options.onStart(plan);
      const unit = { kind: 'run', request: plan.request, ...(id !== undefined && { campaign: id }), place } as const;
      const { startedAt, ...result } = await executor.run(unit, signal);
      if (exclusive === plan) exclusive = undefined;
      const run = { plan, startedAt: new Date(startedAt), ...result };
      ended.push(run);
      options.onEnd(run);
    }
  };
  await Promise.all(Array.from({ length: Math.min(executor.capacity, plans.length) }, work));
  return ended;
}
