import { systems } from '../../../../system-under-test/catalogue.ts';
import { environmentNamed } from '../../../environments/catalogue.ts';
import type { RunPlan } from '../../../run/plan.ts';

/**
 * Installs the patches of the simulated runtime, unless the system is a reference system. Call it before the config is
 * loaded, because a client library may keep references to Node's functions.
 */
export async function patchNodeFor(system: string | undefined): Promise<void> {
  if (system !== undefined && Object.hasOwn(systems, system)) return;
  (await import('../simulator/runtime/patches.ts')).installPatches();
}

/** Fills the cache, so that threads do not all download the same package. @throws EnvironmentError */
export async function fetchPackages(plan: RunPlan, notify: (line: string) => void, signal: AbortSignal): Promise<void> {
  await environmentNamed(plan.environment).prepare?.(plan, notify, signal);
}
