import type { MinCounts } from '../../store/run-record.ts';
import type { RunPlan } from '../plan.ts';
import { minOkDuringFault, minOkOverall } from './coverage.ts';

/** The share of its planned operations that each kind must complete. Workloads choose some kinds far less often. */
const minShare = 0.05;

/**
 * Maelstrom's default rate is 5 operations a second, so the counts that a pass needs shrink with the rate and the
 * duration. Undefined if the default counts apply.
 */
export function minCountsOf({ system, workload, rate, timeLimitMs }: RunPlan): MinCounts | undefined {
  // A request may be refused for good reasons, such as a show that is sold out.
  if (workload.object === 'request') return { ok: 1, duringFault: minOkDuringFault };
  if (system.stdio === undefined) return undefined;
  const perKind = (rate * timeLimitMs) / 1000 / workload.operations.length;
  const within = (count: number, max: number): number => Math.max(1, Math.min(max, Math.floor(count)));
  return { ok: within(minShare * perKind, minOkOverall), duringFault: within(rate / 10, minOkDuringFault) };
}
