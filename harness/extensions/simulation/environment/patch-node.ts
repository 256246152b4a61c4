import { isReference } from '../../../../system-under-test/load-one.ts';

/**
 * Installs the patches of the simulated runtime, unless the system is a reference system. Call it before the config is
 * loaded, because a client library may keep references to Node's functions.
 */
export async function patchNodeFor(system: string | undefined): Promise<void> {
  if (system !== undefined && isReference(system)) return;
  (await import('../simulator/runtime/patches.ts')).installPatches();
}
