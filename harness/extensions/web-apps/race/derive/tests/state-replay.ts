/** Replays each chosen request of a test suite from the data that it saw. */

import { formatList } from '../../../../../diagnosis/grammar.ts';
import { EnvironmentError } from '../../../../../support/errors.ts';
import type { RaceClient } from '../../../system/race.ts';
import type { DecideOptions } from '../../search/decide.ts';
import type { RecordedExchange } from '../record/recording.ts';
import { type SurveyedRequest, Surveyor } from '../replay/survey.ts';
import { includesWrite } from '../replay/writes.ts';
import { type ScriptedRequest, scriptOf } from '../script/script.ts';
import { credentialsOf, Sessions } from '../script/sessions.ts';
import { csrfStatuses, withTokenPages, withTokens } from './csrf.ts';
import { stateWithLaterUser } from './later-users.ts';
import { digestOf } from './observation.ts';
import { tablesIn } from './saved-rows.ts';
import { isWriting, selected, type TestRequest, testRequestsIn } from './selection.ts';
import { areRelated, type State } from './states.ts';

/** A way to repeat a request, which is the last of `exchanges`. */
interface Attempt {
  readonly state: State;
  readonly exchanges: readonly RecordedExchange[];
  readonly sendsTokens?: boolean;
}

/** Another test may have a request of the same kind that needs no mock or setting. */
const maxFailuresPerKind = 3;
/** Of the time, for restarts that do not help. */
const maxFutileShare = 0.25;
const maxPreparations = 12;
const maxSearchedRows = 300;

export class StateReplay {
  /** The requests that did what they had done in the tests, each after its preparations. */
  readonly script: SurveyedRequest[] = [];
  readonly requests: readonly TestRequest[];
  /** The kinds of request in the script. */
  readonly replayed = new Set<string>();
  /** By kind, the reason of each failure. */
  readonly failures = new Map<string, string[]>();
  /** By address, the routes that tried to connect to it. */
  readonly blocked = new Map<string, Set<string>>();
  /** The routes that wrote the recorded tables, but with other statements. */
  readonly diverging = new Set<string>();
  /** A request got a 5xx or no response, and no blocked call explains that. */
  hasServerError = false;
  readonly #sessions: Sessions;
  readonly #client: RaceClient;
  readonly #options: DecideOptions;
  readonly #surveyor: Surveyor;
  readonly #copiedRoutes = new Set<string>();
  readonly #startMs = performance.now();
  #futileMs = 0;
  #generation = 0;
  #needsRestart = false;

  constructor(exchanges: readonly RecordedExchange[], client: RaceClient, options: DecideOptions) {
    this.requests = testRequestsIn(exchanges);
    this.#sessions = new Sessions(exchanges);
    this.#client = client;
    this.#options = options;
    this.#surveyor = new Surveyor(options.testbed, client);
  }

  /** The first request of each kind that wrote in the tests, but not in any replay. */
  get lost(): TestRequest[] {
    const lost = this.requests.filter((request) => isWriting(request) && !this.replayed.has(request.kind));
    return Array.from(Map.groupBy(lost, ({ kind }) => kind).values(), ([first]) => first!);
  }

  /** The replayed routes that write with credentials, and for which no other user was found. */
  get withOneUser(): string[] {
    const signedIn = this.requests.filter(
      (request) => isWriting(request) && this.replayed.has(request.kind) && credentialsOf(request.exchange).length > 0,
    );
    return [...new Set(signedIn.map(({ route }) => route))].filter((route) => !this.#copiedRoutes.has(route));
  }

  /** @throws Undecided */
  async run(): Promise<void> {
    const { testbed } = this.#options;
    // Between two requests, the application may still be working for an earlier one.
    testbed.traffic.onServed = testbed.traffic.onStray;
    try {
      await this.#addChosen();
      if (this.#surveyor.reliesOnSilence) await testbed.untilIdle(testbed.silence.fullMs);
    } finally {
      testbed.traffic.onServed = undefined;
    }
  }

  /** Resolves to whether one of the requests does what it did in the tests. @throws Undecided */
  async repeatsAny(requests: readonly TestRequest[]): Promise<boolean> {
    for (const request of requests) if ((await this.#add(request)) === undefined) return true;
    return false;
  }

  async #addChosen(): Promise<void> {
    const chosen = selected(this.requests);
    for (const [at, request] of this.requests.entries()) {
      const { kind } = request;
      const failures = this.failures.get(kind) ?? [];
      const isWanted = chosen.has(request) || (isWriting(request) && !this.replayed.has(kind));
      if (!isWanted || failures.length >= maxFailuresPerKind) continue;
      this.#options.onProgress(`replaying request ${at + 1} of ${this.requests.length}`);
      const extended = isWriting(request) ? await this.#addWithLaterUser(at) : undefined;
      let failure = extended ? undefined : await this.#add(request);
      if (failure !== undefined && isWriting(request) && (await this.#addAfterRestart(request))) failure = undefined;
      if (failure === undefined) this.replayed.add(kind);
      else this.failures.set(kind, [...failures, failure]);
      if (failure === undefined && isWriting(request)) await this.#addAsAnotherUser(extended ?? request);
    }
  }

  /** Resolves to the request with its new state, if it does the same there. */
  async #addWithLaterUser(at: number): Promise<TestRequest | undefined> {
    const state = stateWithLaterUser(this.requests, at, this.#options.testbed.traffic.databases);
    const request = state && { ...this.requests[at]!, state };
    return request && (await this.#add(request)) === undefined ? request : undefined;
  }

  /** The application may have cached the rows of an earlier test, such as its settings. */
  async #addAfterRestart(request: TestRequest): Promise<boolean> {
    const startMs = performance.now();
    if (this.#futileMs > maxFutileShare * (startMs - this.#startMs)) return false;
    this.#needsRestart = true;
    this.#generation++;
    if ((await this.#add(request)) === undefined) return true;
    this.#generation--;
    this.#futileMs += performance.now() - startMs;
    return false;
  }

  async #addAsAnotherUser(request: TestRequest): Promise<void> {
    const { route, state, observation } = request;
    if (this.#copiedRoutes.has(route)) return;
    const tables = tablesIn(state, this.#options.testbed)
      .filter(({ size, key }) => size <= maxSearchedRows && (observation.reads.has(key) || /user|token/i.test(key)))
      .map(({ rows }) => rows());
    const mayExist = ({ observation: other }: RecordedExchange): boolean =>
      other !== undefined && !(other.state instanceof Error) && areRelated(state, other.state);
    const exchange = this.#sessions.asAnotherUser(request.exchange, mayExist, tables);
    if (exchange === undefined) return;
    this.#copiedRoutes.add(route);
    await this.#add({ ...request, exchange }, this.script.length - 1);
  }

  /** Resolves to the reason of a failure. */
  async #add(request: TestRequest, copyOf?: number): Promise<string | undefined> {
    const attempts = this.#attemptsFor(request);
    let reason: string | undefined;
    for (const attempt of attempts) {
      const sent = await this.#send(attempt, request.route).catch((error: unknown) =>
        error instanceof EnvironmentError ? error : Promise.reject(error),
      );
      if (sent instanceof Error) return this.#client.redactor.text(sent.message);
      const last = sent.pop()!;
      const refused = this.#noteRefused(request.route);
      const failure = last.failure ?? differenceOf(request, last);
      if (failure === undefined) {
        const { test } = request.observation;
        if (copyOf === undefined && hasOtherStatements(request, last)) this.diverging.add(request.route);
        this.script.push(...sent, { ...last, test, isPreparation: false, ...(copyOf !== undefined && { copyOf }) });
        return undefined;
      }
      if (refused.length > 0) return `its call to ${refused[0]} was blocked; ${failure}`;
      this.hasServerError ||= (last.status ?? 500) >= 500;
      const isFromBrowser = isWriting(request) && request.exchange.request.headers?.authorization === undefined;
      if (reason === undefined && isFromBrowser && csrfStatuses.includes(last.status!))
        attempts.push(...withCsrfTokens(attempts[1] ?? attempt));
      reason ??= failure;
    }
    return reason;
  }

  /** A session in the memory of the tests is gone. The login is then repeated, or everything since a registration. */
  #attemptsFor({ exchange, state }: TestRequest): Attempt[] {
    const issuers = this.#sessions.issuersOf(exchange);
    const attempts: Attempt[] = [{ state, exchanges: [exchange] }];
    const [first] = issuers;
    if (first === undefined) return attempts;
    attempts.push({ state, exchanges: [...issuers, exchange] });
    const earlier = first.observation?.state;
    if (earlier !== undefined && !(earlier instanceof Error))
      attempts.push({ state: earlier, exchanges: [...this.#sessions.between(first, exchange), exchange] });
    return attempts.filter(({ exchanges }) => exchanges.length <= maxPreparations + 1);
  }

  #send({ state, exchanges, sendsTokens }: Attempt, route: string): Promise<SurveyedRequest[]> {
    const { testbed, signal } = this.#options;
    signal.throwIfAborted();
    const start = { state, at: this.script.length, generation: this.#generation };
    const plain = scriptOf(exchanges, this.#client, start.at);
    const script = (sendsTokens ? withTokens(plain, start.at) : plain).map(
      (one, at): ScriptedRequest => ({ ...one, start, isPreparation: true, ...(at === plain.length - 1 && { route }) }),
    );
    this.#client.forget();
    this.#surveyor.setters.clear();
    const sendAll = async (): Promise<SurveyedRequest[]> => {
      const sent: SurveyedRequest[] = [];
      this.#noteRefused('the idle application');
      for (const request of script) sent.push(await this.#surveyor.send(request, start.at + sent.length));
      return sent;
    };
    const processes = this.#needsRestart ? 'new' : 'same';
    this.#needsRestart = false;
    return testbed.reset(sendAll, processes, state.data);
  }

  #noteRefused(route: string): string[] {
    const addresses = this.#options.testbed.outside.takeRefused();
    for (const address of addresses)
      this.blocked.set(address, (this.blocked.get(address) ?? new Set<string>()).add(route));
    return addresses;
  }
}

const withCsrfTokens = ({ state, exchanges }: Attempt): Attempt[] =>
  ['/', undefined].map((path) => ({ state, exchanges: withTokenPages(exchanges, path), sendsTokens: true }));

/** An equal status is weak evidence, since a form also redirects after a refusal. */
function differenceOf({ exchange, observation }: TestRequest, replay: SurveyedRequest): string | undefined {
  const { status } = exchange.response;
  if (status >= 400 && status !== replay.status) return `recorded with ${status}, but replayed with ${replay.status}`;
  const missing = [...observation.changes].filter((change) => !includesWrite(replay.written, change));
  return missing.length === 0 ? undefined : `the replay lacked the recorded ${formatList(missing)}`;
}

/** A replay may write more, since a test's transaction never commits and so runs no callbacks. */
function hasOtherStatements({ observation: { branch } }: TestRequest, { statements }: SurveyedRequest): boolean {
  const sent = new Set(statements.map(({ shape }) => digestOf(shape)));
  const hasNewLock = statements.some(
    ({ kind, verb, shape }) => kind === 'lock' && verb === 'select' && !branch.has(digestOf(shape)),
  );
  return hasNewLock || [...branch].some((digest) => !sent.has(digest));
}
