import fc from 'fast-check';
import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { EngineClock } from '../../../../harness/environments/docker/parts/clocks.ts';

beforeEach(() => void vi.useFakeTimers({ toFake: ['Date', 'performance'] }));
afterEach(() => void vi.useRealTimers());

/** The times of a request and of its response. */
const slowTrips = fc.array(fc.tuple(fc.nat(300), fc.nat(300)), { minLength: 1, maxLength: 20 });

/** The trips repeat. */
async function measuredOffset(aheadMs: number, trips: readonly (readonly [number, number])[]): Promise<number> {
  const clock = new EngineClock();
  let calls = 0;
  await clock.measure({
    async wallMs() {
      const [requestMs, responseMs] = trips[calls++ % trips.length]!;
      vi.advanceTimersByTime(requestMs);
      const remoteMs = Date.now() + aheadMs;
      vi.advanceTimersByTime(responseMs);
      return remoteMs;
    },
  });
  return clock.wallMs() - Date.now();
}

test("an engine that shares the host's clock has no offset, however slow and uneven its round trips are", () =>
  fc.assert(
    fc.asyncProperty(slowTrips, async (trips) => {
      expect(await measuredOffset(0, trips)).toBe(0);
    }),
  ));

test('the offset of another clock is found once a round trip is quick', () =>
  fc.assert(
    fc.asyncProperty(fc.integer({ min: -5000, max: 5000 }), slowTrips, async (aheadMs, trips) => {
      expect(Math.abs((await measuredOffset(aheadMs, [...trips, [1, 1]])) - aheadMs)).toBeLessThanOrEqual(5);
    }),
  ));
