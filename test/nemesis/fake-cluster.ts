import type {
  Cluster,
  Link,
  LinkProbe,
  LinkQuality,
  MemberOrder,
  NodeName,
  ProcessState,
} from '../../nemesis/cluster.ts';
import type { Time } from '../../nemesis/fault.ts';

/** Capabilities that only pretend to act, which the evidence must detect. */
export interface Lies {
  readonly cutsNothing?: boolean;
  readonly cutsEverything?: boolean;
  readonly cutsBothWays?: boolean;
  readonly healsNothing?: boolean;
  readonly killsNothing?: boolean;
  readonly ignoresSigterm?: boolean;
  readonly pausesNothing?: boolean;
  readonly skewsNothing?: boolean;
  readonly shapesNothing?: boolean;
  readonly slowsNothing?: boolean;
  readonly removesNothing?: boolean;
  readonly keepsItsLeader?: boolean;
  readonly forgetsNothing?: boolean;
  readonly starvesNothing?: boolean;
  readonly fillsNothing?: boolean;
  readonly startsOnAnything?: boolean;
  readonly destroysNothing?: boolean;
  readonly recoversNothing?: boolean;
  readonly stallsNothing?: boolean;
  readonly failsNoCalls?: boolean;
  readonly upgradesFail?: boolean;
}

interface NodeState {
  process: ProcessState;
  wallOffsetMs: number;
  monotonicMs: number;
  rate: number;
  bentAtMs: number;
  syncMs: number;
  cpuShare: number;
  flipped: boolean;
  empty: boolean;
}

const trueTime = {
  wallOffsetMs: 0,
  monotonicMs: 0,
  rate: 1,
  bentAtMs: 0,
  syncMs: 0.5,
  cpuShare: 1,
  flipped: false,
  empty: false,
};
const nameOf = ({ from, to }: Link): string => `${from}>${to}`;

/** An in-memory cluster that behaves like a real one unless it is configured to lie. */
export class FakeCluster implements Cluster {
  readonly nodes: readonly NodeName[];
  readonly clients: readonly NodeName[] = ['c1', 'c2', 'c3', 'c4'];
  readonly log: string[] = [];
  leaderIs: NodeName | undefined = 'n1';
  readonly #time: Time;
  readonly #lies: Lies;
  readonly #states = new Map<NodeName, NodeState>();
  readonly #cut = new Set<string>();
  readonly #shaped = new Map<string, LinkQuality>();
  readonly #outside = new Set<NodeName>();
  readonly #failingDisks = new Set<NodeName>();
  readonly #stalledAtMs = new Map<NodeName, number>();
  readonly #upgraded = new Set<NodeName>();
  /** Called before each capability acts, with its name and target. May throw. */
  before: (what: string) => void = () => undefined;

  constructor(time: Time, size = 5, lies: Lies = {}) {
    this.#time = time;
    this.#lies = lies;
    this.nodes = Array.from({ length: size }, (_, index) => `n${index + 1}`);
    for (const name of [...this.nodes, ...this.clients]) this.#states.set(name, { process: 'running', ...trueTime });
  }

  /** Describes every active fault. */
  get harm(): string[] {
    const nodes = [...this.#states].flatMap(([name, state]) => [
      ...(state.process === 'running' ? [] : [`${name} ${state.process}`]),
      ...(Math.abs(state.wallOffsetMs) < 1e-6 && state.rate === 1 ? [] : [`${name} clock`]),
      ...(state.cpuShare === 1 ? [] : [`${name} processor`]),
      ...(state.syncMs === trueTime.syncMs ? [] : [`${name} disk`]),
    ]);
    return [
      ...nodes,
      ...[...this.#cut].map((link) => `${link} cut`),
      ...[...this.#shaped.keys()].map((link) => `${link} shaped`),
      ...[...this.#outside].map((node) => `${node} outside`),
      ...[...this.#failingDisks].map((node) => `${node} has a failing disk`),
      ...[...this.#stalledAtMs.keys()].map((node) => `${node} stalled`),
      ...[...this.#upgraded].map((node) => `${node} upgraded`),
    ];
  }

  async leader(): Promise<NodeName | undefined> {
    return this.leaderIs;
  }

  readonly processes = {
    kill: async (node: NodeName) => {
      this.#act(`kill ${node}`);
      if (this.#lies.killsNothing) return;
      this.#of(node).process = 'gone';
      this.#stalledAtMs.delete(node);
    },
    stop: async (node: NodeName) => {
      await this.processes.kill(node);
      return !this.#lies.ignoresSigterm;
    },
    isReady: async (node: NodeName) => this.#of(node).process === 'running',
    start: async (node: NodeName) => {
      this.#act(`start ${node}`);
      if (this.#of(node).process !== 'gone') return;
      if (this.#of(node).flipped && !this.#lies.startsOnAnything) throw new Error(`the log of ${node} is damaged`);
      const { cpuShare, empty } = this.#of(node); // these belong to the host and outlive the process
      const stays = { cpuShare, empty: empty && this.#lies.recoversNothing === true };
      Object.assign(this.#of(node), trueTime, stays, { process: 'running' });
    },
    pause: async (node: NodeName) => {
      this.#act(`pause ${node}`);
      if (this.#of(node).process === 'running' && !this.#lies.pausesNothing) this.#of(node).process = 'stopped';
    },
    resume: async (node: NodeName) => {
      this.#act(`resume ${node}`);
      if (this.#of(node).process === 'stopped') this.#of(node).process = 'running';
    },
    state: async (node: NodeName) => this.#of(node).process,
  };

  readonly power = {
    cut: async (node: NodeName) => {
      await this.processes.kill(node);
      return { synced: true, unsynced: this.#lies.forgetsNothing === true };
    },
  };

  readonly processors = {
    limit: async (node: NodeName, share = 1) => {
      this.#act(`limit ${node}`);
      if (!this.#lies.starvesNothing) this.#of(node).cpuShare = share;
    },
    withheldMs: async (node: NodeName) => (this.#of(node).cpuShare < 1 ? this.#time.nowMs() : 0),
  };

  readonly clientProcesses = {
    pause: this.processes.pause,
    resume: this.processes.resume,
    state: this.processes.state,
  };

  readonly partitioning = {
    cut: async (links: readonly Link[]) => {
      this.#act(`cut ${links.length}`);
      if (links.length === 0 && this.#lies.healsNothing) return;
      this.#cut.clear();
      if (this.#lies.cutsNothing) return;
      const all = this.nodes.flatMap((from) => this.nodes.map((to) => ({ from, to })));
      for (const link of this.#lies.cutsEverything && links.length > 0 ? all : links) this.#cut.add(nameOf(link));
      if (this.#lies.cutsBothWays) for (const { from, to } of links) this.#cut.add(nameOf({ from: to, to: from }));
    },
    probe: async (links: readonly Link[]): Promise<LinkProbe[]> => links.map((link) => this.#probe(link, 0)),
  };

  readonly linkQualities = {
    shape: async (links: readonly Link[], quality: LinkQuality) => {
      this.#act(`shape ${links.length}`);
      if (!this.#lies.shapesNothing) for (const link of links) this.#shaped.set(nameOf(link), quality);
    },
    unshape: async () => {
      this.#act('unshape');
      this.#shaped.clear();
    },
    probe: async (links: readonly Link[], payloadBytes = 0): Promise<LinkProbe[]> => {
      await this.#time.sleep(5);
      return links.map((link) => this.#probe(link, payloadBytes));
    },
    volley: async (links: readonly Link[], probes: number): Promise<number[][]> => {
      await this.#time.sleep(200);
      return links.map((link) => this.#volley(link, probes));
    },
  };

  readonly clocks = {
    jump: async (node: NodeName, byMs: number) => {
      this.#actOnRunning(`jump ${node}`, node);
      if (!this.#lies.skewsNothing) this.#of(node).wallOffsetMs += byMs;
    },
    setRate: async (node: NodeName, rate: number) => {
      this.#actOnRunning(`rate ${node}`, node);
      if (!this.#lies.skewsNothing) this.#bend(node, rate);
    },
    reset: async (node: NodeName) => {
      this.#actOnRunning(`reset ${node}`, node);
      this.#bend(node, 1);
      this.#of(node).wallOffsetMs = 0;
    },
    read: async (node: NodeName) => {
      this.#mustRun(node);
      this.#bend(node, this.#of(node).rate);
      const { wallOffsetMs, monotonicMs } = this.#of(node);
      return { atMs: this.#time.nowMs(), wallOffsetMs, monotonicMs, uncertaintyMs: 1 };
    },
  };

  readonly disks = {
    slowSync: async (node: NodeName, delayMs: number) => {
      this.#actOnRunning(`slow ${node}`, node);
      if (!this.#lies.slowsNothing) this.#of(node).syncMs = delayMs + trueTime.syncMs;
    },
    syncMs: async (node: NodeName) => {
      this.#mustRun(node);
      // Sync durations vary slightly.
      return this.#of(node).syncMs + (this.#time.nowMs() % 7) / 1000;
    },
  };

  readonly diskErrors = {
    fail: async (node: NodeName) => {
      this.#act(`fail-disk ${node}`);
      if (!this.#lies.failsNoCalls) this.#failingDisks.add(node);
    },
    repair: async (node: NodeName) => void this.#failingDisks.delete(node),
    failedCalls: async (node: NodeName) => (this.#failingDisks.has(node) ? ['fsync of log'] : []),
  };

  readonly stalls = {
    stall: async (node: NodeName) => {
      this.#act(`stall ${node}`);
      if (!this.#lies.stallsNothing && this.#of(node).process !== 'gone')
        this.#stalledAtMs.set(node, this.#time.nowMs());
    },
    release: async (node: NodeName) => void this.#stalledAtMs.delete(node),
    waitingMs: async (node: NodeName) => this.#time.nowMs() - (this.#stalledAtMs.get(node) ?? this.#time.nowMs()),
  };

  readonly upgrades = {
    upgrade: async (node: NodeName) => {
      this.#act(`upgrade ${node}`);
      this.#upgraded.add(node);
      return this.#lies.upgradesFail ? ('silent' as const) : ('serves' as const);
    },
    downgrade: async (node: NodeName) => (this.#upgraded.delete(node) ? ('serves' as const) : ('unchanged' as const)),
  };

  readonly space = {
    fill: async (node: NodeName) => {
      this.#actOnRunning(`fill ${node}`, node);
      if (!this.#lies.fillsNothing) this.#of(node).process = 'gone'; // it always has something to write
    },
    free: async (node: NodeName) => this.#act(`free ${node}`),
    leftBytes: async () => (this.#lies.fillsNothing ? 4096 : 0),
  };

  readonly diskDamage = {
    tear: async (node: NodeName) => this.#actOnDead(`tear ${node}`, node),
    rot: async (node: NodeName) => this.#actOnDead(`rot ${node}`, node),
    forge: async (node: NodeName) => this.#actOnDead(`forge ${node}`, node),
    flip: async (node: NodeName) => {
      this.#actOnDead(`flip ${node}`, node);
      this.#of(node).flipped = true;
    },
    restore: async (node: NodeName) => {
      this.#of(node).flipped = false;
    },
    hasLog: async (node: NodeName) => !this.#of(node).empty,
  };

  readonly dataLoss = {
    destroy: async (node: NodeName) => {
      this.#act(`destroy ${node}`);
      Object.assign(this.#of(node), { process: 'gone', empty: this.#lies.destroysNothing !== true });
    },
    missing: async () => this.nodes.filter((node) => this.#of(node).empty),
  };

  readonly administration = {
    orders: () => ['move', 'add-group'],
    carryOut: async (order: string, choice: number): Promise<string> => {
      this.before(`carry-out ${order}`);
      this.log.push(`${order} ${choice}`);
      return `${order} done`;
    },
  };

  readonly membership = {
    voters: async () => this.nodes.filter((node) => !this.#outside.has(node)),
    remove: async (node: NodeName) => {
      this.#act(`remove ${node}`);
      if (!this.#lies.removesNothing) this.#outside.add(node);
    },
    replace: async (node: NodeName) => {
      await this.membership.remove(node);
      Object.assign(this.#of(node), trueTime, { process: 'running' });
    },
    add: async (node: NodeName) => {
      this.#act(`add ${node}`);
      this.#outside.delete(node);
    },
    order: async (to: NodeName, order: MemberOrder, node: NodeName) => this.#act(`${to}: ${order} ${node}`),
    handOver: async (node: NodeName) => {
      this.#act(`hand over to ${node}`);
      if (!this.#lies.keepsItsLeader) this.leaderIs = node;
    },
  };

  #probe(link: Link, payloadBytes: number): LinkProbe {
    const dead = [link.from, link.to].find((node) => this.#of(node).process !== 'running');
    if (dead !== undefined) return { link, state: 'unmeasurable', how: `${dead} is not running` };
    if (this.#cut.has(nameOf(link))) return { link, state: 'cut', how: 'no answer' };
    const {
      delayMs = 0,
      jitterMs = 0,
      loss = 0,
      bytesPerSecond = Number.POSITIVE_INFINITY,
    } = this.#shaped.get(nameOf(link)) ?? {};
    this.#chance = (this.#chance * 16_807) % 2_147_483_647;
    const chance = this.#chance / 2_147_483_647;
    const roundTripMs =
      0.5 + delayMs + jitterMs * chance + (1000 * payloadBytes) / bytesPerSecond + (chance < loss ? 200 : 0);
    return { link, state: 'through', roundTripMs, how: 'answered' };
  }

  /** Duplicates the first probes, or lets all others overtake them. */
  #volley(link: Link, probes: number): number[] {
    if (this.#cut.has(nameOf(link))) return [];
    const { duplication = 0, reordering = 0 } = this.#shaped.get(nameOf(link)) ?? {};
    const numbers = Array.from({ length: probes }, (_, at) => at + 1);
    const late = numbers.splice(0, Math.ceil(reordering * probes));
    return [...numbers, ...late, ...numbers.slice(0, Math.ceil(duplication * probes))];
  }

  #chance = 42;

  #bend(node: NodeName, rate: number): void {
    const state = this.#of(node);
    const passedMs = this.#time.nowMs() - state.bentAtMs;
    state.monotonicMs += state.rate * passedMs;
    state.wallOffsetMs += (state.rate - 1) * passedMs;
    state.bentAtMs = this.#time.nowMs();
    state.rate = rate;
  }

  #of(name: NodeName): NodeState {
    const state = this.#states.get(name);
    if (state === undefined) throw new Error(`no ${name}`);
    return state;
  }

  #act(what: string): void {
    this.before(what);
    this.log.push(what);
  }

  #actOnRunning(what: string, node: NodeName): void {
    this.#act(what);
    this.#mustRun(node);
  }

  #actOnDead(what: string, node: NodeName): void {
    this.#act(what);
    if (this.#of(node).process !== 'gone') throw new Error(`${node} runs`);
  }

  #mustRun(node: NodeName): void {
    if (this.#of(node).process !== 'running') throw new Error(`${node} gives no answer`);
  }
}
