/** Redirects the TCP connections of one node, and drops its datagrams. */

import { constants } from 'node:os';
import type { Endpoint } from '../../../../system-under-test/contract/topology.ts';
import { defined } from '../../../support/defined.ts';
import type { Rule, TraceEvent } from '../protocol.ts';
import { calls } from '../system-calls.ts';
import type { Interceptor, Tracer } from '../tracer.ts';
import { datagramsOf, reportAsSent } from './datagrams.ts';
import { loopbackLike, readAddress } from './socket-address.ts';

/** A number is a port on the loopback address of the destination's IP version. An IPv6 socket can reach `ipv4Port` too. */
export type Redirection = number | { readonly ipv4Port: number } | 'unchanged' | 'refused';

export interface Router {
  redirect(to: Endpoint): Promise<Redirection>;
  drops(to: Endpoint): Promise<boolean>;
  /** Such a socket can send with `write`, so its datagrams are not intercepted. */
  onUdpConnect(to: Endpoint): Promise<void>;
}

export const connectRule: Rule = { name: 'connect', call: calls.connect, action: 'socket' };
const peerNameRule: Rule = { name: 'getpeername', call: calls.getpeername, action: 'peer-name' };
const hasAddress = { argument: 5 };
export const sendRules: readonly Rule[] = [
  { name: 'sendto', call: calls.sendto, action: 'datagram', when: [hasAddress] },
  { name: 'sendmsg', call: calls.sendmsg, action: 'datagram' },
  { name: 'sendmmsg', call: calls.sendmmsg, action: 'datagram' },
];

export class TracedSockets implements Interceptor {
  readonly rules = [connectRule, peerNameRule, ...sendRules];
  readonly #router: Router;
  #tracer: Tracer | undefined;
  #isFiltering = false;

  constructor(router: Router) {
    this.#router = router;
  }

  onStart(tracer: Tracer): void {
    this.#tracer = tracer;
    tracer.setGated([connectRule], true);
    tracer.setGated(sendRules, this.#isFiltering);
  }

  /** While it is set, each datagram waits for the router. Resolves when the change is in effect. */
  async setFiltering(isFiltering: boolean): Promise<void> {
    if (this.#isFiltering === isFiltering) return;
    this.#isFiltering = isFiltering;
    this.#tracer?.setGated(sendRules, isFiltering);
    await this.#tracer?.readClocks();
  }

  onEvent(event: TraceEvent, rule: Rule): void {
    const tracer = defined(this.#tracer, 'events follow the start of the tracer');
    const reply = rule === connectRule ? this.#connect(tracer, event) : this.#send(tracer, event, rule.name);
    reply.catch((error: Error) => tracer.fail(error));
  }

  async #connect(tracer: Tracer, { thread, args, path: protocol }: TraceEvent): Promise<void> {
    const to = readAddress(thread, args[1]!, args[2]! >>> 0);
    if (to !== undefined && protocol.includes('UDP')) await this.#router.onUdpConnect(to);
    if (to === undefined || !protocol.includes('TCP')) return tracer.send('proceed', thread);
    const port = await this.#router.redirect({ host: to.host, port: to.port });
    if (port === 'unchanged') tracer.send('proceed', thread);
    else if (port === 'refused') tracer.send('return', thread, [-constants.errno.ECONNREFUSED]);
    else if (typeof port === 'number') {
      tracer.send('set-dialed-port', port, [to.port]);
      tracer.send('replace', thread, [1], loopbackLike(to, port));
    } else tracer.send('replace', thread, [1], loopbackLike({ ...to, host: '127.0.0.1' }, port.ipv4Port));
  }

  /** A batch ends before the first datagram that is treated differently. The caller then sends the rest again. */
  async #send(tracer: Tracer, event: TraceEvent, call: string): Promise<void> {
    const datagrams = datagramsOf(event, call);
    const drops = await Promise.all(datagrams.map(({ to }) => to !== undefined && this.#router.drops(to)));
    const count = drops.includes(!drops[0]) ? drops.indexOf(!drops[0]) : drops.length;
    if (drops[0]) tracer.send('return', event.thread, [reportAsSent(event, call, datagrams.slice(0, count))]);
    else if (count < drops.length) tracer.send('set-argument', event.thread, [2, count]);
    else tracer.send('proceed', event.thread);
  }
}

/** Refuses the TCP connections for which `isAllowed` is false, before any packet is sent. `redirect` comes first. */
export const connectionFilter = (
  isAllowed: (to: Endpoint) => boolean,
  redirect?: (to: Endpoint) => Redirection | undefined,
): Interceptor =>
  new TracedSockets({
    redirect: async (to) => redirect?.(to) ?? (isAllowed(to) ? 'unchanged' : 'refused'),
    drops: async () => false,
    onUdpConnect: async () => undefined,
  });
