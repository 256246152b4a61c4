/** Executes the orders of one race, each from the same state. */
import type { Outcome } from '../../checkers/races/outcome.ts';
import type { Invariant } from '../../system-under-test/contract/application.ts';
import type { PreparedRace, Race } from '../../system-under-test/contract/race.ts';
import { timeoutSetting } from '../client/request-timeout.ts';
import type { Crash } from '../environments/environment.ts';
import type { RaceOrder } from '../store/race-record.ts';
import { Undecided } from './errors.ts';
import { Execution, type ExecutionOptions } from './execution.ts';
import { type Counters, drawnIds } from './id-counters.ts';
import { Profile } from './profile.ts';
import type { Testbed } from './testbed.ts';

export interface ExecutorOptions extends Pick<ExecutionOptions, 'requests' | 'lateMs' | 'checkLimits'> {
  readonly testbed: Testbed;
  readonly race: Race;
  /** Each execution gets new processes and its own setup, since they may keep sessions in memory. */
  readonly restarts: boolean;
  /** Reaches and checkpoints the state after the race's setup, faster than new processes would. */
  readonly enter?: (() => Promise<PreparedRace>) | undefined;
  onExecution(): void;
}

export interface Executed {
  readonly order: RaceOrder;
  readonly execution: Execution;
  readonly outcome: Outcome;
  readonly crash: Crash | undefined;
}

export class Executor {
  counters: Counters = new Map();
  readonly #options: ExecutorOptions;
  readonly #profile: Profile;
  #prepared: PreparedRace | undefined;
  #isStuck = false;

  constructor(options: ExecutorOptions) {
    this.#options = options;
    this.#profile = new Profile(options.testbed.helpers);
  }

  get invariants(): readonly Invariant[] {
    return this.#prepared!.invariants;
  }

  /** Leaves the state as the execution did, with background work held. @throws Undecided */
  async execute(order: RaceOrder): Promise<Executed> {
    const { testbed, race, requests, restarts, checkLimits, onExecution } = this.#options;
    checkLimits();
    const setUpMs = Date.now();
    await this.#prepare();
    const startMs = restarts ? setUpMs : Date.now();
    const crashes = testbed.crashes.length;
    const send = (request: number) => this.#prepared!.send(request, testbed.http(request, requests[request]!.node));
    const execution = new Execution({ ...this.#options, profile: this.#profile, send }, order);
    onExecution();
    await execution.run();
    if (testbed.failure !== undefined) throw new Undecided(testbed.failure);
    this.#isStuck = execution.hasHung;
    if (execution.hasHung && execution.faulted === undefined)
      throw new Undecided(
        `no request moved for ${testbed.hangMs / 1000} s in this order; they may be waiting for each other, as for the last connection of a pool; if they are only slow, raise ${timeoutSetting}`,
        { lines: execution.transcript.lines(race.redactor), sections: [] },
      );
    if (execution.lanes.some(({ answer }) => answer && answer.status === undefined) && execution.faulted === undefined)
      await testbed.untilIdle();
    const outcome = await this.outcomeOf(execution, startMs);
    return { order, execution, outcome, crash: testbed.crashes[crashes] };
  }

  /** As of now. */
  async outcomeOf({ lanes, steps, faulted }: Execution, startMs: number): Promise<Outcome> {
    const changes = (await this.#options.testbed.changes()).filter(
      ({ role, after }) => !this.counters.get(role)?.includes(String(after?.key)),
    );
    const responses = lanes.map(({ attempts, answer = { kind: 'unknown' as const, body: 'timeout' } }) =>
      attempts === 0 ? null : { ...answer, isRetry: attempts > 1 },
    );
    const ids = drawnIds(steps, this.counters);
    return { responses, changes, ids, startMs, endMs: Date.now(), ...(faulted !== undefined && { faulted }) };
  }

  async #prepare(): Promise<void> {
    const { testbed, race, restarts, enter } = this.#options;
    if (this.#prepared === undefined && !restarts && enter !== undefined) this.#prepared = await enter();
    else if (this.#prepared === undefined || restarts) {
      this.#prepared = await testbed.reset((http) =>
        race.setUp(http).catch(({ message }: Error) => Promise.reject(new Undecided(message))),
      );
      // Otherwise the rows of the setup are part of each outcome, so that their generated values are renamed too.
      if (!restarts) await testbed.checkpoint();
    } else {
      if (this.#isStuck) await testbed.kill();
      await testbed.restore();
    }
    await testbed.spreadCounters(this.counters);
  }
}
