/** The episodes of a random walk. Each starts from a healthy cluster, and heals nothing between its steps. */
import type { CapabilityName } from '../actions/definition.ts';
import { repair } from '../heal-all.ts';
import { intBetween, type RandomSource, stream } from '../random.ts';
import { ScenarioMissed } from '../scenarios/context.ts';
import type { RecordedStep } from '../step.ts';
import { faultInside } from './aimed-fault.ts';
import { burst, delayAllLinks, drawConditions, drawLoad } from './conditions.ts';
import { drawGroup } from './focus.ts';
import { restartAll } from './node-steps.ts';
import { type Operation, Operator } from './operator.ts';
import type { StepCount, StepTally } from './step-tally.ts';
import { type Step, steps } from './steps.ts';
import type { Walker } from './walker.ts';

export interface WalkLog {
  /** How often each step was completed. */
  readonly steps: Record<string, number>;
  /** See `StepTally.counts`. */
  readonly tally: Readonly<Record<string, StepCount>>;
  /** See `WalkVariant`. */
  readonly preferred?: readonly string[];
  /** How often each admin action and change of members succeeded. */
  operations?: Record<string, number>;
  /** How often a step of a recipe waited for a new leader, and saw one. */
  elections?: number;
  readonly errors: string[];
  /** The system promises a failover, but had none at the start of the walk. */
  missedFailover?: true;
}

export const openingStep = 'restart all nodes';

export const slowDown = 'slow down';
export const backToBack = 'run admin actions back to back';
export const withFault = (operation: string): string => `${operation}, with a fault`;

type Take = (walker: Walker) => Promise<void>;

const drawSeed = ({ random }: Walker): number => intBetween(random, 0, 2 ** 31);

const stepsPerEpisode = 6;
const kindsPerEpisode = 4;
/** Within an episode, a step may thus be repeated before all others have been taken. */
const episodeSpread = 2;
const operationsPerEpisode = 4;
const maxErrors = 10;
/** In units. */
const serviceWait = 12;

const possibleSteps = (walker: Walker): readonly Step[] =>
  steps.filter(({ needs, applies }) => walker.has(needs) && (applies?.(walker) ?? true));

const hasOperations = (walker: Walker): boolean => walker.has('admin') || walker.has('membership');

export const canStep = (walker: Walker): boolean => possibleSteps(walker).length > 0 || hasOperations(walker);

/**
 * Each episode draws its steps and their seeds from its own stream, and each step its choices from that seed. So nothing
 * that depends on timing, such as a wait or an early end, changes the choices of a later step.
 */
export class Episodes {
  readonly #walker: Walker;
  readonly #log: WalkLog;
  readonly #tally: StepTally;
  readonly #maxOutageMs: number;
  readonly #operator: Operator;
  #hasServed = false;
  #count = 0;
  #operationEpisodes = 0;
  #stepEpisodes = 0;
  #stepCount = 0;
  #recoveries = 0;
  /** The step that is under way. */
  step: RecordedStep | undefined;

  /** An episode ends early after `maxOutageMs` without service. */
  constructor(walker: Walker, log: WalkLog, tally: StepTally, maxOutageMs: number) {
    this.#walker = walker;
    this.#log = log;
    this.#tally = tally;
    this.#maxOutageMs = maxOutageMs;
    this.#operator = new Operator((name) => {
      log.operations = { ...log.operations, [name]: (log.operations?.[name] ?? 0) + 1 };
    });
  }

  /** Takes no step before the cluster serves and has caught up, so that the next restart does not cure a stuck node. */
  async recover(used: readonly CapabilityName[]): Promise<void> {
    const walker = this.#walker;
    this.step = undefined;
    this.#recoveries++;
    this.#tally.beginEpisode();
    const watch = (needs?: 'successes'): (() => boolean) => walker.stage.watchLoad?.(needs) ?? (() => true);
    await repair(walker.whole, used);
    await this.#operator.restoreMembers(walker);
    let isServed = watch('successes');
    // This ends the walk if the cluster stays out of service.
    void walker.stage.untilServed?.(() => isServed(), walker.stage.signal);
    if (await walker.until(isServed, serviceWait)) this.#hasServed = true;
    // Behind several roles, some kind of operation may never have succeeded. Failures must then be enough.
    else if (!this.#hasServed) isServed = watch();
    while (!isServed()) {
      await this.#operator.restoreMembers(walker);
      await walker.until(isServed, serviceWait);
    }
    await walker.stage.untilCaughtUp?.(walker.stage.signal);
    await walker.sleep(0.05, 0.5);
  }

  /** Lets a change of members finish, which needs a healthy cluster. `walker` belongs to the heal. */
  async end(walker: Walker, used: readonly CapabilityName[]): Promise<void> {
    this.step = undefined;
    if (!walker.has('membership')) return;
    await repair(
      walker.whole,
      used.filter((name) => name !== 'membership'),
    );
    await this.#operator.restoreMembers(walker).catch(() => undefined);
  }

  /** Without `isFreeWalk`, it only takes steps, in place of a scenario. */
  async next(isFreeWalk: boolean, random: RandomSource): Promise<void> {
    const whole = this.#walker;
    const count = this.#count++;
    const walker = whole.forEpisode(drawGroup(whole.whole, random), 0.4, random);
    const possible = possibleSteps(walker);
    const hasSteps = possible.length > 0;
    if (isFreeWalk) this.#tally.offer(possible.map(({ name }) => name));
    if (isFreeWalk && count === 0 && walker.has('kill')) await this.attempt(walker, openingStep, restartAll);
    else if (hasOperations(walker) && (!hasSteps || (isFreeWalk && this.#areOperationsDue(walker))))
      await this.#disturbOperations(whole.forEpisode(undefined, 0, random));
    else if (hasSteps) await this.#takeSteps(walker, possible, isFreeWalk && walker.chance(0.6));
    else {
      await this.#tryTo(walker, slowDown, drawConditions);
      await walker.sleep(2, 5);
    }
  }

  /** They come first, and then in every second episode, or every third without admin actions. */
  #areOperationsDue(walker: Walker): boolean {
    return this.#stepEpisodes >= this.#operationEpisodes * (walker.has('admin') ? 1 : 2);
  }

  /** Each episode has only a few kinds of step, the least tried, because one kind can undo what another prepares. */
  async #takeSteps(walker: Walker, possible: readonly Step[], withOperations: boolean): Promise<void> {
    const { time, signal, watchLoad } = walker.stage;
    const tally = this.#tally;
    this.#stepEpisodes++;
    const candidates = possible.map((step) => ({ ...step, isFrequent: step.isFrequent?.(walker), step }));
    const chosen = tally
      .ranked(candidates, walker.random)
      .filter((one, at) => at < kindsPerEpisode || tally.isDue(one));
    await this.#tryTo(walker, slowDown, drawConditions);
    const over = new AbortController();
    if (withOperations && hasOperations(walker)) this.keepOperating(walker, over.signal);
    let isServed = watchLoad?.('successes');
    let servedMs = time.nowMs();
    try {
      for (let count = 0; count < stepsPerEpisode && time.nowMs() - servedMs < this.#maxOutageMs; count++) {
        const [next] = tally.ranked(chosen, walker.random, episodeSpread);
        if (next === undefined || signal.aborted || !(await this.takeStep(walker, next.step))) return;
        if (isServed?.() === false) continue;
        isServed = watchLoad?.('successes');
        servedMs = time.nowMs();
      }
    } finally {
      over.abort('the episode is over');
    }
  }

  takeStep(walker: Walker, { name, needs, take }: Step): Promise<boolean> {
    return this.attempt(walker, name, () => {
      if (!walker.has(needs)) throw new Error(`the fault ${needs} is not possible here`);
      drawLoad(walker, this.#maxOutageMs / 2);
      return take(walker, this.#operator);
    });
  }

  keepOperating(walker: Walker, over: AbortSignal): void {
    const random = stream(drawSeed(walker), 'operator');
    void this.#operator.keepBusy(walker, random, AbortSignal.any([walker.stage.signal, over]));
  }

  /** An operation gets far only in a healthy cluster, so each starts in one, and meets a single fault. */
  async #disturbOperations(walker: Walker): Promise<void> {
    const episode = this.#operationEpisodes++;
    if (walker.has('admin') && episode % 2 === 0)
      await this.#tryTo(walker, backToBack, () => this.runBackToBack(walker));
    if (walker.has('link') && walker.chance(0.8)) await this.#tryTo(walker, slowDown, delayAllLinks);
    // The first episode is short, so that even a slow system meets each of its faults: one operation of each kind.
    const turns = episode === 0 ? Number(walker.has('admin')) + Number(walker.has('membership')) : operationsPerEpisode;
    for (let turn = 0; turn < turns; turn++) {
      await this.#operator.untilIdle(walker);
      const kinds = this.#operator
        .possible(walker, walker.random)
        .map((kind) => kind.map((operation) => ({ name: withFault(operation.name), operation })));
      this.#tally.offer(kinds.flat().map(({ name }) => name));
      const [next] = this.#tally.ranked(episode === 0 ? (kinds[turn] ?? []) : kinds.flat(), walker.random);
      if (next === undefined || !(await this.#disturb(walker, next.operation))) return;
    }
  }

  /** Like one turn of `#disturbOperations`, for the operation whose name matches. */
  async disturbNamed(walker: Walker, matches: (name: string) => boolean): Promise<void> {
    await this.#operator.untilIdle(walker);
    const operation = this.#operator
      .possible(walker, walker.random)
      .flat()
      .find(({ name }) => matches(name));
    if (operation !== undefined) await this.#disturb(walker, operation);
  }

  /** Resolves to whether the step completed, and the cluster serves again. */
  async #disturb(walker: Walker, operation: Operation): Promise<boolean> {
    let wasInside = false;
    const disturb = async (): Promise<void> => {
      wasInside = await faultInside(walker, operation.name, () => this.#operator.run(operation));
    };
    if (!(await this.#tryTo(walker, withFault(operation.name), disturb))) return false;
    this.#countStep(`${wasInside ? 'disturb' : 'run'}: ${operation.name}`);
    const isServed = walker.stage.watchLoad?.('successes') ?? (() => true);
    return walker.until(isServed, this.#maxOutageMs / walker.unitMs);
  }

  /** Without faults, so that many complete, each before the system has cleaned up after the previous one. */
  async runBackToBack(walker: Walker): Promise<void> {
    const { time } = walker.stage;
    const forMs = walker.spanMs(2, 5);
    if (walker.chance(0.5)) burst(walker, forMs);
    for (const endMs = time.nowMs() + forMs; time.nowMs() < endMs; await walker.sleep(0.01, 0.1))
      await this.#operator.administer(walker, walker.random());
  }

  /** Counts the step if it completes. */
  async attempt(walker: Walker, name: string, take: Take): Promise<boolean> {
    const hasCompleted = await this.#tryTo(walker, name, take);
    if (hasCompleted) this.#countStep(name);
    return hasCompleted;
  }

  reportError(message: string): void {
    if (this.#log.errors.length < maxErrors) this.#log.errors.push(message);
  }

  #countStep(name: string): void {
    this.#log.steps[name] = (this.#log.steps[name] ?? 0) + 1;
  }

  /** A step may fail because another fault has taken its node down. */
  async #tryTo(walker: Walker, name: string, take: Take): Promise<boolean> {
    const { random: ofEpisode, group } = walker;
    const seed = walker.variation?.seed ?? drawSeed(walker);
    this.step = {
      number: ++this.#stepCount,
      episode: this.#recoveries,
      name,
      seed,
      ...(group !== undefined && { group }),
    };
    let hasCompleted = false;
    try {
      await walker.beginStep(stream(seed, name));
      await take(walker);
      hasCompleted = true;
    } catch (error) {
      if (!(error instanceof ScenarioMissed)) this.reportError(`${name}: ${(error as Error).message}`);
    }
    walker.random = ofEpisode;
    if (name !== slowDown && (hasCompleted || !walker.stage.signal.aborted)) this.#tally.count(name, hasCompleted);
    return hasCompleted;
  }
}
