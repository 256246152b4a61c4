import type { SimulatedProcess } from '../simulated-process.ts';
import { ChannelEnd, pack } from './message-port.ts';

const createChannels = (): Set<BroadcastChannel> => new Set();

/** Reaches the channels of the same name in all threads of one process. */
export class BroadcastChannel extends EventTarget {
  readonly name: string;
  readonly end: ChannelEnd;
  onmessage: ((event: Event) => void) | null = null;
  onmessageerror: ((event: Event) => void) | null = null;
  readonly #owner: SimulatedProcess;
  readonly #channels: Set<BroadcastChannel>;

  constructor(owner: SimulatedProcess, name: unknown) {
    super();
    this.name = `${name}`;
    this.#owner = owner;
    this.#channels = owner.mainThread.local(createChannels).add(this);
    this.end = new ChannelEnd().adopt(owner);
    this.end.port.on('message', (data) => this.dispatchEvent(new MessageEvent('message', { data })));
    this.addEventListener('message', (event) => this.onmessage?.(event));
  }

  postMessage(value: unknown): void {
    const owner = this.#owner;
    if (this.end.isClosed) throw new DOMException('BroadcastChannel is closed.', 'InvalidStateError');
    const { data } = pack(owner, value);
    for (const other of this.#channels)
      if (owner.isAlive && other !== this && other.name === this.name) other.end.push(owner, pack(owner, data));
  }

  close(): void {
    this.#channels.delete(this);
    this.end.close();
  }

  ref(): this {
    this.end.setReferenced(true);
    return this;
  }

  unref(): this {
    this.end.setReferenced(false);
    return this;
  }
}
