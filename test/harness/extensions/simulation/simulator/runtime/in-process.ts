import { Simulation } from '../../../../../../harness/extensions/simulation/simulator/core/simulation.ts';
import { retryStalled } from '../../../../../../harness/extensions/simulation/simulator/core/stalled.ts';
import { Runtime } from '../../../../../../harness/extensions/simulation/simulator/runtime/runtime.ts';
import type { SimulatedProcess } from '../../../../../../harness/extensions/simulation/simulator/runtime/simulated-process.ts';

export interface Scene {
  readonly simulation: Simulation;
  readonly runtime: Runtime;
  readonly seed: number;
  /** Waits on virtual time. */
  sleep(ms: number): Promise<void>;
  /** Runs `work` in a process, and passes its result back. */
  within<T>(process: SimulatedProcess, work: () => T | Promise<T>): Promise<T>;
}

/** Runs `script` on virtual time, in the clients' process. */
export const simulated: typeof simulatedOnce = (script, options) => retryStalled(() => simulatedOnce(script, options));

export function simulatedOnce<T>(
  script: (scene: Scene) => Promise<T>,
  { seed = 1, callbackTimeoutMs }: { seed?: number; callbackTimeoutMs?: number } = {},
): Promise<T> {
  const simulation = new Simulation();
  const runtime = new Runtime({ simulation, seed, callbackTimeoutMs });
  const sleep = (ms: number) => new Promise<void>((resolve) => simulation.after(ms, resolve));
  const within: Scene['within'] = (process, work) =>
    new Promise((resolve, reject) =>
      process.loop.io(() => {
        (async () => work())().then(
          (result) => simulation.after(0, () => resolve(result)),
          (error) => simulation.after(0, () => reject(error)),
        );
      }),
    );
  return simulation.drive(sleep(0).then(() => script({ simulation, runtime, seed, sleep, within })));
}
