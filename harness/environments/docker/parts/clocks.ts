/** The engine's clock, and the clock faults of nodes that are not traced. For the others, see `ContainerTracers`. */
import type { Clocks, NodeName } from '../../../../nemesis/cluster.ts';
import type { System } from '../../../../system-under-test/contract/system.ts';
import type { NodeControl } from '../../control/node-control.ts';
import type { ClockCalls } from '../host.ts';

/** Docker Desktop and similar engines run in a VM with its own clock. */
export class EngineClock {
  /** How far the engine's clock is ahead of the local one. */
  #offsetMs = 0;

  readonly wallMs = (): number => Date.now() + this.#offsetMs;

  /** Estimates the offset from the sample with the shortest round trip. */
  async measure(host: Pick<ClockCalls, 'wallMs'>): Promise<void> {
    let best = { ahead: 0, tookMs: Number.POSITIVE_INFINITY };
    for (let sample = 0; sample < 5; sample++) {
      const sentAtMs = Date.now();
      const startMs = performance.now();
      const remoteMs = await host.wallMs();
      const tookMs = performance.now() - startMs;
      if (tookMs < best.tookMs) best = { ahead: remoteMs - sentAtMs - tookMs / 2, tookMs };
    }
    this.#offsetMs = best.ahead;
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
