import { capabilityOf } from '../capability.ts';
import type { Cluster, Link, LinkQuality, MemberOrder, NodeName } from '../cluster.ts';
import { defined } from '../defined.ts';
import type { Stage } from '../fault.ts';
import { untilAborted } from '../faults/admin.ts';
import { linksIn } from '../faults/link-scope.ts';
import type { RandomSource } from '../random.ts';
import { between } from '../random.ts';

/** The cluster did not follow the scenario, or the run was aborted. This is harmless: a later injection can succeed. */
export class ScenarioMissed extends Error {}

export const oneWay = (from: NodeName, to: NodeName): Link => ({ from, to });

/**
 * A star: links in both directions between `middle` and each of the others, so that only `middle` can reach a majority.
 */
export const star = (middle: NodeName, others: readonly NodeName[]): Link[] =>
  others.flatMap((other) => [oneWay(middle, other), oneWay(other, middle)]);

const pollIntervalMs = 5;

/** How a random walk adapts a scenario to its run. */
export interface Adaptation {
  /** Multiplies every duration. */
  readonly timeScale: number;
  /** A kill is a power loss. */
  readonly cutsPower: boolean;
}

/** The operations available to a scenario's steps. Each is logged for the report. */
export class ScenarioContext {
  /** The nodes in the order of their roles in the scenario. The first is the initial leader, if there is one. */
  readonly cast: readonly NodeName[];
  /** The steps so far, with the milliseconds since the scenario started. */
  readonly stepLog: string[] = [];
  readonly #stage: Stage;
  readonly #random: RandomSource;
  readonly #startMs: number;
  readonly #adaptation: Adaptation;

  constructor(
    stage: Stage,
    cast: readonly NodeName[],
    random: RandomSource,
    adaptation: Adaptation = { timeScale: 1, cutsPower: false },
  ) {
    this.#adaptation = adaptation;
    this.#stage = stage;
    this.cast = cast;
    this.#random = random;
    this.#startMs = stage.time.nowMs();
  }

  /** Cuts all directed links except these. Messages on cut links are delayed until the heal. */
  async connectOnly(links: readonly Link[]): Promise<void> {
    const connected = new Set(links.map(nameOf));
    await this.#cut(linksIn(this.#cluster).filter((link) => !connected.has(nameOf(link))));
  }

  connectAll = (): Promise<void> => this.#cut([]);

  kill = (...nodes: readonly NodeName[]): Promise<void> => this.#each('kill', nodes);
  start = (...nodes: readonly NodeName[]): Promise<void> => this.#each('start', nodes);
  pause = (...nodes: readonly NodeName[]): Promise<void> => this.#each('pause', nodes);
  resume = (...nodes: readonly NodeName[]): Promise<void> => this.#each('resume', nodes);

  /** Makes each sync of these nodes take at least `ms`; 0 heals. */
  async slowSync(ms: number, ...nodes: readonly NodeName[]): Promise<void> {
    const delayMs = Math.round(ms * this.#adaptation.timeScale);
    this.#log(`syncs of ${nodes.join(', ')} take ${delayMs} ms longer`);
    await Promise.all(nodes.map((node) => capabilityOf(this.#cluster, 'disks').slowSync(node, delayMs)));
  }

  /** 1 is real time. */
  async setClockRate(node: NodeName, rate: number): Promise<void> {
    this.#throwIfAborted();
    this.#log(`the clock of ${node} runs at rate ${rate}`);
    await capabilityOf(this.#cluster, 'clocks').setRate(node, rate);
  }

  /** Also kills the node. */
  async destroyData(node: NodeName): Promise<void> {
    this.#throwIfAborted();
    this.#log(`destroy the data of ${node}`);
    await capabilityOf(this.#cluster, 'dataLoss').destroy(node);
  }

  async shape(links: readonly Link[], quality: LinkQuality): Promise<void> {
    this.#log(`${links.map(nameOf).join(' ')}: ${JSON.stringify(quality)}`);
    await capabilityOf(this.#cluster, 'linkQualities').shape(links, quality);
  }

  async unshape(): Promise<void> {
    this.#log('no link is degraded');
    await capabilityOf(this.#cluster, 'linkQualities').unshape();
  }

  /** Removes these nodes from the cluster, one at a time. */
  async remove(...nodes: readonly NodeName[]): Promise<void> {
    for (const node of nodes) {
      this.#throwIfAborted();
      this.#log(`remove ${node}`);
      await defined(capabilityOf(this.#cluster, 'membership').remove, 'members can be removed')(node);
    }
  }

  /** Sends a membership command to this specific node, without waiting for the result. */
  order(to: NodeName, order: MemberOrder, node: NodeName): void {
    this.#send(to, order, node).catch(() => undefined);
  }

  /** Like `order`, but waits until the node has executed or refused the command, or the request has timed out. */
  async orderAndWait(to: NodeName, order: MemberOrder, node: NodeName): Promise<void> {
    await this.#send(to, order, node).catch((error: Error) => {
      throw new ScenarioMissed(`the command to ${to} was not sent: ${error.message}`);
    });
  }

  /** Runs every admin action. Those of a user's system go to this node first. */
  async administer(node: NodeName): Promise<void> {
    const administration = capabilityOf(this.#cluster, 'administration');
    const { nodes } = this.#cluster;
    const choice = (nodes.indexOf(node) + 0.5) / nodes.length;
    for (const order of administration.orders()) {
      this.#throwIfAborted();
      const outcome = await untilAborted(administration.carryOut(order, choice), this.#stage.signal).catch(
        (error: Error) => {
          throw new ScenarioMissed(`the admin action ${order} failed: ${error.message}`);
        },
      );
      this.#log(outcome);
    }
  }

  /** Sleeps for `ms`, or for a random time between `ms` and `maxMs`. */
  async sleep(ms: number, maxMs = ms): Promise<void> {
    // A poll must not draw, or the number of polls would change all later choices.
    const drawnMs = ms === maxMs ? ms : between(this.#random, ms, maxMs);
    await this.#stage.time.sleep(drawnMs * this.#adaptation.timeScale, this.#stage.signal);
    this.#throwIfAborted();
  }

  /** Waits until one of these nodes is the leader with the highest term, and returns it. */
  async waitForLeader(nodes: readonly NodeName[], withinMs: number): Promise<NodeName> {
    const timeoutMs = Math.round(withinMs * this.#adaptation.timeScale);
    const startMs = this.#stage.time.nowMs();
    const deadlineMs = startMs + timeoutMs;
    for (;;) {
      const leader = await this.#cluster.leader();
      if (leader !== undefined && nodes.includes(leader)) {
        this.#log(`${leader} is the leader`);
        this.#stage.steps?.elected({ candidates: nodes, leader }, this.#stage.time.nowMs() - startMs);
        return leader;
      }
      if (this.#stage.time.nowMs() >= deadlineMs)
        throw new ScenarioMissed(`${nodes.join(' or ')} was not elected within ${timeoutMs} ms`);
      await this.sleep(pollIntervalMs);
    }
  }

  #send(to: NodeName, order: MemberOrder, node: NodeName): Promise<void> {
    this.#throwIfAborted();
    this.#log(`command to ${to}: ${order} ${node}`);
    return defined(capabilityOf(this.#cluster, 'membership').order, 'members take orders')(to, order, node);
  }

  async #cut(links: readonly Link[]): Promise<void> {
    this.#throwIfAborted();
    this.#log(links.length === 0 ? 'all links restored' : `cut ${links.map(nameOf).join(' ')}`);
    await capabilityOf(this.#cluster, 'partitioning').cut(links);
  }

  async #each(what: 'kill' | 'start' | 'pause' | 'resume', nodes: readonly NodeName[]): Promise<void> {
    this.#throwIfAborted();
    this.#log(`${what} ${nodes.join(', ')}`);
    const power = what === 'kill' && this.#adaptation.cutsPower ? this.#cluster.power : undefined;
    await Promise.all(nodes.map((node) => power?.cut(node) ?? capabilityOf(this.#cluster, 'processes')[what](node)));
  }

  get #cluster(): Cluster {
    return this.#stage.cluster;
  }

  #throwIfAborted(): void {
    if (this.#stage.signal.aborted) throw new ScenarioMissed('the run was interrupted');
  }

  #log(what: string): void {
    this.stepLog.push(`${Math.round(this.#stage.time.nowMs() - this.#startMs)} ms: ${what}`);
  }
}

const nameOf = ({ from, to }: Link): string => `${from}>${to}`;
