/** Executes the orders of one race, each from the same state. */

import type { Invariant } from '../../../../../system-under-test/contract/application.ts';
import { timeoutSetting } from '../../../../client/request-timeout.ts';
import type { AssertionResult } from '../../../../environments/cluster/assertions/tally.ts';
import type { Crash } from '../../../../environments/cluster/environment.ts';
import type { RaceOrder } from '../../../../store/race-record.ts';
import { defined } from '../../../../support/defined.ts';
import { isRead, type Outcome, type RaceResponse } from '../../checker/outcome.ts';
import type { Turn } from '../../checker/overwrites.ts';
import type { PreparedRace, Race, RaceAnswer } from '../../system/race.ts';
import type { SystemData } from '../application/stored-state.ts';
import type { Testbed } from '../application/testbed.ts';
import { LateStatements, NeedsNewProcesses, SkippedWork, Undecided, Undrained } from '../errors.ts';
import { Execution } from '../execution/execution.ts';
import type { ExecutionOptions } from '../execution/execution-options.ts';
import type { Lane } from '../execution/lane.ts';
import { SerialProfile } from '../execution/serial-profile.ts';
import { LeftJobs } from '../jobs/left-jobs.ts';
import { isLateOrder } from '../jobs/turns.ts';
import { WebhookLane } from '../jobs/webhook-lane.ts';
import { WorkLog } from '../jobs/work-log.ts';
import { dataUseOf } from '../traffic/data-use.ts';
import { lanesOf } from '../verdict/evidence.ts';
import { type Counters, drawnIds } from './id-counters.ts';

export interface RunnerOptions extends Pick<ExecutionOptions, 'requests' | 'lateMs' | 'checkLimits' | 'shortcuts'> {
  readonly testbed: Testbed;
  readonly race: Race;
  /** Each execution gets new processes and its own setup, since they may keep sessions in memory. */
  readonly restarts: boolean;
  /** With `restarts`, only the setup is repeated. */
  readonly keepsProcesses?: boolean;
  /** Reaches and checkpoints the state after the race's setup, faster than new processes would. */
  readonly enter?: (() => Promise<PreparedRace>) | undefined;
  /** In place of the race's `rows`. */
  readonly data?: SystemData | undefined;
  onExecution(): void;
}

export interface Executed {
  readonly order: RaceOrder;
  readonly execution: Execution;
  readonly outcome: Outcome;
  /** Of a serial order in which some work is late. */
  readonly turns: readonly Turn[];
  readonly crash: Crash | undefined;
  readonly failedAssertions: readonly AssertionResult[];
}

export class OrderRunner {
  counters: Counters = new Map();
  readonly profile: SerialProfile;
  readonly work = new WorkLog();
  readonly leftJobs: LeftJobs;
  readonly #options: RunnerOptions;
  #prepared: PreparedRace | undefined;
  #isStuck = false;
  /** The racing requests that are reads. */
  readonly #readers = new Set<number>();

  constructor(options: RunnerOptions) {
    this.#options = options;
    this.leftJobs = new LeftJobs(options.testbed);
    this.profile = new SerialProfile(
      options.testbed.processes.helpers,
      options.requests.length,
      options.shortcuts?.timing,
    );
  }

  get invariants(): readonly Invariant[] {
    return this.prepared.invariants;
  }

  get prepared(): PreparedRace {
    return defined(this.#prepared, 'the race is prepared before an order runs');
  }

  get knowsReads(): boolean {
    return this.#readers.size + this.prepared.reads.length > 0;
  }

  /** Leaves the state as the execution did, with background work held. @throws Undecided */
  async execute(given: RaceOrder): Promise<Executed> {
    const { testbed, race, restarts, checkLimits, onExecution } = this.#options;
    const order = this.#withOwnLanes(given);
    checkLimits();
    const setUpMs = Date.now();
    // A restore may have tripped the assertions of processes that are about to be replaced.
    if (restarts || this.#prepared === undefined) testbed.assertions.takeFailed();
    await this.#prepare();
    const startMs = restarts ? setUpMs : Date.now();
    const crashes = testbed.processes.crashes.length;
    onExecution();
    const { execution, turns } = await this.#run(order);
    testbed.requireIntact();
    this.#requireNoMissedWork();
    const unreadable = execution.lanes.find(({ answer }) => answer?.isUnreadable)?.answer;
    if (unreadable !== undefined) throw new Undecided(`${unreadable.request}: ${unreadable.body}`);
    if (execution.hasHung && execution.faulted === undefined)
      throw new Undecided(
        `no request moved for ${testbed.hangMs / 1000} s in this order; they may be waiting for each other, as for the last connection of a pool; if they are only slow, raise ${timeoutSetting}`,
        { ...lanesOf(execution, race), sections: [] },
      );
    if (execution.lanes.some(({ answer }) => answer && answer.status === undefined) && execution.faulted === undefined)
      await testbed.untilIdle();
    const outcome = await this.outcomeOf(execution, startMs);
    for (const [at, response] of outcome.responses.entries()) if (response && isRead(response)) this.#readers.add(at);
    const failedAssertions = testbed.assertions.takeFailed();
    if (failedAssertions.length > 0 && (!restarts || this.#options.keepsProcesses))
      throw new NeedsNewProcesses(`the assertion "${failedAssertions[0]!.message}" failed`);
    this.work.add(execution, order);
    this.leftJobs.add(execution, order);
    const caused = this.profile.caused.length > 0 && { caused: [...this.profile.caused] };
    return {
      order: { ...order, ...caused },
      execution,
      outcome,
      turns,
      crash: testbed.processes.crashes[crashes],
      failedAssertions,
    };
  }

  /** Lets the work finish that was not awaited, to verify that it was harmless. @throws Undecided */
  async verifySkippedWork(): Promise<void> {
    const { testbed } = this.#options;
    const { contexts } = testbed;
    if (contexts.hasSkippedWork) await testbed.untilWorkEnds(() => contexts.hasSkippedWork);
    contexts.read();
    this.#requireNoMissedWork();
  }

  #requireNoMissedWork(): void {
    const missed = this.#options.testbed.contexts.takeMissedWork();
    if (missed !== undefined) throw missed.isNowAwaited ? new SkippedWork(missed.why) : new LateStatements(missed.why);
  }

  /** A stored order may have numbered the jobs differently. */
  #withOwnLanes({ caused, ...order }: RaceOrder): RaceOrder {
    const lanes = [...this.#options.requests.keys(), ...(caused ?? []).map((key) => this.profile.laneOf(key))];
    return { ...order, requests: order.requests.map((lane) => lanes[lane] ?? lane) };
  }

  async #run(order: RaceOrder): Promise<Pick<Executed, 'execution' | 'turns'>> {
    const { testbed, race, requests } = this.#options;
    const crashes = testbed.processes.crashes.length;
    const turns: Turn[] = [];
    const addTurn = async ({ request: lane, root, origin, answer }: Lane): Promise<void> => {
      const isLate = origin !== undefined || turns.some((turn) => turn.lane === lane);
      const kind = isLate ? 'late' : answer?.kind === 'ok' ? 'acknowledged' : 'refused';
      const { changes } = await this.outcomeOf(execution, 0);
      turns.push({ lane, request: root.request, kind, payload: origin?.payload, changes });
    };
    const execution = new Execution(
      {
        ...this.#options,
        time: testbed.time,
        profile: this.profile,
        withinMs: race.withinMs,
        send: (lane) => this.#send(lane),
        onTurn: order.isSerial && isLateOrder(order.requests, requests.length) ? addTurn : undefined,
      },
      order,
    );
    this.#isStuck = true;
    try {
      await execution.run();
      this.#isStuck = execution.hasHung;
    } catch (error) {
      if (!(error instanceof Undrained)) throw error;
      error.evidence = { ...lanesOf(execution, race), sections: [] };
      const crash = testbed.processes.crashes[crashes];
      if (crash !== undefined) error.message = `${crash.node} terminated with ${crash.how}, and ${error.message}`;
      // If only concurrency causes it, the crash is a finding of its own.
      if (crash === undefined || order.isSerial) throw error;
    }
    return { execution, turns };
  }

  #send(lane: Lane): Promise<RaceAnswer> {
    const { testbed, race } = this.#options;
    const http = testbed.http(lane.request, lane.node, lane.context);
    return lane instanceof WebhookLane ? lane.send(http, race.redactor) : this.prepared.send(lane.request, http);
  }

  /** Sends the known reads after the latest execution. */
  async withLaterReads(executed: Executed): Promise<Executed> {
    const { testbed, checkLimits } = this.#options;
    const { execution, outcome } = executed;
    const { prepared } = this;
    const reads = [...prepared.reads, ...Array.from(this.#readers, (at) => prepared.send.bind(prepared, at))];
    const responses: RaceResponse[] = [];
    for (const read of [...reads, ...reads]) {
      checkLimits();
      const { answer, steps } = await testbed.trace(() => read(testbed.http(0, testbed.servers[0]!)));
      responses.push({ ...answer, ...dataUseOf(steps) });
    }
    await testbed.traffic.pause();
    const later = { ...(await this.outcomeOf(execution, outcome.startMs)), responses };
    return { ...executed, outcome: { ...outcome, later } };
  }

  /** As of now. */
  async outcomeOf({ lanes, steps, faulted, work }: Execution, startMs: number): Promise<Outcome> {
    const all = (await this.#options.testbed.state.changes()).filter(
      ({ role, after }) => !this.counters.get(role)?.includes(String(after?.key)),
    );
    const { changes, ids: jobIds } = work.withoutQueues(all);
    const responses = lanes.map(({ request, attempts, answer = { kind: 'unknown' as const, body: 'timeout' } }) =>
      attempts === 0
        ? null
        : { ...answer, isRetry: attempts > 1, ...dataUseOf(steps.filter((step) => step.request === request)) },
    );
    const ids = [...drawnIds(steps, this.counters), ...jobIds];
    const idsMayCoincide = !this.#options.testbed.idRanges.areOn;
    return {
      responses,
      changes,
      ids,
      idsMayCoincide,
      startMs,
      endMs: Date.now(),
      ...(faulted !== undefined && { faulted }),
    };
  }

  async #prepare(): Promise<void> {
    const { testbed, race, restarts, keepsProcesses, enter } = this.#options;
    if (this.#prepared === undefined && !restarts && enter !== undefined) this.#prepared = await enter();
    else if (this.#prepared === undefined || restarts) {
      this.#prepared = await testbed.reset(
        (http) => race.setUp(http).catch(({ message }: Error) => Promise.reject(new Undecided(message))),
        restarts && keepsProcesses && !this.#isStuck ? 'same' : 'new',
        this.#options.data ?? (await race.rows?.()),
      );
      // Otherwise the rows of the setup are part of each outcome, so that their generated values are renamed too.
      if (!restarts) await testbed.state.checkpoint();
    } else {
      if (this.#isStuck) await testbed.processes.kill();
      await testbed.state.restore();
    }
    await testbed.state.endFetches();
    await testbed.idRanges.spreadCounters(this.counters);
  }
}
