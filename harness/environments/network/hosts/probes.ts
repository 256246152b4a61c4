/** Measures links with frames that enter the hub like a sender's, and leave it just before the receiver. */
import { setTimeout as wait } from 'node:timers/promises';
import type { ProbeResult } from '../link-probe.ts';
import { emptyFrame, ethernetBytes } from './frames.ts';
import { mtu, probeType } from './layout.ts';
import type { HostPair } from './scripts.ts';

/** The id of the probe, the number of the frame, and whether it stands for a datagram. */
const offsets = { id: ethernetBytes, number: ethernetBytes + 4, isDatagram: ethernetBytes + 8 };
const minPayloadBytes = 64;
/** For a frame that no fault delays. */
const slackMs = 50;

export const isDatagramProbe = (frame: Buffer): boolean => frame[offsets.isDatagram] === 1;

export class Probes {
  readonly #inject: (to: number, frame: Buffer) => void;
  readonly #listeners = new Map<number, (number: number) => void>();
  #lastId = 0;

  constructor(inject: (to: number, frame: Buffer) => void) {
    this.#inject = inject;
  }

  /** Resolves once all bytes have arrived. Like a connection, it does not lose them to a lossy link. */
  async send(link: HostPair, bytes: number, timeoutMs: number): Promise<ProbeResult> {
    const startMs = performance.now();
    const frames = Math.ceil(Math.max(1, bytes) / mtu);
    const arrived = await this.#exchange(link, {
      frames,
      bytes: Math.ceil(bytes / frames),
      timeoutMs,
      isDatagram: false,
    });
    return arrived.length === frames
      ? { kind: 'answered', roundTripMs: performance.now() - startMs }
      : { kind: 'silent', how: `no probe arrived within ${Math.round(timeoutMs)} ms` };
  }

  /** See `LinkQualities.volley`. */
  volley(link: HostPair, frames: number, maxLatenessMs: number): Promise<number[]> {
    return this.#exchange(link, { frames, bytes: 0, timeoutMs: maxLatenessMs + slackMs, isDatagram: true });
  }

  onArrival(frame: Buffer): void {
    if (frame.length > offsets.isDatagram)
      this.#listeners.get(frame.readUInt32BE(offsets.id))?.(frame.readUInt32BE(offsets.number));
  }

  async #exchange(
    [from, to]: HostPair,
    { frames, bytes, timeoutMs, isDatagram }: { frames: number; bytes: number; timeoutMs: number; isDatagram: boolean },
  ): Promise<number[]> {
    const id = ++this.#lastId;
    const arrived: number[] = [];
    const complete = new AbortController();
    this.#listeners.set(id, (number) => {
      // A datagram may arrive again.
      if (arrived.push(number) === frames && !isDatagram) complete.abort();
    });
    for (let number = 1; number <= frames; number++) {
      const frame = emptyFrame(from, to, probeType, Math.max(minPayloadBytes, bytes));
      frame.writeUInt32BE(id, offsets.id);
      frame.writeUInt32BE(number, offsets.number);
      frame.writeUInt8(Number(isDatagram), offsets.isDatagram);
      this.#inject(to, frame);
    }
    await wait(timeoutMs, undefined, { signal: complete.signal }).catch(() => undefined);
    // In a busy process, a frame may already be in the socket when the timer fires.
    if (!complete.signal.aborted) await new Promise(setImmediate);
    this.#listeners.delete(id);
    return arrived;
  }
}
