/** Executes one order and decides on it. A finding counts only if it repeats, between serial executions that do. */

import { formatList } from '../../../../diagnosis/grammar.ts';
import type { RaceEvidence, RaceFinding, RaceOrder } from '../../../../store/race-record.ts';
import { defined } from '../../../../support/defined.ts';
import { nowMs, sleep } from '../../../../support/time.ts';
import { nameOf } from '../../checker/outcome.ts';
import { differingLogsOf } from '../../checker/specification.ts';
import type { GuessName } from '../../checker/tolerances.ts';
import type { Race } from '../../system/race.ts';
import type { Testbed } from '../application/testbed.ts';
import { Undecided, Unrepeatable } from '../errors.ts';
import { explainError } from '../explain/explain.ts';
import { sceneOf } from '../explain/scene.ts';
import { judgeLateWork } from '../jobs/late-work.ts';
import type { Executed, OrderRunner } from '../search/order-runner.ts';
import type { SearchShortcuts } from '../search/search-shortcuts.ts';
import type { SerialOrders } from '../search/serial-orders.ts';
import { Footprint } from '../traffic/footprint.ts';
import { evidenceIn, nameOfLane } from './evidence.ts';
import { assertionFinding, crashFinding, invariantFinding, mismatchFinding, noteOf } from './findings.ts';
import { type BrokenInvariant, pollMs, type RaceInvariants } from './invariants.ts';
import { OpaqueValues } from './opaque-values.ts';

export interface OracleParts {
  readonly race: Race;
  readonly testbed: Testbed;
  readonly runner: OrderRunner;
  readonly serial: SerialOrders;
  readonly invariants: RaceInvariants;
  readonly shortcuts?: SearchShortcuts | undefined;
  /** Whether it has been confirmed in another race, so that one repetition is enough. */
  isConfirmed?: ((finding: RaceFinding) => boolean) | undefined;
  checkLimits(): void;
}

type Examined = Executed & { readonly broken?: BrokenInvariant | undefined };

const defaultWithinMs = 2000;
const repetitions = { needed: 2, max: 4 };
/** Before a finding is repeated, for the late statements of earlier executions. */
const observeMs = 300;

export class Oracle {
  /** The confirmed ones. */
  readonly findings: RaceFinding[] = [];
  /** By cause. */
  readonly notes = new Map<string, string>();
  /** By note. */
  readonly noted = new Map<string, RaceEvidence>();
  /** The serial orders with late work that have explained an outcome. */
  readonly lateOrders = new Set<readonly number[]>();
  readonly opaque = new OpaqueValues();
  /** The guesses whose matches decide the verdict. These two are consulted only when nothing else helps. */
  readonly guesses = new Set<GuessName>(['token', 'id-counter']);
  readonly #parts: OracleParts;
  readonly #withinMs: number;
  /** The places that differ in tables which are only guessed to be logs. */
  readonly #guessedLogs = new Set<string>();
  readonly #unreadLogs = new Set<string>();
  #repeatedCall: string | undefined;

  constructor(parts: OracleParts) {
    this.#parts = parts;
    this.#withinMs = parts.race.withinMs ?? defaultWithinMs;
  }

  /** @throws Undecided */
  async check(order: RaceOrder): Promise<Executed> {
    const examined = await this.#examineFully(order);
    const known = this.noted.size;
    const finding = this.#findingOf(examined);
    if (finding === undefined && [...this.noted.values()].slice(known).some(({ warning }) => warning))
      await this.#locateWarnings(examined);
    if (finding === undefined || this.#isKnown(finding)) return examined;
    if (!finding.isAccepted) this.#requireNoPendingRepair(examined, finding);
    return this.#confirm(examined, finding.order, this.#parts.isConfirmed?.(finding) === true);
  }

  /** A name does not prove that a difference is harmless. @throws Undecided */
  requireNoGuessedLog(): void {
    if (this.#guessedLogs.size === 0) return;
    const places = [...this.#guessedLogs].join(', ');
    throw new Undecided(
      `an outcome differs from a serial one in ${places}, which no known request reads; if that is only a log, add 'ignore: [${places}]' to the race, or use faultline race --ignore with a recording`,
    );
  }

  /** A second mail may be acceptable, and a second payment is not. @throws Undecided */
  requireNoRepeatedCall(): void {
    if (this.#repeatedCall !== undefined && !this.#parts.race.lenient)
      throw new Undecided(`${this.#repeatedCall}; if the repetition is acceptable, add 'lenient: true' to the race`);
  }

  /** Repeats the order once, for the source lines of its warnings. */
  async #locateWarnings({ order, execution }: Examined): Promise<void> {
    const { race, testbed, runner, serial } = this.#parts;
    if (!testbed.sources.expectsLines || order.isSerial) return;
    const requests = execution.events.map(({ request }) => request);
    const traced = await testbed.sources.trace(() => runner.execute({ ...order, requests }));
    const judgement = serial.specification.judge(traced.outcome);
    if (!judgement.isLegal) return;
    for (const remark of judgement.remarks) {
      if (remark.kind !== 'server-error') continue;
      const text = this.notes.get(noteOf(race, traced, judgement.serial, remark).key);
      const located = explainError(sceneOf(race, traced, serial), remark.request, race.redactor);
      if (text && located && located.warning === this.noted.get(text)?.warning) this.noted.set(text, located);
    }
  }

  /** A kind of job that no serial order delays may be the application's way to try again. @throws Undecided */
  #requireNoPendingRepair(examined: Examined, finding: RaceFinding): void {
    const delayedIn = ({ execution }: Executed): string[] =>
      execution.work.unrun.flatMap(({ job, why }) => (why === 'delayed' ? job.name : []));
    const usual = [...this.#parts.serial.latest.values()].flatMap(delayedIn);
    const name = delayedIn(examined).find((one) => !usual.includes(one));
    if (name === undefined || examined.crash || examined.broken || examined.failedAssertions.length > 0) return;
    throw new Undecided(
      `an order ended in a possible ${finding.title}, which the delayed job ${name} may still repair; shorten its delay for the test`,
      evidenceIn(finding),
    );
  }

  /** Whether one execution of its order shows this kind of finding. @throws Undecided */
  async shows({ order, anomaly }: RaceFinding): Promise<boolean> {
    const { runner, invariants, serial } = this.#parts;
    if (anomaly === 'broken invariant' && order.fault === undefined) {
      // The scheduler learns the timing of the requests from a serial execution.
      await runner.execute({ isSerial: true, requests: serial.complete[0]! });
      await runner.execute(order);
      return (await invariants.firstBroken(runner.invariants, order.isSerial)) !== undefined;
    }
    if (serial.latest.size === 0) await serial.calibrate(false);
    return this.#findingOf(await this.#examineFully(order))?.anomaly === anomaly;
  }

  /** Also executes the serial orders and the reads that are needed only to judge this outcome. */
  async #examineFully(order: RaceOrder): Promise<Examined> {
    const { serial } = this.#parts;
    if (order.fault !== undefined) await serial.addPartial();
    const examined = await this.#examine(order);
    const { outcome } = examined;
    let judgement = serial.specification.judge(outcome);
    const { isRepeated } = serial;
    if (!isRepeated && !(judgement.isLegal && judgement.remarks.every(({ kind }) => kind === 'server-error'))) {
      await serial.repeat();
      judgement = serial.specification.judge(outcome);
    }
    const surprising = (judgement.isLegal ? judgement.remarks : []).flatMap((remark) =>
      remark.kind === 'other-response' ? [outcome.responses[remark.request]!] : [],
    );
    // More samples may show that a value in the response is generated, such as the current second.
    if (surprising.length > 0 && isRepeated && !this.notes.has('other-response')) await serial.repeat();
    const mayHaveNoEffect = judgement.isLegal
      ? surprising.some(({ writes }) => writes!.length > 0)
      : outcome.responses.some((response) => response?.kind !== 'ok');
    if (mayHaveNoEffect) await serial.addPartial();
    if ((!judgement.isLegal || judgement.remarks.length > 0) && order.fault === undefined)
      await serial.addLate(examined);
    if (!this.#lacksReads(examined) || (await this.#showsUnreadLogs(examined))) return examined;
    await serial.addReads();
    return this.#examineFully(order);
  }

  #lacksReads({ outcome }: Examined): boolean {
    const { serial, runner } = this.#parts;
    if (serial.sendsReads || !runner.knowsReads) return false;
    const judgement = serial.specification.judge(outcome);
    return judgement.wantsReads && !differingLogsOf(judgement)?.every((place) => this.#unreadLogs.has(place));
  }

  /** If the reads do not use a log even after this order, they need not be sent after each serial order too. */
  async #showsUnreadLogs({ order, outcome }: Examined): Promise<boolean> {
    const { serial, runner } = this.#parts;
    const places = differingLogsOf(serial.specification.judge(outcome));
    if (places === undefined || this.#parts.shortcuts === undefined) return false;
    const { later } = (await runner.withLaterReads(await runner.execute(order))).outcome;
    const tables = later!.responses.flatMap((one) => one!.reads!).map((name) => name.slice(name.indexOf('/') + 1));
    if (tables.some((table) => table === '*' || places.some((place) => `${place}.`.startsWith(`${table}.`))))
      return false;
    for (const place of places) this.#unreadLogs.add(place);
    return true;
  }

  async #examine(order: RaceOrder): Promise<Examined> {
    const { runner, testbed, serial, invariants, checkLimits } = this.#parts;
    const { background } = testbed.traffic;
    let executed = this.#excusingRepeatedCalls(await runner.execute(order));
    const isRecovering = (): boolean =>
      order.fault !== undefined && !serial.specification.judge(executed.outcome).isLegal;
    for (const endMs = nowMs(testbed.time) + this.#withinMs; isRecovering() && nowMs(testbed.time) < endMs; ) {
      checkLimits();
      await testbed.runBackground();
      await sleep(testbed.time, pollMs);
      await testbed.traffic.pause();
      const outcome = await runner.outcomeOf(executed.execution, executed.outcome.startMs);
      executed = this.#excusingRepeatedCalls({ ...executed, outcome });
    }
    await testbed.processes.startKilled();
    // An interleaving that passes leaves the data of a serial order, so it need not wait for the deadlines again.
    const broken = await invariants.firstBroken(runner.invariants, order.isSerial);
    if (serial.sendsReads) executed = await runner.withLaterReads(executed);
    if (isRecovering() && background.hasWrittenShared)
      await serial.addSettled(this.#withinMs, defined(order.fault, 'this order has a fault').kind !== 'lost-reply');
    return { ...executed, broken };
  }

  #excusingRepeatedCalls(executed: Executed): Executed {
    const { race, serial } = this.#parts;
    const { execution } = executed;
    const calls = execution.steps.filter(({ exchange }) => exchange.connection.protocol === 'http');
    // A fault in a request can enqueue its job twice.
    const lanes = calls
      .filter((call) => calls.some((other) => other !== call && other.shape === call.shape))
      .map(({ request }) => execution.laneOf(request)!);
    const lane = lanes.find(({ origin }) => origin !== undefined);
    const isRequestsOwn = lanes.some(({ origin, request }) => origin === undefined && request === execution.faulted);
    if (execution.faulted === undefined || lane === undefined || isRequestsOwn) return executed;
    const rest = serial.specification.withoutRepeatedCalls(executed.outcome);
    if (rest === undefined) return executed;
    const note = `after a fault, ${nameOfLane(lane, race)} repeats the outside call ${formatList(rest.routes)}; only an idempotency key makes that harmless`;
    this.notes.set(note, note);
    this.#repeatedCall ??= note;
    return { ...executed, outcome: rest.outcome };
  }

  #lateFindings(examined: Examined): RaceFinding[] {
    const late = judgeLateWork(this.#parts.race, examined, this.#parts.serial);
    if (late === undefined) return [];
    if ('finding' in late) return [late.finding];
    this.notes.set(late.note, late.note);
    if (!this.noted.has(late.note)) this.noted.set(late.note, late.evidence);
    return [];
  }

  /** An accepted finding must not hide another one of the same execution. */
  #findingOf(examined: Examined): RaceFinding | undefined {
    const { race, serial } = this.#parts;
    const { crash, broken, outcome, failedAssertions } = examined;
    const judgement = serial.specification.judge(outcome);
    const scene = () => sceneOf(race, examined, serial);
    for (const remark of judgement.isLegal && crash === undefined ? judgement.remarks : []) {
      if (remark.kind === 'log') for (const place of remark.places) this.#guessedLogs.add(place);
      const { key, text } = noteOf(race, examined, judgement.serial, remark);
      if (this.notes.has(key)) continue;
      this.notes.set(key, text);
      const warning = remark.kind === 'server-error' && explainError(scene(), remark.request, race.redactor);
      if (warning) this.noted.set(text, warning);
    }
    if (judgement.isLegal && judgement.serial.lanes !== undefined) this.lateOrders.add(judgement.serial.lanes);
    if (judgement.isLegal) this.opaque.add(judgement.opaque, examined, serial.specification);
    for (const guess of serial.specification.guessesBehind(outcome, this.guesses)) this.guesses.add(guess);
    const mayExit = outcome.faulted !== undefined && serial.tolerances.has('fault');
    if (crash !== undefined && mayExit)
      this.notes.set('crash', `${crash.node} terminated with ${crash.how} after a fault, and was restarted`);
    const findings = [
      ...(crash === undefined || mayExit ? [] : [crashFinding(race, examined, scene())]),
      ...failedAssertions.map((assertion) => assertionFinding(race, examined, assertion, scene())),
      ...(judgement.isLegal ? this.#lateFindings(examined) : [mismatchFinding(race, examined, judgement, serial)]),
      ...(broken === undefined ? [] : [invariantFinding(race, examined, broken, scene())]),
    ];
    return findings.find(({ isAccepted }) => !isAccepted) ?? findings.find((one) => !this.#isKnown(one));
  }

  #isKnown({ title, fingerprint }: RaceFinding): boolean {
    const coversAll = this.#parts.race.accept.includes(title);
    return this.findings.some(
      (known) => known.title === title && (coversAll || !known.isAccepted || known.fingerprint === fingerprint),
    );
  }

  /** Resolves to the execution from which the search continues. */
  async #confirm(first: Examined, order: RaceOrder, isKnown: boolean): Promise<Executed> {
    const { testbed, serial } = this.#parts;
    if (!isKnown && (await testbed.observe(observeMs)))
      throw new Unrepeatable('statements of an execution also came without a request');
    const repeated: Examined[] = [];
    for (;;) {
      if (order.fault !== undefined) await testbed.processes.kill();
      // More samples may show that a value is generated, or that the application has changed its behaviour.
      if (!isKnown || repeated.length > 0) await serial.repeat();
      // They may also show that only later reads can judge the outcome.
      if (this.#lacksReads(first)) return this.check(first.order);
      const finding = this.#findingOf(first);
      if (finding === undefined) return first;
      // A job may only seem to have ended.
      this.#parts.runner.profile.quiet.clear();
      // Tracing slows the application, so the other repetitions must suffice to confirm the finding.
      const repeat = (): Promise<Examined> => this.#examine(order);
      repeated.push(await (repeated.length === 0 ? testbed.sources.trace(repeat) : repeat()));
      const found = repeated.map((one) => this.#findingOf(one));
      const titles = found.flatMap((one) => one?.title ?? []);
      const needed = this.#parts.isConfirmed?.(finding) ? 1 : repetitions.needed;
      if (titles.filter((title) => title === finding.title).length >= needed) {
        this.findings.push(
          found[0]?.title === finding.title && found[0].fingerprint === finding.fingerprint ? found[0] : finding,
        );
        return first;
      }
      if (repeated.length < repetitions.max) continue;
      if (titles.length === 0 && this.#isAccident(first, repeated)) return this.check(first.order);
      // Two values that are derived from the time can be equal by chance.
      if (titles.length === 0 && finding.anomaly === 'wrong reference' && serial.tolerances.has('coincidence')) {
        this.notes.set(
          'chance',
          `a possible wrong reference did not recur in ${repetitions.max} repetitions of its order`,
        );
        return repeated[0]!;
      }
      throw new Unrepeatable(
        `an order ended in a possible ${finding.title}, which did not repeat`,
        evidenceIn(finding),
      );
    }
  }

  /** Whether rare background work explains the outcome. It is recognized from then on. */
  #isAccident(
    { execution, outcome, crash, broken, failedAssertions }: Examined,
    repeated: readonly Examined[],
  ): boolean {
    const { serial, testbed } = this.#parts;
    const usual = [...repeated, ...serial.latest.values()].flatMap(({ execution }) => execution.steps);
    const strays = execution.steps.filter(({ shape }) => !usual.some((step) => step.shape === shape));
    const [ofStrays, ofRequests] = [strays, usual].map((steps) =>
      steps.reduce((all, step) => all.add(step.footprint), new Footprint()),
    );
    const changes = outcome.changes.filter(
      (one) => !ofStrays!.mayWrite(nameOf(one)) || ofRequests!.mayWrite(nameOf(one)),
    );
    if (crash || broken || failedAssertions.length > 0) return false;
    if (!serial.specification.judge({ ...outcome, changes }).isLegal) return false;
    for (const step of strays) testbed.traffic.background.learn(step);
    return true;
  }
}
