/** Executes the serial orders of a race, which are its specification. */

import { defined } from '../../../../support/defined.ts';
import { sleep } from '../../../../support/time.ts';
import { nameOf, type Outcome, type SerialOutcome, withoutChanges } from '../../checker/outcome.ts';
import { Specification } from '../../checker/specification.ts';
import { Tolerances } from '../../checker/tolerances.ts';
import type { Race } from '../../system/race.ts';
import type { Testbed } from '../application/testbed.ts';
import { CausedByIdRanges, LateStatements, NothingToRace, Undecided, Unrepeatable } from '../errors.ts';
import { responseText } from '../execution/transcript.ts';
import { isSerializable, lateOrders, unitsOf } from '../jobs/late-orders.ts';
import { isLateOrder } from '../jobs/turns.ts';
import { Footprint } from '../traffic/footprint.ts';
import { lanesOf } from '../verdict/evidence.ts';
import { orderText, placesOf, sectionOf } from '../verdict/findings.ts';
import { idCountersIn } from './id-counters.ts';
import type { Executed, OrderRunner } from './order-runner.ts';
import type { SearchShortcuts } from './search-shortcuts.ts';

type Order = readonly number[];

/** All orders of all subsets. */
const arrangements = (requests: Order): Order[] => [
  [],
  ...requests.flatMap((first) => arrangements(requests.filter((one) => one !== first)).map((rest) => [first, ...rest])),
];

/** A request that always gets one of these is more likely misspelt than meant to fail. */
export const mistakenStatuses = [400, 401, 403, 404, 405, 415];

const maxLateOrders = 100;
const maxOrdersForNote = 6;

const sessionStatuses = [401, 403, 419, 440];

export interface SerialOptions {
  readonly race: Race;
  readonly testbed: Testbed;
  /** The tables and keys that the application's other requests are known to read. */
  readonly knownReads?: readonly string[] | undefined;
  readonly shortcuts?: SearchShortcuts | undefined;
}

export class SerialOrders {
  /** The orders of all requests. */
  readonly complete: readonly Order[];
  /** The latest execution of each of them. */
  readonly latest = new Map<Order, Executed>();
  /** Every execution is followed by the known reads. */
  sendsReads = false;
  /** The orders with late work that the application could not follow, as with a worker that has one slot. */
  readonly impossible = new Set<string>();
  readonly tolerances: Tolerances;
  readonly #race: Race;
  readonly #testbed: Testbed;
  readonly #knownReads: SerialOptions['knownReads'];
  readonly #shortcuts: SearchShortcuts | undefined;
  readonly #runner: OrderRunner;
  readonly #all: readonly Order[];
  readonly #outcomes: SerialOutcome[] = [];
  /** The orders with late work that have been tried. */
  readonly #late = new Set<string>();
  #specification: Specification | undefined;

  constructor({ race, testbed, knownReads, shortcuts }: SerialOptions, runner: OrderRunner) {
    this.#shortcuts = shortcuts;
    this.#testbed = testbed;
    this.#knownReads = knownReads;
    this.#race = race;
    this.tolerances = new Tolerances(race.lenient, race.disable);
    this.#runner = runner;
    this.#all = arrangements([...race.requests.keys()]).filter((order) =>
      order.every((request, at) => [undefined, ...order.slice(0, at)].includes(race.requests[request]!.after)),
    );
    this.complete = this.#all.filter(({ length }) => length === race.requests.length);
  }

  get specification(): Specification {
    return defined(this.#specification, 'the serial orders run before their specification is read');
  }

  /**
   * `suspectsLate`: what follows a later response may be delayed work of the first request.
   * @throws Undecided if the race would test nothing
   */
  async calibrate(suspectsLate: boolean): Promise<void> {
    const first = await this.#sample(this.complete[0]!);
    const [leader, ...followers] = first.execution.lanes;
    const isExplained = (request: number, shape: string): boolean =>
      leader!.counts.has(shape) || this.#shortcuts?.late[request]?.shapes.has(shape) === true;
    if (suspectsLate && followers.some(({ request, late }) => [...late].some((shape) => !isExplained(request, shape))))
      throw new LateStatements('statements came after a response');
    // A recording has shown what follows its requests.
    const isBlind = this.#knownReads === undefined && first.execution.lanes.some(({ isFollowed }) => !isFollowed);
    if (suspectsLate && isBlind && (await this.#testbed.breaksSilence()))
      throw new LateStatements('a write came after the last response');
    if (this.#testbed.idRanges.areOn) {
      await this.#requireHarmlessRanges(first);
      await this.#findIdCounters(first);
    }
    for (const order of this.complete.slice(1)) await this.#sample(order);
    await this.repeat(this.#shortcuts?.areRepeatable ? [] : this.complete);
    const [missing] = this.#testbed.traffic.queues.missing;
    if (missing !== undefined)
      throw new Undecided(`'queues' lists ${missing}, but no worker was seen to poll a table or list of that name`);
    for (const request of this.#race.requests.keys()) this.#requireTested(request);
    if (![...this.latest.values()].some(({ execution }) => execution.steps.some(({ kind }) => kind === 'write')))
      throw new NothingToRace('no request wrote through the proxy, so nothing could race');
  }

  /** @throws Unrepeatable */
  async repeat(orders = this.complete): Promise<void> {
    for (const order of orders) await this.#sample(order);
    const clocks = this.#shortcuts?.clocks;
    this.#specification = new Specification(
      [...this.#outcomes],
      this.#race.ignore,
      this.tolerances,
      this.#knownReads,
      clocks,
    );
    for (const location of this.#specification.baseline.generated.clocks) clocks?.add(location);
    const mismatch = this.#specification.unrepeatable();
    if (mismatch === undefined) return;
    const { serial, difference } = mismatch;
    const race = this.#race;
    throw new Unrepeatable(
      `two serial executions (${orderText(serial.order, race)}) differ in ${placesOf(difference)}`,
      {
        lines: [],
        sections: [
          sectionOf('In one', difference.expected, race, difference.places),
          sectionOf('In the other', difference.found, race, difference.places),
        ],
      },
    );
  }

  /** Whether each complete order has run twice. Until then, a difference may be a value that is not known as generated. */
  get isRepeated(): boolean {
    return this.complete.every((order) => this.#outcomes.filter((outcome) => outcome.order === order).length > 1);
  }

  /** Few races need the orders that leave requests out, so they are executed on demand. */
  async addPartial(): Promise<void> {
    const partial = this.#all.filter((order) => !this.#outcomes.some((outcome) => outcome.order === order));
    if (partial.length > 0) await this.repeat([...partial, ...partial]);
  }

  /** Likewise for the orders in which some work is late, until one explains the outcome. @throws Undecided */
  async addLate(executed: Executed): Promise<void> {
    const { execution, outcome } = executed;
    const units = unitsOf([execution, ...Array.from(this.latest.values(), (one) => one.execution)]);
    if (!units.some(({ isLate }) => isLate) || this.#isWrongInAnyOrder(outcome, units)) return;
    const all = this.complete[0]!;
    const successful = all.filter((at) => outcome.responses[at]?.kind === 'ok');
    for (const requests of successful.length < all.length ? [all, successful] : [all])
      for (const order of lateOrders(units, requests)) {
        if (this.#late.has(`${order}`) || (order && !isLateOrder(order, all.length))) continue;
        const judgement = this.specification.judge(outcome);
        if (judgement.isLegal && (judgement.remarks.length === 0 || !order || this.#late.size >= maxOrdersForNote))
          return;
        if (order === undefined || this.#late.size >= maxLateOrders)
          throw new Undecided(
            `an outcome is that of none of ${this.#late.size} serial orders, but the jobs have too many others to try`,
            { ...lanesOf(execution, this.#race), sections: [] },
          );
        this.#late.add(`${order}`);
        await this.repeat([order, order]);
      }
  }

  /** Whether the outcome is wrong in data that late work can affect neither itself nor through a request. */
  #isWrongInAnyOrder(outcome: Outcome, units: ReturnType<typeof unitsOf>): boolean {
    const late = new Footprint();
    const ofRequests = new Footprint();
    for (const { isLate, footprint } of units) (isLate ? late : ofRequests).add(footprint);
    late.reads.clear();
    for (const { name } of this.#testbed.traffic.queues.all) late.writes.delete(name);
    if (late.conflictsWith(ofRequests)) return false;
    const { baseline } = this.specification;
    const reduced = (one: Outcome): Outcome => withoutChanges(one, (change) => !ofRequests.mayWrite(nameOf(change)));
    const found = reduced(baseline.trim(outcome));
    return baseline.latest.every((serial) =>
      baseline.compare(found, reduced(serial), { requests: [], withoutExpiring: 'all' }),
    );
  }

  /** Likewise for later reads. The order without any request shows which answers the requests affect. */
  async addReads(): Promise<void> {
    this.sendsReads = true;
    const orders = new Set([this.#all[0]!, ...this.#outcomes.map(({ order, lanes }) => lanes ?? order)]);
    await this.repeat([...orders, ...orders]);
  }

  /** Adds what the orders leave once background work has run, as it does in the recovery from a fault. */
  async addSettled(ms: number, isKilled: boolean): Promise<void> {
    const testbed = this.#testbed;
    const after = isKilled ? 'restart' : 'wait';
    if (this.#outcomes.some(({ settledBy }) => settledBy === after)) return;
    for (const order of [...this.#all, ...this.#all]) {
      const { execution, outcome } = await this.#runner.execute({ isSerial: true, requests: order });
      if (isKilled) await testbed.processes.kill(testbed.servers.slice(0, 1));
      await testbed.processes.startKilled();
      await testbed.runBackground();
      await sleep(testbed.time, ms);
      await testbed.traffic.pause();
      this.#outcomes.push({ ...(await this.#runner.outcomeOf(execution, outcome.startMs)), order, settledBy: after });
    }
    await this.repeat([]);
  }

  async #sample(order: Order): Promise<Executed> {
    let executed = await this.#runner.execute({ isSerial: true, requests: order });
    if (this.sendsReads) executed = await this.#runner.withLaterReads(executed);
    const { length } = this.#race.requests;
    if (!isLateOrder(order, length)) this.#outcomes.push({ ...executed.outcome, order });
    else {
      const { execution, outcome } = executed;
      const requests = [...new Set(order.filter((lane) => lane < length))];
      const started = [...new Set(execution.steps.map(({ request }) => request))].filter((lane) =>
        order.includes(lane),
      );
      const isSerial = isSerializable(execution);
      if (isSerial) this.#outcomes.push({ ...outcome, order: requests, lanes: order });
      if (!isSerial || `${started}` !== `${[...new Set(order)].filter((lane) => started.includes(lane))}`)
        this.impossible.add(`${order}`);
    }
    if (this.complete.includes(order)) this.latest.set(order, executed);
    return executed;
  }

  /** A high id can overflow a column, or be cut to a duplicate. @throws CausedByIdRanges */
  async #requireHarmlessRanges({ order, outcome, execution }: Executed): Promise<void> {
    const failed = order.requests.find((at) => outcome.responses[at]!.kind !== 'ok');
    if (!execution.steps.some(({ request, exchange }) => request === failed && exchange.reply?.isError)) return;
    if (!(await this.#testbed.idRanges.set(false))) return;
    const plain = await this.#runner.execute(order);
    if (plain.outcome.responses[failed!]!.kind === 'ok')
      throw new CausedByIdRanges(`${this.#race.requests[failed!]!.name} failed only with high ids`);
    await this.#testbed.idRanges.set(true);
  }

  /** A counter generates ids only if the requests behave the same when it is much higher. */
  async #findIdCounters(first: Executed): Promise<void> {
    const conductOf = ({ execution, outcome }: Executed): string =>
      JSON.stringify([outcome.responses.map((one) => one?.status), [...idCountersIn(execution, this.tolerances)]]);
    this.#runner.counters = idCountersIn(first.execution, this.tolerances);
    if (this.#runner.counters.size === 0) return;
    const isSame = conductOf(await this.#sample(first.order.requests)) === conductOf(first);
    this.#outcomes.splice(isSame ? 0 : 1, 1);
    if (isSame) return;
    this.#runner.counters = new Map();
    this.tolerances.matched.delete('id-counter');
  }

  #requireTested(request: number): void {
    const { requests, redactor } = this.#race;
    const { name, place } = requests[request]!;
    const executions = Array.from(this.latest.values(), ({ execution }) => execution);
    const steps = executions.flatMap(({ steps }) => steps.filter((step) => step.request === request));
    const answers = executions.map(({ lanes }) => lanes[request]!.answer!);
    const [first] = answers;
    // A request that writes and then gives up can still expose its writes to others.
    const isDeliberate =
      first!.kind === 'failed' &&
      !mistakenStatuses.includes(first!.status!) &&
      steps.some(({ kind }) => kind === 'write');
    if (!isDeliberate && !answers.some(({ kind }) => kind === 'ok'))
      throw new NothingToRace(
        `${place}: ${name} succeeded in no serial order: ${first!.request}: ${responseText(first!, redactor)}`,
        {
          ...lanesOf(executions[0]!, this.#race),
          sections: [],
        },
        {
          request,
          isError: answers.every(({ status }) => status === undefined || status >= 500),
          mayLackSession: steps.length === 0 || sessionStatuses.includes(first!.status!),
        },
      );
    if (steps.length === 0)
      throw new NothingToRace(
        `${place}: no statement of ${name} passed through the proxy; the application must connect to the address that it is given, as in {{urls.db}}`,
        undefined,
        { request, mayLackSession: true },
      );
  }
}
