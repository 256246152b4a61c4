import type { Anomaly } from '../../checker/anomaly.ts';
import type { Execution } from '../execution/execution.ts';
import type { Executed } from '../search/order-runner.ts';
import { JobLane } from './job-lane.ts';
import { earlySteps } from './work-log.ts';

/** Names a wrong outcome by what its jobs and webhooks did. `usual` has the serial executions without a fault. */
export function anomalyOfWork({ execution, order }: Executed, usual: readonly Executed[]): Anomaly | undefined {
  const { work, faulted } = execution;
  if (faulted === undefined) {
    const early = work.lanes.find((lane) => earlySteps(execution, lane).length > 0);
    return early && (early instanceof JobLane ? 'early job' : 'early webhook');
  }
  const lane = execution.laneOf(faulted)!;
  if (lane.origin !== undefined)
    return lane.attempts > 1
      ? hasRepeatedWrite(execution)
        ? 'duplicate effect'
        : undefined
      : lane instanceof JobLane
        ? 'lost job'
        : undefined;
  const expected = usual.find((one) => `${one.order.requests}` === `${order.requests}`)?.execution;
  const writesOf = (one: Execution): number =>
    one.steps.filter(({ request, kind, queue }) => request === faulted && kind === 'write' && queue === undefined)
      .length;
  return expected && work.jobs.length < expected.work.jobs.length && writesOf(execution) === writesOf(expected)
    ? 'lost job'
    : undefined;
}

function hasRepeatedWrite({ steps, faulted }: Execution): boolean {
  const writes = steps.filter(({ kind, request }) => kind === 'write' && request === faulted);
  return writes.some((one) => writes.some((other) => other.shape === one.shape && other.attempt !== one.attempt));
}
