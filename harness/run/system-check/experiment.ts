import type { Value } from '../../../checkers/history/operation.ts';
import { canonical } from '../../../checkers/history/tables/values.ts';
import type { HttpResponse } from '../../../system-under-test/contract/http.ts';
import type { Json } from '../../../system-under-test/contract/json.ts';
import { fieldsIn } from '../../../system-under-test/contract/json.ts';
import type { Operation, Origin, Seen } from '../../../system-under-test/contract/operation.ts';
import type { System } from '../../../system-under-test/contract/system.ts';
import { clientNodes } from '../../../system-under-test/contract/topology.ts';
import { type Address, HttpTransport } from '../../client/http-transport.ts';
import { DirectPerformer, type Outcome } from '../../client/performer.ts';
import { RequestContext } from '../../client/request-context.ts';
import { type RequestIdSource, requestIdsOf } from '../../client/request-ids.ts';
import { explainTimeout } from '../../client/request-timeout.ts';
import { TimeLimit } from '../../client/time-limit.ts';
import type { Transport } from '../../client/transport.ts';
import type { RunningCluster } from '../../environments/cluster/environment.ts';
import { nsPerMs, sleep, type Time } from '../../support/time.ts';
import { InterceptingTransport } from './intercepting-transport.ts';

/** An error in a system file, with its location. */
export class SystemFileError extends Error {
  readonly place: string;

  constructor(place: string, what: string, options?: ErrorOptions) {
    super(what, options);
    this.place = place;
  }
}

/** The result of an experiment that could not create its situation. */
export class NotTried {
  readonly reason: string;

  constructor(reason: string) {
    this.reason = reason;
  }
}

/** The location of a field in the system file. */
export const placeIn = (system: System, ...field: readonly string[]): string =>
  system.source?.placeOf(field) ?? system.name;

/** An operation's name in the system file, its key and its value. An operation with an id gets a new one by default. */
export type Step = readonly [
  name: string,
  key: string | undefined,
  value?: Json | undefined,
  requestId?: string | undefined,
];

/** The expected result of an operation, as recorded in the history. */
export type Expected = Pick<Seen, 'value' | 'result'>;

/** The names of outcomes in system files. */
export const outcomeLabels = { ok: 'ok', fail: 'failed', info: 'unknown' } as const;

export interface StepResult {
  readonly outcome: Outcome;
  readonly node: string;
  /** The status is 0 if there was no response. */
  readonly origin: Origin;
}

export interface Exchange extends StepResult {
  /** The last HTTP response. */
  readonly response: HttpResponse | undefined;
  /** The number of HTTP requests. */
  readonly count: number;
}

interface ExchangeOptions {
  /** May replace the response to a request, identified by its number. */
  readonly instead?: (request: number) => HttpResponse | undefined;
  readonly withinMs?: number;
}

const defaultTimeoutMs = 3000;
/** How long a replica may lag before its response counts as wrong. */
const catchUpMs = 2000;
const retryMs = 50;
const concurrentReaders = 4;
const concurrentRounds = 3;
/** A newly elected leader may not serve requests yet. The first election is assumed to be over after this long. */
const firstElectionMs = 2000;

export interface TrialOptions {
  readonly system: System;
  readonly running: RunningCluster;
  /** Separates this trial's keys from those of other trials. */
  readonly series: string;
  readonly time: Time;
}

/**
 * Performs operations on a running system and compares the system file's interpretation of the responses with the
 * expected results.
 */
export class Trial {
  readonly #system: System;
  readonly #running: RunningCluster;
  readonly #series: string;
  readonly #time: Time;
  readonly #timeoutMs: number;
  readonly #keys = new Map<string, string>();
  #onlyServer: string | undefined;
  /** The operations to which `#onlyServer` does not apply. */
  #servedEverywhere: readonly string[] = [];
  /** A description of the first stale read. */
  stale: string | undefined;
  readonly newRequestId: RequestIdSource;

  constructor({ system, running, series, time }: TrialOptions) {
    this.#system = system;
    this.#running = running;
    this.#series = series;
    this.newRequestId = requestIdsOf(system, `system check ${series}`);
    this.#time = time;
    this.#timeoutMs = system.requestTimeoutMs ?? defaultTimeoutMs;
  }

  /**
   * The key for this name. Like those of the workloads, it is short and has only lowercase letters and digits. No base64
   * text has a length of 4n + 1, so a key that wrongly was not encoded cannot pass for an encoded one.
   */
  key(name: string): string {
    if (!this.#keys.has(name)) {
      const prefix = `k${this.#series}x`;
      const number = String(this.#keys.size);
      const zeros = (4 - ((prefix.length + number.length - 1) % 4)) % 4;
      this.#keys.set(name, `${prefix}${'0'.repeat(zeros)}${number}`);
    }
    return this.#keys.get(name)!;
  }

  /** The location of an operation in the system file. */
  placeOf(name: string): string {
    return placeIn(this.#system, 'operations', name);
  }

  get system(): System {
    return this.#system;
  }

  sleep(ms: number): Promise<void> {
    return sleep(this.#time, ms);
  }

  /** The nodes that clients use. */
  get nodes(): readonly string[] {
    return clientNodes(this.#system.topology, this.#running.cluster.nodes);
  }

  /** The nodes that get the operations of the experiments. */
  get servers(): readonly string[] {
    return this.#onlyServer === undefined ? this.nodes : [this.#onlyServer];
  }

  /** For a system whose other nodes reject requests, so that each experiment does not report that again. */
  useOnly(node: string, exceptFor: readonly string[]): void {
    this.#servedEverywhere = exceptFor;
    this.#onlyServer = node;
  }

  /** A node that serves requests. */
  async server(): Promise<string> {
    const leader = this.#seeksLeader ? await this.#running.cluster.leader() : undefined;
    return leader ?? this.servers[0]!;
  }

  get #seeksLeader(): boolean {
    return this.#onlyServer === undefined && this.#system.health.servedBy !== undefined;
  }

  /** Performs one operation with a new client. As in a run, it searches for the leader if only the leader serves. */
  async perform(step: Step, node = this.nodes[0]!): Promise<StepResult> {
    const target = this.#servedEverywhere.includes(step[0]) ? node : (this.#onlyServer ?? node);
    const first = await this.performOn(target, step);
    if (first.outcome.kind !== 'fail' || !this.#seeksLeader) return first;
    const failures = [first];
    for (const other of this.nodes.filter((one) => one !== node)) {
      const result = await this.performOn(other, step);
      if (result.outcome.kind !== 'fail') return result;
      failures.push(result);
    }
    const leader = await this.server();
    return failures.find((one) => one.node === leader) ?? first;
  }

  /** Performs one operation with a new client that contacts only this node. */
  async performOn(node: string, step: Step, withinMs?: number): Promise<StepResult> {
    const client = this.client();
    return client.perform(step, node, withinMs).finally(client.close);
  }

  /** The value of a key; undefined when the read failed. */
  async reads(key: string, read = 'read', node?: string): Promise<Value | undefined> {
    const { outcome } = await this.perform([read, key], node);
    return outcome.kind === 'ok' ? (outcome.value as Value) : undefined;
  }

  /** Returns a client for several operations that resolves nodes through `addressOf`. */
  clientBy(addressOf: (node: string) => Address | undefined) {
    return this.client(new HttpTransport(addressOf, {}, this.#system.connections));
  }

  /** Returns a performer with its own connections, which the caller closes. */
  performer(): DirectPerformer {
    return this.#client(this.#running.transport());
  }

  /** Returns a client for several operations. */
  client(transport: Transport = this.#running.transport()) {
    const client = this.#client(transport);
    const perform = async (step: Step, node: string, timeoutMs = this.#timeoutMs): Promise<StepResult> => {
      const place = placeIn(this.#system, 'operations', step[0], 'request');
      const plain = operationOf(step);
      const requestId = step[3] ?? this.newRequestId(plain);
      const outcome = await client.perform({
        node,
        operation: { ...plain, ...(requestId && { requestId }) },
        timeoutMs,
      });
      return { outcome, node, origin: outcome.origin ?? { status: 0, path: place, body: place, rule: place } };
    };
    return {
      perform,
      ask: async (step: Step, node: string): Promise<Outcome> => (await perform(step, node)).outcome,
      close: () => client.close(),
    };
  }

  /** Like `performOn`, but records the HTTP exchange. */
  async exchange(step: Step, node: string, { instead, withinMs }: ExchangeOptions = {}): Promise<Exchange> {
    const transport = new InterceptingTransport(this.#running.transport(), instead);
    const client = this.client(transport);
    const result = await client.perform(step, node, withinMs).finally(client.close);
    return { ...result, response: transport.response, count: transport.count };
  }

  /** The HTTP response from which the system derives the node's status. */
  async statusResponse(node: string): Promise<HttpResponse | undefined> {
    const transport = new InterceptingTransport(this.#running.transport());
    const context = new RequestContext({
      node,
      nodes: this.nodes,
      transport,
      time: this.#time,
      timeoutMs: this.#timeoutMs,
    });
    await this.#system.health.status(context).catch(() => undefined);
    await transport.close();
    return transport.response;
  }

  /** Uses the system definition under check, which may differ from the one that started the cluster. */
  #client(transport: Transport): DirectPerformer {
    const system = this.#system;
    const nodes = this.nodes;
    const time = this.#time;
    const pause = (ms: number): Promise<void> => sleep(time, ms);
    return new DirectPerformer({ system, nodes, transport, time, pause, limit: new TimeLimit(time) });
  }

  /** Resolves once every node serves a read, or after a timeout, in which case the experiments report the cause. */
  async untilServed(): Promise<void> {
    const read = ['read', 'set-read', 'counter-read'].find((name) => Object.hasOwn(this.#system.operations, name));
    const untilNs = this.#time.nowNs() + firstElectionMs * nsPerMs;
    while (read !== undefined && this.#time.nowNs() < untilNs) {
      const results = await Promise.all(this.nodes.map((node) => this.perform([read, this.key('nobody')], node)));
      if (results.every(({ outcome }) => outcome.kind === 'ok')) return;
      await sleep(this.#time, retryMs);
    }
  }

  /** Distributes the steps over the nodes round-robin. */
  performConcurrently(steps: readonly Step[]): Promise<readonly StepResult[]> {
    return Promise.all(steps.map((step, at) => this.perform(step, this.nodes[at % this.nodes.length])));
  }

  /** Resolves to the operation's result. @throws SystemFileError if it is not the expected one */
  async expect(step: Step, expected: Expected | Fits, why: string, node?: string): Promise<Expected> {
    const { given, origin, said: description } = await this.#succeed(step, node);
    if (fits(given, expected)) return given;
    throw new SystemFileError(
      origin.rule,
      `${description} returned ${brief(given.value ?? given.result ?? null)}: ${why}`,
    );
  }

  /**
   * Like `expect`, for a read on a different node than the write. A read that is only briefly stale is the system's
   * behaviour, not an error in the file: a run shows whether it violates a guarantee.
   */
  async expectElsewhere(step: Step, expected: Expected | Fits, why: string): Promise<void> {
    const node = this.nodes.at(-1)!;
    for (let waitedMs = 0; waitedMs < catchUpMs; waitedMs += retryMs) {
      const { given, said: description } = await this.#succeed(step, node);
      if (fits(given, expected)) {
        if (waitedMs > 0) this.stale ??= `${description} returned a different value at first: reads may be stale`;
        return this.#expectConcurrently(step, expected, node);
      }
      await sleep(this.#time, retryMs);
    }
    await this.expect(step, expected, `${why}${await this.#standaloneHint(step, expected)}`, node);
  }

  /**
   * Repeats a read from several concurrent clients. A read that removes a value and puts it back hides it from the
   * others, which would make a correct system look broken. One differing round is tolerated, as it may be a stale
   * replica behind the node.
   */
  async #expectConcurrently(step: Step, expected: Expected | Fits, node: string): Promise<void> {
    const differing: (StepResult & { readonly given: Expected })[] = [];
    for (let round = 0; round < concurrentRounds; round++) {
      const results = await Promise.all(Array.from({ length: concurrentReaders }, () => this.perform(step, node)));
      const given = results.flatMap((one) =>
        one.outcome.kind === 'ok' ? [{ ...one, given: givenIn(one.outcome) }] : [],
      );
      differing.push(...given.filter((one) => !fits(one.given, expected)).slice(0, 1));
    }
    if (differing.length < 2) return;
    const { origin, given } = differing[0]!;
    const gives = `${describeStep(step)} on ${node} returned ${brief(given.value ?? given.result ?? null)}`;
    throw new SystemFileError(
      origin.rule,
      `${gives} during concurrent reads, but is correct on its own: a read must not hide data from other readers`,
    );
  }

  /** Returns a hint if only the first node has the expected value, since the nodes may not have formed a cluster. */
  async #standaloneHint(step: Step, expected: Expected | Fits): Promise<string> {
    const [first] = this.nodes;
    const { given } = await this.#succeed(step, first);
    if (!fits(given, expected)) return '';
    const { topology } = this.#system;
    const advice =
      topology === undefined
        ? "Pass each node its peers in 'start', or set nodes: 1 for a single server"
        : `The nodes of role '${topology.clientsUse}' must share their data; for a single server, set count: 1`;
    return `, and ${first} has it. ${advice}`;
  }

  async #succeed(step: Step, target?: string) {
    const { outcome, origin, node } = await this.perform(step, target);
    const description = `${describeStep(step)} on ${node}`;
    if (outcome.kind === 'ok') return { given: givenIn(outcome), origin, said: description };
    const verdict = outcome.kind === 'fail' ? 'failed' : 'is unknown';
    const place = placeOfRefusal(origin);
    const error = explainTimeout(outcome.error.replace(`${place}: `, ''), this.#timeoutMs);
    throw new SystemFileError(place, `${description} ${verdict}: ${error}`);
  }
}

type Fits = (given: Expected) => boolean;

function fits(given: Expected, expected: Expected | Fits): boolean {
  if (typeof expected === 'function') return expected(given);
  // The server chooses the versions of its keys.
  const { result, ...withoutVersion } = given;
  const compared = expected.result === undefined && fieldsIn(result).version !== undefined ? withoutVersion : given;
  return canonical(compared as Value) === canonical(expected as Value);
}

/** An error status points to the request in the file. A success status points to the rule that interpreted it. */
function placeOfRefusal({ status, path, body, rule }: Origin): string {
  if (status === 0 || status === 404 || status === 405) return path;
  return status >= 400 ? body : rule;
}

const givenIn = ({ value, result }: Seen): Expected => ({ ...pick('value', value), ...pick('result', result) });

const pick = (name: 'value' | 'result', value: Json | undefined): Expected =>
  value === undefined ? {} : { [name]: value };

/** The inverse of `operationName`. */
function operationNamed(name: string): Operation {
  const [, object, f] = /^(set|counter|list|lease|feed)-(.*)$/.exec(name) ?? [];
  return f === undefined ? { f: name } : { f, object: object as NonNullable<Operation['object']> };
}

const operationOf = ([name, key, value]: Step): Operation => ({
  ...operationNamed(name),
  ...(key !== undefined && { key }),
  ...(value === undefined ? {} : { value }),
});

const describeStep = ([name, key, value]: Step): string =>
  [name, key ?? [], value === undefined ? [] : brief(value)].flat().join(' ');

function brief(value: unknown): string {
  const text = JSON.stringify(value);
  return text.length <= 60 ? text : `${text.slice(0, 60)}… (${text.length} characters)`;
}

/** A property that must hold for every system that supports the operations in `needs`. */
export interface Experiment {
  readonly needs: readonly string[];
  readonly shows: string;
  readonly needsLinearizableWrites?: true;
  /** Resolves to an optional note. @throws SystemFileError for the first failed expectation */
  readonly perform: (trial: Trial) => Promise<string | undefined> | Promise<void>;
}
