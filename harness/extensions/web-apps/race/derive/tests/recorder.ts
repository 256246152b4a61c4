/** Joins the requests of a test command with the data that they saw and the statements that they sent. */

import { setTimeout as wait } from 'node:timers/promises';
import { isDeepStrictEqual } from 'node:util';
import { capabilityOf } from '../../../../../../nemesis/capability.ts';
import { servers } from '../../../../../environments/services/catalogue.ts';
import type { Variables } from '../../application/race-variables.ts';
import type { Testbed } from '../../application/testbed.ts';
import { contextHeader } from '../../attribution/contexts.ts';
import type { Step } from '../../traffic/step.ts';
import { type RawRequest, type RawResponse, Recording } from '../record/recording.ts';
import type { ProxiedRequest } from '../record/recording-proxy.ts';
import { isOutsideRequests, writesOf } from '../replay/writes.ts';
import { Observation } from './observation.ts';
import { States } from './states.ts';

/** A request without a statement for this long may be waiting for the next one, as for a stub in its own process. */
const maxSilenceMs = 300;
const maxTurnMs = 5000;

/** Stands for the test command, where a node is expected. */
export const testsNode = 'the tests';

export class Recorder {
  readonly recording = new Recording();
  readonly states: States;
  /** Aborted if the recording cannot go on. */
  readonly failure = new AbortController();
  /** Also those for stubs. */
  hookedRequests = 0;
  hasProxied = false;
  readonly #testbed: Testbed;
  /** The requests that the tests are serving, each with its context. */
  readonly #running = new Map<Observation, string | undefined>();
  readonly #byContext = new Map<string, Observation>();
  /** Of the requests in process that have no statement yet. */
  readonly #workers = new Map<Observation, string>();
  /** Of the requests in process. Consecutive equal ones share an object. */
  readonly #environments = new Map<Observation, Variables>();
  #environment: Variables | undefined;
  /** The latest request to the application. */
  #proxied: Observation | undefined;
  /** The request in process that has ended last. */
  #answered: Observation | undefined;
  #turn: Promise<unknown> = Promise.resolve();
  #activeMs = 0;
  /** Resolves to the paused nodes. */
  #pausing: Promise<string[] | undefined> | undefined;

  constructor(testbed: Testbed) {
    this.#testbed = testbed;
    this.states = new States(testbed.traffic.databases);
  }

  /** Until the tests need the application, it is paused. Its workers would run their jobs, without their mocks. */
  async onConnection(): Promise<void> {
    const { traffic } = this.#testbed;
    const { running, programs } = this.#testbed.processes;
    this.recording.hasDirectAccess = true;
    if (this.hasProxied) return;
    const nodes = programs.filter((node) => traffic.nodes.has(node));
    this.#pausing ??= traffic
      .pause()
      .then(() =>
        Promise.all(
          nodes.map((node) =>
            capabilityOf(running.cluster, 'processes')
              .pause(node)
              .then(() => node),
          ),
        ),
      )
      .catch((error: unknown) => void this.failure.abort(error));
    await this.#pausing;
  }

  /** PostgreSQL neither drops nor copies a database that has a connection. Rails drops the run's own to load its schema. */
  async disconnectFor({ role, sql: [sql] }: Step): Promise<void> {
    const testbed = this.#testbed;
    const words = sql!.tokens.map(({ text }) => text).filter((text) => !['=', 'if', 'exists'].includes(text));
    const name = words.find((_, at) => words[at - 1] === (sql!.verb === 'drop' ? 'database' : 'template'));
    try {
      await this.states.disconnect();
      if (name !== servers.postgres.login.database) return;
      this.#pausing = Promise.resolve([]);
      await testbed.processes.kill();
      await testbed.traffic.database(role).close();
    } catch (error) {
      this.failure.abort(error);
    }
  }

  /** Before a request to the application. */
  async beginProxied(): Promise<ProxiedRequest> {
    const { traffic, contexts, servers } = this.#testbed;
    const { running } = this.#testbed.processes;
    const paused = this.hasProxied ? undefined : this.#pausing;
    this.hasProxied = true;
    for (const node of (await paused) ?? []) await capabilityOf(running.cluster, 'processes').resume(node);
    if (this.recording.hasDirectAccess) await this.#testbed.processes.startKilled();
    traffic.mode = 'serving';
    const observation = new Observation(await this.states.capture(false), false);
    const context = contexts.begin();
    this.#proxied = observation;
    this.#byContext.set(context.id, observation);
    contexts.read();
    return {
      observation,
      headers: contexts.logs.get(servers[0]!)?.isUsed ? { [contextHeader]: context.id } : {},
      onResponse() {
        contexts.read();
        contexts.onResponse(context);
        observation.onResponse(context.isHooked ? context : undefined);
      },
    };
  }

  /** Admits one request at a time. Resolves to the function that records it. */
  async beginInProcess(
    test: string | undefined,
    worker: string,
    context: string | undefined,
    environment: Variables | undefined,
  ): Promise<(request: RawRequest, response: RawResponse | undefined) => void> {
    this.hookedRequests++;
    const admitted = this.#turn.then(() => this.#admit(test, context));
    this.#turn = admitted;
    const observation = await admitted;
    const { contexts } = this.#testbed;
    this.#workers.set(observation, worker);
    if (!isDeepStrictEqual(environment, this.#environment)) this.#environment = environment;
    if (this.#environment !== undefined) this.#environments.set(observation, this.#environment);
    return (request, response) => {
      this.#running.delete(observation);
      this.#answered = observation;
      contexts.read();
      observation.onResponse(context === undefined ? undefined : contexts.named(context));
      this.recording.add(`http://${request.headers.host}`, request, response, undefined, observation);
    };
  }

  /** Those of the requests in process. A request without a statement may be for a stub, in another process. */
  get environments(): Variables[] {
    return [...this.#environments].flatMap(([{ hasStatements }, environment]) => (hasStatements ? [environment] : []));
  }

  onTestStep(step: Step): void {
    const senders = this.#sendersInTests(step);
    if (senders.length > 0) this.#activeMs = performance.now();
    this.recording.hasDirectWrites ||= step.kind === 'write';
    this.states.onStep(step, senders.length === 0 && typeof step.context !== 'object');
    if (senders.length === 0 && step.kind === 'write' && step.context === undefined) this.#answered?.onFollowingWrite();
    for (const observation of senders) {
      observation.add(step);
      if (observation.hasStatements) this.#noteWorker(observation);
    }
  }

  /** Empty for a statement of the test itself, of a job, or of other background work. */
  #sendersInTests(step: Step): Observation[] {
    const { context, queue } = step;
    const { traffic } = this.#testbed;
    // A library may declare its queues or tables on first use, inside a request. A replay does not count that either.
    if (queue?.use === 'fetch' || queue?.use === 'upkeep' || traffic.repeatsStartup(step)) return [];
    const named = typeof context === 'object' ? this.#byContext.get(context.id) : undefined;
    if (named !== undefined) return [named];
    if (traffic.background.recognizes(step)) return [];
    // The hook would have named a request that has a context, if it had seen the statement.
    return [...this.#running].flatMap(([one, own]) => (context === undefined || own === undefined ? one : []));
  }

  onApplicationStep(step: Step): void {
    const { recording } = this;
    const { context } = step;
    this.states.onStep(step, false);
    const isServer = this.#testbed.servers.includes(step.exchange.connection.link.from);
    const named = typeof context === 'object' ? this.#byContext.get(context.id) : undefined;
    // A worker's write may belong to a request's job, or to a timer.
    if (!isServer || (named === undefined && isOutsideRequests(step))) {
      if (!isServer && step.queue !== undefined) return;
      for (const write of writesOf(step)) recording.backgroundWrites.add(write);
      return;
    }
    const sender = named ?? this.#proxied;
    sender?.add(step);
    if (step.kind === 'write') recording.writeCount++;
    for (const write of writesOf(step)) if (!recording.writes.has(write)) recording.writes.set(write, sender);
  }

  /** After the command, which may have ended before the work of its last requests. */
  async finish(): Promise<void> {
    const testbed = this.#testbed;
    const { exchanges, isInProcess } = this.recording;
    if (!this.hasProxied) return;
    // The requests in process were for stubs.
    if (!isInProcess) exchanges.splice(0, Infinity, ...exchanges.filter((one) => !one.observation!.isInProcess));
    testbed.contexts.onDown(testsNode);
    await testbed.untilWorkEnds();
    if (this.#proxied?.pending === undefined) await testbed.untilIdle(testbed.silence.fullMs);
  }

  async #admit(test: string | undefined, context: string | undefined): Promise<Observation> {
    const endMs = performance.now() + maxTurnMs;
    const isBusy = (): boolean => performance.now() < Math.min(endMs, this.#activeMs + maxSilenceMs);
    while (this.#running.size > 0 && this.recording.hasDirectAccess && isBusy()) await wait(1);
    // A stream may never end.
    for (const earlier of this.#running.keys()) if (earlier.test !== test) this.#running.delete(earlier);
    const observation = new Observation(await this.states.capture(true), true, test);
    this.#running.set(observation, context);
    if (context !== undefined) this.#byContext.set(context, observation);
    this.#activeMs = performance.now();
    return observation;
  }

  /** A request without a statement may be for a stub. */
  #noteWorker(observation: Observation): void {
    const worker = this.#workers.get(observation);
    if (worker === undefined) return;
    this.#workers.delete(observation);
    const { workers } = this.recording;
    this.recording.isInProcess = true;
    if (!workers.includes(worker)) workers.push(worker);
    this.recording.hasParallelWorkers ||= worker !== workers.at(-1);
  }
}
