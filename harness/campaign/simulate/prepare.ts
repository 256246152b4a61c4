import { systems } from '../../../system-under-test/catalogue.ts';
import { systemIn } from '../../../system-under-test/define/system-in.ts';
import { configInUse, ownSystems } from '../../config/in-use.ts';
import { environmentNamed } from '../../environments/catalogue.ts';
import type { RunPlan } from '../../run/plan.ts';

/**
 * Installs the patches of the simulated runtime, unless the system is a reference system. Call it before the config is
 * loaded, because a client library may keep references to Node's functions.
 */
export async function patchNodeFor(system: string | undefined): Promise<void> {
  if (system !== undefined && Object.hasOwn(systems, system)) return;
  (await import('../../environments/simulated/runtime/patches.ts')).installPatches();
}

/** Fills the cache, so that threads do not all download the same package. @throws EnvironmentError */
export async function fetchPackages(plan: RunPlan, notify: (line: string) => void, signal: AbortSignal): Promise<void> {
  await environmentNamed(plan.environment).prepare?.(plan, notify, signal);
}

/** True for a system that was passed as an object, which other threads and processes cannot load. */
export function isInline(name: string): boolean {
  const own = ownSystems().find((system) => system.name === name);
  return own !== undefined && !configInUse().systems?.map(systemIn).includes(own);
}
