/** Message ports on virtual time. They inherit their events from Node's `MessagePort`, but have no native handle. */
import { types } from 'node:util';
import { MessagePort } from 'node:worker_threads';
import { symbolOf } from '../net/bindings.ts';
import type { SimulatedProcess } from '../simulated-process.ts';
import { trackSharedMemory } from './shared-memory.ts';

export interface Message {
  readonly data: unknown;
  /** The ends of the ports that were transferred with it. */
  readonly ends: readonly ChannelEnd[];
}

export type Transfer = Iterable<unknown> | { readonly transfer?: Iterable<unknown> } | null | undefined;

const NodeEventTarget = Object.getPrototypeOf(MessagePort) as typeof EventTarget;
const dispatch = Symbol.for('nodejs.internal.kHybridDispatch');
const receivedPorts = Symbol('received ports');
const createEvent = symbolOf(EventTarget.prototype, 'kCreateEvent');
const realClone = structuredClone;
/** A port that was transferred has none. */
const ends = new WeakMap<object, ChannelEnd>();
/** The transfer list of the message that is being cloned. */
let transferring: readonly unknown[] | undefined;

export const endOf = (port: unknown): ChannelEnd | undefined => ends.get(port as object);
export const isSimulatedPort = (value: unknown): value is MessagePort =>
  Object.prototype.isPrototypeOf.call(portPrototype, value as object);
const cloneError = (message: string): Error => new DOMException(message, 'DataCloneError');

function openEndsOf(owner: SimulatedProcess): Set<ChannelEnd> {
  const open = new Set<ChannelEnd>();
  owner.onExit(() => {
    for (const end of open) end.close();
  });
  return open;
}

/** One end of a channel. A transfer gives it a new port and a new owner, and keeps its unread messages. */
export class ChannelEnd {
  port = createPort({}, this);
  peer: ChannelEnd | undefined;
  isReferenced = false;
  isClosed = false;
  /** Undefined during a transfer. */
  #owner: SimulatedProcess | undefined;
  #inContext: ((callback: () => void) => void) | undefined;
  readonly #unread: (Message | 'close')[] = [];
  #isStarted = false;

  static pair(first: SimulatedProcess, second: SimulatedProcess): [ChannelEnd, ChannelEnd] {
    const one = new ChannelEnd().adopt(first);
    const other = new ChannelEnd().adopt(second);
    one.peer = other;
    other.peer = one;
    return [one, other];
  }

  adopt(owner: SimulatedProcess): this {
    this.#owner = owner;
    this.#inContext = owner.captureContext();
    owner.local(openEndsOf).add(this);
    this.setStarted(false);
    return this;
  }

  /** Closes the present port, and turns `clone` into the next. */
  transferTo(clone: object): this {
    this.#release();
    ends.delete(this.port);
    this.port = createPort(clone, this);
    return this;
  }

  post(value: unknown, transfer: Transfer): void {
    const owner = this.#owner;
    if (!owner?.isAlive) return;
    const message = pack(owner, value, transfer);
    this.peer?.push(owner, message);
  }

  push(sender: SimulatedProcess, message: Message | 'close'): void {
    if (this.isClosed) return;
    this.#unread.push(message);
    this.#schedule(sender);
  }

  take(): Message | undefined {
    const [message] = this.#unread;
    if (message === undefined || message === 'close' || this.#owner === undefined) return undefined;
    this.#unread.shift();
    unpack(this.#owner, message);
    return message;
  }

  setStarted(isStarted: boolean): void {
    this.#isStarted = isStarted;
    for (const _ of this.#unread) this.#schedule(this.#owner);
  }

  setReferenced(isReferenced: boolean): void {
    if (this.#owner === undefined || isReferenced === this.isReferenced) return;
    this.isReferenced = isReferenced;
    if (isReferenced) this.#owner.loop.ref();
    else this.#owner.loop.unref();
  }

  close(): void {
    const owner = this.#owner;
    if (owner === undefined) return;
    this.isClosed = true;
    this.peer?.push(owner, 'close');
    this.#release();
  }

  #release(): void {
    const { port } = this;
    this.setReferenced(false);
    this.#owner?.local(openEndsOf).delete(this);
    this.#owner?.loop.closing(() => (port as unknown as EventTarget).dispatchEvent(new Event('close')));
    this.#owner = undefined;
  }

  #schedule(sender: SimulatedProcess | undefined): void {
    const owner = this.#owner;
    if (owner !== undefined) sender?.notify(owner, () => owner === this.#owner && this.#deliver());
  }

  #deliver(): void {
    if (this.#unread[0] === 'close') this.close();
    const message = this.#isStarted ? this.take() : undefined;
    if (message === undefined) return;
    const { port } = this;
    Reflect.set(
      port,
      receivedPorts,
      message.ends.map((end) => end.port),
    );
    this.#inContext!(() => Reflect.get(port, dispatch).call(port, message.data, 'message'));
  }
}

/** A port receives messages, and keeps its thread alive, while it has listeners for them. */
function listenerHook(name: string, decisiveCount: 0 | 1): object {
  const key = symbolOf(EventTarget.prototype, name);
  return {
    [key](count: number, type: string, ...rest: unknown[]): void {
      Reflect.get(EventTarget.prototype, key).call(this, count, type, ...rest);
      if (type !== 'message' || count !== decisiveCount) return;
      endOf(this)?.setReferenced(count > 0);
      endOf(this)?.setStarted(count > 0);
    },
  };
}

const portPrototype: object = {
  __proto__: MessagePort.prototype,
  ...listenerHook('kNewListener', 1),
  ...listenerHook('kRemoveListener', 0),
  // The constructor of Node 20 accepts only native ports.
  [createEvent](data: unknown, type: string): Event {
    return Object.defineProperty(new MessageEvent(type, { data }), 'ports', {
      value: Reflect.get(this, receivedPorts),
    });
  },
  postMessage(value: unknown, transfer: Transfer): void {
    endOf(this)?.post(value, transfer);
  },
  start(): void {
    endOf(this)?.setStarted(true);
  },
  close(this: MessagePort, done?: () => void): void {
    if (typeof done === 'function') this.once('close', done);
    endOf(this)?.close();
  },
  ref(): void {
    endOf(this)?.setReferenced(true);
  },
  unref(): void {
    endOf(this)?.setReferenced(false);
  },
  hasRef(): boolean {
    return endOf(this)?.isReferenced ?? false;
  },
};

/** The getter of a port's `active`. Cloning calls it, and so reveals a port that is missing from the transfer list. */
function isActive(this: object): boolean {
  if (transferring?.includes(this) === false)
    throw cloneError('Object that needs transfer was found in message but not listed in transferList');
  return endOf(this)?.isClosed === false;
}

function createPort(object: object, end: ChannelEnd): MessagePort {
  ends.set(object, end);
  Object.defineProperty(object, 'active', { enumerable: true, get: isActive });
  return Object.setPrototypeOf(Object.assign(object, new NodeEventTarget()), portPrototype);
}

/** A port is cloned as a plain object, which then becomes a port wherever it is in the message. */
export function pack(sender: SimulatedProcess, value: unknown, given?: Transfer): Message {
  const list = [...(given && Symbol.iterator in given ? given : (given?.transfer ?? []))];
  const ports = list.filter(isSimulatedPort);
  const transfer = list.filter(types.isArrayBuffer);
  const other = list.find((item) => !isSimulatedPort(item) && !types.isArrayBuffer(item));
  if (other !== undefined)
    sender.refuse(
      `transfers a ${Object(other).constructor?.name} (postMessage)`,
      'transfer only ports and ArrayBuffers',
    );
  if (!ports.every((port) => isActive.call(port))) throw cloneError('MessagePort in transfer list is already detached');
  transferring = ports;
  try {
    const [data, ...clones] = realClone([value, ...ports] as const, { transfer });
    trackSharedMemory(value, data);
    return { data, ends: ports.map((port, at) => endOf(port)!.transferTo(clones[at]!)) };
  } finally {
    transferring = undefined;
  }
}

export function unpack(receiver: SimulatedProcess, message: Message): unknown {
  for (const end of message.ends) end.adopt(receiver);
  return message.data;
}
