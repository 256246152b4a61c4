/**
 * Runs the requests of a race once, one step at a time. Only one request moves at any time, which is how a statement is
 * attributed to it. A wrong guess can hide an order but cannot invent one: the application only ever sees delays.
 */

import type { RaceAnswer, RaceRequest } from '../../system-under-test/contract/race.ts';
import type { Exchange, ProxiedConnection } from '../databases/statements/exchange.ts';
import type { RaceFault, RaceOrder } from '../store/race-record.ts';
import { nowMs, sleep } from '../support/time.ts';
import { Footprint } from './footprint.ts';
import { Lane } from './lane.ts';
import type { Profile } from './profile.ts';
import { type RaceTime, whileBusy } from './race-time.ts';
import { nextRequest, type RaceEvent, type Trace } from './search.ts';
import { type Step, widenFootprints } from './step.ts';
import type { Testbed } from './testbed.ts';
import type { Scheduler } from './traffic.ts';
import { Transcript } from './transcript.ts';

export interface ExecutionOptions {
  readonly time: RaceTime;
  readonly testbed: Pick<Testbed, 'traffic' | 'hangMs' | 'seesCpu' | 'isBusy' | 'areBlocked' | 'kill' | 'startKilled'>;
  readonly profile: Profile;
  readonly requests: readonly (RaceRequest & { readonly node: string })[];
  /** How long after its response a request is first awaited, to see whether it does more. */
  readonly lateMs: number;
  send(request: number): Promise<RaceAnswer>;
  /** @throws to end the execution */
  checkLimits(): void;
}

/** How long the application must be silent before the next decision. Its known gaps and its CPU time are added. */
const silenceMs = { parallel: 3, afterResponse: 10, waiting: 15 };
/** The factor for those times where the harness cannot see whether the application computes. */
const blindFactor = 5;
/** For a request that is expected to move. */
const patienceMs = 1000;
const retryDelayMs = 100;

export class Execution implements Scheduler, Trace {
  readonly lanes: readonly Lane[];
  readonly events: RaceEvent[] = [];
  /** In the order in which they reached the servers. */
  readonly steps: (Step & { readonly request: number })[] = [];
  readonly transcript = new Transcript();
  sharesConnection = false;
  /** The request that the fault has hit. */
  faulted: number | undefined;
  hasHung = false;
  readonly #options: ExecutionOptions;
  readonly #order: RaceOrder;
  readonly #transactions = new Map<ProxiedConnection, { readonly lane: Lane; readonly steps: Step[] }>();
  #current: Lane | undefined;
  /** Counts what the requests do by themselves. */
  #progress = 0;
  #wake: () => void = () => undefined;

  constructor(options: ExecutionOptions, order: RaceOrder) {
    this.#options = options;
    this.#order = order;
    this.lanes = options.requests.map(({ node }, request) => new Lane(request, node));
  }

  async run(): Promise<void> {
    const { traffic } = this.#options.testbed;
    traffic.mode = this;
    try {
      while (!this.hasHung) {
        this.#options.checkLimits();
        await this.#retryIfUnknown();
        if (this.#unfinished.length === 0) break;
        const lane = await this.#choose();
        if (lane === undefined) await this.#untilProgress();
        else await this.#move(lane);
      }
    } finally {
      traffic.mode = 'held';
      for (const { steps } of this.#transactions.values()) widenFootprints(steps);
    }
  }

  claim(step: Step): boolean {
    const lane = this.#senderOf(step);
    if (lane !== undefined) this.#assign(step, lane);
    return lane !== undefined;
  }

  onReply({ connection }: Exchange): void {
    if (this.#allSteps.some(({ exchange }) => exchange.connection === connection)) this.#onProgress();
  }

  onClose(connection: ProxiedConnection): void {
    for (const steps of this.lanes.flatMap(({ held, blocked }) => [held, blocked]))
      for (const step of steps) if (step.exchange.connection === connection && steps.delete(step)) this.#onProgress();
  }

  get #isAlone(): boolean {
    return this.#order.isSerial && this.faulted === undefined;
  }

  get #allSteps(): Step[] {
    return this.lanes.flatMap(({ held, blocked }) => [...held, ...blocked]);
  }

  get #unfinished(): Lane[] {
    const { isSerial, requests } = this.#order;
    const lanes = isSerial ? requests.map((request) => this.lanes[request]!) : this.lanes;
    return lanes.filter(({ isDone }) => !isDone).slice(0, isSerial ? 1 : undefined);
  }

  get #enabled(): number[] {
    const ready = this.#unfinished.filter(({ attempts, next }) => attempts === 0 || next !== undefined);
    const fair = ready.filter((lane) => !this.#options.profile.isSpinning(lane));
    return (fair.length > 0 ? fair : ready).map(({ request }) => request);
  }

  #senderOf(step: Step): Lane | undefined {
    const { profile, testbed } = this.#options;
    const { connection } = step.exchange;
    const owner = this.#transactions.get(connection)?.lane;
    if (step.kind === 'end') return owner;
    if (connection.isInTransaction && owner !== undefined && !owner.isDone) return owner;
    const { from } = connection.link;
    const isKnown = testbed.traffic.background.recognizes(step);
    if (isKnown && !profile.adopted.has(step.shape)) return undefined;
    const possible = this.lanes
      .filter(({ attempts, node }) => attempts > 0 && (node === from || profile.helpers.has(from)))
      .filter((lane) => !isKnown || (lane.isInApplication && profile.expects(lane, step)));
    return profile.likeliest(possible, step, this.#current);
  }

  #assign(step: Step, lane: Lane): void {
    const { connection } = step.exchange;
    const others = this.#allSteps.filter((other) => !lane.held.has(other) && !lane.blocked.has(other));
    this.sharesConnection ||= others.some(({ exchange }) => exchange.connection === connection);
    lane.held.add(step);
    if (lane.answer !== undefined) lane.late.add(step.shape);
    if (this.#transactions.get(connection)?.lane !== lane) this.#transactions.set(connection, { lane, steps: [] });
    this.#transactions.get(connection)!.steps.push(step);
    this.#options.testbed.traffic.background.addToForeground(step);
    if (this.#isAlone) this.#options.profile.recordStep(lane, step);
    this.#onProgress();
  }

  async #choose(): Promise<Lane | undefined> {
    const { isSerial, requests } = this.#order;
    const wanted = isSerial ? undefined : this.lanes[requests[this.events.length] ?? -1];
    const isFollowing = (): boolean => this.events.every(({ request }, at) => request === requests[at]);
    while (wanted?.isInApplication && isFollowing() && (await this.#hasProgressed(patienceMs)));
    const enabled = this.#enabled;
    if (wanted !== undefined && enabled.includes(wanted.request)) return wanted;
    return this.lanes[nextRequest(enabled, this.#current?.request)];
  }

  async #move(lane: Lane): Promise<void> {
    const { request, next: step } = lane;
    this.events.push({ request, enabled: this.#enabled, footprint: step?.footprint ?? new Footprint() });
    this.#current = lane;
    if (step === undefined) this.#start(lane);
    else if (lane.blocked.has(step)) {
      this.transcript.resume(request, step);
      this.#deliver(lane, step);
    } else if (!(await this.#send(lane, step))) return;
    await this.#settle(lane);
  }

  #start(lane: Lane): void {
    lane.answer = undefined;
    const respond = this.transcript.request(lane.request, lane.attempts++ > 0);
    void this.#options.send(lane.request).then((answer) => {
      if (this.hasHung) return;
      lane.answer = answer;
      respond(answer);
      this.#onProgress();
    });
  }

  /** Resolves to false if the request does not get the reply yet. */
  async #send(lane: Lane, step: Step): Promise<boolean> {
    const { fault: planned } = this.#order;
    const fault = this.faulted === undefined && planned?.step === this.steps.length ? planned : undefined;
    if (fault?.kind === 'kill') return this.#inject(fault, lane, step).then(() => true);
    if (!lane.counts.has(step.shape)) for (const other of this.lanes) if (other !== lane) other.repeats.clear();
    lane.advance(step);
    lane.held.delete(step);
    lane.blocked.add(step);
    this.steps.push({ ...step, request: lane.request });
    step.exchange.send();
    await this.#untilRepliedOrBlocked();
    this.transcript.step(lane.request, step);
    if (step.exchange.reply === undefined) return !lane.blocked.has(step);
    if (this.#delaysReply(lane, step)) return false;
    if (fault === undefined) this.#deliver(lane, step);
    else await this.#inject(fault, lane, step);
    return true;
  }

  /**
   * The requests of a process usually share one connection to Redis, on which a held command cannot be overtaken. So the
   * reply before it is delivered in a move of its own.
   */
  #delaysReply(lane: Lane, { exchange }: Step): boolean {
    if (this.#order.isSerial || exchange.connection.protocol === 'redis') return false;
    return (
      this.#options.profile.expectsRedis(lane) && this.lanes.some((other) => other !== lane && other.node === lane.node)
    );
  }

  /** A step may also end the waits of others, so all of them are examined. */
  async #untilRepliedOrBlocked(): Promise<void> {
    const unanswered = (): Step[] =>
      this.lanes.flatMap(({ blocked }) => [...blocked]).filter(({ exchange }) => exchange.reply === undefined);
    for (let delayMs = 2; unanswered().length > 0; delayMs = Math.min(1.5 * delayMs, 50)) {
      if (await this.#hasProgressed(delayMs)) continue;
      this.#options.checkLimits();
      const progress = this.#progress;
      if ((await this.#options.testbed.areBlocked(unanswered())) && progress === this.#progress) return;
    }
  }

  #deliver(lane: Lane, step: Step): void {
    const { connection } = step.exchange;
    lane.blocked.delete(step);
    step.exchange.deliver();
    const steps = this.#transactions.get(connection)?.steps;
    if (connection.isInTransaction || steps?.at(-1) !== step) return;
    widenFootprints(steps);
    this.#transactions.delete(connection);
  }

  async #inject({ kind }: RaceFault, lane: Lane, { exchange }: Step): Promise<void> {
    const { testbed } = this.#options;
    const { from } = exchange.connection.link;
    this.faulted = lane.request;
    const what =
      kind === 'lost-reply' ? 'this reply is lost, and its connection closed' : `${from} is killed and restarted`;
    this.transcript.note(lane.request, 'fault', kind === 'kill-after' ? `before this reply arrives, ${what}` : what);
    if (kind === 'lost-reply') return exchange.connection.close();
    await testbed.kill([from]);
    await this.#recover();
  }

  async #recover(): Promise<void> {
    await this.#options.testbed.startKilled();
    this.#options.testbed.traffic.mode = this;
  }

  async #retryIfUnknown(): Promise<void> {
    const lane = this.#current;
    while (lane?.isDone && lane.request === this.faulted && lane.answer!.kind === 'unknown') {
      // A broken connection crashes many applications.
      await sleep(this.#options.time, lane.attempts > 1 || lane.answer!.status === undefined ? retryDelayMs : 0);
      if (lane.hasSteps) return;
      await this.#recover();
      if (lane.attempts > this.#options.requests[lane.request]!.retries) return;
      this.#start(lane);
      await this.#settle(lane);
    }
  }

  /** Waits until the application has sent everything that it can. */
  async #settle(lane: Lane): Promise<void> {
    const { profile, lateMs, time } = this.#options;
    while (!this.hasHung) {
      const { state, isInApplication, isDone } = lane;
      const isAnyWaiting = this.lanes.some(({ isInApplication }) => isInApplication);
      const whole = isAnyWaiting ? this.lanes.map(({ state }) => state).join('\0') : state;
      if (!isInApplication && profile.settled.has(whole)) return;
      const beganMs = nowMs(time);
      const expectedMs = Math.max(2 * profile.gapMs(state), isDone && this.#isAlone ? lateMs : 0);
      const awaited = isInApplication ? 'waiting' : isDone ? 'afterResponse' : 'parallel';
      if (isInApplication && this.#enabled.length === 0) await this.#untilProgress();
      else if (await this.#staysSilent(silenceMs[awaited], expectedMs)) {
        if (isInApplication) this.transcript.note(lane.request, 'wait', 'waits outside the database');
        else if (profile.gapMs(state) === 0) profile.settled.add(whole);
        return;
      }
      if (this.#isAlone) profile.recordGap(state, nowMs(time) - beganMs);
    }
  }

  async #staysSilent(baseMs: number, gapMs: number): Promise<boolean> {
    const { testbed, profile } = this.#options;
    const progress = this.#progress;
    const nodes = [...new Set([...this.lanes.map(({ node }) => node), ...profile.helpers])];
    if (await this.#hasProgressed(baseMs * (testbed.seesCpu ? 1 : blindFactor) + gapMs)) return false;
    await whileBusy(this.#options.time, () => progress === this.#progress && testbed.isBusy(nodes));
    return progress === this.#progress;
  }

  /** No request can be moved. One may be waiting for a statement that is held as background work. */
  async #untilProgress(): Promise<void> {
    const { testbed, profile, checkLimits, time } = this.#options;
    const earlier = testbed.traffic.background.held;
    const endMs = nowMs(time) + testbed.hangMs;
    for (let ms = patienceMs + profile.gapMs(this.#current!.state); !(await this.#hasProgressed(ms)); ms = 20) {
      checkLimits();
      this.hasHung = nowMs(time) > endMs;
      if (this.hasHung || (this.#isAlone && this.#adopt(earlier))) return;
      testbed.traffic.release();
    }
  }

  /** A request that runs alone is stuck, so a statement that came after its last one is probably its own. */
  #adopt(earlier: readonly Step[]): boolean {
    const { testbed, profile } = this.#options;
    const { background } = testbed.traffic;
    const lane = this.#current!;
    const own = background.held
      .filter((step) => !earlier.includes(step))
      .find((step) => step.exchange.connection.link.from === lane.node || !background.recognizes(step));
    if (own === undefined) {
      background.isNeeded ||= background.held.length > 0;
      return false;
    }
    const { connection } = own.exchange;
    profile.adopted.add(own.shape);
    if (connection.link.from !== lane.node) profile.helpers.add(connection.link.from);
    for (const step of background.take(connection)) this.#assign(step, lane);
    return true;
  }

  #onProgress(): void {
    this.#progress++;
    this.#wake();
  }

  #hasProgressed(withinMs: number): Promise<boolean> {
    return new Promise((resolve) => {
      const timer = this.#options.time.after(withinMs, () => resolve(false));
      this.#wake = () => {
        timer.cancel();
        resolve(true);
      };
    });
  }
}
