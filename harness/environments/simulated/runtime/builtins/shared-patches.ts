import { patchCrypto } from './crypto.ts';
import { patchPerformanceTimeline } from './performance.ts';
import { patchRandomness } from './randomness.ts';
import { refuseApis } from './refused-apis.ts';
import { patchRegistrations } from './registrations.ts';
import { patchStandardStreams } from './standard-streams.ts';
import { patchSubtleCrypto } from './subtle-crypto.ts';
import { patchZlib } from './zlib.ts';

export function patchBuiltins(): void {
  patchStandardStreams();
  patchRandomness();
  patchCrypto();
  patchSubtleCrypto();
  patchZlib();
  patchPerformanceTimeline();
  patchRegistrations();
  refuseApis();
}
