/**
 * A run with `--speed`. Only the nodes are on fast clocks: the harness, the history and the schedule stay on real time,
 * in which the system appears to have shorter timeouts, leases and bounds.
 */
import type { System } from '../../../system-under-test/contract/system.ts';
import type { RunPlan, RunRequest } from '../../config/request.ts';
import { environmentNamed } from '../../environments/catalogue.ts';
import type { Guarantees } from '../../store/observations.ts';
import { UsageError } from '../../support/errors.ts';
import { exclusionOf } from '../../workloads/exclusions.ts';
import { obstacleToFastClocks } from '../../workloads/fault-obstacles.ts';

/** Many waits have a resolution of one real millisecond. */
export const maxSpeed = 100;

/** @throws UsageError */
export function requireSpeed({ speed = 1, environment, at }: RunRequest, system: System): void {
  if (!Number.isInteger(speed) || speed < 1 || speed > maxSpeed)
    throw new UsageError(`--speed: expected a whole number from 1 to ${maxSpeed}, found ${speed}`);
  if (speed === 1) return;
  const obstacle =
    at === undefined ? obstacleToFastClocks(system, environmentNamed(environment).nodes) : 'the run has a crash point';
  if (obstacle !== undefined) throw new UsageError(`--speed: expected 1, because ${obstacle}`);
}

/** The system with its declared bounds in real time. */
export function atSpeed(system: System, speed = 1): System {
  if (speed === 1) return system;
  const { health, guarantees } = system;
  const watch = guarantees?.watch;
  const withinMs = health.progress?.withinMs;
  const progress = withinMs && {
    ...health.progress,
    withinMs: (options: RunPlan['options']) => Math.ceil(withinMs(options) / speed),
  };
  return {
    ...system,
    speed,
    health: { ...health, ...(progress && { progress }) },
    ...(watch?.withinMs !== undefined && {
      guarantees: { ...guarantees, watch: { ...watch, withinMs: Math.ceil(watch.withinMs / speed) } },
    }),
  };
}

/**
 * A history depends on time if its checks have leases or deadlines, if the system is safe only without delays, or if its
 * nodes or clients may use the real time.
 */
export function timeDependentFindings(
  { system, workload, options }: RunPlan,
  usedRealTime: boolean,
): Guarantees['timeDependent'] {
  if (system.speed === undefined) return undefined;
  const hasDeadlines =
    workload.leaseMs !== undefined || workload.object === 'feed' || workload.operations.includes('dequeue');
  const assumesTiming = exclusionOf({ kind: 'fast-clocks' }, { system, workload, options }) !== undefined;
  return hasDeadlines || assumesTiming || usedRealTime || system.clientClock?.isRead !== undefined
    ? 'nodes and history'
    : 'nodes';
}
