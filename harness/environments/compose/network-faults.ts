/** Network faults between containers that are not ours, through a helper container in each node's network namespace. */
import { isIP } from 'node:net';
import { setTimeout as wait } from 'node:timers/promises';
import type {
  Cluster,
  HitCheck,
  Link,
  LinkEffect,
  LinkQuality,
  NodeName,
  ProcessState,
} from '../../../nemesis/cluster.ts';
import { allLinks } from '../../../nemesis/faults/partition-shapes.ts';
import { defined } from '../../support/defined.ts';
import { joinsSameNodes, noTraffic } from '../cluster/misses.ts';
import { ensureImage } from '../engine/image.ts';
import { unshapedDatagrams } from '../network/direct-traffic.ts';
import { type LinkContext, linkCapabilities, linkName } from '../network/link-capabilities.ts';
import { type ProxyControl, type ProxyRequest, usedLinksOf, usedSince } from '../network/proxy-control.ts';
import type { Namespace } from './inside/namespace.ts';
import type { Family } from './inside/rules.ts';
import { type HelperOptions, NetworkHelper, removeLeftoverRules } from './network-helper.ts';
import { type AttachedNode, connects, portsAt, probe } from './node-links.ts';
import { inspectNetwork, obstacleOf, sharedAddresses, withoutReusedAddresses } from './node-network.ts';

const pollIntervalMs = 250;

interface Options extends Omit<HelperOptions, 'image'> {
  readonly seed: number;
  /** The nodes' container ids. */
  readonly containers: ReadonlyMap<NodeName, string>;
  readonly usesProxies: boolean;
  /** The pairs that are known to connect, though perhaps not yet. */
  readonly declared?: readonly Link[];
  state(node: NodeName): ProcessState;
  notify(line: string): void;
}

export class NetworkFaults {
  readonly #options: Options;
  readonly #nodes = new Map<NodeName, AttachedNode>();
  readonly #reattaching = new Map<NodeName, Promise<void>>();
  readonly #usedRoutes = new Map<string, Link>();
  // The active faults, for the helper of a restarted node.
  #cut = new Set<string>();
  readonly #shaped = new Map<string, readonly [Link, LinkQuality]>();
  readonly #disruptions = new Map<string, ProxyRequest>();
  #links: readonly Link[] = [];
  #image = '';
  #error: string | undefined;
  #closed: Promise<void> | undefined;
  /** Why there can be no network faults, with the remedy. */
  obstacle: string | undefined;
  /** To be spread into a `Cluster`. Slow links need proxies. */
  capabilities: Pick<Cluster, 'partitioning' | 'linkQualities' | 'links' | 'hits'> = {};
  controls: readonly ProxyControl[] = [];

  private constructor(options: Options) {
    this.#options = options;
  }

  /** A missing privilege is reported as `obstacle`. */
  static async attach(options: Options): Promise<NetworkFaults> {
    const faults = new NetworkFaults(options);
    await faults.#attach();
    return faults;
  }

  async #attach(): Promise<void> {
    const { engine, containers, usesProxies, notify } = this.#options;
    for (const [name, id] of containers) this.#nodes.set(name, { name, network: await inspectNetwork(engine, id) });
    const nodes = [...this.#nodes.values()];
    this.obstacle = obstacleOf(new Map(nodes.map(({ name, network }) => [name, network])));
    if (this.obstacle !== undefined) return;
    this.#image = await ensureImage(engine, notify);
    const pairs = allLinks([...containers.keys()]);
    this.#links = pairs.filter((link) => {
      const [from, to] = this.#endsOf(link);
      return !from.network.isRunning || !to.network.isRunning || sharedAddresses(from.network, to.network).length > 0;
    });
    const started = await Promise.allSettled(nodes.map((node) => this.#startHelper(node)));
    try {
      for (const result of started) if (result.status === 'rejected') throw result.reason;
      await this.#refresh();
    } catch (error) {
      this.obstacle = (error as Error).message;
      return this.close();
    }
    if (usesProxies) {
      notify('TCP connections between nodes go through proxies: open ones are reset once now, and again after the run');
      this.controls = [this.#control];
    }
    this.capabilities = {
      hits: { links: (links, effect) => this.#observe(links, effect) },
      partitioning: linkCapabilities(this.#linkContext('datagram')).partitioning,
      ...(usesProxies && { linkQualities: linkCapabilities(this.#linkContext('echo')).linkQualities }),
      ...(this.#links.length < pairs.length && { links: this.#links }),
    };
    void this.#poll();
  }

  /** The pairs that have connected or could. A link may be idle until the load reaches it. */
  get routes(): readonly Link[] {
    if (this.controls.length === 0) return [];
    const known = new Set([...this.#usedRoutes.keys(), ...(this.#options.declared ?? []).map(linkName)]);
    return this.#links.filter((link) => known.has(linkName(link)) || this.#nodeOf(link.to).sockets?.listening.length);
  }

  /** Reapplies the active faults to a node that has started again. A failure becomes the infrastructure error. */
  reattach(name: NodeName, container: string): Promise<void> {
    const reattach = async (): Promise<void> => {
      if (this.#closed !== undefined || this.obstacle !== undefined) return;
      const node = this.#nodes.get(name);
      if (node === undefined) return;
      const network = await inspectNetwork(this.#options.engine, container);
      if (!network.isRunning) return;
      const previous = node.helper;
      Object.assign(node, {
        network,
        helper: undefined,
        probePorts: undefined,
        sockets: undefined,
        applied: undefined,
      });
      // The peers enforce a cut from here on, long before the new helper runs. The namespace may be the same as before.
      await Promise.all([this.#applyRules().catch(this.#fail), previous?.close()]);
      await this.#startHelper(node);
      await this.#refresh();
    };
    const done = Promise.resolve(this.#reattaching.get(name)).then(reattach).catch(this.#fail);
    this.#reattaching.set(name, done);
    return done;
  }

  infrastructureError(): string | undefined {
    const exited = [...this.#nodes.values()].find(({ helper }) => helper?.gone);
    if (exited?.helper === undefined || this.#closed !== undefined) return this.#error;
    return `the network helper of ${exited.name} exited during the run: ${exited.helper.output.trim() || 'it was killed'}`;
  }

  /** Removes every rule and helper container. */
  close(): Promise<void> {
    this.#error = this.infrastructureError();
    this.#closed ??= Promise.all(this.#reattaching.values()).then(async () => {
      const unclean: string[] = [];
      const close = async ({ helper, network }: AttachedNode): Promise<void> => {
        if ((await helper?.close()) === false) unclean.push(network.container);
      };
      await Promise.all([...this.#nodes.values()].map(close));
      await removeLeftoverRules({ ...this.#options, image: this.#image }, unclean);
    });
    return this.#closed;
  }

  readonly #fail = (error: unknown): void => {
    if (this.#closed === undefined) this.#error ??= `network faults failed: ${(error as Error).message}`;
  };

  async #startHelper(node: AttachedNode): Promise<void> {
    const { engine, seed, usesProxies } = this.#options;
    const { name, network } = node;
    if (!network.isRunning || network.addresses.length === 0) return;
    try {
      const helper = await NetworkHelper.start({ ...this.#options, image: this.#image }, network);
      if (helper === undefined) throw new Error('another run has a helper in this container: wait until that run ends');
      const families = [...new Set(network.addresses.map(({ address }) => isIP(address) as Family))];
      const proxied = usesProxies ? this.#links.filter(({ from }) => from === name).map(({ to }) => to) : [];
      node.probePorts = await helper.rpc.configure({ node: name, proxied, seed, families }).catch(async (error) => {
        await helper.close();
        throw error;
      });
      node.helper = helper;
      await Promise.all([
        ...[...this.#shaped.values()].map(([link, quality]) => helper.rpc.shape([link], quality)),
        ...[...this.#disruptions.values()].map((request) => helper.rpc.control(request)),
      ]);
    } catch (error) {
      // A node that has exited again gets its helper at the next start.
      const now = await inspectNetwork(engine, network.container);
      if (now.isRunning && now.startedAt === network.startedAt)
        throw new Error(`cannot start the network helper of ${name}: ${(error as Error).message}`, { cause: error });
    }
  }

  async #poll(): Promise<void> {
    while (this.#closed === undefined) {
      await this.#refresh().catch(this.#fail);
      await wait(pollIntervalMs, undefined, { ref: false });
    }
  }

  /** Follows the ports that open and close, and the addresses that stopped nodes lose. */
  async #refresh(): Promise<void> {
    const { engine, state, usesProxies } = this.#options;
    const refresh = async (node: AttachedNode): Promise<void> => {
      const { network: before, name } = node;
      const isGone = state(name) === 'gone';
      const network = isGone ? await withoutReusedAddresses(engine, before) : before;
      const sockets = usesProxies && !isGone ? await this.#call(node, (rpc) => rpc.sockets()) : undefined;
      if (node.network === before) Object.assign(node, { network, sockets });
    };
    await Promise.all([...this.#nodes.values()].map(refresh));
    for (const link of this.#links) if (connects(...this.#endsOf(link))) this.#usedRoutes.set(linkName(link), link);
    await this.#applyRules();
  }

  async #applyRules(): Promise<void> {
    const apply = (node: AttachedNode): Promise<unknown> => {
      const addresses = this.#links
        .filter(({ from }) => from === node.name)
        .flatMap(({ from, to }) => {
          const peer = this.#nodeOf(to);
          const isCutTo = this.#cut.has(linkName({ from, to }));
          const isCutFrom = this.#cut.has(linkName({ from: to, to: from }));
          const shared = sharedAddresses(node.network, peer.network);
          return shared.map((address) => ({ peer: to, address, isCutTo, isCutFrom, ports: portsAt(peer, address) }));
        });
      const rules = JSON.stringify(addresses);
      if (node.helper !== undefined && node.applied?.rules !== rules)
        node.applied = { rules, done: this.#call(node, (rpc) => rpc.apply(addresses)) };
      return node.applied?.done ?? Promise.resolve();
    };
    await Promise.all([...this.#nodes.values()].map(apply));
  }

  /** Undefined if the node has no helper, or the helper is replaced during the call. */
  async #call<T>(node: AttachedNode, call: (rpc: Namespace) => Promise<T>): Promise<T | undefined> {
    const { helper } = node;
    if (helper === undefined || this.#closed !== undefined) return undefined;
    return call(helper.rpc).catch((error: Error) => {
      if (node.helper !== helper) return undefined;
      throw new Error(`the network helper of ${node.name}: ${error.message}`, { cause: error });
    });
  }

  #callAll<T>(call: (rpc: Namespace) => Promise<T>): Promise<(T | undefined)[]> {
    return Promise.all([...this.#nodes.values()].map((node) => this.#call(node, call)));
  }

  readonly #control: ProxyControl = async (request) => {
    if (request.do === 'disrupt') this.#disruptions.set(request.disruption.kind, request);
    if (request.do === 'restore') this.#disruptions.delete(request.kind);
    const reports = await this.#callAll((rpc) => rpc.control(request));
    const used = reports.flatMap((report) => report?.used ?? []);
    for (const link of used) this.#usedRoutes.set(linkName(link), link);
    const traffic = reports.flatMap((report) => report?.traffic ?? []);
    return { events: reports.flatMap((report) => report?.events ?? []), used, traffic };
  };

  async #observe(links: readonly Link[], effect: LinkEffect): Promise<HitCheck> {
    // The evidence of a disruption already consists of the nodes' own connections.
    if (effect === 'disrupt') return async () => undefined;
    const read = async () => {
      const direct = (await this.#callAll((rpc) => rpc.directTraffic())).flatMap((traffic) => traffic ?? []);
      const proxied = await usedLinksOf(this.controls);
      return { direct, affected: effect === 'cut' ? [...proxied, ...direct] : proxied };
    };
    const before = await read();
    return async () => {
      const { direct, affected } = await read();
      const unshaped = effect === 'shape' ? unshapedDatagrams(links, direct) : undefined;
      if (unshaped !== undefined) return unshaped;
      if (usedSince(before.affected, affected).some((link) => joinsSameNodes(links, link))) return undefined;
      return noTraffic(links, 'make the services reach each other by name, not through the host or a shared volume');
    };
  }

  #nodeOf(name: NodeName): AttachedNode {
    return defined(this.#nodes.get(name), 'links join only attached nodes');
  }

  #endsOf({ from, to }: Link): [AttachedNode, AttachedNode] {
    return [this.#nodeOf(from), this.#nodeOf(to)];
  }

  #linkContext(kind: 'datagram' | 'echo'): LinkContext {
    return {
      state: this.#options.state,
      linkProbe: (nonce) => ({ request: nonce, reply: nonce }),
      links: {
        cut: (links) => {
          this.#cut = new Set(links.map(linkName));
          return this.#applyRules();
        },
        shape: async (links, quality) => {
          for (const link of links) this.#shaped.set(linkName(link), [link, quality]);
          await this.#callAll((rpc) => rpc.shape(links, quality));
        },
        unshape: async () => {
          this.#shaped.clear();
          await this.#callAll((rpc) => rpc.shape(this.#links, {}));
        },
        sendProbe: (link, request) => probe(kind, ...this.#endsOf(link), request),
      },
    };
  }
}
