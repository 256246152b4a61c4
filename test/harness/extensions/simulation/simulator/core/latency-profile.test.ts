import { expect, test } from 'vitest';
import {
  drawMs,
  latencyProfileOf,
} from '../../../../../../harness/extensions/simulation/simulator/core/latency-profile.ts';

/** Found by seed 14 of the run that catches dedup-at-leader-only: a healed link stayed silent for half a second. */
test('the longest possible delay is shorter than the probe timeout', () => {
  const unluckiest = () => 1 - 2 ** -53;
  for (let seed = 1; seed <= 200; seed++) {
    const { latency } = latencyProfileOf(seed);
    expect(drawMs(latency('n1', 'n2'), unluckiest)).toBeLessThan(300);
  }
});
