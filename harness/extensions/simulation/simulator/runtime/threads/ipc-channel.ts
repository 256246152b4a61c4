import type { EventEmitter } from 'node:events';
import { deserialize, serialize } from 'node:v8';
import { codedError } from '../builtins/copies.ts';
import type { SimulatedProcess } from '../simulated-process.ts';
import { nextTick } from '../uncaught.ts';
import { pipe } from './pipe.ts';
import { Reference } from './reference.ts';

type Packet = { readonly message: unknown; readonly handle: unknown } | 'end';

const isInternal = (message: unknown): boolean => /^NODE_./.test(Object(message).cmd);

/** One end of the channel of `fork`. It adds `send` and `disconnect` to the child's `process` or to its `ChildProcess`. */
export class IpcChannel {
  readonly #owner: SimulatedProcess;
  readonly #target: EventEmitter & { connected: boolean; channel: object | null };
  readonly #reference: Reference;
  readonly #isJson: boolean;
  /** Arrived before the first listener. */
  readonly #unheard: unknown[] = [];
  #transmit: ((packet: Packet) => void) | undefined;
  #isReferenceExplicit = false;

  static connect(parent: IpcChannel, child: IpcChannel): void {
    parent.#transmit = pipe(parent.#owner, child.#owner, (packet) => child.#receive(packet));
    child.#transmit = pipe(child.#owner, parent.#owner, (packet) => parent.#receive(packet));
    parent.#reference.set(true);
    child.#referenceWhileHeard();
  }

  constructor(owner: SimulatedProcess, target: EventEmitter, isJson: boolean) {
    this.#owner = owner;
    this.#isJson = isJson;
    this.#reference = new Reference(owner);
    const setter = (isHeld: boolean) => (): void => {
      this.#isReferenceExplicit = true;
      this.#reference.set(isHeld);
    };
    this.#target = Object.assign(target, {
      connected: true,
      channel: { ref: setter(true), unref: setter(false) },
      send: (message: unknown, ...rest: unknown[]) => this.#send(message, rest),
      disconnect: () => this.#disconnect(),
    });
    target.on('newListener', (name) => {
      if (name === 'message') for (const message of this.#unheard.splice(0)) nextTick(() => this.#emit(message));
    });
    owner.onExit(() => this.#transmit!('end'));
  }

  #referenceWhileHeard(): void {
    let listeners = 0;
    const counter = (change: number) => (name: unknown) => {
      if (name === 'message' || name === 'disconnect') listeners += change;
      if (!this.#isReferenceExplicit) this.#reference.set(listeners > 0);
    };
    this.#target.on('newListener', counter(1)).on('removeListener', counter(-1));
  }

  #send(value: unknown, rest: unknown[]): boolean {
    const done = rest.find((argument) => typeof argument === 'function');
    const handle = rest[0] === done ? undefined : rest[0];
    if (!this.#target.connected) {
      const error = codedError(Error, 'ERR_IPC_CHANNEL_CLOSED', 'Channel closed');
      nextTick(() => (done ? done(error) : this.#target.emit('error', error)));
      return false;
    }
    if (value === undefined)
      throw codedError(TypeError, 'ERR_MISSING_ARGS', 'The "message" argument must be specified');
    if (!['string', 'object', 'number', 'boolean'].includes(typeof value))
      throw codedError(TypeError, 'ERR_INVALID_ARG_TYPE', `expected a serializable message, got a ${typeof value}`);
    if (handle && !isInternal(value))
      this.#owner.refuse('sends a socket to another process (subprocess.send)', 'listen in the workers of a cluster');
    const message = this.#isJson ? JSON.parse(JSON.stringify(value)) : deserialize(serialize(value));
    // A worker that rejects a connection closes only its own descriptor.
    if (this.#owner.isAlive)
      this.#transmit!({ message, handle: handle && { original: handle, close: () => undefined } });
    if (done) nextTick(() => done(null));
    return true;
  }

  #disconnect(): void {
    const target = this.#target;
    if (!target.connected) {
      target.emit('error', codedError(Error, 'ERR_IPC_DISCONNECTED', 'IPC channel is already disconnected'));
      return;
    }
    Object.assign(target, { connected: false, channel: null });
    this.#reference.close();
    this.#transmit!('end');
    nextTick(() => target.emit('disconnect'));
  }

  #receive(packet: Packet): void {
    if (!this.#target.connected) return;
    if (packet === 'end') this.#disconnect();
    else if (isInternal(packet.message)) this.#target.emit('internalMessage', packet.message, packet.handle);
    else this.#emit(packet.message);
  }

  #emit(message: unknown): void {
    if (!this.#target.emit('message', message, undefined)) this.#unheard.push(message);
  }
}
