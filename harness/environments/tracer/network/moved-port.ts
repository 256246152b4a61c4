/** Gives a program other TCP ports than those that it binds, on loopback. */

import type { Rule, TraceEvent } from '../protocol.ts';
import { calls } from '../system-calls.ts';
import type { Interceptor, Tracer } from '../tracer.ts';
import { loopbackLike, readAddress } from './socket-address.ts';

export class MovedPort implements Interceptor {
  readonly rules: readonly Rule[] = [{ name: 'bind', call: calls.bind, action: 'socket' }];
  readonly #ports: ReadonlyMap<number, number>;
  #tracer!: Tracer;

  /** `ports` maps the port that the program asks for to the one that it gets. */
  constructor(ports: ReadonlyMap<number, number>) {
    this.#ports = ports;
  }

  onStart(tracer: Tracer): void {
    this.#tracer = tracer;
    tracer.setGated(this.rules, true);
  }

  onEvent({ thread, args, path: protocol }: TraceEvent): void {
    const address = readAddress(thread, args[1]!, args[2]! >>> 0);
    const port = address && this.#ports.get(address.port);
    if (address === undefined || port === undefined || !protocol.includes('TCP')) this.#tracer.send('proceed', thread);
    else this.#tracer.send('replace', thread, [1], loopbackLike({ ...address, host: '127.0.0.1' }, port));
  }
}
