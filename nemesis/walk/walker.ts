import { capabilityOf } from '../capability.ts';
import type { Cluster, DamageKind, Group, Link, NodeName } from '../cluster.ts';
import type { Stage } from '../fault.ts';
import { linksIn } from '../faults/link-scope.ts';
import { severalGroups } from '../faults/targets.ts';
import { logBetween, pick, type RandomSource, shuffled } from '../random.ts';
import { ScenarioContext, ScenarioMissed } from '../scenarios/context.ts';
import type { StepRecorder } from '../step.ts';
import { viewOfGroup } from './focus.ts';

/** Polls per unit of time. */
const pollRate = 25;
/** A new leader's first moments are as short in a slow system as in a fast one. */
const maxPollMs = 100;
/** For the operations in flight to complete, and to reach every replica. */
const drainUnits = 0.2;

/** What the earlier executions of an operation have shown about its length. */
interface OperationLength {
  /** How often a source of activity stood out. */
  readonly points: number;
  readonly ms: number;
}

/** What the walkers of all episodes share. */
export interface Walk {
  readonly random: RandomSource;
  /** The names of the faults that the steps may use. */
  readonly faults: readonly string[];
  readonly damages?: readonly DamageKind[];
  readonly unitMs: number;
  /** Of the short leases, if the workload has any. */
  readonly leaseMs?: number | undefined;
  /** The stateless servers of a system on a database. */
  readonly servers?: readonly NodeName[] | undefined;
  /** A longer pause of the clients could look like an outage. */
  readonly maxQuietMs?: number;
  /** By the name of the operation. */
  readonly lengths?: Map<string, OperationLength>;
}

/** How a step of a recipe differs from the step that it repeats. */
export interface Variation {
  readonly seed: number | undefined;
  vary(original: RandomSource): RandomSource;
  /** Draws a factor for one delay. */
  stretch(): number;
}

const recorderOfGroup = (steps: StepRecorder, group: string): StepRecorder => ({
  inStep: (stepNow) => steps.inStep(stepNow),
  elected: (election, waitedMs) => steps.elected({ ...election, group }, waitedMs),
});

/** What the steps of a walk act through. Durations are in units of the time that a failover takes. */
export class Walker {
  /** Its cluster may be only one group of `whole`. */
  readonly stage: Stage;
  readonly whole: Cluster;
  /** Each step replaces it with its own stream. */
  random: RandomSource;
  /** The name of the group, if the cluster of `stage` is one. */
  group: string | undefined;
  variation: Variation | undefined;
  readonly unitMs: number;
  readonly leaseMs: number | undefined;
  readonly servers: readonly NodeName[];
  readonly links: readonly Link[];
  readonly damages: readonly DamageKind[];
  readonly lengths: Map<string, OperationLength>;
  readonly #faults: readonly string[];
  readonly #maxQuietMs: number;
  #cut: readonly Link[] = [];
  /** The last node that was seen to lead. Any node, in a system without a leader. */
  leader: NodeName;
  hasLeader = false;

  constructor(
    stage: Stage,
    { random, faults, damages = [], unitMs, leaseMs, servers = [], maxQuietMs = Infinity, lengths = new Map() }: Walk,
    whole = stage.cluster,
  ) {
    this.stage = stage;
    this.whole = whole;
    this.damages = damages;
    this.lengths = lengths;
    this.random = random;
    this.#faults = faults;
    this.#maxQuietMs = maxQuietMs;
    this.unitMs = unitMs;
    this.leaseMs = leaseMs;
    this.servers = servers;
    this.links = linksIn(stage.cluster);
    this.leader = pick(random, stage.cluster.nodes);
  }

  /**
   * A walker for a new episode, on one group or else on the whole cluster. With this probability, each other group keeps
   * its links to both sides of a partition.
   */
  forEpisode(group: Group | undefined, sparedShare = 0, random = this.random): Walker {
    const { damages, unitMs, leaseMs, servers, lengths, whole } = this;
    const walk = {
      random,
      faults: this.#faults,
      damages,
      unitMs,
      leaseMs,
      servers,
      lengths,
      maxQuietMs: this.#maxQuietMs,
    };
    const spared = (group === undefined ? [] : severalGroups(whole))
      .flatMap(({ nodes }) => (random() < sparedShare ? nodes : []))
      .filter((node) => !group?.nodes.includes(node));
    const cluster = group === undefined ? whole : viewOfGroup(whole, group, spared);
    const steps = group && this.stage.steps && recorderOfGroup(this.stage.steps, group.name);
    const walker = new Walker({ ...this.stage, cluster, ...(steps && { steps }) }, walk, whole);
    walker.group = group?.name;
    walker.hasLeader = group?.hasHadLeader ?? (this.hasLeader || this.stage.hadLeader === true);
    return walker;
  }

  /** The leader comes first, so that a seed draws the same roles whichever node leads. */
  get nodes(): readonly NodeName[] {
    return [this.leader, ...this.stage.cluster.nodes.filter((node) => node !== this.leader)];
  }

  /** In a random order. */
  followers(): NodeName[] {
    return shuffled(
      this.random,
      this.nodes.filter((node) => node !== this.leader),
    );
  }

  /** A power loss is a kill too. `damage` stands for any fault that damages files. */
  has(fault: string): boolean {
    if (fault === 'damage') return this.damages.length > 0;
    return this.#faults.includes(fault) || (fault === 'kill' && this.has('power'));
  }

  /** The actions of a scenario. They throw `ScenarioMissed` once the walk is over. */
  context(cast: readonly NodeName[] = [], timeScale = 1): ScenarioContext {
    return new ScenarioContext(this.stage, cast, this.random, { timeScale, cutsPower: this.has('power') });
  }

  throwIfOver(): void {
    if (this.stage.signal.aborted) this.skip('the walk is over');
  }

  /** Ends a step that cannot be taken now. */
  skip(why: string): never {
    throw new ScenarioMissed(why);
  }

  chance(probability: number): boolean {
    return this.random() < probability;
  }

  spanMs(low: number, high: number): number {
    return this.unitMs * logBetween(this.random, low, high) * this.stretch();
  }

  stretch(): number {
    return this.variation?.stretch() ?? 1;
  }

  sleep(low: number, high: number): Promise<void> {
    return this.context().sleep(this.spanMs(low, high));
  }

  /** Stops the clients for this long, and resolves once their last operations have had time to complete. */
  quiesce(units: number): Promise<void> {
    this.stage.varyLoad?.(0, Math.min(this.#maxQuietMs, units * this.unitMs));
    return this.context().sleep(drainUnits * this.unitMs);
  }

  /** Cuts all other links. A cut link holds its messages, and delivers them when it opens. */
  connect(isOpen: (link: Link) => boolean): Promise<void> {
    this.#cut = this.links.filter((link) => !isOpen(link));
    return this.#setCut(this.#cut);
  }

  /** Cuts these links in addition, until `wait` has ended. */
  async whileCut(links: readonly Link[], wait: () => Promise<void>): Promise<void> {
    const isCut = ({ from, to }: Link): boolean => this.#cut.some((link) => link.from === from && link.to === to);
    await this.#setCut([...this.#cut, ...links.filter((link) => !isCut(link))]);
    await wait();
    await this.#setCut(this.#cut);
  }

  async #setCut(links: readonly Link[]): Promise<void> {
    this.throwIfOver();
    await capabilityOf(this.whole, 'partitioning').cut(links);
  }

  split(side: readonly NodeName[]): Promise<void> {
    return this.connect(({ from, to }) => side.includes(from) === side.includes(to));
  }

  /** The voters reach only the candidate, and the remaining nodes only each other. */
  favor(candidate: NodeName, voters: readonly NodeName[]): Promise<void> {
    const group = [candidate, ...voters];
    return this.connect(({ from, to }) =>
      group.includes(from) ? group.includes(to) && [from, to].includes(candidate) : !group.includes(to),
    );
  }

  /** Opens all links. A node that returns may depose the leader, so this waits for the next one. */
  async rejoin(): Promise<void> {
    const wasCut = this.#cut.length > 0;
    await this.split([]);
    if (wasCut) await this.context().sleep(drainUnits * this.unitMs);
    if (this.hasLeader) await this.until(() => this.findLeader(), 3);
    await this.context().sleep(drainUnits * this.unitMs);
  }

  /** Resolves to whether some node leads. */
  async findLeader(): Promise<boolean> {
    const leader = await this.stage.cluster.leader();
    this.hasLeader ||= leader !== undefined;
    this.leader = leader ?? this.leader;
    return leader !== undefined;
  }

  /** Starts a step with its own random stream. Without a leader, it draws the node that takes the leader's place. */
  async beginStep(random: RandomSource): Promise<void> {
    this.random = this.variation?.vary(random) ?? random;
    const substitute = pick(this.random, this.stage.cluster.nodes);
    await this.findLeader();
    if (!this.hasLeader) this.leader = substitute;
  }

  /** Resolves to false after `units`. */
  async until(holds: () => boolean | Promise<boolean>, units: number): Promise<boolean> {
    const { time } = this.stage;
    const deadlineMs = time.nowMs() + units * this.unitMs;
    while (!(await holds())) {
      if (time.nowMs() >= deadlineMs) return false;
      await this.context().sleep(Math.min(maxPollMs, this.unitMs / pollRate));
    }
    return true;
  }

  async untilNewLeader(units = 3): Promise<boolean> {
    const { time, steps } = this.stage;
    const [previous, ...candidates] = this.nodes;
    const startMs = time.nowMs();
    const isElected = await this.until(async () => (await this.findLeader()) && this.leader !== previous, units);
    if (isElected) steps?.elected({ candidates, leader: this.leader }, time.nowMs() - startMs);
    return isElected;
  }

  /** The highest that a node reports, or 0. */
  async term(): Promise<number> {
    return (await this.stage.cluster.roles?.term?.()) ?? 0;
  }

  async untilNewTerm(): Promise<boolean> {
    const previous = await this.term();
    return this.until(async () => (await this.term()) > previous, 2.5);
  }

  /** Returns a test of whether a client's write has been acknowledged since this call. */
  watchWrites(): () => boolean {
    const count = (): number => this.stage.acknowledgedWrites?.() ?? 0;
    const before = count();
    return () => count() > before;
  }

  untilAcknowledged(units: number): Promise<boolean> {
    return this.until(this.watchWrites(), units);
  }

  /** Usually ends at an election or soon after it, so that the next step hits the start of a term. */
  async react(): Promise<void> {
    const roll = this.random();
    if (roll < 0.2 || !this.hasLeader) await this.sleep(0.5, 3);
    else if (roll < 0.35) await this.untilNewTerm();
    else if (await this.untilNewLeader()) await this.sleep(0.01, 1);
  }
}
