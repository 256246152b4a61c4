import { pausesClients } from '../../config/fault-settings.ts';
import { hasVirtualTime } from '../../environments/catalogue.ts';
import type { Schedule } from '../../store/schedule/schedule.ts';
import type { RunPlan } from '../plan.ts';

/** Each takes about a second of CPU time to start. The first clients are the busiest. */
const maxProcesses = 6;

/** How many of the first clients run in processes of their own. A built-in workload needs those only for pauses. */
export function clientProcessesOf(plan: RunPlan, schedule: Schedule | undefined): number {
  const { workload, concurrency, environment, nemesis } = plan;
  if (workload.clients !== 'processes') return 0;
  if (workload.isOwn || hasVirtualTime(environment)) return concurrency;
  if (schedule === undefined) return pausesClients(nemesis) ? Math.min(concurrency, maxProcesses) : 0;
  const paused = schedule.actions.flatMap((action) =>
    action.kind === 'pause-client' ? Number(action.client.slice(1)) : [],
  );
  return Math.min(
    concurrency,
    paused.reduce((last, client) => Math.max(last, client), 0),
  );
}
