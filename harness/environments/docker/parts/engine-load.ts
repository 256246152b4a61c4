import { setTimeout as wait } from 'node:timers/promises';
import type { SetupCalls } from '../host.ts';

const intervalMs = 500;

/** The load of an engine in a virtual machine, which can be overloaded while this machine is mostly idle. */
export class EngineLoad {
  /** The share of the CPU time that was used in the last interval. */
  share: number | undefined;

  /** Resolves when the host has exited. */
  async follow(host: Pick<SetupCalls, 'cpuTimes'>): Promise<void> {
    const read = () => host.cpuTimes().catch(() => undefined);
    for (let before = await read(); before !== undefined; ) {
      await wait(intervalMs, undefined, { ref: false });
      const after = await read();
      if (after === undefined) return;
      const busyMs = after.busyMs - before.busyMs;
      this.share = busyMs / Math.max(1, busyMs + after.idleMs - before.idleMs);
      before = after;
    }
  }
}
