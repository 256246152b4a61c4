/**
 * Runs the lanes of a race once, one step at a time. A statement belongs to the lane that its hook names, and otherwise
 * probably to the only one that moves. A wrong guess can hide an order but cannot invent one: the application only ever
 * sees delays.
 */

import type { RaceFault, RaceOrder } from '../../../../store/race-record.ts';
import { defined } from '../../../../support/defined.ts';
import { nowMs, sleep } from '../../../../support/time.ts';
import type { Exchange, ProxiedConnection } from '../../databases/statements/exchange.ts';
import { settleMs } from '../attribution/silence.ts';
import { CausedWork } from '../jobs/caused-work.ts';
import { JobLane } from '../jobs/job-lane.ts';
import { isLateOrder, Turns } from '../jobs/turns.ts';
import { WebhookLane } from '../jobs/webhook-lane.ts';
import { Workers } from '../jobs/workers.ts';
import { mayBlock } from '../queues/queue.ts';
import { nextRequest, type RaceEvent, type Trace } from '../search/trace.ts';
import { Footprint } from '../traffic/footprint.ts';
import { type Step, widenFootprints } from '../traffic/step.ts';
import type { Scheduler } from '../traffic/traffic.ts';
import type { ExecutionOptions } from './execution-options.ts';
import { Follower } from './follower.ts';
import { Handovers } from './handovers.ts';
import { Lane } from './lane.ts';
import { LateReads } from './late-reads.ts';
import { Progress } from './progress.ts';
import { Transcript } from './transcript.ts';

/** How long the application must be silent before the next decision. Its known gaps and its CPU time are added. */
const silenceMs = { parallel: 3, afterResponse: settleMs, waiting: 15 };
/** For a request that is expected to move. */
const patienceMs = 1000;
const retryDelayMs = 100;

export interface LaneStep extends Step {
  readonly request: number;
  readonly attempt: number;
  /** It follows the response of its request. */
  readonly isLate: boolean;
}

export class Execution implements Scheduler, Trace {
  /** Those of the requests. */
  readonly lanes: readonly Lane[];
  readonly work: CausedWork;
  readonly events: RaceEvent[] = [];
  /** In the order in which they reached the servers. */
  readonly steps: LaneStep[] = [];
  readonly transcript = new Transcript();
  sharesConnection = false;
  /** The lane that the fault has hit. */
  faulted: number | undefined;
  hasHung = false;
  readonly #options: ExecutionOptions;
  readonly #order: RaceOrder;
  readonly #transactions = new Map<ProxiedConnection, { readonly lane: Lane; readonly steps: Step[] }>();
  #current: Lane | undefined;
  readonly #progress: Progress;
  readonly #workers: Workers;
  readonly #turns: Turns;
  readonly #follower: Follower;
  readonly #lateReads: LateReads;
  readonly #handovers: Handovers;

  constructor(options: ExecutionOptions, order: RaceOrder) {
    const { time, testbed, profile, requests } = options;
    this.#options = options;
    this.#order = order;
    this.lanes = requests.map(
      ({ node }, request) => new Lane(request, node, undefined, options.shortcuts?.codes[request]),
    );
    for (const [at, { after = -1 }] of requests.entries()) this.lanes[at]!.after = this.lanes[after];
    this.#progress = new Progress(time, testbed, {
      nodes: () => [
        ...this.allLanes.flatMap((lane) => (lane instanceof JobLane ? [...lane.queue.workers] : lane.node)),
        ...profile.helpers,
      ],
      readReports: () => this.#readReports(),
    });
    this.work = new CausedWork(options, {
      transcript: this.transcript,
      current: () => this.#current,
      onLane: ({ request }) => this.events.at(-1)?.causes?.push(request),
      onChange: () => this.#progress.notify(),
    });
    this.#workers = new Workers(options, this.work, this.#progress, () => this.allLanes);
    this.#lateReads = new LateReads(options);
    this.#handovers = new Handovers(options);
    this.#turns = new Turns(order.requests, profile, requests.length);
    this.#follower = new Follower(order.isSerial ? { requests: [] } : order, (lane) => this.laneOf(lane)?.label ?? '');
  }

  get followed(): number | undefined {
    return this.#follower.followed;
  }

  get allLanes(): Lane[] {
    return [...this.lanes, ...this.work.lanes];
  }

  laneOf(number: number | undefined): Lane | undefined {
    return this.allLanes.find(({ request }) => request === number);
  }

  /** @throws Undrained */
  async run(): Promise<void> {
    const { testbed, checkLimits, onTurn } = this.#options;
    const { traffic } = testbed;
    traffic.contexts.end();
    traffic.gate.inspect = (step) => this.work.inspect(step);
    traffic.mode = this;
    try {
      while (!this.hasHung) {
        checkLimits();
        await this.#retryIfUnknown();
        await this.#workers.settle();
        if (this.#unfinished.length === 0) break;
        const lane = await this.#choose();
        if (lane === undefined) await this.#unblock();
        else await this.#move(lane);
      }
      if (this.#current !== undefined) await onTurn?.(this.#current);
    } finally {
      traffic.mode = 'held';
      traffic.gate.inspect = undefined;
      traffic.contexts.end();
      for (const { context } of this.allLanes) if (context !== undefined) context.isClosed = context.open.size === 0;
      for (const { steps } of this.#transactions.values()) widenFootprints(steps);
    }
  }

  claim(step: Step): boolean {
    this.#readReports();
    const lane = this.#senderOf(step);
    if (lane === undefined) return false;
    if (!this.#transactions.has(step.exchange.connection) && this.#lateReads.includes(step, lane))
      this.#lateReads.run(step);
    else this.#assign(step, lane);
    return true;
  }

  onReply({ connection }: Exchange): void {
    if (this.#allSteps.some(({ exchange }) => exchange.connection === connection)) this.#progress.notify();
  }

  onClose(connection: ProxiedConnection): void {
    for (const steps of this.allLanes.flatMap(({ held, blocked }) => [held, blocked]))
      for (const step of steps)
        if (step.exchange.connection === connection && steps.delete(step)) this.#progress.notify();
  }

  get #isAlone(): boolean {
    const { isSerial, requests } = this.#order;
    return isSerial && this.faulted === undefined && !isLateOrder(requests, this.lanes.length);
  }

  get #allSteps(): Step[] {
    return this.allLanes.flatMap(({ held, blocked }) => [...held, ...blocked]);
  }

  get #unfinished(): Lane[] {
    if (this.#order.isSerial) return this.#turns.waiting(this.allLanes, this.#current).slice(0, 1);
    return this.allLanes.filter(({ isDone }) => !isDone).sort((a, b) => a.request - b.request);
  }

  get #enabled(): number[] {
    const ready = this.#unfinished.filter(({ canMove }) => canMove);
    const fair = ready.filter((lane) => !this.#options.profile.isSpinning(lane));
    return (fair.length > 0 ? fair : ready).map(({ request }) => request);
  }

  /** Returns whether a hook may report a change. */
  #readReports(): boolean {
    const { contexts } = this.#options.testbed.traffic;
    if (!contexts.areReported) return false;
    contexts.read();
    for (const lane of this.allLanes) {
      if (lane instanceof JobLane && lane.isTaken) lane.context ??= contexts.claimJob(lane.job.id);
      const { context, isInApplication, isDone } = lane;
      if (context === undefined) continue;
      context.isHeld = lane.hasSteps;
      lane.hasOpenWork = this.#handovers.keepsOpen(lane, contexts.isOpen(context));
      if (lane.isInApplication !== isInApplication || lane.isDone !== isDone) this.#progress.notify();
    }
    return true;
  }

  #senderOf(step: Step): Lane | undefined {
    const { profile, testbed } = this.#options;
    const { connection } = step.exchange;
    const owner = this.#transactions.get(connection)?.lane;
    if (step.kind === 'end') return owner;
    if (connection.isInTransaction && owner !== undefined && !owner.isDone) return owner;
    const named = this.allLanes.find(({ context }) => context === step.context);
    if (named !== undefined && testbed.traffic.contexts.isCurrent(step.context)) return named;
    // Taken for a request's, it would use up that request's turns in a forced order.
    if (testbed.traffic.repeatsMigration(step)) return undefined;
    const { from } = connection.link;
    const isKnown = testbed.traffic.background.recognizes(step);
    if (isKnown && !profile.adopted.has(step.shape)) return undefined;
    const possible = this.allLanes
      .filter((lane) => lane.attempts > 0 && (lane.runsOn(from) || profile.helpers.has(from)))
      .filter((lane) => !isKnown || (lane.isInApplication && profile.expects(lane, step)));
    return profile.likeliest(possible, step, this.#current);
  }

  #assign(step: Step, lane: Lane): void {
    const { connection } = step.exchange;
    const others = this.#allSteps.filter((other) => !lane.held.has(other) && !lane.blocked.has(other));
    this.sharesConnection ||= others.some(({ exchange }) => exchange.connection === connection);
    if (lane instanceof JobLane) this.#workers.onStep(lane, step, this.#isAlone);
    lane.held.add(step);
    const isNamed = step.context !== undefined && step.context === lane.context;
    // No hook matches a call of a mock, or a script that a queue's library rewrites.
    const isUnmatchable = step.queue !== undefined || connection.protocol === 'http';
    if (isNamed || (isUnmatchable && lane.context?.isHooked)) lane.senders.add('own context');
    // A library may end a transaction, or acknowledge a job, from its own callback.
    else if (step.context === 'none' && step.kind !== 'end' && step.queue === undefined) lane.senders.add('no context');
    if (lane.answer !== undefined && !isNamed) lane.late.add(step.shape);
    if (this.#transactions.get(connection)?.lane !== lane) this.#transactions.set(connection, { lane, steps: [] });
    this.#transactions.get(connection)!.steps.push(step);
    this.#options.testbed.traffic.background.addToForeground(step);
    if (this.#isAlone) this.#options.profile.recordStep(lane, step);
    this.#progress.notify();
  }

  async #choose(): Promise<Lane | undefined> {
    const follower = this.#follower;
    const isAwaited = (): boolean => this.laneOf(follower.wanted())?.isInApplication === true && !follower.hasDiverged;
    while (isAwaited() && (await this.#progress.comesWithin(patienceMs)));
    const wanted = this.laneOf(follower.wanted());
    const enabled = this.#enabled;
    if (wanted !== undefined && enabled.includes(wanted.request)) return wanted;
    return this.laneOf(nextRequest(enabled, this.#current?.request));
  }

  async #move(lane: Lane): Promise<void> {
    const { request, label } = lane;
    this.#follower.onMove(request);
    const event: RaceEvent = { request, label, enabled: this.#enabled, footprint: new Footprint(), causes: [] };
    if (this.#current !== undefined && this.#current !== lane) await this.#options.onTurn?.(this.#current);
    this.events.push(event);
    this.#current = lane;
    if (lane instanceof JobLane && !lane.hasMoved) {
      await this.#workers.start(lane);
      (lane.next ?? event).footprint.add({ reads: [lane.queue.name], writes: [] });
      if (!lane.hasMoved || lane.next === undefined) return;
    }
    const step = lane.next;
    if (step !== undefined) {
      event.footprint = step.footprint;
      event.isRoutine =
        this.#options.shortcuts?.routine.has(step.shape) === true && !step.exchange.connection.isInTransaction;
    }
    if (step === undefined) this.#start(lane);
    else if (lane.blocked.has(step)) {
      await this.#inspect(lane, step);
      this.transcript.resume(request, step);
      this.#deliver(lane, step);
    } else if (!(await this.#send(lane, step))) {
      event.isBlocked = step.exchange.reply === undefined;
      return;
    }
    await this.#settle(lane);
  }

  #start(lane: Lane): void {
    lane.answer = undefined;
    lane.context = this.#options.testbed.traffic.contexts.begin();
    const respond = this.transcript.request(lane.request, lane.attempts++ > 0);
    void this.#options.send(lane).then((answer) => {
      if (this.hasHung) return;
      lane.answer = answer;
      respond(answer);
      this.#readReports();
      this.#progress.notify();
    });
  }

  /** Resolves to false if the request does not get the reply yet. */
  async #send(lane: Lane, step: Step): Promise<boolean> {
    const { fault: planned } = this.#order;
    const fault = this.faulted === undefined && planned?.step === this.steps.length ? planned : undefined;
    if (fault?.kind === 'kill') return this.#inject(fault, lane, step).then(() => true);
    if (!lane.counts.has(step.shape)) for (const other of this.allLanes) if (other !== lane) other.repeats.clear();
    lane.advance(step);
    lane.held.delete(step);
    lane.blocked.add(step);
    this.steps.push({ ...step, request: lane.request, attempt: lane.attempts, isLate: lane.answer !== undefined });
    step.exchange.send();
    await this.#untilRepliedOrBlocked();
    this.transcript.step(lane.request, step);
    if (step.exchange.reply === undefined) return !lane.blocked.has(step);
    await this.#inspect(lane, step);
    if (this.#delaysReply(lane, step)) return false;
    if (fault === undefined) this.#deliver(lane, step);
    else await this.#inject(fault, lane, step);
    return true;
  }

  async #inspect(lane: Lane, step: Step): Promise<void> {
    if (step.kind === 'write' && lane instanceof JobLane) lane.queue.writingJobs.add(lane.job.name);
    if (step.kind === 'write' || step.kind === 'end') await this.work.inspect(step);
  }

  /**
   * The requests of a process usually share one connection to Redis, on which a held command cannot be overtaken. So the
   * reply before it is delivered in a move of its own.
   */
  #delaysReply(lane: Lane, { exchange, footprint }: Step): boolean {
    if (this.#order.isSerial || exchange.connection.protocol === 'redis') return false;
    const { profile, testbed } = this.#options;
    // Until a job is acknowledged, its queue may drop a new one as a duplicate.
    if (lane instanceof JobLane && lane.job.isUnique && !profile.expectsMore(lane)) {
      footprint.add({ reads: [], writes: [lane.queue.name] });
      return true;
    }
    const isShared =
      testbed.traffic.queues.workers.includes(lane.node) ||
      this.allLanes.some((other) => other !== lane && other.node === lane.node);
    return isShared && profile.expectsRedis(lane);
  }

  /** A step may also end the waits of others, so all of them are examined. */
  async #untilRepliedOrBlocked(): Promise<void> {
    const unanswered = (): Step[] =>
      this.allLanes.flatMap(({ blocked }) => [...blocked]).filter(({ exchange }) => exchange.reply === undefined);
    for (let delayMs = 2; unanswered().length > 0; delayMs = Math.min(1.5 * delayMs, 50)) {
      if (await this.#progress.comesWithin(delayMs)) continue;
      this.#options.checkLimits();
      const { count } = this.#progress;
      if ((await this.#options.testbed.areBlocked(unanswered())) && count === this.#progress.count) return;
    }
  }

  #deliver(lane: Lane, step: Step): void {
    const { connection } = step.exchange;
    lane.blocked.delete(step);
    step.exchange.deliver();
    if (lane instanceof JobLane) lane.resume(nowMs(this.#options.time));
    const steps = this.#transactions.get(connection)?.steps;
    if (connection.isInTransaction || steps?.at(-1) !== step) return;
    widenFootprints(steps);
    this.#transactions.delete(connection);
  }

  async #inject({ kind }: RaceFault, lane: Lane, { exchange }: Step): Promise<void> {
    const { testbed } = this.#options;
    const { from } = exchange.connection.link;
    this.faulted = lane.request;
    this.#workers.isFaulted = true;
    const what =
      kind === 'lost-reply' ? 'this reply is lost, and its connection closed' : `${from} is killed and restarted`;
    this.transcript.note(lane.request, 'fault', kind === 'kill-after' ? `before this reply arrives, ${what}` : what);
    if (kind === 'lost-reply') return exchange.connection.close();
    await testbed.processes.kill([from]);
    await this.#recover();
  }

  async #recover(): Promise<void> {
    await this.#options.testbed.processes.startKilled();
    this.#options.testbed.traffic.mode = this;
  }

  async #retryIfUnknown(): Promise<void> {
    const lane = this.#current;
    if (lane?.origin !== undefined) return;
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
    const { contexts } = this.#options.testbed.traffic;
    while (!this.hasHung) {
      if (lane instanceof JobLane) await this.#workers.settle();
      await this.#lateReads.untilEnded(lane);
      const { state, isInApplication, isDone } = lane;
      const isAnyWaiting = this.allLanes.some(({ isInApplication }) => isInApplication);
      const whole = isAnyWaiting ? this.allLanes.map(({ state }) => state).join('\0') : state;
      const owesJob = profile.expectsLateEnqueue(lane);
      // On a busy machine, a response and the work after it can be seen together, which makes the known gap too short.
      const mayContinue = isDone && (this.#isAlone || (lane.origin === undefined && profile.expectsMore(lane)));
      // Work after a response may end here in one order and go on in another, depending on what it has read.
      const mayDiffer = mayContinue && lane.late.size > 0 && !lane.isFollowed;
      if (!isInApplication && !owesJob && !mayDiffer && profile.settled.has(whole)) {
        // Its hook may be about to report something that the earlier executions did not start.
        if (!isDone || !lane.context?.isHooked || (await this.#progress.staysSilent(0, 0))) return;
        continue;
      }
      const beganMs = nowMs(time);
      let patientMs = owesJob || mayContinue ? lateMs : 0;
      if (isInApplication && lane.hasOpenWork) patientMs = patienceMs + contexts.untilDueMs(lane.context!);
      // A request that is only slow would be taken for blocked, and the orders in which it moves would be missed.
      else if (isInApplication && lane.origin === undefined && !profile.waiting.has(state)) patientMs = patienceMs;
      const expectedMs = Math.max(2 * profile.gapMs(state), patientMs);
      const awaited = isInApplication ? 'waiting' : isDone ? 'afterResponse' : 'parallel';
      if (isInApplication && this.#enabled.length === 0) await this.#untilProgress();
      else if (await this.#progress.staysSilent(silenceMs[awaited], expectedMs)) {
        if (isInApplication) {
          profile.waiting.add(state);
          this.transcript.note(lane.request, 'wait', 'waits outside the database');
        } else if (profile.gapMs(state) === 0) profile.settled.add(whole);
        return;
      }
      if (this.#isAlone && !profile.waitsForOthers.has(state)) profile.recordGap(state, nowMs(time) - beganMs);
    }
  }

  /** No lane can be moved. Retries come only now, so that they are not used up while another lane is held. */
  async #unblock(): Promise<void> {
    const unfinished = this.#unfinished;
    const webhook = unfinished.find((lane) => lane instanceof WebhookLane && lane.awaitsRetry);
    const jobs = unfinished.filter((lane) => lane instanceof JobLane);
    if (webhook !== undefined) {
      if (this.faulted !== undefined) await sleep(this.#options.time, retryDelayMs).then(() => this.#recover());
      this.#current = webhook;
      this.#start(webhook);
      await this.#settle(webhook);
    } else if (jobs.length < unfinished.length || jobs.some(({ hasSteps }) => hasSteps)) await this.#untilProgress();
    else
      await this.#workers.untilProgress(jobs, this.#isAlone, async (waitedMs) => {
        if (this.faulted !== undefined) await this.#recover();
        if (waitedMs > patienceMs) this.#options.testbed.traffic.release();
      });
  }

  /** No request can be moved. One may be waiting for a statement that is held as background work. */
  async #untilProgress(): Promise<void> {
    const { testbed, profile, checkLimits, time } = this.#options;
    const earlier = testbed.traffic.background.held;
    const { gate } = testbed.traffic;
    const lane = defined(this.#current, 'a lane has moved before one is awaited');
    const endMs = nowMs(time) + testbed.hangMs;
    for (let ms = patienceMs + profile.gapMs(lane.state); !(await this.#progress.comesWithin(ms)); ms = 20) {
      checkLimits();
      this.hasHung = nowMs(time) > endMs;
      if (this.hasHung || (this.#isAlone && this.#adopt(earlier))) return;
      testbed.traffic.release();
      // A held poll may occupy the last connection of a pool.
      for (const fetch of gate.held)
        if (!mayBlock(fetch) && fetch.exchange.connection.link.from === lane.node) gate.send(fetch);
      if (nowMs(time) < endMs - testbed.hangMs / 2 || !lane.isInApplication || profile.waitsForOthers.has(lane.state))
        continue;
      if (this.allLanes.some(({ canMove, origin, attempts }) => canMove && (origin !== undefined || attempts > 0)))
        return void profile.waitsForOthers.add(lane.state);
    }
  }

  /** A request that runs alone is stuck, so a statement that came after its last one is probably its own. */
  #adopt(earlier: readonly Step[]): boolean {
    const { testbed, profile } = this.#options;
    const { background } = testbed.traffic;
    const lane = defined(this.#current, 'a lane has moved before one is awaited');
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
}
