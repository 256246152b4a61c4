import type { Link, NodeName } from '../cluster.ts';
import type { Stage } from '../fault.ts';
import { linksIn } from '../faults/link-scope.ts';
import { logBetween, pick, type RandomSource, shuffled } from '../random.ts';
import { ScenarioContext } from '../scenarios/context.ts';

/** Polls per unit of time. */
const pollRate = 25;
/** A new leader's first moments are as short in a slow system as in a fast one. */
const maxPollMs = 100;

/** What the steps of a walk act through. Durations are in units of the time that a failover takes. */
export class Walker {
  readonly stage: Stage;
  readonly random: RandomSource;
  readonly unitMs: number;
  readonly links: readonly Link[];
  readonly #faults: readonly string[];
  /** The last node that was seen to lead. Any node, in a system without a leader. */
  leader: NodeName;
  #hasLeader = false;

  constructor(stage: Stage, random: RandomSource, faults: readonly string[], unitMs: number) {
    this.stage = stage;
    this.random = random;
    this.#faults = faults;
    this.unitMs = unitMs;
    this.links = linksIn(stage.cluster);
    this.leader = pick(random, stage.cluster.nodes);
  }

  get nodes(): readonly NodeName[] {
    return this.stage.cluster.nodes;
  }

  /** In a random order. */
  followers(): NodeName[] {
    return shuffled(
      this.random,
      this.nodes.filter((node) => node !== this.leader),
    );
  }

  /** A power loss is a kill too. */
  has(fault: string): boolean {
    return this.#faults.includes(fault) || (fault === 'kill' && this.has('power'));
  }

  /** The actions of a scenario. They throw `ScenarioMissed` once the walk is over. */
  context(cast: readonly NodeName[] = [], timeScale = 1): ScenarioContext {
    return new ScenarioContext(this.stage, cast, this.random, { timeScale, cutsPower: this.has('power') });
  }

  chance(probability: number): boolean {
    return this.random() < probability;
  }

  spanMs(low: number, high: number): number {
    return this.unitMs * logBetween(this.random, low, high);
  }

  sleep(low: number, high: number): Promise<void> {
    return this.context().sleep(this.spanMs(low, high));
  }

  /** Cuts all other links. A cut link holds its messages, and delivers them when it opens. */
  connect(isOpen: (link: Link) => boolean): Promise<void> {
    return this.context().connectOnly(this.links.filter(isOpen));
  }

  split(side: readonly NodeName[]): Promise<void> {
    return this.connect(({ from, to }) => side.includes(from) === side.includes(to));
  }

  /** Resolves to whether some node leads. */
  async findLeader(): Promise<boolean> {
    const leader = await this.stage.cluster.leader();
    this.#hasLeader ||= leader !== undefined;
    this.leader = leader ?? (this.#hasLeader ? this.leader : pick(this.random, this.nodes));
    return leader !== undefined;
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

  untilNewLeader(units = 3): Promise<boolean> {
    const previous = this.leader;
    return this.until(async () => (await this.findLeader()) && this.leader !== previous, units);
  }

  async untilNewTerm(): Promise<boolean> {
    const termOf = async (): Promise<number> => (await this.stage.cluster.roles?.term?.()) ?? 0;
    const previous = await termOf();
    return this.until(async () => (await termOf()) > previous, 2.5);
  }

  /** Usually ends at an election or soon after it, so that the next step hits the start of a term. */
  async react(): Promise<void> {
    const roll = this.random();
    if (roll < 0.2 || !this.#hasLeader) await this.sleep(0.5, 3);
    else if (roll < 0.35) await this.untilNewTerm();
    else if (await this.untilNewLeader()) await this.sleep(0.01, 1);
  }
}
