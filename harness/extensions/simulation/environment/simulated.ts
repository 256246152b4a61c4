/**
 * The simulated environment: nodes, links, disks, clocks and clients run in one thread, on virtual time, from one seed.
 * The nodes run the same code as they do in processes; only their I/O is simulated. Reference systems receive their I/O
 * as an argument, and are hosted here. Other Node.js programs need the runtime of `program-cluster.ts`.
 */

import type { Cluster, NodeName } from '../../../../nemesis/cluster.ts';
import type { NodeStatus } from '../../../../system-under-test/contract/health.ts';
import { DirectPerformer, type Performer } from '../../../client/performer.ts';
import type { Transport } from '../../../client/transport.ts';
import { stdioSystemsOf } from '../../../config/stdio-systems.ts';
import type { ClusterPlan, Crash, Environment, RunningCluster } from '../../../environments/cluster/environment.ts';
import { NodeControl } from '../../../environments/control/node-control.ts';
import { linkCapabilities } from '../../../environments/network/in-memory/link-capabilities.ts';
import type { ExitUnderFault } from '../../../store/observations.ts';
import { EnvironmentError } from '../../../support/errors.ts';
import { randomFrom } from '../../../support/random.ts';
import type { DiskContents } from '../simulator/core/disk-contents.ts';
import { drawMs, type LatencyProfile, latencyProfileOf } from '../simulator/core/latency-profile.ts';
import { SimulatedNetwork } from '../simulator/core/simulated-network.ts';
import { epochMs, Simulation } from '../simulator/core/simulation.ts';
import { outsideSimulation } from '../simulator/runtime/current.ts';
import { unconfirmedLoop } from './endless-loop.ts';
import { PauseGate } from './pause-gate.ts';
import { SimulatedNode, type SimulatedNodeContext, type Wire } from './simulated-node.ts';
import { SimulatedTransport } from './simulated-transport.ts';

export interface SimulatedEnvironment extends Environment {
  readonly drive: NonNullable<Environment['drive']>;
  /** How often nodes have reached each of the system's milestones. Unreached milestones are absent. */
  readonly reached: ReadonlyMap<string, number>;
  /** The reason that the clients share their modules with earlier runs, if they do. */
  whyShared(): string | undefined;
}

/** Virtual time starts at 0, and `drive` advances it. For `callbackTimeoutMs`, see `RuntimeOptions`. */
export function simulatedEnvironment(wire: Wire = (value) => value, callbackTimeoutMs?: number): SimulatedEnvironment {
  const simulation = new Simulation();
  const reached = new Map<string, number>();
  let whyShared: string | undefined;
  return {
    reached,
    whyShared: () => whyShared,
    name: 'simulated',
    time: simulation,
    isVirtualTime: true,
    drive: (work) => simulation.drive(work),
    outside: outsideSimulation,
    unconfirmedLoop,
    async start(plan, signal) {
      const stdio = plan.system.stdio && stdioSystemsOf(plan.system.name);
      if (stdio !== undefined) {
        const loading = Promise.all([import('./stdio-nodes.ts'), stdio.network()]);
        const [{ startStdioNodes }, network] = await simulation.waitFor(loading);
        return startStdioNodes(plan, network, { simulation, callbackTimeoutMs }, signal);
      }
      if (plan.system.simulation === undefined) {
        const { startPrograms } = await simulation.waitFor(import('./start-programs.ts'));
        return startPrograms(plan, { simulation, callbackTimeoutMs }, signal, (why) => {
          whyShared = why;
        });
      }
      const note = (milestone: string): void => void reached.set(milestone, (reached.get(milestone) ?? 0) + 1);
      const cluster = new SimulatedCluster(plan, simulation, { wire, reached: note });
      await cluster.start();
      return cluster;
    },
  };
}

/**
 * The one-way latency of the harness's own requests. It is constant, so that measuring never changes what the nodes do.
 */
const controlLatencyMs = 0.1;

class SimulatedCluster implements RunningCluster {
  readonly #plan: ClusterPlan;
  readonly #simulation: Simulation;
  readonly #latencyProfile: LatencyProfile;
  readonly #network: SimulatedNetwork;
  readonly #nodes: ReadonlyMap<NodeName, SimulatedNode>;
  readonly #clients: ReadonlyMap<NodeName, PauseGate>;
  readonly #latencySamplers = new Map<number, () => number>();
  readonly #control: NodeControl;
  readonly #crashes: Crash[] = [];
  readonly #exitsUnderFaults: ExitUnderFault[] = [];

  constructor(plan: ClusterPlan, simulation: Simulation, more: Pick<SimulatedNodeContext, 'wire' | 'reached'>) {
    this.#plan = plan;
    this.#simulation = simulation;
    const latencyProfile = latencyProfileOf(plan.seed);
    this.#latencyProfile = latencyProfile;
    this.#network = new SimulatedNetwork({
      simulation,
      latencyProfile,
      seed: plan.seed,
      deliver: (from, to, message) => this.#nodes.get(to)?.deliver(from, message),
    });
    const context: SimulatedNodeContext = {
      simulation,
      network: this.#network,
      latencyProfile,
      plan,
      cluster: `simulated-${plan.seed}`,
      onCrash: this.#recordCrash.bind(this),
      ...more,
    };
    this.#nodes = new Map(plan.nodes.map((name) => [name, new SimulatedNode(name, context)]));
    this.#clients = new Map(Array.from({ length: plan.clientProcesses }, (_, at) => [`c${at + 1}`, new PauseGate()]));
    this.#control = new NodeControl({
      system: plan.system,
      cluster: context.cluster,
      spares: plan.spares,
      nodes: plan.nodes,
      time: simulation,
      wallMs: () => epochMs + simulation.nowMs(),
      samples: 1, // every sample has the same round trip
      transport: () => this.transport(),
      state: (node) => this.#node(node).state,
      restartWithoutData: (node) => simulation.atOnce(() => this.#node(node).restartWithoutData()),
      wipe: (node) => simulation.atOnce(() => this.#node(node).wipe()),
    });
  }

  async start(): Promise<void> {
    await Promise.all([...this.#nodes.values()].map((node) => node.start()));
  }

  get cluster(): Cluster {
    const { clocks, disks, space, membership, dataLoss } = this.#control;
    return {
      nodes: this.#plan.nodes,
      clients: [...this.#clients.keys()],
      leader: () => this.#control.leader(),
      ...this.#control.roles,
      ...this.#control.administration,
      ...linkCapabilities({
        simulation: this.#simulation,
        network: this.#network,
        state: (node) => this.#node(node).state,
        carriesMessages: true,
      }),
      ...this.#processes(),
      ...(clocks === undefined ? {} : { clocks }),
      ...(disks === undefined ? {} : { disks }),
      ...(space === undefined ? {} : { space }),
      ...(membership === undefined ? {} : { membership }),
      ...this.#diskDamage(),
      ...(dataLoss === undefined ? {} : { dataLoss }),
    };
  }

  client(worker: number): Performer {
    const { system, nodes } = this.#plan;
    const gates = [...this.#clients.values()];
    const transport = this.#transport(this.#latencySampler(worker), gates[worker % Math.max(1, gates.length)]);
    const time = { nowNs: () => this.#simulation.nowNs() };
    return new DirectPerformer({ system, nodes, transport, time, pause: (ms) => transport.pause(ms) });
  }

  transport(): Transport {
    return this.#transport(() => controlLatencyMs);
  }

  /** Returns the worker's latency sampler, which its successive clients share. */
  #latencySampler(worker: number): () => number {
    const known = this.#latencySamplers.get(worker);
    if (known !== undefined) return known;
    const random = randomFrom(this.#plan.seed, `client ${worker}`);
    const distribution = this.#latencyProfile.latency(`client ${worker}`, 'nodes');
    const sample = (): number => drawMs(distribution, random);
    this.#latencySamplers.set(worker, sample);
    return sample;
  }

  status(node: NodeName, timeoutMs: number): Promise<NodeStatus | undefined> {
    return this.#control.status(node, timeoutMs);
  }

  inspect(node: NodeName): NodeStatus | undefined {
    return this.#node(node).inspect();
  }

  exitsUnderFaults(): readonly ExitUnderFault[] {
    return [...this.#exitsUnderFaults];
  }

  crashes(): readonly Crash[] {
    return [...this.#crashes];
  }

  infrastructureError(): undefined {
    return undefined;
  }

  async stop(): Promise<void> {
    for (const node of this.#nodes.values()) node.kill();
  }

  #transport(latencyMs: () => number, gate?: PauseGate): SimulatedTransport {
    return new SimulatedTransport({
      simulation: this.#simulation,
      node: (name) => this.#node(name),
      latencyMs,
      ...(gate === undefined ? {} : { gate }),
    });
  }

  #processes(): Pick<Cluster, 'processes' | 'clientProcesses'> {
    const simulation = this.#simulation;
    const processes: NonNullable<Cluster['processes']> = {
      kill: (node) => simulation.atOnce(() => this.#node(node).kill()),
      start: (node) => simulation.atOnce(() => this.#node(node).start()),
      pause: (node) => simulation.atOnce(() => this.#node(node).pause()),
      resume: (node) => simulation.atOnce(() => this.#node(node).resume()),
      state: async (node) => this.#node(node).state,
    };
    if (this.#clients.size === 0) return { processes };
    const clientProcesses: NonNullable<Cluster['clientProcesses']> = {
      pause: (name) => simulation.atOnce(() => this.#client(name).stop()),
      resume: (name) => simulation.atOnce(() => this.#client(name).resume()),
      state: async (name) => (this.#client(name).stopped ? 'stopped' : 'running'),
    };
    return { processes, clientProcesses };
  }

  #diskDamage(): Pick<Cluster, 'diskDamage'> {
    const { log } = this.#plan.system;
    if (log === undefined) return {};
    const damage = (name: NodeName, work: (contents: DiskContents) => void): Promise<void> =>
      this.#simulation.atOnce(async () => {
        const { state, diskContents } = this.#node(name);
        if (state !== 'gone') throw new Error(`cannot modify the disk of ${name} while it is running`);
        work(diskContents);
      });
    const { rotten, forged } = log;
    const changedBy =
      (change: NonNullable<typeof rotten>) =>
      (node: NodeName, share: number): Promise<void> =>
        damage(node, (contents) => {
          if (contents.rot(log.name, (bytes) => change(bytes, share))) return;
          throw new Error(`the log of ${node} has no suitable data to corrupt`);
        });
    return {
      diskDamage: {
        ...(rotten && { rot: changedBy(rotten) }),
        ...(forged && { forge: changedBy(forged) }),
        tear: (node, share) => damage(node, (contents) => contents.tear(log.name, (bytes) => log.torn(bytes, share))),
        flip: (node, share) =>
          damage(node, (contents) => {
            if (contents.flip(log.name, (bytes) => log.flipped(bytes, share))) return;
            throw new Error(`the log of ${node} is too short to flip a bit in`);
          }),
        restore: (node) => this.#simulation.atOnce(() => this.#node(node).diskContents.restore(log.name)),
        hasLog: async (node) => this.#node(node).diskContents.hasLog(log.name),
      },
    };
  }

  #node(name: NodeName): SimulatedNode {
    const node = this.#nodes.get(name);
    if (node === undefined) throw new EnvironmentError(`unknown node ${name}`);
    return node;
  }

  #client(name: NodeName): PauseGate {
    const gate = this.#clients.get(name);
    if (gate === undefined) throw new EnvironmentError(`unknown client process ${name}`);
    return gate;
  }

  #recordCrash(node: string, error: Error, isDiskFull: boolean): void {
    const logTail = error.stack ?? error.message;
    const exit = { node, atNs: this.#simulation.nowNs(), how: 'a fatal error', logTail };
    if (isDiskFull) this.#exitsUnderFaults.push({ ...exit, faults: [{ kind: 'disk' }] });
    else this.#crashes.push(exit);
  }
}
