/** Routes the statements of the application: to the running execution, to the background, or straight to the server. */

import { roleOf, type Topology } from '../../../../../system-under-test/contract/topology.ts';
import { defined } from '../../../../support/defined.ts';
import type { Exchange, ProxiedConnection, ProxyListener, Statement } from '../../databases/statements/exchange.ts';
import type { Access, TrackedDatabase } from '../../databases/tracking/tracked-database.ts';
import type { Contexts } from '../attribution/contexts.ts';
import { Gate } from '../queues/gate.ts';
import { mayBlock } from '../queues/queue.ts';
import { Queues } from '../queues/queues.ts';
import { Background } from './background.ts';
import { type RaceTime, whileBusy } from './race-time.ts';
import { forward, type Sender, type Step, stepOf } from './step.ts';

export interface Scheduler {
  /** Returns false if the step belongs to no request. */
  claim(step: Step): boolean;
  onReply(exchange: Exchange): void;
  onClose(connection: ProxiedConnection): void;
}

/**
 * Outside an execution:
 * - `free`: everything runs as background work;
 * - `idle`: likewise, and no request is in flight, so it is recognized as such from then on;
 * - `serving`: the harness sends other requests, such as the setup;
 * - `held`: the state is being read or restored.
 */
type Mode = 'free' | 'idle' | 'serving' | 'held' | Scheduler;

interface Observer {
  onStep(step: Step, sender: Sender): void;
  /** The step has turned out to be part of a raced request. */
  onClaimed(step: Step): void;
  /** Requests are about to be sent. */
  onRequests(): void;
}

const callAccess: Access = { kind: 'write', reads: [], writes: ['*'] };

export class Traffic implements ProxyListener {
  background = new Background();
  /** By role. Empty until the application is ready. */
  readonly databases = new Map<string, TrackedDatabase>();
  /** The nodes that have connected to a database or mock. */
  readonly nodes = new Set<string>();
  readonly queues: Queues;
  readonly gate: Gate;
  readonly contexts: Contexts;
  /** Counts of the mode `serving`. */
  servedSteps = 0;
  servedEnqueues = 0;
  unreadable: string | undefined;
  /** Receives the steps of requests in the mode `serving`. */
  onServed: ((step: Step) => void) | undefined;
  /** Receives the writes that belong neither to a request nor to the known work of the starting or idle application. */
  onStray: ((step: Step) => void) | undefined;
  onArrival: ((exchange: Exchange) => void) | undefined;
  observer: Observer | undefined;
  readonly #topology: Topology;
  readonly #time: RaceTime;
  readonly #connections = new Set<ProxiedConnection>();
  /** The exchanges that run without being scheduled, and that their client is about to follow with more. */
  readonly #running = new Set<Exchange>();
  readonly #openings = new WeakMap<ProxiedConnection, readonly Statement[]>();
  /** Their latest step ran as background work. */
  readonly #inBackground = new WeakSet<ProxiedConnection>();
  /** The shapes that the application sent before the first request. */
  readonly #startup = new Set<string>();
  #initial: Background | undefined;
  #mode: Mode = 'free';
  #hasServed = false;

  constructor(topology: Topology, time: RaceTime, contexts: Contexts) {
    this.contexts = contexts;
    this.#time = time;
    this.#topology = topology;
    this.queues = new Queues(topology);
    this.gate = new Gate(time, ({ exchange }) => this.#inBackground.add(exchange.connection));
  }

  database(role: string): TrackedDatabase {
    return defined(this.databases.get(role), 'each database is tracked once the application is ready');
  }

  set mode(mode: Mode) {
    this.#mode = mode;
    if (mode === 'serving' || typeof mode === 'object') {
      this.#hasServed = true;
      this.observer?.onRequests();
    }
    if (typeof mode === 'string' && mode !== 'held') this.release();
    if (!this.#holdsFetches) this.gate.release();
  }

  /** Also while a process restarts within an execution. */
  get #holdsFetches(): boolean {
    return this.#mode === 'held' || this.gate.inspect !== undefined;
  }

  /** A restarted application may still migrate when it is ready. Without a hook, only a change of the schema is certain. */
  repeatsStartup(step: Step): boolean {
    return this.repeatsMigration(step) || (step.context === 'none' && this.#startup.has(step.shape));
  }

  /** A change of the schema that the application also made before the first request. */
  repeatsMigration({ shape, verb }: Step): boolean {
    return this.#startup.has(shape) && ['create', 'alter', 'drop'].includes(verb);
  }

  /** Keeps only the background work that the application showed before the first request. */
  forgetBackground(): void {
    this.release();
    this.#initial ??= this.background;
    this.background = this.#initial.copy();
  }

  release(connection?: ProxiedConnection): void {
    for (const step of this.background.take(connection)) this.#run(step);
  }

  /** Also for the statements of a test command, which must get the same steps as in a replay. */
  classify(exchange: Exchange, sender: Sender): Step {
    const { name } = roleOf(this.#topology, exchange.connection.link.to)!;
    const database = this.databases.get(name);
    const step = stepOf(exchange, name, (statement) => database?.accessOf(statement) ?? callAccess);
    return this.queues.mark({ ...step, context: this.contexts.senderOf(exchange) }, sender);
  }

  onExchange(exchange: Exchange): void {
    this.onArrival?.(exchange);
    const { connection } = exchange;
    const { name, service } = roleOf(this.#topology, connection.link.to)!;
    const database = this.databases.get(name);
    const sender = this.#mode === 'idle' ? 'idle' : this.#hasServed ? 'unknown' : 'starting';
    const step = this.classify(exchange, sender);
    if (typeof step.context === 'object' && step.kind === 'write') this.contexts.onWrite(step.context);
    if (!this.#hasServed) this.#startup.add(step.shape);
    this.observer?.onStep(step, sender);
    this.gate.observe(step);
    if (step.queue?.use !== 'fetch') this.gate.releaseOn(connection);
    const opening = this.#openings.get(connection) ?? [];
    this.#openings.delete(connection);
    if (!connection.isInTransaction) this.#inBackground.delete(connection);
    if (step.queue?.use === 'fetch' && this.#holdsFetches && !this.#inBackground.has(connection)) this.gate.hold(step);
    else if (step.queue?.use === 'fetch' || step.queue?.use === 'upkeep') {
      this.release(connection);
      this.gate.send(step);
    } else if (service !== undefined && database === undefined) forward(step);
    else if (step.kind !== 'none') this.#route({ ...step, opening });
    else {
      const own = exchange.statements.filter(({ text }, at) => step.sql[at]?.opensTransaction ?? text === 'MULTI');
      this.#openings.set(connection, [...opening, ...own].slice(-3));
      this.#run(step);
    }
  }

  #route(step: Step): void {
    const mode = this.#mode;
    const { connection } = step.exchange;
    const isContinued = this.#inBackground.has(connection);
    const isNew = step.kind === 'write' && mode !== 'free' && !this.#startup.has(step.shape);
    if (mode === 'idle' && step.kind !== 'end') this.background.learn(step);
    // A transaction that is left open would block the restore.
    const mayHold = typeof mode === 'object' || (mode === 'held' && !isContinued);
    // A job may be a scheduled one, which is background work.
    const isRequest = this.contexts.isCurrent(step.context) && step.context.job === undefined;
    if (mode === 'serving' && (isRequest || !this.background.recognizes(step))) {
      this.servedSteps++;
      if (step.queue?.use === 'enqueue') this.servedEnqueues++;
      this.onServed?.(step);
      forward(step);
    } else if (typeof mode === 'object' && mode.claim(step)) {
      this.observer?.onClaimed(step);
      // Replies keep their order, so a held statement would hold the request's too.
      this.release(connection);
      this.#inBackground.delete(connection);
    } else {
      if (isNew && step.queue?.use !== 'other') this.onStray?.(step);
      if (!(mayHold && this.background.hold(step))) this.#run(step);
    }
  }

  onReply(exchange: Exchange): void {
    this.#running.delete(exchange);
    void this.gate.onReply(exchange);
    if (typeof this.#mode === 'object') this.#mode.onReply(exchange);
  }

  onChange(connection: ProxiedConnection): void {
    this.nodes.add(connection.link.from);
    this.#connections.add(connection);
    if (!connection.isClosed) return;
    this.#connections.delete(connection);
    for (const exchange of this.#running) if (exchange.connection === connection) this.#running.delete(exchange);
    if (typeof this.#mode === 'object') this.#mode.onClose(connection);
  }

  onUnreadable({ link }: ProxiedConnection, why: string): void {
    this.unreadable ??= `the proxy cannot read a connection from ${link.from} to ${link.to}: ${why}`;
  }

  /** A client is logging in, or waits for a statement that nothing holds. */
  get isBusy(): boolean {
    return (
      this.gate.isBusy ||
      [...this.#running].some(({ isNext }) => isNext) ||
      [...this.#connections].some(({ isBusy }) => isBusy)
    );
  }

  /** Holds background work, and waits for what it has begun. */
  async pause(): Promise<void> {
    this.mode = 'held';
    const isOpen = (one: ProxiedConnection): boolean => one.isInTransaction && this.#inBackground.has(one);
    for (const connection of [...this.#connections].filter(isOpen)) this.release(connection);
    await whileBusy(this.#time, () => this.isBusy || [...this.#connections].some(isOpen));
    // Some drivers never end the transaction of a read, and use its connection for the next request.
    for (const connection of this.#connections) this.#inBackground.delete(connection);
  }

  closeConnectionsOf(node: string): void {
    this.contexts.onDown(node);
    this.gate.fetchers.delete(node);
    for (const queue of this.queues.all) queue.onKilled();
    for (const connection of [...this.#connections]) if (connection.link.from === node) connection.close();
  }

  #run(step: Step): void {
    const { connection } = step.exchange;
    if (!mayBlock(step)) this.#running.add(step.exchange);
    if (step.kind !== 'none') this.#inBackground.add(connection);
    this.background.run(step);
  }
}
