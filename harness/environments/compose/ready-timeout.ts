import type { System } from '../../../system-under-test/contract/system.ts';

/** How long a project's nodes have to become ready. */
export const readyTimeoutMs = (system: System): number => 1000 * (system.compose?.readyWithinSeconds ?? 60);
