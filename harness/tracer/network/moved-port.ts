/** Gives a program another TCP port than the one that it binds, on loopback. */
import type { Rule, TraceEvent } from '../protocol.ts';
import type { Interceptor, Tracer } from '../tracer.ts';
import { loopbackLike, readAddress } from './socket-address.ts';

export class MovedPort implements Interceptor {
  readonly rules: readonly Rule[] = [{ name: 'bind', call: 49, action: 'socket' }];
  readonly #from: number;
  readonly #to: number;
  #tracer!: Tracer;

  constructor(from: number, to: number) {
    this.#from = from;
    this.#to = to;
  }

  onStart(tracer: Tracer): void {
    this.#tracer = tracer;
    tracer.setGated(this.rules, true);
  }

  onEvent({ thread, args, path: protocol }: TraceEvent): void {
    const address = readAddress(thread, args[1]!, args[2]! >>> 0);
    if (address?.port !== this.#from || !protocol.includes('TCP')) this.#tracer.send('proceed', thread);
    else this.#tracer.send('replace', thread, [1], loopbackLike({ ...address, host: '127.0.0.1' }, this.#to));
  }
}
