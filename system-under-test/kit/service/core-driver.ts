import { defined } from '../../contract/defined.ts';
import type { World } from '../../contract/world.ts';
import type { Consensus, CoreEvent, CoreStart, CoreStatus, Effect, Now, Protocol } from '../consensus/consensus.ts';
import type { Peers } from './peers.ts';
import type { DriverRules } from './rules.ts';
import { Storage } from './storage.ts';

/** The effects that concern the service, and not the disk or the network. */
export type ServiceEffect = Exclude<Effect, { kind: 'persist' | 'send' }>;

interface DriverParts {
  readonly world: World;
  readonly protocol: Protocol;
  readonly rules: Pick<DriverRules, 'isIntact'>;
}

interface DriverOwner {
  perform(effect: ServiceEffect): void;
  /** A write has completed, and no other is in flight. */
  diskIdle(): void;
  /** The core, an effect or the disk has failed, so the node must stop. */
  failed(error: Error): void;
}

/**
 * Feeds events to the consensus core and performs its effects in order. There is no await between an event and its
 * effects, so nothing can interleave.
 */
export class CoreDriver {
  readonly #parts: DriverParts;
  readonly #peers: Peers;
  readonly #owner: DriverOwner;
  readonly #storage: Storage;
  #startedCore: Consensus | undefined;
  /** Messages that wait for a write to become durable, oldest first. */
  #deferredSends: Extract<Effect, { kind: 'send' }>[] = [];
  readonly #events: CoreEvent[] = [];
  #stepping = false;
  #stopped = false;

  constructor(parts: DriverParts, peers: Peers, owner: DriverOwner) {
    this.#parts = parts;
    this.#peers = peers;
    this.#owner = owner;
    this.#storage = new Storage(parts.world.disk, parts.protocol.journal(), parts.rules, {
      durable: (sequence) => this.#durable(sequence),
      failed: (error) => owner.failed(error),
    });
  }

  get storage(): Pick<Storage, 'recover' | 'idle' | 'snapshotting'> {
    return this.#storage;
  }

  get stopped(): boolean {
    return this.#stopped;
  }

  start(start: Omit<CoreStart, 'random' | 'now'>): void {
    const { world, protocol } = this.#parts;
    this.#startedCore = protocol.start({ ...start, random: () => world.random.next(), now: this.now() });
  }

  /** No event is processed from now on. */
  stop(): void {
    this.#stopped = true;
  }

  status(): CoreStatus {
    return this.#core.status();
  }

  leaseHolds(): boolean {
    return this.#core.leaseHolds(this.now());
  }

  now(): Now {
    const { clock } = this.#parts.world;
    return { monotonicMs: clock.monotonicMs(), wallMs: clock.wallMs() };
  }

  /** Processes events one at a time, in order. An event caused by an effect is queued. */
  handle(event: CoreEvent): void {
    if (this.#stepping) {
      this.#events.push(event);
      return;
    }
    this.#stepping = true;
    try {
      for (let next: CoreEvent | undefined = event; next && !this.#stopped; next = this.#events.shift()) {
        for (const effect of this.#core.step(next, this.now())) this.#perform(effect);
      }
    } catch (error) {
      this.#owner.failed(error as Error);
    } finally {
      this.#stepping = false;
    }
  }

  get #core(): Consensus {
    return defined(this.#startedCore, 'the core is started before the node serves anything');
  }

  #perform(effect: Effect): void {
    if (effect.kind === 'persist') this.#storage.persist(effect);
    else if (effect.kind === 'send') this.#sendOrDefer(effect);
    else this.#owner.perform(effect);
  }

  #sendOrDefer(effect: Extract<Effect, { kind: 'send' }>): void {
    if (effect.after <= this.#storage.durable) this.#peers.send(effect.to, effect.message);
    else this.#deferredSends.push(effect);
  }

  #durable(sequence: number): void {
    if (this.#stopped) return;
    const deferred = this.#deferredSends;
    this.#deferredSends = [];
    for (const effect of deferred) this.#sendOrDefer(effect);
    this.handle({ kind: 'persisted', sequence });
    if (this.#storage.idle) this.#owner.diskIdle();
  }
}
