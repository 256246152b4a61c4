/** The running application: joins its parts, sends it requests, and waits for their work. */

import { setImmediate as afterIo } from 'node:timers/promises';
import { isDeepStrictEqual } from 'node:util';
import type { StateReaders } from '../../../../../system-under-test/contract/application.ts';
import {
  clientNodes,
  roleOf,
  serviceRoles,
  type Topology,
} from '../../../../../system-under-test/contract/topology.ts';
import { RequestContext } from '../../../../client/request-context.ts';
import { timeoutOfAtLeast } from '../../../../client/request-timeout.ts';
import type { ClusterPlan } from '../../../../environments/cluster/environment.ts';
import { defined } from '../../../../support/defined.ts';
import { UsageError } from '../../../../support/errors.ts';
import { realTime } from '../../../../support/real-time.ts';
import { nowMs, sleep } from '../../../../support/time.ts';
import { nameOf } from '../../checker/outcome.ts';
import { protocolOf, StatementProxy } from '../../databases/proxy/statement-proxy.ts';
import { applyRowSecurity } from '../../load/row-security.ts';
import type { OpenReaders } from '../../load/state-readers.ts';
import { openReaders } from '../../load/state-readers.ts';
import { racingOf } from '../../system/race.ts';
import { Contexts, contextHeader } from '../attribution/contexts.ts';
import { withHooks } from '../attribution/hooked-system.ts';
import { type Silence, silenceOf } from '../attribution/silence.ts';
import type { WorkContext } from '../attribution/work-context.ts';
import { Undecided } from '../errors.ts';
import { Drain } from '../queues/waits.ts';
import { SourceLines } from '../sources/source-lines.ts';
import { Footprint } from '../traffic/footprint.ts';
import { type RaceTime, whileBusy } from '../traffic/race-time.ts';
import type { Step } from '../traffic/step.ts';
import { Traffic } from '../traffic/traffic.ts';
import { Assertions } from './assertions.ts';
import { ClientConnections } from './client-connections.ts';
import { IdRanges } from './id-ranges.ts';
import { OutsideAccess } from './outside-access.ts';
import { Processes, type TestbedPlan } from './processes.ts';
import { RaceVariables, type Variables } from './race-variables.ts';
import { findTable, SchemaWait } from './schema-wait.ts';
import { StoredState, type SystemData } from './stored-state.ts';

/** Long enough to see work that runs every second. */
const idleMs = 1100;
export const minHangMs = 10_000;
/** A request is held while the others run, so it times out long after `Execution` would notice a hang. */
const hangsPerTimeout = 12;

export class Testbed {
  readonly time: RaceTime = { ...realTime(), afterIo };
  readonly traffic: Traffic;
  readonly processes: Processes;
  readonly state: StoredState;
  readonly idRanges: IdRanges;
  readonly assertions: Assertions;
  readonly drain: Drain;
  readonly contexts: Contexts;
  readonly sources: SourceLines;
  readonly silence: Silence;
  readonly outside = new OutsideAccess();
  readonly variables = new RaceVariables();
  /** How long the requests of an execution may make no progress. */
  readonly hangMs: number;
  /** The nodes that receive requests. */
  readonly servers: readonly string[];
  readonly #plan: TestbedPlan;
  readonly #signal: AbortSignal;
  readonly #proxy: StatementProxy;
  readonly #schema = new SchemaWait(this.time);
  #clients = new ClientConnections(() => this.processes.running.transport());
  #securityNotes: readonly string[] = [];
  #readers: OpenReaders | undefined;
  /** No request has been sent yet. */
  #isFresh = true;

  constructor(plan: TestbedPlan, signal: AbortSignal) {
    this.#signal = signal;
    this.hangMs = timeoutOfAtLeast(minHangMs, plan.system);
    this.silence = silenceOf(racingOf(plan.system)?.silenceMs);
    this.contexts = new Contexts(this.hangMs / 2);
    this.sources = new SourceLines(this.contexts, plan.system.processes?.folder);
    this.#plan = {
      ...plan,
      system: withHooks(this.variables.addTo(plan.system), this.contexts),
      outside: this.outside,
    };
    this.servers = clientNodes(plan.system.topology, plan.nodes);
    this.traffic = new Traffic(
      defined(plan.system.topology, 'a system with races has a topology'),
      this.time,
      this.contexts,
    );
    this.traffic.onArrival = (exchange) => {
      this.#schema.onExchange(exchange);
      this.variables.onExchange(exchange);
    };
    this.drain = new Drain(this, signal);
    this.#proxy = new StatementProxy(this.traffic);
    const intercept: ClusterPlan['intercept'] = (link, client, server) =>
      this.#proxy.accept(link, protocolOf(roleOf(this.topology, link.to)!), client, server);
    this.processes = new Processes({ ...this.#plan, intercept }, this, signal);
    this.state = new StoredState(this);
    this.idRanges = new IdRanges(this.traffic, this.state);
    this.assertions = new Assertions(this.processes);
  }

  /** @throws EnvironmentError */
  async start(): Promise<void> {
    const { running } = await this.processes.start();
    await this.#schema.untilSettled(await this.hasTables(), this.#signal);
    this.#securityNotes = await applyRowSecurity(this.topology, running);
    this.#readers = this.#openReaders();
    await this.state.track(this.topology);
    // A worker then shows what it does between two blocking pops, however long their timeout is.
    for (const database of this.traffic.databases.values()) await database.unblock?.();
    await this.#watch(idleMs);
  }

  #openReaders(): OpenReaders {
    return openReaders(this.topology, this.processes.running, this.time, this.#plan.system.requestTimeoutMs);
  }

  /** False only if the first SQL database is known to have none. */
  async hasTables(): Promise<boolean> {
    const role = serviceRoles(this.topology).find((one) => protocolOf(one) !== 'redis');
    if (role === undefined) return true;
    const readers = this.#openReaders();
    // The tracking reports a database that cannot be read.
    const rows = await readers.query(role.name, findTable).catch(() => undefined);
    await readers.close();
    return !Array.isArray(rows) || rows.length > 0;
  }

  /** Starts the whole system again, with new databases. @throws EnvironmentError */
  async renew(): Promise<void> {
    await this.#stopSystem();
    this.traffic.databases.clear();
    this.#clients = new ClientConnections(() => this.processes.running.transport());
    await this.start();
  }

  /** If that changes anything, the application is killed. @throws UsageError */
  async setOutsideBlocked(isBlocked: boolean): Promise<void> {
    if (!(await this.outside.setBlocked(isBlocked, this.processes.running.traffic?.outsideServers !== undefined)))
      return;
    this.#isFresh = false;
    await this.processes.kill(this.processes.programs);
  }

  /** If that changes anything, the application is killed. @throws UsageError */
  async setVariables(variables: Variables): Promise<void> {
    if (isDeepStrictEqual(variables, this.variables.current)) return;
    if (this.processes.running.traffic?.outsideServers === undefined)
      throw new UsageError(`the 'environment' of a race needs local processes, not '${this.#plan.environment}'`);
    this.#isFresh = false;
    await this.processes.kill(this.processes.programs);
    this.variables.set(variables);
  }

  async #stopSystem(): Promise<void> {
    this.traffic.mode = 'free';
    await Promise.allSettled([this.state.close(), this.#clients.close(), this.#readers?.close()]);
    await this.#killWorkers();
    await this.processes.started?.running.stop();
  }

  /** A worker that is asked to stop first lets its blocking pop time out, which takes seconds. */
  async #killWorkers(): Promise<void> {
    const workers = this.traffic.queues.workers.filter((node) => !this.servers.includes(node));
    // Reading the failure scans their connections once more. Stopping also ends what could not be killed.
    if (this.processes.started !== undefined && workers.length > 0 && this.failure === undefined)
      await this.processes.kill(workers).catch(() => undefined);
  }

  /** Resolves to the environment's notes. */
  async stop(): Promise<readonly string[]> {
    await this.#stopSystem();
    this.#proxy.close();
    const { started } = this.processes;
    if (started === undefined) return [];
    // Stopping scans the connections once more.
    const failure = started.running.infrastructureError();
    const ignored = this.#plan.system.logPatterns?.errors?.length
      ? ["races do not search the logs for 'logErrors'"]
      : [];
    return [...(failure === undefined ? [] : [failure]), ...started.notes, ...this.#securityNotes, ...ignored];
  }

  /** Describes calls or assertions of the application that no outcome has. */
  get unseen(): string | undefined {
    const running = this.processes.started?.running;
    const call = running?.incidents?.()['unrecorded-call'];
    if (call !== undefined) return `${call}; add or correct the route`;
    const loss = this.#plan.system.allowDoubts?.includes('unread-assertions')
      ? undefined
      : running?.assertions?.().loss;
    return loss && `${loss}; if races need not check them, add allowDoubts: [unread-assertions] to the system`;
  }

  get topology(): Topology {
    return defined(this.#plan.system.topology, 'a system with races has a topology');
  }

  get isGuarded(): boolean {
    return this.#plan.system.guard?.isEnabled === true;
  }

  /** The application's working directory. */
  get folder(): string {
    return this.#plan.system.processes?.folder ?? '.';
  }

  get readers(): StateReaders {
    const http: StateReaders['http'] = (request) => {
      this.traffic.mode = 'serving';
      return defined(this.#readers, 'the readers open when the application starts').http(request);
    };
    return { ...this.#readers!, http };
  }

  /** Why statements may have bypassed the scheduler. */
  get failure(): string | undefined {
    return this.traffic.unreadable ?? this.variables.failure ?? this.processes.running.infrastructureError();
  }

  /** @throws Undecided */
  requireIntact(): void {
    const { failure } = this;
    if (failure !== undefined) throw new Undecided(failure);
  }

  /** Without `given`, each request gets a context of its own. */
  http(client: number, node: string, given?: WorkContext): StateReaders['http'] {
    return async (request) => {
      // Each further request could change a database that is not the run's.
      this.requireIntact();
      const context = { node, nodes: this.servers, time: this.time, timeoutMs: hangsPerTimeout * this.hangMs };
      const headers = { ...request.headers };
      // A check against request forgery compares these with the node's address, which no file can know.
      for (const name of ['origin', 'referer'].filter((name) => headers[name]?.startsWith('/')))
        headers[name] = `http://${this.processes.hostOf(node)}${name === 'origin' ? '' : headers[name]}`;
      const work = given ?? this.contexts.begin();
      this.contexts.read();
      if (this.contexts.areReported) headers[contextHeader] = work.id;
      // Only a fault can truncate a response, and that one is not compared.
      const response = this.#clients.use(client, (transport) =>
        new RequestContext({ ...context, transport }).http({ ...request, headers, acceptsUnframed: true }),
      );
      return response.finally(() => this.contexts.onResponse(work));
    };
  }

  isBusy(nodes: readonly string[]): boolean {
    return this.traffic.isBusy || nodes.some((node) => this.processes.running.machine?.isBusy?.(node));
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
    await this.state.restore();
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
    await Promise.all(this.state.mocks.map((mock) => mock.sendWebhooks()));
  }

  /** Returns to the migrated databases, loads `data`, and then runs `setUp`. */
  async reset<Result>(
    setUp: (http: StateReaders['http']) => Promise<Result>,
    processes: 'new' | 'same' = 'new',
    data?: SystemData,
  ): Promise<Result> {
    if (!this.#isFresh || data !== undefined) await this.state.reset(processes, data);
    this.#isFresh = false;
    this.drain.reset();
    return this.#serve(setUp);
  }

  /** Continues from the checkpoint, with the same processes, and with the ids that would have come next. `setUp` awaits its own late work. */
  async advance<Result>(setUp: (http: StateReaders['http']) => Promise<Result>): Promise<Result> {
    await this.state.restore();
    await this.idRanges.rewind();
    return this.#serve(setUp, 0);
  }

  async #serve<Result>(setUp: (http: StateReaders['http']) => Promise<Result>, lateMs?: number): Promise<Result> {
    this.contexts.end();
    await this.runBackground();
    this.traffic.mode = 'serving';
    const http = this.http(0, this.servers[0]!);
    const result = await setUp((request) => http(request).finally(() => this.drain.wait()));
    await this.untilIdle(lateMs);
    await this.untilWorkEnds();
    await this.drain.wait();
    this.contexts.end();
    const written = new Footprint();
    for (const change of this.traffic.background.shapes.length === 0 ? [] : await this.state.changes())
      written.writes.add(nameOf(change));
    // A worker must finish with the rows of the setup, or it would find them again after every restore.
    if (written.conflictsWith(this.traffic.background.polled)) await this.#watch(idleMs);
    await this.traffic.pause();
    await Promise.all(this.state.mocks.map((mock) => mock.holdWebhooks()));
    await this.idRanges.afterSetUp();
    return result;
  }

  /** Sends a request outside any execution, and returns its steps too. */
  async trace<Answer>(send: () => Promise<Answer>): Promise<{ answer: Answer; steps: Step[] }> {
    const steps: Step[] = [];
    this.traffic.mode = 'serving';
    this.traffic.onServed = (step) => steps.push(step);
    try {
      const answer = await send();
      await this.untilWorkEnds();
      return { answer, steps };
    } finally {
      this.traffic.onServed = undefined;
    }
  }

  /** Outside an execution, waits for what the hooks report, and for as long as `isOwed` says that a known write is missing. */
  async untilWorkEnds(isOwed: () => boolean = () => false): Promise<void> {
    const endMs = nowMs(this.time) + this.hangMs;
    const isWorking = (): boolean =>
      (this.contexts.hasOpenWork || isOwed()) && nowMs(this.time) < endMs && !this.#signal.aborted;
    do {
      while (isWorking()) await sleep(this.time, 2);
      await this.untilIdle(0);
    } while (isWorking());
  }

  /** Lets the application run after an execution. Resolves to whether it writes anything other than known background work. */
  async breaksSilence(): Promise<boolean> {
    const { steps } = await this.trace(() => sleep(this.time, this.silence.fullMs, this.#signal));
    await this.traffic.pause();
    return steps.some(({ kind }) => kind === 'write');
  }

  async untilIdle(minMs = this.silence.graceMs / 2): Promise<void> {
    if (minMs > 0) await sleep(this.time, minMs);
    await whileBusy(this.time, () => this.isBusy(this.processes.application));
  }
}
