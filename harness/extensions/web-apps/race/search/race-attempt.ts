/** One attempt to decide a race: the serial orders, the interleavings, and then the faults. */

import type { RaceFault, RaceFinding, RaceOrder, RaceSettings } from '../../../../store/race-record.ts';
import { setting } from '../../../../support/settings.ts';
import { idsOf } from '../../checker/outcome.ts';
import { CausedByIdRanges, Postponed, Undecided, Undrained, Unrepeatable } from '../errors.ts';
import type { Plan } from '../execution/follower.ts';
import { responseText } from '../execution/transcript.ts';
import { isSerializable, latestOrders } from '../jobs/late-orders.ts';
import type { WorkLog } from '../jobs/work-log.ts';
import type { Step } from '../traffic/step.ts';
import { evidenceIn, lanesOf } from '../verdict/evidence.ts';
import { RaceInvariants } from '../verdict/invariants.ts';
import { leasesIn } from '../verdict/leases.ts';
import { limitsOf } from '../verdict/limits.ts';
import { Oracle, type OracleParts } from '../verdict/oracle.ts';
import { likeliestOrder, serialTraces } from './first-orders.ts';
import { idCountersIn } from './id-counters.ts';
import { SearchCounts, search } from './interleavings.ts';
import { type Executed, OrderRunner, type RunnerOptions } from './order-runner.ts';
import { maxTrailingReads } from './search-shortcuts.ts';
import { type SerialOptions, SerialOrders } from './serial-orders.ts';

export interface AttemptOptions extends RunnerOptions, SerialOptions, Pick<OracleParts, 'isConfirmed'> {
  readonly settings: RaceSettings;
  readonly isFirstAttempt: boolean;
  readonly hasIdRanges: boolean;
  readonly isSymmetric?: boolean | undefined;
  /** It is postponed if it needs more than one interleaving. */
  readonly isProbe?: boolean | undefined;
  /** For a replay: the only orders to check. */
  readonly orders?: readonly RaceOrder[] | undefined;
}

/** Ends the exploration at the first finding that is not accepted. */
class Found extends Error {}

/** With more orders that cannot be forced, a pass would say too little. */
const maxDivergedShare = 0.25;

export class RaceAttempt {
  readonly counts = new SearchCounts();
  readonly oracle: Oracle;
  faults = 0;
  readonly #options: AttemptOptions;
  readonly #runner: OrderRunner;
  readonly #serial: SerialOrders;
  readonly #invariants: RaceInvariants;
  #isCalibrated = false;
  #latest: Executed | undefined;
  /** The titles of the findings that could not be tried without the ranges of ids. */
  readonly #unconfirmed: string[] = [];
  /** By lane and kind of fault. The other faults may still show a violation. */
  readonly #undrained = new Map<string, Undecided>();

  constructor(options: AttemptOptions) {
    this.#options = options;
    this.#runner = new OrderRunner(options);
    this.#serial = new SerialOrders(options, this.#runner);
    this.#invariants = new RaceInvariants(options.testbed, options.checkLimits);
    this.oracle = new Oracle({
      ...options,
      runner: this.#runner,
      serial: this.#serial,
      invariants: this.#invariants,
    });
  }

  /** @throws Undecided */
  async run(): Promise<void> {
    const { orders, requests, settings, testbed } = this.#options;
    const { complete } = this.#serial;
    this.#options.checkLimits();
    testbed.requireIntact();
    await testbed.idRanges.set(this.#options.hasIdRanges);
    await this.#serial.calibrate(this.#options.isFirstAttempt);
    this.#isCalibrated = true;
    const canRace = requests.length > 1 || this.work.raced.length > 0;
    if (!canRace && settings.faults.length === 0 && this.#options.enter === undefined)
      throw new Undecided(
        `a single request cannot race by itself, and no job or webhook of it ran with success; check its worker, add another request, or test it with ${setting('nemesis', 'kill,lost-reply', 'race')}`,
      );
    this.#noteLeases();
    const overlap = this.#noteOverlap();
    try {
      if (orders !== undefined) return await this.#replay(orders);
      if (this.#runner.invariants.length > 0) await this.#checkInvariants();
      for (const [order, { execution }] of [...this.#serial.latest])
        await this.#checkSerial(latestOrders(execution, order));
      if (canRace) await this.#search();
      await this.#checkSerial([...this.oracle.lateOrders]);
      // The many races of a recording cannot each wait for a timeout. Their writes are accounted for instead.
      if (this.#options.knownReads === undefined) await this.#runner.verifySkippedWork();
      for (const [order, { execution }] of [...this.#serial.latest]) await this.#injectFaults(order, execution.steps);
      if (this.faults > 0) await testbed.processes.kill();
      const [doubt = overlap] = this.#undrained.values();
      if (doubt !== undefined) throw doubt;
      // A rate limit or an expired session would have refused all later requests, which is legal but tests nothing.
      if (!this.#isStillServing) await this.#serial.repeat(complete.slice(0, 1));
      // A recorded read may well fail in the state of a race.
      const [failing] = this.#failingReads(this.#options.enter ? 0 : this.#options.race.listedReads);
      if (failing !== undefined)
        throw new Undecided(`a request in 'reads' succeeded after no serial order: ${failing}`);
      this.oracle.opaque.requireNoSuspect();
      this.oracle.requireNoGuessedLog();
      this.oracle.requireNoRepeatedCall();
      const { unseen } = testbed;
      if (unseen !== undefined) throw new Undecided(unseen);
      await this.#runner.leftJobs.requireNoWorker(async (order) => (await this.#runner.execute(order)).execution);
    } catch (error) {
      if (!(error instanceof Found)) throw error;
    }
  }

  get #isStillServing(): boolean {
    if (this.#options.shortcuts === undefined || this.faults > 0) return false;
    const latest = this.#latest;
    if (latest === undefined || latest.outcome.responses.every((one) => one?.writes?.length && one.kind === 'ok'))
      return true;
    return Array.from(this.#serial.latest.values(), statusesOf).includes(statusesOf(latest));
  }

  get work(): WorkLog {
    return this.#runner.work;
  }

  /** For each request, the steps that it and its jobs and webhooks have sent in the latest serial executions. */
  get serialSteps(): Step[][] {
    const executions = Array.from(this.#serial.latest.values(), ({ execution }) => execution);
    return this.#options.requests.map((_, request) =>
      executions.flatMap((one) => one.steps.filter((step) => one.laneOf(step.request)!.root.request === request)),
    );
  }

  /** The patterns in `ignore` that have matched something. */
  get ignored(): string[] {
    const { ignore } = this.#options.race;
    return this.#isCalibrated
      ? ignore.filter((pattern) => !this.#serial.specification.baseline.ignored.unused.includes(pattern))
      : [];
  }

  /** What was guessed, ignored or left out. */
  get limits(): string[] {
    if (!this.#isCalibrated) return [];
    return limitsOf({
      ...this.#options,
      serial: this.#serial,
      runner: this.#runner,
      invariants: this.#invariants,
      opaque: this.oracle.opaque,
      guesses: this.oracle.guesses,
      counts: this.counts,
      unconfirmed: this.#unconfirmed,
      ignoredPatterns: this.ignored,
      failingReads: this.#failingReads(Infinity),
    });
  }

  /** Among the first `count` reads. */
  #failingReads(count: number): string[] {
    return [...this.#serial.specification.laterReads.failing]
      .filter(([at]) => at < count)
      .map(([, answer]) => `${answer.request} (${responseText(answer, this.#options.race.redactor)})`);
  }

  async #check(order: RaceOrder): Promise<Executed> {
    const executed = await this.oracle.check(order);
    this.#latest = executed;
    const finding = this.oracle.findings.find(({ isAccepted }) => !isAccepted);
    if (finding === undefined) return executed;
    const doubt = this.#options.isConfirmed?.(finding) ? undefined : await this.#doubtAboutIds(finding, executed);
    if (doubt === undefined) throw new Found();
    this.oracle.findings.pop();
    throw doubt;
  }

  /** The ranges of ids are ours, so a finding must also appear without them. */
  async #doubtAboutIds(finding: RaceFinding, executed: Executed): Promise<Undecided | undefined> {
    const { testbed, restarts } = this.#options;
    const { title, anomaly } = finding;
    // A wrong reference needs the ranges to be seen, but does not depend on the size of an id.
    if (anomaly === 'wrong reference' || ![executed, ...this.#serial.latest.values()].some(mayDrawIds))
      return undefined;
    if (!testbed.idRanges.areOn) {
      // These ids are the same in every execution, so they are not recognized as generated.
      const idsRepeat = restarts || idCountersIn(executed.execution, this.#serial.tolerances).size > 0;
      return idsRepeat && finding.heldAfter !== undefined
        ? new Undecided(`a possible ${title} may be only another order of generated ids`, evidenceIn(finding))
        : undefined;
    }
    const isShown = await this.#showsWithoutRanges(finding).catch((error: unknown) =>
      error instanceof Undecided ? undefined : Promise.reject(error),
    );
    if (isShown === undefined) this.#unconfirmed.push(title);
    return isShown === false ? new CausedByIdRanges(`a ${title} appeared only with high ids`) : undefined;
  }

  async #showsWithoutRanges(finding: RaceFinding): Promise<boolean | undefined> {
    if (!(await this.#options.testbed.idRanges.set(false))) return undefined;
    const plain = new RaceAttempt({ ...this.#options, enter: async () => this.#runner.prepared });
    // An order cannot always be forced at the first attempt.
    return (await plain.oracle.shows(finding)) || plain.oracle.shows(finding);
  }

  async #replay(orders: readonly RaceOrder[]): Promise<void> {
    for (const stored of orders) {
      this.counts.executed++;
      const { execution, order } = await this.#check(stored);
      const { events, faulted } = execution;
      const isFollowed = order.isSerial || execution.followed === events.length;
      if (!isFollowed || (order.fault !== undefined && faulted === undefined)) this.counts.diverged++;
    }
  }

  async #checkInvariants(): Promise<void> {
    await this.#runner.execute({ isSerial: true, requests: [] });
    const broken = await this.#invariants.firstBroken(this.#runner.invariants, false);
    if (broken !== undefined)
      throw new Undecided(
        `invariant "${broken.name}" does not hold after the setup; a query must select only the rows that violate it`,
      );
    await this.#checkSerial(this.#serial.complete);
  }

  async #checkSerial(orders: readonly (readonly number[])[]): Promise<void> {
    for (const requests of orders) await this.#check({ isSerial: true, requests });
  }

  /** Returns the doubt, unless invariants make up for it. */
  #noteOverlap(): Undecided | undefined {
    const { profile, invariants } = this.#runner;
    const overlapping = [...this.#serial.latest.values()].find(
      ({ execution }) => execution.work.lanes.length > 1 && !isSerializable(execution),
    );
    if (overlapping === undefined || profile.waitsForOthers.size > 0) return undefined;
    const note =
      'jobs that start together on one connection overlap even in the serial orders, whose outcome may be the wrong one';
    this.oracle.notes.set('overlap', note);
    const evidence = { ...lanesOf(overlapping.execution, this.#options.race), sections: [] };
    return invariants.length > 0
      ? undefined
      : new Undecided('no order separates the jobs; add an invariant that judges their data', evidence);
  }

  #noteLeases(): void {
    const lanes = [...this.#serial.latest.values()].flatMap(({ execution }) => [
      ...Map.groupBy(execution.steps, ({ request }) => request).values(),
    ]);
    for (const { key, ms, call } of lanes.flatMap(leasesIn)) {
      const note = `the lock ${key} expires after ${ms / 1000} s, and is held across the outside call ${call}; if that takes longer, a second holder can enter`;
      this.oracle.notes.set(note, this.#options.race.redactor.text(note));
    }
  }

  async #search(): Promise<void> {
    const { settings, requests, checkLimits, isSymmetric, enter, restarts, shortcuts, isProbe } = this.#options;
    // Requests on one node also share its memory, which no statement shows. The many races of a recording allow for
    // that only if the memory is seen to matter.
    const sharesNode = new Set(requests.map(({ node }) => node)).size < requests.length;
    const sharesMemory = (enter === undefined || (restarts && (isSymmetric || shortcuts === undefined))) && sharesNode;
    let interleavings = 0;
    const execute = async (prefix: Plan): Promise<Executed['execution']> => {
      if (isProbe && interleavings++ > 0) throw new Postponed('only its likeliest order was tried');
      return (await this.#check({ isSerial: false, ...prefix })).execution;
    };
    const serial = [...this.#serial.latest.values()];
    const traces = shortcuts === undefined ? [] : serialTraces(serial);
    const likeliest = isProbe ? likeliestOrder(serial[0]!.execution) : undefined;
    if (likeliest !== undefined) traces.push(await execute(likeliest));
    await search(
      {
        executed: traces,
        maxTrailingReads: shortcuts && maxTrailingReads,
        isSymmetric,
        mayShareMemory: sharesNode,
        firstJob: requests.length,
        maxPreemptions: settings.preemptions,
        reducesFrom: !settings.reduces ? Infinity : sharesMemory ? 2 : 1,
        execute,
        checkpoint: () => this.#options.testbed.time.afterIo().then(checkLimits),
      },
      this.counts,
    );
    const { diverged, executed } = this.counts;
    if (diverged > maxDivergedShare * executed)
      throw new Unrepeatable(
        `${diverged} of ${executed} orders could not be forced, because the statements differ between executions`,
      );
  }

  async #injectFaults(requests: readonly number[], steps: Executed['execution']['steps']): Promise<void> {
    const { settings } = this.#options;
    for (const [step, { request }] of steps.entries()) {
      const isLast = steps[step + 1]?.request !== request;
      const kinds = settings.faults.flatMap((kind): RaceFault['kind'][] =>
        kind === 'kill' && isLast ? [kind, 'kill-after'] : [kind],
      );
      for (const kind of kinds) {
        const key = `${request} ${kind === 'lost-reply'}`;
        if (this.#undrained.has(key)) continue;
        await this.#injectFault(requests, { kind, step }).catch((error: unknown) => {
          if (!(error instanceof Undrained)) throw error;
          this.#undrained.set(
            key,
            new Undecided(`after a ${kind === 'lost-reply' ? 'lost reply' : 'kill'}, ${error.message}`, error.evidence),
          );
        });
      }
    }
  }

  async #injectFault(requests: readonly number[], fault: RaceFault): Promise<void> {
    const isInjected = async (): Promise<boolean> =>
      (await this.#check({ isSerial: true, requests, fault })).execution.faulted !== undefined;
    this.faults++;
    // An application without a pool may not reconnect after an earlier fault.
    if (!(await isInjected()) && !(await this.#options.testbed.processes.kill().then(isInjected)))
      throw new Unrepeatable(`after a restart, the requests no longer reach their step ${fault.step + 1}`);
  }
}

const statusesOf = ({ outcome }: Executed): string =>
  outcome.responses.map((one) => `${one?.kind} ${one?.status}`).join();

const mayDrawIds = ({ outcome, execution }: Executed): boolean =>
  idsOf(outcome).length > 0 ||
  outcome.changes.some(({ table, before }) => table !== undefined && before === undefined) ||
  execution.steps.some(({ sql }) => sql.some((one) => one.verb === 'do' || one.has('insert', 'nextval', 'next value')));
