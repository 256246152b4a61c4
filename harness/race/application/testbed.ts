/** The running application, with the means to read and restore its state. */

import { setImmediate as afterIo } from 'node:timers/promises';
import { nameOf, type RowChange } from '../../../checkers/races/outcome.ts';
import type { StateReaders } from '../../../system-under-test/contract/application.ts';
import {
  clientNodes,
  mockRoles,
  roleOf,
  serviceRoles,
  type Topology,
} from '../../../system-under-test/contract/topology.ts';
import { RequestContext } from '../../client/request-context.ts';
import { timeoutOfAtLeast } from '../../client/request-timeout.ts';
import { type AssertionResult, isSafety } from '../../cluster/assertions/tally.ts';
import type { ClusterPlan, Crash, RunningCluster } from '../../cluster/environment.ts';
import { exitMessage } from '../../cluster/node-log.ts';
import { protocolOf, StatementProxy } from '../../databases/proxy/statement-proxy.ts';
import { trackDatabase } from '../../databases/track.ts';
import type { StartData } from '../../databases/tracking/contents.ts';
import { createEnvironment } from '../../environments/catalogue.ts';
import { StartedSystem } from '../../run/started-system.ts';
import type { OpenReaders } from '../../run/state-readers.ts';
import { EnvironmentError, unknownName } from '../../support/errors.ts';
import { realTime } from '../../support/real-time.ts';
import { sleep } from '../../support/time.ts';
import { Undecided } from '../errors.ts';
import { Drain, untilFetching } from '../queues/waits.ts';
import { SourceLines } from '../sources/source-lines.ts';
import { Footprint } from '../traffic/footprint.ts';
import { type RaceTime, whileBusy } from '../traffic/race-time.ts';
import type { Step } from '../traffic/step.ts';
import { Traffic } from '../traffic/traffic.ts';
import { ClientConnections } from './client-connections.ts';
import { OutsideAccess } from './outside-access.ts';
import { findTable, SchemaWait } from './schema-wait.ts';
import { TrackedMock } from './tracked-mock.ts';

export type TestbedPlan = ClusterPlan & { readonly environment: string };

/** By role. */
export type SystemData = Readonly<Record<string, StartData>>;

/** Long enough to see work that runs every second. */
const idleMs = 1100;
/** For what a request does after its response. */
const graceMs = 50;
export const minHangMs = 10_000;
/** A request is held while the others run, so it times out long after `Execution` would notice a hang. */
const hangsPerTimeout = 12;
/** A fetch stays held from one execution to the next, but not until its worker times out. */
const maxFetchHoldMs = 2000;
const maxUnblockAttempts = 100;

export class Testbed {
  readonly time: RaceTime = { ...realTime(), afterIo };
  readonly traffic: Traffic;
  readonly drain: Drain;
  readonly sources: SourceLines;
  readonly outside = new OutsideAccess();
  /** How long the requests of an execution may make no progress. */
  readonly hangMs: number;
  /** The nodes that receive requests. */
  readonly servers: readonly string[];
  readonly #plan: TestbedPlan;
  readonly #signal: AbortSignal;
  readonly #proxy: StatementProxy;
  readonly #schema = new SchemaWait(this.time);
  #clients = new ClientConnections(() => this.running.transport());
  readonly #killed = new Set<string>();
  readonly #timesFalse = new Map<AssertionResult, number | undefined>();
  #started!: StartedSystem;
  #readers: OpenReaders | undefined;
  #mocks: readonly TrackedMock[] = [];
  #restartedCrashes = 0;
  #round = 0;
  /** No request has been sent yet. */
  #isFresh = true;
  #hasIdRanges = true;
  seesCpu = false;
  /** Rises whenever processes lose their memory. */
  incarnation = 0;

  constructor(plan: TestbedPlan, signal: AbortSignal) {
    this.sources = new SourceLines(plan.system);
    this.#plan = { ...plan, system: this.sources.system, outside: this.outside };
    this.#signal = signal;
    this.hangMs = timeoutOfAtLeast(minHangMs, plan.system);
    this.servers = clientNodes(plan.system.topology, plan.nodes);
    this.traffic = new Traffic(plan.system.topology!, this.time);
    this.traffic.onArrival = (exchange) => {
      this.sources.onExchange(exchange);
      this.#schema.onExchange(exchange);
    };
    this.drain = new Drain(this, signal);
    this.#proxy = new StatementProxy(this.traffic);
  }

  /** @throws EnvironmentError */
  async start(): Promise<void> {
    const { topology } = this.#plan.system;
    const environment = await createEnvironment(this.#plan.environment);
    const intercept: ClusterPlan['intercept'] = (link, client, server) =>
      this.#proxy.accept(link, protocolOf(roleOf(topology, link.to)!), client, server);
    const running = await environment.start({ ...this.#plan, intercept }, this.#signal);
    this.#started = new StartedSystem(running, environment, this.#plan, this.#signal);
    await this.#untilReady(this.running.cluster.nodes);
    this.seesCpu = this.running.isBusy?.(this.servers[0]!) !== undefined;
    const portless = topology!.roles.filter(({ listens }) => !listens).flatMap(({ nodes }) => nodes);
    await untilFetching(this, portless, this.#signal);
    await this.untilIdle();
    await this.#schema.untilSettled(await this.#hasTables(), this.#signal);
    await this.#started.applyRowSecurity();
    this.#readers = this.#started.openReaders();
    for (const role of serviceRoles(topology))
      this.traffic.databases.set(role.name, await trackDatabase(role, this.running));
    this.#mocks = await Promise.all(mockRoles(topology).map((role) => TrackedMock.open(role, this.running)));
    await this.#watch(idleMs);
  }

  async #hasTables(): Promise<boolean> {
    const role = serviceRoles(this.topology).find((one) => protocolOf(one) !== 'redis');
    if (role === undefined) return true;
    const readers = this.#started.openReaders();
    // The tracking reports a database that cannot be read.
    const rows = await readers.query(role.name, findTable).catch(() => undefined);
    await readers.close();
    return !Array.isArray(rows) || rows.length > 0;
  }

  /** Starts the whole system again, with new databases. @throws EnvironmentError */
  async renew(): Promise<void> {
    await this.#stopSystem();
    this.traffic.databases.clear();
    this.#killed.clear();
    this.#clients = new ClientConnections(() => this.running.transport());
    this.#restartedCrashes = 0;
    this.incarnation++;
    await this.start();
  }

  /** If that changes anything, the application is killed. @throws UsageError */
  async setOutsideBlocked(isBlocked: boolean): Promise<void> {
    if (!(await this.outside.setBlocked(isBlocked, this.running.outsideServers !== undefined))) return;
    this.#isFresh = false;
    await this.kill(this.programs);
  }

  async #stopSystem(): Promise<void> {
    this.traffic.mode = 'free';
    const open = [...this.traffic.databases.values(), ...this.#mocks, this.#clients, this.#readers];
    await Promise.allSettled(open.map((one) => one?.close()));
    await this.#started?.running.stop();
  }

  /** Resolves to the environment's notes. */
  async stop(): Promise<readonly string[]> {
    await this.#stopSystem();
    this.#proxy.close();
    if (this.#started === undefined) return [];
    // Stopping scans the connections once more.
    const failure = this.running.infrastructureError();
    const ignored = this.#plan.system.logErrors?.length ? ["races do not search the logs for 'logErrors'"] : [];
    return [...(failure === undefined ? [] : [failure]), ...this.#started.notes, ...ignored];
  }

  get running(): RunningCluster {
    return this.#started.running;
  }

  get topology(): Topology {
    return this.#plan.system.topology!;
  }

  /** The nodes that run the user's commands. */
  get programs(): string[] {
    return this.topology.roles
      .filter(({ service, recordedCalls, endpoint }) => (service ?? recordedCalls ?? endpoint) === undefined)
      .flatMap(({ nodes }) => nodes);
  }

  get mocks(): readonly TrackedMock[] {
    return this.#mocks;
  }

  get readers(): StateReaders {
    const http: StateReaders['http'] = (request) => {
      this.traffic.mode = 'serving';
      return this.#readers!.http(request);
    };
    return { ...this.#readers!, http };
  }

  /** Why statements may have bypassed the scheduler. */
  get failure(): string | undefined {
    return this.traffic.unreadable ?? this.running.infrastructureError();
  }

  /** @throws Undecided */
  requireIntact(): void {
    const { failure } = this;
    if (failure !== undefined) throw new Undecided(failure);
  }

  /** The assertions in the application that have failed since the last call. */
  takeFailedAssertions(): AssertionResult[] {
    const { results = [] } = this.running.assertions?.() ?? {};
    const failed = results.filter((one) => isSafety(one.kind) && one.timesFalse !== this.#timesFalse.get(one));
    for (const one of failed) this.#timesFalse.set(one, one.timesFalse);
    return failed;
  }

  get hasAssertions(): boolean {
    return (this.running.assertions?.().results.length ?? 0) > 0;
  }

  get crashes(): readonly Crash[] {
    return this.running.crashes();
  }

  /** The nodes that the servers call, directly or not. */
  get helpers(): string[] {
    const { roles, clientsUse } = this.#plan.system.topology!;
    const programs = roles.filter(({ service, recordedCalls }) => (service ?? recordedCalls) === undefined);
    const reached = new Set(programs.filter(({ name }) => name === clientsUse));
    for (const { dependsOn } of reached)
      for (const role of programs) if (dependsOn.includes(role.name)) reached.add(role);
    return [...reached].slice(1).flatMap(({ nodes }) => nodes);
  }

  nodesOf(role: string): readonly string[] {
    return this.#plan.system.topology!.roles.find(({ name }) => name === role)!.nodes;
  }

  http(client: number, node: string): StateReaders['http'] {
    return async (request) => {
      // Each further request could change a database that is not the run's.
      this.requireIntact();
      const context = { node, nodes: this.servers, time: this.time, timeoutMs: hangsPerTimeout * this.hangMs };
      const headers = { ...request.headers };
      // A check against request forgery compares these with the node's address, which no file can know.
      for (const name of ['origin', 'referer'].filter((name) => headers[name]?.startsWith('/')))
        headers[name] = `http://${this.hostOf(node)}${name === 'origin' ? '' : headers[name]}`;
      // Only a fault can truncate a response, and that one is not compared.
      return this.#clients.use(client, (transport) =>
        new RequestContext({ ...context, transport }).http({ ...request, headers, acceptsUnframed: true }),
      );
    };
  }

  /** With the port. Undefined if the node is down. */
  hostOf(node: string): string | undefined {
    const address = this.running.cluster.addressOf?.(node);
    return address && `${address.host}:${address.port}`;
  }

  isBusy(nodes: readonly string[]): boolean {
    return this.traffic.isBusy || nodes.some((node) => this.running.isBusy?.(node));
  }

  async areBlocked(steps: readonly Step[]): Promise<boolean> {
    for (const [role, own] of Map.groupBy(steps, ({ role }) => role)) {
      const blocked = await this.traffic.databases.get(role)?.blocked(own.map(({ exchange }) => exchange.connection));
      if (blocked?.length !== own.length) return false;
    }
    return true;
  }

  /** Watches the idle application, without jobs for its workers. Resolves to whether that exposed a wrong attribution. */
  async observe(ms: number): Promise<boolean> {
    await this.restore();
    return this.#watch(ms);
  }

  async #watch(ms: number): Promise<boolean> {
    const { revision } = this.traffic.background;
    this.traffic.mode = 'idle';
    await sleep(this.time, ms, this.#signal);
    await this.traffic.pause();
    return this.traffic.background.revision > revision;
  }

  /** Lets workers and webhooks run until the next restore. */
  async runBackground(): Promise<void> {
    this.traffic.mode = 'free';
    await Promise.all(this.#mocks.map((mock) => mock.sendWebhooks()));
  }

  async changes(): Promise<RowChange[]> {
    const all = await Promise.all(this.#stores.map((store) => store.changes()));
    return all.flat().filter((change) => !this.traffic.background.owns(change));
  }

  /** Returns to the migrated databases, loads `data`, and then runs `setUp`. */
  async reset<Result>(
    setUp: (http: StateReaders['http']) => Promise<Result>,
    processes: 'new' | 'same' = 'new',
    data?: SystemData,
  ): Promise<Result> {
    const { databases } = this.traffic;
    const unknown = Object.keys(data ?? {}).find((role) => !databases.has(role));
    if (unknown !== undefined) throw unknownName("database in 'rows'", unknown, [...databases.keys()]);
    if (!this.#isFresh || data !== undefined) {
      if (processes === 'new') await this.kill(this.#application);
      else await this.restore();
      const resets = Array.from(databases, ([role, database]) => database.reset(data?.[role]));
      await Promise.all([...resets, ...this.#mocks.map((mock) => mock.reset())]);
      await this.startKilled();
    }
    this.#isFresh = false;
    this.drain.reset();
    return this.#serve(setUp);
  }

  /** Continues from the checkpoint, with the same processes, and with the ids that would have come next. `setUp` awaits its own late work. */
  async advance<Result>(setUp: (http: StateReaders['http']) => Promise<Result>): Promise<Result> {
    await this.restore();
    await this.#rewindIds();
    return this.#serve(setUp, 0);
  }

  async #serve<Result>(setUp: (http: StateReaders['http']) => Promise<Result>, lateMs = graceMs): Promise<Result> {
    await this.runBackground();
    this.traffic.mode = 'serving';
    const http = this.http(0, this.servers[0]!);
    const result = await setUp((request) => http(request).finally(() => this.drain.wait()));
    await this.untilIdle(lateMs);
    await this.drain.wait();
    const written = new Footprint();
    for (const change of this.traffic.background.shapes.length === 0 ? [] : await this.changes())
      written.writes.add(nameOf(change));
    // A worker must finish with the rows of the setup, or it would find them again after every restore.
    if (written.conflictsWith(this.traffic.background.polled)) await this.#watch(idleMs);
    await this.traffic.pause();
    await Promise.all(this.#mocks.map((mock) => mock.holdWebhooks()));
    await this.#spreadIds();
    if (!this.#hasIdRanges) await this.#rewindIds();
    return result;
  }

  /** Whether each sequence is moved to a range of its own after a setup. */
  get hasIdRanges(): boolean {
    return this.#hasIdRanges;
  }

  /** Also returns to the checkpoint. Resolves to false if the ranges cannot be turned off. */
  async setIdRanges(isOn: boolean): Promise<boolean> {
    if (isOn === this.#hasIdRanges) return true;
    await this.restore();
    // MySQL cannot lower a counter while the application keeps a transaction open.
    const isRewound = await this.#rewindIds().then(
      () => true,
      (error: unknown) => (error instanceof EnvironmentError ? false : Promise.reject(error)),
    );
    if (!isOn && !isRewound) return false;
    if (isOn) await this.#spreadIds();
    this.#hasIdRanges = isOn;
    return true;
  }

  async #spreadIds(): Promise<void> {
    this.#round++;
    for (const database of this.traffic.databases.values()) await database.spreadIds(this.#round);
  }

  async #rewindIds(): Promise<void> {
    for (const database of this.traffic.databases.values()) await database.rewindIds?.();
  }

  /** Sends a request outside any execution, and returns its steps too. */
  async trace<Answer>(send: () => Promise<Answer>): Promise<{ answer: Answer; steps: Step[] }> {
    const steps: Step[] = [];
    this.traffic.mode = 'serving';
    this.traffic.onServed = (step) => steps.push(step);
    try {
      const answer = await send();
      await this.untilIdle(0);
      return { answer, steps };
    } finally {
      this.traffic.onServed = undefined;
    }
  }

  async checkpoint(): Promise<void> {
    await Promise.all(this.#stores.map((store) => store.checkpoint()));
    // The first execution must start like the others, without a worker in a blocking pop.
    await this.restore();
  }

  /** Held background work runs on the restored data, so that it neither piles up nor acts on an execution's rows. */
  async restore(): Promise<void> {
    const { background } = this.traffic;
    await this.startKilled();
    await this.#restoreStores();
    if (this.traffic.gate.release(maxFetchHoldMs)) await this.#restoreStores();
    if (background.held.length === 0) return;
    const nodes = new Set(background.held.map(({ exchange }) => exchange.connection.link.from));
    this.traffic.mode = 'free';
    await whileBusy(this.time, () => this.isBusy([...nodes]));
    await this.#restoreStores();
  }

  async #restoreStores(): Promise<void> {
    await this.traffic.pause();
    await Promise.all(this.#stores.map((store) => store.restore()));
    await this.endFetches();
  }

  /** A worker that is blocked in the server would take a job before it has a lane. */
  async endFetches(): Promise<void> {
    const { gate, databases } = this.traffic;
    for (let attempt = 0; attempt < maxUnblockAttempts && gate.fetching.length > 0; attempt++) {
      for (const role of new Set(gate.fetching.map((step) => step.role))) await databases.get(role)!.unblock?.();
      await sleep(this.time, 1);
    }
  }

  /** By role, the Redis keys that generate ids. */
  async spreadCounters(counters: ReadonlyMap<string, readonly string[]>): Promise<void> {
    const ofQueues = this.traffic.queues.all
      .map(({ role, counters }) => [role, counters] as const)
      .filter(([, keys]) => keys.length > 0);
    for (const [role, keys] of [...ofQueues, ...counters])
      await this.traffic.databases.get(role)!.spreadIds(++this.#round, keys);
  }

  async kill(nodes: readonly string[] = this.#application): Promise<void> {
    await Promise.all(nodes.map((node) => this.running.cluster.processes!.kill(node)));
    for (const node of nodes) this.#onDown(node);
  }

  #onDown(node: string): void {
    this.#killed.add(node);
    this.traffic.closeConnectionsOf(node);
  }

  /** Also starts the nodes that have crashed. */
  async startKilled(): Promise<void> {
    for (const { node } of this.crashes.slice(this.#restartedCrashes)) this.#onDown(node);
    this.#restartedCrashes = this.crashes.length;
    const killed = [...this.#killed];
    this.#killed.clear();
    if (killed.length === 0) return;
    this.incarnation++;
    this.traffic.mode = 'free';
    for (const { nodes } of this.#plan.system.topology!.roles) {
      const own = nodes.filter((node) => killed.includes(node));
      await Promise.all(own.map((node) => this.running.cluster.processes!.start(node)));
      if (own.length > 0) await this.#untilReady(own);
    }
    await untilFetching(
      this,
      this.traffic.queues.workers.filter((node) => killed.includes(node)),
      this.#signal,
    );
    await this.untilIdle();
    await this.traffic.pause();
  }

  get #stores() {
    return [...this.traffic.databases.values(), ...this.#mocks];
  }

  get #application(): string[] {
    return this.running.cluster.nodes.filter((node) => this.servers.includes(node) || this.traffic.nodes.has(node));
  }

  async untilIdle(minMs = graceMs): Promise<void> {
    if (minMs > 0) await sleep(this.time, minMs);
    await whileBusy(this.time, () => this.isBusy(this.#application));
  }

  async #untilReady(nodes: readonly string[]): Promise<void> {
    const { system, runDirectory } = this.#plan;
    const { missing } = await this.#started.untilReady({ nodes, health: { status: system.health.status } });
    if (missing === undefined) return;
    const crash = this.crashes[this.#restartedCrashes];
    const cause =
      crash &&
      `${crash.node} terminated with ${crash.how} before it answered the readiness check (by default, GET /): ${exitMessage(crash.logTail)}`;
    throw new EnvironmentError(cause === undefined ? missing : `${cause}; see the logs in ${runDirectory}`);
  }
}
