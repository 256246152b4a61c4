/** Joins the requests of a test command with the data that they saw and the statements that they sent. */

import { setTimeout as wait } from 'node:timers/promises';
import { servers } from '../../../databases/catalogue.ts';
import type { Testbed } from '../../application/testbed.ts';
import type { Step } from '../../traffic/step.ts';
import { type RawRequest, type RawResponse, Recording } from '../recording.ts';
import { writesOf } from '../writes.ts';
import { Observation } from './observation.ts';
import { States } from './states.ts';

/** A request without a statement for this long may be waiting for the next one, as for a stub in its own process. */
const maxSilenceMs = 300;
const maxTurnMs = 5000;

export class Recorder {
  readonly recording = new Recording();
  readonly states: States;
  /** Aborted if the recording cannot go on. */
  readonly failure = new AbortController();
  /** Also those for stubs. */
  hookedRequests = 0;
  hasProxied = false;
  readonly #testbed: Testbed;
  readonly #running = new Set<Observation>();
  #proxied: Observation | undefined;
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
      .then(() => Promise.all(nodes.map((node) => running.cluster.processes!.pause(node).then(() => node))))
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
      await testbed.traffic.databases.get(role)!.close();
    } catch (error) {
      this.failure.abort(error);
    }
  }

  /** Before a request to the application. */
  async beginProxied(): Promise<Observation> {
    const { traffic } = this.#testbed;
    const { running } = this.#testbed.processes;
    const paused = this.hasProxied ? undefined : this.#pausing;
    // The earlier requests were for stubs.
    if (!this.hasProxied && !this.recording.isInProcess) this.recording.exchanges.length = 0;
    this.hasProxied = true;
    for (const node of (await paused) ?? []) await running.cluster.processes!.resume(node);
    if (this.recording.hasDirectAccess) await this.#testbed.processes.startKilled();
    traffic.mode = 'serving';
    this.#proxied = new Observation(await this.states.capture(false), false);
    return this.#proxied;
  }

  /** Admits one request at a time. Resolves to the function that records it. */
  async beginInProcess(
    test: string | undefined,
    worker: string,
  ): Promise<(request: RawRequest, response: RawResponse | undefined) => void> {
    this.hookedRequests++;
    const admitted = this.#turn.then(() => this.#admit(test));
    this.#turn = admitted;
    const observation = await admitted;
    return (request, response) => {
      this.#running.delete(observation);
      if (observation.hasStatements) this.#noteWorker(worker);
      // Without a statement it may be for a stub, but it may also have issued a session.
      else if (this.hasProxied || response === undefined) return;
      this.recording.add(`http://${request.headers.host}`, request, response, undefined, observation);
    };
  }

  onTestStep(step: Step): void {
    const isDirect = this.#running.size === 0;
    this.#activeMs = performance.now();
    this.recording.hasDirectWrites ||= step.kind === 'write';
    this.states.onStep(step, isDirect);
    for (const observation of this.#running) observation.add(step);
  }

  onApplicationStep(step: Step): void {
    const { recording } = this;
    const { kind, exchange } = step;
    this.states.onStep(step, false);
    if (!this.#testbed.servers.includes(exchange.connection.link.from)) return;
    this.#proxied?.add(step);
    if (kind !== 'write') return;
    recording.writeCount++;
    for (const write of writesOf(step))
      if (!recording.writes.has(write)) recording.writes.set(write, recording.exchanges.length);
  }

  async #admit(test: string | undefined): Promise<Observation> {
    const endMs = performance.now() + maxTurnMs;
    const isBusy = (): boolean => performance.now() < Math.min(endMs, this.#activeMs + maxSilenceMs);
    while (this.#running.size > 0 && this.recording.hasDirectAccess && isBusy()) await wait(1);
    // A stream may never end.
    for (const earlier of this.#running) if (earlier.test !== test) this.#running.delete(earlier);
    const observation = new Observation(await this.states.capture(true), true, test);
    this.#running.add(observation);
    this.#activeMs = performance.now();
    return observation;
  }

  #noteWorker(worker: string): void {
    const { workers } = this.recording;
    this.recording.isInProcess = true;
    if (!workers.includes(worker)) workers.push(worker);
    this.recording.hasParallelWorkers ||= worker !== workers.at(-1);
  }
}
