/** Executes one order and decides on it. A finding counts only if it repeats, between serial executions that do. */

import { nameOf } from '../../checkers/races/outcome.ts';
import type { Race } from '../../system-under-test/contract/race.ts';
import type { RaceFinding, RaceOrder } from '../store/race-record.ts';
import { nowMs, sleep } from '../support/time.ts';
import { Unrepeatable } from './errors.ts';
import type { Executed, Executor } from './executor.ts';
import { assertionFinding, crashFinding, invariantFinding, mismatchFinding, noteOf } from './findings.ts';
import { Footprint } from './footprint.ts';
import { type BrokenInvariant, pollMs, type RaceInvariants } from './invariants.ts';
import { OpaqueValues } from './opaque-values.ts';
import type { SerialOrders } from './serial-orders.ts';
import type { Testbed } from './testbed.ts';

export interface OracleParts {
  readonly race: Race;
  readonly testbed: Testbed;
  readonly executor: Executor;
  readonly serial: SerialOrders;
  readonly invariants: RaceInvariants;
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
  readonly opaque = new OpaqueValues();
  readonly #parts: OracleParts;
  readonly #withinMs: number;

  constructor(parts: OracleParts) {
    this.#parts = parts;
    this.#withinMs = parts.race.withinMs ?? defaultWithinMs;
  }

  /** @throws Undecided */
  async check(order: RaceOrder): Promise<Executed> {
    const examined = await this.#examineFully(order);
    const finding = this.#findingOf(examined);
    if (finding === undefined || this.findings.some(({ title }) => title === finding.title)) return examined;
    return this.#confirm(examined, finding.order);
  }

  /** Whether one execution of its order shows this kind of finding. @throws Undecided */
  async shows({ order, anomaly }: RaceFinding): Promise<boolean> {
    const { executor, invariants, serial } = this.#parts;
    if (anomaly === 'broken invariant' && order.fault === undefined) {
      // The scheduler learns the timing of the requests from a serial execution.
      await executor.execute({ isSerial: true, requests: serial.complete[0]! });
      await executor.execute(order);
      return (await invariants.firstBroken(executor.invariants, order.isSerial)) !== undefined;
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
    const judgement = serial.specification.judge(outcome);
    const surprising = (judgement.isLegal ? judgement.remarks : []).flatMap((remark) =>
      remark.kind === 'other-response' ? [outcome.responses[remark.request]!] : [],
    );
    // More samples may show that a value in the response is generated, such as the current second.
    if (surprising.length > 0 && !this.notes.has('other-response')) await serial.repeat();
    const mayHaveNoEffect = judgement.isLegal
      ? surprising.some(({ writes }) => writes!.length > 0)
      : outcome.responses.some((response) => response?.kind !== 'ok');
    if (mayHaveNoEffect) await serial.addPartial();
    if (!this.#lacksReads(examined)) return examined;
    await serial.addReads();
    return this.#examineFully(order);
  }

  #lacksReads({ outcome }: Examined): boolean {
    const { serial, executor } = this.#parts;
    return !serial.sendsReads && executor.knowsReads && serial.specification.judge(outcome).wantsReads;
  }

  async #examine(order: RaceOrder): Promise<Examined> {
    const { executor, testbed, serial, invariants, checkLimits } = this.#parts;
    const { background } = testbed.traffic;
    let executed = await executor.execute(order);
    const isRecovering = (): boolean =>
      order.fault !== undefined && !serial.specification.judge(executed.outcome).isLegal;
    for (const endMs = nowMs(testbed.time) + this.#withinMs; isRecovering() && nowMs(testbed.time) < endMs; ) {
      checkLimits();
      await testbed.runBackground();
      await sleep(testbed.time, pollMs);
      await testbed.traffic.pause();
      executed = { ...executed, outcome: await executor.outcomeOf(executed.execution, executed.outcome.startMs) };
    }
    await testbed.startKilled();
    // An interleaving that passes leaves the data of a serial order, so it need not wait for the deadlines again.
    const broken = await invariants.firstBroken(executor.invariants, order.isSerial);
    if (serial.sendsReads) executed = await executor.withLaterReads(executed);
    if (isRecovering() && background.hasWrittenShared)
      await serial.addSettled(this.#withinMs, order.fault!.kind !== 'lost-reply');
    return { ...executed, broken };
  }

  /** An accepted finding must not hide another one of the same execution. */
  #findingOf(examined: Examined): RaceFinding | undefined {
    const { race, serial } = this.#parts;
    const { crash, broken, outcome, failedAssertions } = examined;
    const judgement = serial.specification.judge(outcome);
    for (const remark of judgement.isLegal && crash === undefined ? judgement.remarks : []) {
      const { key, text } = noteOf(race, examined, judgement.serial, remark);
      if (!this.notes.has(key)) this.notes.set(key, text);
    }
    if (judgement.isLegal) this.opaque.add(judgement.opaque, examined, serial.specification);
    if (crash !== undefined && outcome.faulted !== undefined)
      this.notes.set('crash', `${crash.node} terminated with ${crash.how} after a fault, and was restarted`);
    const findings = [
      ...(crash === undefined || outcome.faulted !== undefined ? [] : [crashFinding(race, examined)]),
      ...failedAssertions.map((assertion) => assertionFinding(race, examined, assertion)),
      ...(judgement.isLegal ? [] : [mismatchFinding(race, examined, judgement)]),
      ...(broken === undefined ? [] : [invariantFinding(race, examined, broken)]),
    ];
    const isNew = ({ title }: RaceFinding): boolean => !this.findings.some((known) => known.title === title);
    return findings.find(({ isAccepted }) => !isAccepted) ?? findings.find(isNew);
  }

  /** Resolves to the execution from which the search continues. */
  async #confirm(first: Examined, order: RaceOrder): Promise<Executed> {
    const { testbed, serial } = this.#parts;
    if (await testbed.observe(observeMs))
      throw new Unrepeatable('statements of an execution also came without a request');
    const repeated: Examined[] = [];
    for (;;) {
      if (order.fault !== undefined) await testbed.kill();
      // More samples may show that a value is generated, or that the application has changed its behaviour.
      await serial.repeat();
      // They may also show that only later reads can judge the outcome.
      if (this.#lacksReads(first)) return this.check(first.order);
      const finding = this.#findingOf(first);
      if (finding === undefined) return first;
      repeated.push(await this.#examine(order));
      const titles = repeated.flatMap((one) => this.#findingOf(one)?.title ?? []);
      if (titles.filter((title) => title === finding.title).length >= repetitions.needed) {
        this.findings.push(finding);
        return first;
      }
      if (repeated.length < repetitions.max) continue;
      if (titles.length === 0 && this.#isAccident(first, repeated)) return this.check(first.order);
      // Two values that are derived from the time can be equal by chance.
      if (titles.length === 0 && finding.anomaly === 'wrong reference') {
        this.notes.set(
          'chance',
          `a possible wrong reference did not recur in ${repetitions.max} repetitions of its order`,
        );
        return repeated[0]!;
      }
      const { title, lines, sections } = finding;
      throw new Unrepeatable(`an order ended in a possible ${title}, which did not repeat`, { lines, sections });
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
