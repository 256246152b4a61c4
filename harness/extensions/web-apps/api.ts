/** What this extension adds to the exports of the `faultline` package. */
import type { RaceOptions, RaceResult } from './race/library-call.ts';

/**
 * Explores the `races` of an application, like `faultline race`: forces the orders of their statements, and compares each
 * outcome with those of the serial orders.
 *
 * @throws Error if the options are invalid or the system does not start
 *
 * @example
 * import 'faultline/vitest';
 * import { race } from 'faultline';
 * import { expect, test } from 'vitest';
 *
 * test('a seat is sold once', { timeout: 120_000 }, async () => {
 *   expect(await race({ system: 'tickets.yaml', races: 'same-seat' })).toPass();
 * });
 */
export const race = async (options: RaceOptions): Promise<RaceResult> =>
  (await import('./race/library-call.ts')).race(options, () => import('../../api/index.ts'));
export type { RaceOptions, RaceResult };
