/** What simulation adds to the exports of the package. */
import type { SimulateOptions, SimulateResult } from './api/simulate.ts';

export type { SimulateOptions, SimulateResult };

/**
 * Tests a system on virtual time with many seeds, like `faultline simulate`, and shrinks the first failure. The system
 * is a reference system, or one whose nodes start with `node SCRIPT`. The first seed and every failing one run twice, to
 * check that they are deterministic.
 *
 * @throws Error if the options are invalid, the system cannot be simulated, or an infrastructure error occurs
 *
 * @example
 * import 'faultline/vitest';
 * import { simulate } from 'faultline';
 * import { expect, test } from 'vitest';
 *
 * test('registers survive partitions and crashes', { timeout: 120_000 }, async () => {
 *   const nemesis = ['partition', 'kill'];
 *   expect(await simulate({ system: 'raft-kv', workload: 'register', nemesis, seeds: 20 })).toPass();
 * });
 */
export const simulate = async (options: SimulateOptions): Promise<SimulateResult> =>
  (await import('./api/simulate.ts')).simulate(options, () => import('../../api/index.ts'));
