import { PauseGate } from '../../../../harness/extensions/simulation/environment/pause-gate.ts';
import { DiskContents } from '../../../../harness/extensions/simulation/simulator/core/disk-contents.ts';
import { SimulatedDisk } from '../../../../harness/extensions/simulation/simulator/core/simulated-disk.ts';
import { EventQueue, ScheduledEvent } from '../../../../harness/support/event-queue.ts';
import type { World } from '../../../../system-under-test/contract/world.ts';
import { AdjustableClock, type HostClock } from '../../../../system-under-test/kit/world/clock.ts';
import { seededRandom } from '../../../../system-under-test/kit/world/random.ts';

const latencyMs = 1;
const syncMs = 1;

/**
 * A world in which the test controls every message, and each message and sync takes a millisecond. It reuses the
 * simulated environment's disks, but not its randomized network.
 */
export class Universe {
  nowMs = 0;
  /** Selects the messages to block. */
  cut: (from: string, to: string) => boolean = () => false;
  /** How many times a message is delivered. */
  copies: (from: string, to: string, message: unknown) => number = () => 1;
  readonly #seed: string;
  readonly #queue = new EventQueue();
  #order = 0;
  readonly #handlers = new Map<string, (from: string, message: unknown) => void>();
  readonly #disks = new Map<string, DiskContents>();
  /** For the latest incarnation of each node. */
  readonly #gates = new Map<string, PauseGate>();

  /** `seed` seeds the nodes' random generators. */
  constructor(seed = 'simulated') {
    this.#seed = seed;
  }

  /** Starts a new incarnation of this node. The previous one, if any, crashes. */
  boot(id: string): World & { readonly clock: AdjustableClock } {
    this.crash(id);
    const gate = new PauseGate();
    this.#gates.set(id, gate);
    const contents = this.#disks.get(id) ?? new DiskContents();
    this.#disks.set(id, contents);
    const after = (delayMs: number, run: () => void): ScheduledEvent => this.#after(delayMs, () => gate.pass(run));
    const host: HostClock = {
      monotonicMs: () => this.nowMs,
      wallMs: () => 1_700_000_000_000 + this.nowMs,
      after(delayMs, run) {
        const due = after(delayMs, run);
        return () => due.cancel();
      },
    };
    return {
      clock: new AdjustableClock(host),
      random: seededRandom(`${this.#seed}/${id}/${this.#order}`),
      disk: new SimulatedDisk(contents, { after, syncMs: () => syncMs, nowMs: () => this.nowMs }),
      network: {
        send: (to, message) => gate.pass(() => this.redeliver(id, to, message)),
        receive: (handler) => this.#handlers.set(id, handler),
      },
    };
  }

  /** Crashes the node, which loses its unsynced data. */
  crash(id: string): void {
    this.#gates.get(id)?.close();
    this.#handlers.delete(id);
  }

  /** Crashes the node and wipes its disk. */
  wipe(id: string): void {
    this.crash(id);
    this.#disks.delete(id);
  }

  /** Lets virtual time pass. */
  async pass(ms: number): Promise<void> {
    const endMs = this.nowMs + ms;
    for (;;) {
      await new Promise(setImmediate); // all promises that can settle now have done so
      const next = this.#queue.take();
      if (next === undefined || next.atNs > endMs) {
        if (next !== undefined) this.#queue.push(next);
        break;
      }
      this.nowMs = Math.max(this.nowMs, next.atNs);
      next.run!();
    }
    this.nowMs = Math.max(this.nowMs, endMs);
  }

  /** Delivers a message, which may be a copy of an old one. */
  redeliver(from: string, to: string, message: unknown): void {
    if (this.cut(from, to)) return;
    const text = JSON.stringify(message);
    for (let copy = 0; copy < this.copies(from, to, message); copy++) {
      this.#after(latencyMs * (1 + 5 * copy), () => this.#handlers.get(to)?.(from, JSON.parse(text)));
    }
  }

  /** The queue takes any unit: here it is milliseconds. */
  #after(delayMs: number, run: () => void): ScheduledEvent {
    const due = new ScheduledEvent(this.nowMs + delayMs, this.#order++, run);
    this.#queue.push(due);
    return due;
  }
}
