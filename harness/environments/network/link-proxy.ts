/**
 * One direction between two nodes: a TCP proxy that `from` dials instead of `to`. It models the effects of a bad
 * network on a byte stream:
 *
 * - cut: nothing is read or forwarded, open connections stay open and new ones hang. After the heal, the buffered bytes
 *   are delivered: late messages are legal, and expose bugs;
 * - delay and jitter: bytes are delayed but stay in order;
 * - loss: a chunk waits for its retransmission and blocks everything behind it, as in TCP;
 * - bandwidth: shared by all connections of the link.
 *
 * If nodes send only on connections that they opened, the reverse direction carries only probe replies. These are not
 * shaped, but never overtake the request, as a server's greeting otherwise would. If nodes use a connection in both
 * directions (`admit`), the reverse traffic belongs to the opposite link and is subject to its faults.
 */

import net from 'node:net';
import type { LinkQuality } from '../../../nemesis/cluster.ts';
import type { Address } from '../../client/http-transport.ts';
import { ConnectionDisruptor } from './connection-disruptor.ts';
import { type Dial, Flow, type Route, type Tap } from './flow.ts';
import { LinkTiming } from './link-timing.ts';
import type { LinkView } from './pipe.ts';
import { SwitchedListener } from './switched-listener.ts';

/** Servers may send preliminary messages. This leaves time for the actual reply before disconnecting. */
const disconnectDelayMs = 100;

interface LinkCounters {
  readonly connections: number;
  readonly forwardedBytes: number;
  /** Bytes currently buffered in the proxy, excluding kernel buffers. */
  readonly bufferedBytes: number;
}

export const dialPlainly: Dial = (_, options) => net.connect({ ...options, noDelay: true });

export class LinkProxy {
  readonly disruptor: ConnectionDisruptor;
  /** Called for each connection other than a probe. */
  createTap: (() => Tap) | undefined;
  /** Likewise. */
  dial = dialPlainly;
  /** See `ProxyReport.testedByConnecting`. */
  wasTestedByConnecting = false;
  readonly #listener: SwitchedListener;
  readonly #flows = new Set<Flow>();
  readonly #timing: LinkTiming;
  readonly #forward: LinkView;
  /** Carries probe replies on connections that are otherwise used in one direction. */
  readonly #replies: LinkView;
  /** The open connections that are not probes. */
  readonly #admitted = new Set<Flow>();
  #pastActivity = 0;
  #connections = 0;
  #forwardedBytes = 0;
  #target: Address | undefined;
  #relayTarget: Route['target'] | undefined;
  #cut = false;

  private constructor(listener: SwitchedListener, random: () => number) {
    this.#listener = listener;
    this.#timing = new LinkTiming(random);
    this.disruptor = new ConnectionDisruptor(random);
    const isCut = (): boolean => this.#cut;
    this.#forward = {
      isCut,
      hidesDisconnects: isCut,
      dueMs: (bytes, nowMs) => this.#timing.dueInStreamMs(bytes, nowMs),
      forwarded: (bytes) => {
        this.#forwardedBytes += bytes;
      },
    };
    this.#replies = {
      isCut: () => false,
      hidesDisconnects: isCut,
      dueMs: (_, nowMs, oppositeMs) => Math.max(nowMs, oppositeMs),
      forwarded: () => undefined,
    };
    listener.onConnection = (socket) => {
      if (this.#relayTarget === undefined) this.#carry(socket, this.#replies, [this], () => this.#target);
      else this.admit(socket, this, this.#relayTarget);
    };
    this.#updateListener();
  }

  static async open(host: string, random: () => number): Promise<LinkProxy> {
    return new LinkProxy(await SwitchedListener.open(host), random);
  }

  get port(): number {
    return this.#listener.port;
  }

  get forwardedBytes(): number {
    return this.#forwardedBytes;
  }

  get counters(): LinkCounters {
    const bufferedBytes = [...this.#flows].reduce((sum, flow) => sum + flow.bufferedBytesOn(this.#forward), 0);
    return { connections: this.#connections, forwardedBytes: this.#forwardedBytes, bufferedBytes };
  }

  /** Rises with each connection other than a probe, and each byte that either of its ends sends, also into a cut. */
  get activity(): number {
    return [...this.#admitted].reduce((sum, flow) => sum + 1 + flow.bytesRead, this.#pastActivity);
  }

  /** Sets the destination of new connections. Undefined while `to` is down: they are refused, as a dead node would. */
  setTarget(target: Address | undefined): void {
    this.#target = target;
    this.#updateListener();
  }

  /** No refusal gets through a cut. */
  #updateListener(): void {
    this.#listener.setListening(this.#cut || (this.#target ?? this.#relayTarget) !== undefined);
  }

  /**
   * Takes over a paused connection from `from` to a port of `to`. Traffic in the other direction goes through
   * `reverse`.
   */
  admit(socket: net.Socket, reverse: LinkProxy, target: Route['target']): void {
    this.#carry(socket, reverse.#forward, [this, reverse], target, this.disruptor, this.createTap?.(), this.dial);
  }

  /** Admits the connections to this proxy's own port, and carries both of their directions. */
  relayTo(target: Route['target']): void {
    this.#relayTarget = target;
    this.#updateListener();
  }

  cut(on: boolean): void {
    if (this.#cut === on) return;
    this.#cut = on;
    this.#updateListener();
    for (const flow of this.#flows) flow.cutChanged();
  }

  /** Queued bytes keep their delivery time, unless shaping is removed: then they are flushed immediately. */
  shape(quality: LinkQuality): void {
    this.#timing.shape(quality);
    if (this.#timing.isDegraded) return;
    for (const flow of this.#flows) flow.flush(this.#forward);
  }

  /** Drops the next reply. `break` then closes its connection; `die` closes all connections and refuses new ones. */
  loseNextReply(loss: 'break' | 'die' | 'silence'): void {
    this.disruptor.dropNextReply(() => {
      if (loss === 'silence') return;
      // The server itself may close the connection before the delay has passed.
      if (loss === 'die') this.#listener.close();
      setTimeout(() => {
        for (const flow of this.#flows) if (loss === 'die' || flow.isHanging) flow.end();
      }, disconnectDelayMs);
    });
  }

  async close(): Promise<void> {
    this.disruptor.stop('reset');
    for (const flow of this.#flows) flow.end();
    this.#listener.close();
  }

  #carry(
    socket: net.Socket,
    reverse: LinkView,
    links: readonly LinkProxy[],
    target: Route['target'],
    disruptor?: ConnectionDisruptor,
    tap?: Tap,
    dial = dialPlainly,
  ): void {
    this.#connections++;
    const isDuringCut = links.some((link) => link.#cut);
    const flow: Flow = new Flow(socket, {
      forward: this.#forward,
      reverse,
      target,
      tap,
      dial,
      onReply: () => disruptor?.onReply(),
      ended: () => {
        if (this.#admitted.delete(flow)) {
          this.#pastActivity += 1 + flow.bytesRead;
          this.wasTestedByConnecting ||= isDuringCut && flow.bytesRead === 0;
        }
        disruptor?.connections.delete(flow);
        for (const link of links) link.#flows.delete(flow);
      },
    });
    for (const link of links) link.#flows.add(flow);
    if (reverse !== this.#replies) this.#admitted.add(flow);
    disruptor?.connections.add(flow);
    flow.connect();
  }
}
