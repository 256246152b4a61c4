import { syncBuiltinESMExports } from 'node:module';
import { patchBuiltins } from './builtins/shared-patches.ts';
import { patchClocks } from './clocks.ts';
import { patchHostFileRequests } from './fs/host-requests.ts';
import { patchGlobals } from './globals.ts';
import { patchAllocations } from './memory-limit.ts';
import { patchNetwork } from './net/patch-network.ts';
import { patchTimers } from './timers.ts';
import { patchMicrotasks } from './uncaught.ts';

let isInstalled = false;

/** Patches Node's globals and built-in modules in this thread, once. They behave as before outside a simulation. */
export function installPatches(): void {
  if (isInstalled) return;
  isInstalled = true;
  patchGlobals();
  patchMicrotasks();
  patchTimers();
  patchClocks();
  patchBuiltins();
  patchAllocations();
  patchNetwork();
  patchHostFileRequests();
  syncBuiltinESMExports();
}
