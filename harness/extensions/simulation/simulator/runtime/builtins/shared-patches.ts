import { patchThreads } from '../threads/patch-threads.ts';
import { patchContexts } from './contexts.ts';
import { patchCrypto } from './crypto.ts';
import { patchPerformanceTimeline } from './performance.ts';
import { patchRandomness } from './randomness.ts';
import { refuseApis } from './refused-apis.ts';
import { patchRegistrations } from './registrations.ts';
import { protectSharedObjects } from './shared-objects.ts';
import { patchStandardStreams } from './standard-streams.ts';
import { patchSubtleCrypto } from './subtle-crypto.ts';
import { refuseUnknownGlobals } from './unknown-apis.ts';
import { patchWebGlobals } from './web-globals.ts';
import { patchZlib } from './zlib.ts';

export function patchBuiltins(): void {
  patchStandardStreams();
  patchRandomness();
  patchCrypto();
  patchSubtleCrypto();
  patchZlib();
  patchPerformanceTimeline();
  patchRegistrations();
  refuseUnknownGlobals();
  patchContexts();
  patchWebGlobals();
  protectSharedObjects();
  patchThreads();
  refuseApis();
}
