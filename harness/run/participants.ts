/** Chooses the driver and the observers of a run. */
import { extensions } from '../extensions/index.ts';
import type { Schedule } from '../store/schedule/schedule.ts';
import { UsageError } from '../support/errors.ts';
import type { Driver } from './driver.ts';
import { generatedDriver } from './drivers/generated.ts';
import { replayDriver } from './drivers/replay.ts';
import type { Observer } from './observer.ts';
import type { RunPlan } from './plan.ts';

/** Like `observersFor`, it may load modules, so call it before a simulation starts. @throws UsageError */
export async function driverFor(plan: RunPlan, schedule: Schedule | undefined): Promise<Driver> {
  for (const extension of extensions) {
    const driver = extension.driver?.(plan);
    if (driver !== undefined) return await driver;
  }
  if (plan.request.at !== undefined) throw new UsageError('--at: this build of faultline has no extension for it');
  return schedule === undefined ? generatedDriver() : replayDriver(schedule);
}

export const observersFor = async (plan: RunPlan): Promise<Observer[]> =>
  (await Promise.all(extensions.map((extension) => extension.observers?.(plan) ?? []))).flat();
