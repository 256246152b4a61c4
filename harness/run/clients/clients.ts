import { isAnswered } from '../../../system-under-test/contract/client-errors.ts';
import type { Operation } from '../../../system-under-test/contract/operation.ts';
import { clientNodes } from '../../../system-under-test/contract/topology.ts';
import { Client, type ClientOptions, type ClientResult, type ProtocolError } from '../../client/client.ts';
import type { Exchange } from '../../client/exchange.ts';
import { MisreadResponses } from '../../client/misread-responses.ts';
import { DirectPerformer } from '../../client/performer.ts';
import { type RequestIdSource, requestIdsOf } from '../../client/request-ids.ts';
import { TimeLimit } from '../../client/time-limit.ts';
import { watcherOf } from '../../client/watcher.ts';
import type { RunningCluster } from '../../environments/cluster/environment.ts';
import type { OutcomeCounts } from '../../store/run-record.ts';
import { defined } from '../../support/defined.ts';
import { randomFrom } from '../../support/random.ts';
import { aborted, sleep, type Time } from '../../support/time.ts';
import { abortOperation } from '../../workloads/aborts.ts';
import { isRead } from '../../workloads/effects.ts';
import type { ClientOperation, Generator } from '../../workloads/generator/generator.ts';
import { isOwnChecker } from '../../workloads/own-checkers.ts';
import { isFailure } from '../availability/failures.ts';
import { expectationOf, ServiceLog } from '../availability/service-log.ts';
import type { NodeAttempts } from '../phases/stayed-down.ts';
import type { RunPlan } from '../plan.ts';
import type { Recorder } from '../recording/recorder.ts';
import type { Redactor } from '../recording/redactor.ts';
import type { ExchangeLog } from '../violation/exchange-log.ts';
import { asRecorded, committedAbort, withIntendedFailure } from './recorded-result.ts';
import { idMemoryMs, RepeatedRequests } from './repeated-requests.ts';
import { ResponseShapes } from './unusual-responses.ts';
import { drive } from './workers.ts';

interface ClientSlot {
  readonly process: number;
  readonly client: Client;
  readonly close: () => Promise<void>;
}

type Counts = Map<string, number>;
/** What has happened since `watch`. */
class Watched {
  /** Invocations plus completions, by operation name. */
  readonly active: Counts = new Map();
  /** Operations that were both invoked and successful, by name. */
  readonly served: Counts = new Map();
  /** Completions without success. */
  failed = 0;
}

export interface ResponseCounts {
  readonly completed: number;
  readonly missing: number;
}
export type Watch = () => ReadonlyMap<string, number>;

const increment = (counts: Counts, f: string): void => void counts.set(f, (counts.get(f) ?? 0) + 1);

/** How long an interrupted run waits for pending operations. */
const interruptGraceMs = 300;
const maxConcurrentProbes = 10;

/** Calls `perform` with the form that the operation has in the history. */
export type OperationWrapper = (
  operation: ClientOperation,
  perform: (recorded: ClientOperation) => Promise<ClientResult>,
) => Promise<ClientResult>;

export interface ClientsOptions {
  readonly plan: RunPlan;
  /** The name of a companion, which separates its request ids and random choices from those of the other workloads. */
  readonly companion?: string | undefined;
  readonly running: RunningCluster;
  readonly recorder: Recorder;
  readonly redactor: Redactor;
  readonly time: Time;
  readonly exchangeLog?: ExchangeLog | undefined;
  readonly isReplay: boolean;
  readonly repeatsDuringLoad: boolean;
  /** The run has `minCounts`. */
  readonly hasOwnConditions: boolean;
  readonly wrapOperation: OperationWrapper | undefined;
  /** Interrupts the clients. */
  readonly signal: AbortSignal;
  /** Called when an operation is invoked, with the node that it is sent to first. */
  readonly onInvoke: (worker: number, operation: ClientOperation & { readonly node: string }) => void;
}

/**
 * The clients of a run. A worker is a slot for one client at a time, pinned to a node so that an isolated leader still
 * gets traffic. After an indeterminate operation, the client is retired with its connections and session, and a new one
 * takes its slot.
 */
export class Clients {
  readonly #options: ClientsOptions;
  readonly #hasOwnCheckers: boolean;
  /** The nodes that serve clients. */
  readonly nodes: readonly string[];
  /** The final operations, by node. */
  readonly finalAttempts = new Map<string, NodeAttempts>();
  /** The node that the workload chose for a final operation, by the index of its invocation. */
  readonly finalTargets = new Map<number, string>();
  /** For each redirected operation, by the index of its invocation: the node that its client chose. */
  readonly redirectedBy = new Map<number, string>();
  /** The process number of each worker's current client. Numbers are never reused. */
  readonly #processes: number[];
  readonly #slots = new Map<number, ClientSlot>();
  readonly #protocolErrors: ProtocolError[] = [];
  /** Responses that the system definition cannot interpret, by operation name. */
  readonly misread = new MisreadResponses();
  readonly serviceLog: ServiceLog;
  readonly #writes = { invoked: 0, completed: 0 };
  /** For each node that has served its own clients: when the last successful operation started. */
  readonly lastServedNs = new Map<string, number>();
  readonly understood = new ResponseShapes();
  /** Lost nodes. Clients that are pinned to one of them use another node. */
  avoided: readonly string[] = [];
  /** For systems in which a single node serves clients: the node that each worker currently believes is serving. */
  readonly #serving = new Map<number, string>();
  /** Round-robin counter for roaming workloads. */
  #nextNodeIndex = 0;
  #watched = new Watched();
  /** Counts since `watchResponses`. */
  #responses: { -readonly [Count in keyof ResponseCounts]: number } = { completed: 0, missing: 0 };
  /** The operations from whose first request the redactor has learned the credentials. */
  readonly #learned = new Set<string>();
  acknowledgedWrites = 0;
  /** Outcome counts by phase, then by operation name. */
  readonly counts: Record<string, Record<string, OutcomeCounts>> = {};
  /** Only if the system executes some requests only once. */
  readonly repeats: RepeatedRequests | undefined;
  readonly #newRequestId: RequestIdSource;
  /** Clients do not use a node that is not a member. */
  readonly #outsiders: (() => readonly string[]) | undefined;
  readonly #idMemoryMs: number | undefined;

  constructor(options: ClientsOptions) {
    this.#options = options;
    this.#hasOwnCheckers = options.plan.workload.checkers().some(isOwnChecker);
    this.nodes = clientNodes(options.plan.system.topology, options.plan.nodes);
    this.#processes = Array.from({ length: options.plan.concurrency }, (_, worker) => worker);
    const { plan, time, signal, repeatsDuringLoad } = options;
    this.serviceLog = new ServiceLog(
      expectationOf({
        isOneServer: plan.system.health.servedBy !== undefined,
        needsLeader: plan.system.health.progress?.needs === 'leader',
        hasWatchers: plan.workload.object === 'feed',
        allowDoubts: plan.system.allowDoubts,
        hasOwnConditions: options.hasOwnConditions,
      }),
    );
    this.#outsiders = options.running.cluster.membership?.outsiders;
    this.#newRequestId = requestIdsOf(plan.system, this.#own(`${plan.seed} ${JSON.stringify(plan.reference)}`));
    const memoryMs = idMemoryMs(plan);
    this.#idMemoryMs = memoryMs;
    if (memoryMs !== undefined)
      this.repeats = new RepeatedRequests({
        plan,
        memoryMs,
        repeatsDuringLoad,
        nodes: this.nodes,
        time,
        signal,
        send: this.#sendAgain,
      });
  }

  /** On its own connections, which no fault of a client affects. */
  readonly #sendAgain = async (operation: ClientOperation, id: string | undefined): Promise<ClientResult> => {
    const { plan, running, time } = this.#options;
    const performer = new DirectPerformer({
      system: plan.system,
      nodes: this.nodes,
      transport: running.transport(),
      time,
      pause: (ms) => sleep(time, ms),
      limit: new TimeLimit(time),
    });
    const client = new Client({ ...this.#clientOptions, performer, nodes: this.nodes, attempts: 1, sessions: false });
    return await client.perform(operation, undefined, id).finally(() => performer.close());
  };

  /** Responses that violate the system's own protocol. */
  get protocolErrors(): readonly ProtocolError[] {
    return [...this.#protocolErrors, ...[...this.#slots.values()].flatMap((slot) => slot.client.protocolErrors)];
  }

  /**
   * Runs the generator's operations until it is exhausted or `stop` is aborted, then waits for pending operations.
   * After an interrupt, it waits only briefly.
   */
  async work(phase: string, generator: Generator, stop: AbortSignal): Promise<void> {
    const { plan, time, signal, wrapOperation: wrap } = this.#options;
    const working = drive({
      generator,
      workers: plan.concurrency,
      time,
      random: randomFrom(plan.seed, this.#own(phase)),
      perform: wrap
        ? (worker, process, operation) =>
            wrap(operation, (recorded) => this.#perform(worker, process, operation, recorded))
        : this.#perform,
      processes: this.#processes,
      signal: AbortSignal.any([signal, stop]),
    });
    const ended = this.repeats === undefined ? working : working.finally(() => this.repeats?.endLoad());
    await Promise.race([ended, aborted(signal).then(() => sleep(time, interruptGraceMs))]);
  }

  /** Like `work`, for operations that are not recorded. Few run at once, since there may be thousands. */
  probe(generator: Generator, stop: AbortSignal, maxBusy = maxConcurrentProbes): Promise<void> {
    const { plan, time, signal } = this.#options;
    const working = drive({
      generator,
      workers: plan.concurrency,
      maxBusy,
      time,
      random: randomFrom(plan.seed, 'probe'),
      perform: (worker, process, operation) =>
        this.#clientOf(worker, process).perform(this.#withTargetNode(worker, operation)),
      processes: this.#processes,
      signal: AbortSignal.any([signal, stop]),
    });
    return Promise.race([working, aborted(signal)]);
  }

  /** Only for reads before the load, and for finding out which values a system can store. */
  async performUnrecorded(operation: ClientOperation & { readonly node: string }): Promise<ClientResult> {
    const result = await this.#clientOf(0, 0).perform(operation);
    // Its connection may still get the response.
    if (result.type === 'info') this.#retire(0);
    return result;
  }

  /** Performs and records one operation. Never rejects because of a node's behaviour. */
  readonly #perform = async (
    worker: number,
    process: number,
    operation: ClientOperation,
    recorded = this.#options.plan.workload.recordedOperation?.(operation) ?? operation,
  ): Promise<ClientResult> => {
    const { recorder, onInvoke, redactor, exchangeLog } = this.#options;
    const { workload, concurrency } = this.#options.plan;
    const watcher = workload.object === 'feed' ? watcherOf({ ...operation, object: 'feed' } as Operation) : undefined;
    // A watcher keeps its subscription, whichever worker acts for it, so it has a slot after those of the workers.
    const client = watcher === undefined ? this.#clientOf(worker, process) : this.#clientOf(concurrency + watcher, 0);
    const { phase } = recorder;
    const watched = this.#watched;
    const responses = this.#responses;
    const directed = this.#withTargetNode(worker, operation);
    onInvoke(worker, directed);
    const index = recorder.invoke(process, recorded);
    if (phase === 'final' && operation.node !== undefined) this.finalTargets.set(index, operation.node);
    increment(watched.active, operation.f);
    const exchanges: Exchange[] | undefined = exchangeLog || !this.#learned.has(operation.f) ? [] : undefined;
    const invokedNs = this.#options.time.nowNs();
    const writes = Number(!isRead(recorded.f, recorded.value));
    const completedBefore = this.#writes.completed;
    this.#writes.invoked += writes;
    const given = await client.perform(directed, exchanges);
    this.#writes.completed += writes;
    const mustFail = operation.f === abortOperation && recorded.f === 'txn';
    const result = asRecorded(workload, operation.f, given);
    const shown = mustFail ? withIntendedFailure(given) : result;
    if (mustFail && shown.type === 'info') this.#protocolErrors.push({ f: recorded.f, error: committedAbort });
    if (phase !== 'final' && !mustFail) this.repeats?.completed(index, invokedNs, operation, given);
    if (!this.#learned.has(operation.f)) for (const exchange of exchanges ?? []) redactor.exchange(exchange);
    this.#learned.add(operation.f);
    recorder.complete(process, recorded, shown);
    if (exchanges?.length) exchangeLog?.add(index, exchanges);
    if (result.redirectedBy !== undefined) this.redirectedBy.set(index, result.redirectedBy);
    if (result.type === 'ok' && result.look !== undefined && workload.object !== 'request')
      this.understood.note({ f: operation.f, rule: result.rule }, result.look, index);
    if (watcher === undefined) this.#updateServingNode(worker, result);
    this.#count(phase, operation.f, result.type);
    if (shown.type === 'ok') this.acknowledgedWrites += writes;
    const { f } = recorded;
    const mayConflict = f === 'txn' || this.#writes.invoked - completedBefore > writes;
    const failed =
      shown.type !== 'ok' &&
      isFailure({ f, isDefinite: shown.type === 'fail', error: shown.error, mayConflict }, workload);
    const outcome = shown.type === 'ok' ? 'served' : failed ? 'failed' : 'refused';
    this.serviceLog.explainUntil(recorder.lastNoteNs);
    if (!mustFail) this.serviceLog.record({ f, node: shown.redirectedBy ?? shown.node, invokedNs, outcome });
    const isPinned = watcher === undefined && this.#options.plan.system.health.servedBy === undefined;
    if (isPinned && result.type === 'ok')
      this.lastServedNs.set(directed.node, Math.max(invokedNs, this.lastServedNs.get(directed.node) ?? 0));
    if (phase === 'final') this.#countFinal(result);
    increment(this.#watched.active, operation.f);
    if (result.type === 'ok') increment(watched.served, operation.f);
    else this.#watched.failed++;
    if (!this.avoided.includes(directed.node)) {
      responses.completed++;
      if (result.type === 'info') responses.missing++;
    }
    // A client continues as a new process after every outcome that the history shows as unknown.
    return shown.type === 'info' ? shown : result;
  };

  /**
   * Starts counting operations. The returned function lists the operation names with fewer than `minOk` operations
   * invoked and successful since then, each with its number of invocations and completions. A new watch replaces the
   * previous one.
   */
  watch(minOk: number): Watch {
    const watched = new Watched();
    this.#watched = watched;
    return () => {
      const unserved = this.#options.plan.workload.operations.filter((f) => (watched.served.get(f) ?? 0) < minOk);
      return new Map(unserved.map((f) => [f, watched.active.get(f) ?? 0]));
    };
  }

  /** The kinds of operation that have succeeded in the load, but whose latest one did not. */
  get failingKinds(): string[] {
    const served = this.#options.plan.workload.operations.filter((f) => this.hasServed(f));
    return served.filter((f) =>
      this.serviceLog.services.some((one) => one.f === f && one.node === undefined && one.unserved > 0),
    );
  }

  /** Since when something has failed that may be expected to work. Infinite if nothing fails. */
  get failingSinceNs(): number {
    const failing = this.serviceLog.services.filter(
      (one) => one.unserved > 0 && (one.node === undefined || one.hasSucceeded),
    );
    return Math.min(...failing.map(({ unservedSinceNs }) => unservedSinceNs));
  }

  /** A replay may be too short for that, so it relies on its original. */
  hasServed(f: string): boolean {
    return this.#options.isReplay || (this.counts.load?.[f]?.ok ?? 0) > 0;
  }

  /** The invocations and completions since `watch`. */
  get eventsSinceWatch(): number {
    return [...this.#watched.active.values()].reduce((sum, events) => sum + events, 0);
  }

  /** The operations that have completed without success since `watch`. */
  get failuresSinceWatch(): number {
    return this.#watched.failed;
  }

  /**
   * Counts the operations that are invoked from now on and complete, and how many of them get no response. Operations
   * on lost nodes are excluded.
   */
  watchResponses(): ResponseCounts {
    this.#responses = { completed: 0, missing: 0 };
    return this.#responses;
  }

  async close(): Promise<void> {
    await Promise.all([...this.#slots.values()].map((slot) => slot.close()));
  }

  #own(label: string): string {
    const { companion } = this.#options;
    return companion === undefined ? label : `${label} ${companion}`;
  }

  /** Assigns the node that the operation is sent to first. */
  #withTargetNode(worker: number, operation: ClientOperation): ClientOperation & { readonly node: string } {
    const { nodes } = this;
    const { workload } = this.#options.plan;
    const at = workload.roaming === true ? this.#nextNodeIndex++ : worker;
    const pinned =
      (workload.roaming ? undefined : this.#serving.get(worker)) ??
      defined(nodes[at % nodes.length], 'clients have a node');
    const avoided = this.#outsiders === undefined ? this.avoided : [...this.avoided, ...this.#outsiders()];
    const others = nodes.filter((node) => !avoided.includes(node));
    const node = avoided.includes(pinned) ? (others[at % others.length] ?? pinned) : pinned;
    return { ...operation, node: operation.node ?? node };
  }

  /** Keeps using a node that responded. Moves on from one that did not, because it may have lost its role. */
  #updateServingNode(worker: number, { type, node }: ClientResult): void {
    const { nodes } = this;
    const { system } = this.#options.plan;
    if (system.health.servedBy === undefined || type === 'fail') return;
    const next = defined(nodes[(nodes.indexOf(node) + 1) % nodes.length], 'clients have a node');
    this.#serving.set(worker, type === 'ok' ? node : next);
  }

  #retire(worker: number): void {
    const slot = this.#slots.get(worker);
    if (slot === undefined) return;
    this.#protocolErrors.push(...slot.client.protocolErrors);
    this.#slots.delete(worker);
    void slot.close();
  }

  #clientOf(worker: number, process: number): Client {
    const slot = this.#slots.get(worker);
    if (slot?.process === process) return slot.client;
    this.#retire(worker);
    const { plan, running } = this.#options;
    const { system, workload } = plan;
    const { nodes } = this;
    const first = worker % nodes.length;
    const performer = running.client(worker, process);
    const client = new Client({
      performer,
      nodes: [...nodes.slice(first), ...nodes.slice(0, first)],
      attempts: workload.attempts,
      sessions: workload.sessions && system.openSession !== undefined,
      ...this.#clientOptions,
      onMisread: (f, error, misreading) => this.misread.add(f, error, misreading),
    });
    this.#slots.set(worker, { process, client, close: () => performer.close() });
    return client;
  }

  get #clientOptions(): Omit<ClientOptions, 'performer' | 'nodes' | 'attempts' | 'sessions'> {
    const { system, workload } = this.#options.plan;
    return {
      timeoutMs: workload.timeoutMs,
      seeksServer: system.health.servedBy !== undefined,
      newRequestId: this.#newRequestId,
      forgetsIdsSoon: (this.#idMemoryMs ?? 0) < (workload.attempts + 1) * workload.timeoutMs,
      object: workload.object,
      speed: system.speed,
      valueBytes: workload.valueBytes,
      keepsAllFields: this.#hasOwnCheckers,
    };
  }

  #countFinal(result: ClientResult): void {
    const { type, redirectedBy: node = result.node } = result;
    const works = this.#options.plan.workload.object === 'request' ? isAnswered(result) : type === 'ok';
    const { tried, ok } = this.finalAttempts.get(node) ?? { tried: 0, ok: 0 };
    this.finalAttempts.set(node, { tried: tried + 1, ok: ok + Number(works) });
  }

  #count(phase: string, f: string, type: ClientResult['type']): void {
    this.counts[phase] ??= {};
    const kinds = this.counts[phase];
    kinds[f] ??= { ok: 0, failed: 0, unknown: 0 };
    kinds[f][type === 'ok' ? 'ok' : type === 'fail' ? 'failed' : 'unknown']++;
  }
}
