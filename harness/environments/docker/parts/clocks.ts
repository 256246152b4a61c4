/** The engine's clock, and the clock faults of nodes that are not traced. For the others, see `ContainerTracers`. */
import type { Clocks, NodeName } from '../../../../nemesis/cluster.ts';
import type { System } from '../../../../system-under-test/contract/system.ts';
import type { NodeControl } from '../../control/node-control.ts';
import type { ClockCalls } from '../host.ts';

const maxSamples = 30;
const precisionMs = 5;

/** Docker Desktop and similar engines run in a VM with its own clock. */
export class EngineClock {
  /** How far the engine's clock is ahead of the local one. */
  #offsetMs = 0;

  readonly wallMs = (): number => Date.now() + this.#offsetMs;

  /**
   * Each round trip bounds the offset from both sides. An error in the estimate would make a correct clock look skewed
   * for the whole run, so a busy host is sampled longer, and an offset counts only if the bounds exclude zero.
   */
  async measure(host: Pick<ClockCalls, 'wallMs'>): Promise<void> {
    let minMs = Number.NEGATIVE_INFINITY;
    let maxMs = Number.POSITIVE_INFINITY;
    for (let sample = 0; sample < maxSamples && maxMs - minMs > precisionMs; sample++) {
      const sentAtMs = Date.now();
      const remoteMs = await host.wallMs();
      minMs = Math.max(minMs, remoteMs - Date.now());
      maxMs = Math.min(maxMs, remoteMs - sentAtMs);
    }
    this.#offsetMs = minMs <= 0 && maxMs >= 0 ? 0 : (minMs + maxMs) / 2;
  }
}

/** libfaketime controls the wall clock. Nodes with test hooks can also skew their monotonic clock. */
export function fakedClocks(
  system: Pick<System, 'clocks'>,
  hostOf: (node: NodeName) => ClockCalls,
  { clocks: hooks, readClock }: Pick<NodeControl, 'clocks' | 'readClock'>,
): Clocks | undefined {
  if (hooks === undefined && system.clocks === undefined) return undefined;
  return {
    read: readClock,
    jump: (node, byMs) => hostOf(node).jumpClock(byMs),
    setRate: hooks?.setRate ?? ((node, rate) => hostOf(node).setClockRate(rate)),
    reset: async (node) => {
      await Promise.all([hooks?.reset(node), hostOf(node).resetClock()]);
    },
  };
}
