/** Assembles a cluster in containers from `parts/`, and orders its start and its stop. */

import { randomUUID } from 'node:crypto';
import { mkdirSync } from 'node:fs';
import type Docker from 'dockerode';
import type { Cluster, NodeName } from '../../../nemesis/cluster.ts';
import type { NodeStatus } from '../../../system-under-test/contract/health.ts';
import type { Performer } from '../../client/performer.ts';
import type { Transport } from '../../client/transport.ts';
import type { ClusterPlan, Crash, RunningCluster } from '../../cluster/environment.ts';
import { type NodeLog, readLog } from '../../cluster/node-log.ts';
import { redactLogs } from '../../cluster/redact-logs.ts';
import { startInOrder } from '../../cluster/start-order.ts';
import type { SkipReason } from '../../cluster/tracing.ts';
import { unwatchedNotes } from '../../databases/services/unwatched.ts';
import { pidsInContainer } from '../../support/process-scan.ts';
import type { Time } from '../../support/time.ts';
import { DamagedNodes, whyDamageSkipped } from '../control/damaged-nodes.ts';
import { NodeControl } from '../control/node-control.ts';
import { removeRunResources } from '../engine/remove-resources.ts';
import type { EngineCapabilities } from './engine-capabilities.ts';
import type { HostCapabilities } from './host.ts';
import { NodeAddresses } from './parts/addresses.ts';
import { NodeClients } from './parts/clients.ts';
import { EngineClock, fakedClocks } from './parts/clocks.ts';
import { NodeCommands } from './parts/commands.ts';
import { diskCapabilities } from './parts/disks.ts';
import { NodeExits } from './parts/exits.ts';
import { ContainerHits } from './parts/hits.ts';
import { Hosts } from './parts/hosts.ts';
import { networkCapabilities, usesProxies } from './parts/links.ts';
import { mayUse } from './parts/may-use.ts';
import { NodeProcesses } from './parts/processes.ts';
import { ContainerTracers } from './parts/tracers.ts';

const readyCheckTimeoutMs = 2000;

export interface DockerClusterOptions {
  readonly plan: ClusterPlan;
  readonly time: Time;
  readonly engine: Docker;
  readonly capabilities: EngineCapabilities;
  readonly image: string;
  readonly notify: (line: string) => void;
}

export class DockerCluster implements RunningCluster {
  readonly #options: DockerClusterOptions;
  readonly #clusterId = `run-${randomUUID()}`;
  readonly #hosts: Hosts;
  readonly #addresses: NodeAddresses;
  readonly #commands: NodeCommands;
  readonly #processes: NodeProcesses;
  readonly #exits: NodeExits;
  readonly #clock = new EngineClock();
  readonly #tracers: ContainerTracers;
  readonly #hits: ContainerHits;
  readonly #clients: NodeClients;
  readonly #control: NodeControl;
  #damaged: DamagedNodes | undefined;
  #supported: HostCapabilities = { hasDisk: true, canSlowSyncs: true };
  readonly #stopping = new AbortController();
  #starting: Promise<void> | undefined;
  #stopped: Promise<void> | undefined;

  constructor(options: DockerClusterOptions) {
    const { plan, time, engine, image } = options;
    const clusterId = this.#clusterId;
    this.#options = options;
    this.#exits = new NodeExits({
      system: plan.system,
      time,
      mayExit: (node) => this.#control.isRemoved(node) || this.#stopped !== undefined,
      isExcusedByDamage: (node, how) => this.#damaged?.excusesExit(node, how) ?? false,
    });
    this.#hosts = new Hosts({
      plan,
      engine,
      image,
      clusterId,
      onNodeExit: (node, exit) => {
        plan.onProcess?.(node, 'exit', exit.how);
        this.#tracers.recordExit(node, exit);
        this.#exits.record(node, exit);
      },
    });
    const { hostOf, containerOf, stateOf, isListening } = this.#hosts;
    this.#addresses = new NodeAddresses(plan, isListening);
    this.#commands = new NodeCommands(plan, clusterId, this.#addresses);
    this.#tracers = new ContainerTracers(plan, time, hostOf);
    this.#hits = new ContainerHits(hostOf);
    this.#processes = new NodeProcesses({
      plan,
      time,
      commands: this.#commands,
      supportsCpuLimit: options.capabilities.supportsCpuLimit,
      hostOf,
      containerOf,
      stateOf,
      status: (node, timeoutMs) => this.status(node, timeoutMs),
      isRemoved: (node) => this.#control.isRemoved(node),
      onStarted: (node) => {
        plan.onProcess?.(node, 'start');
        this.#control.steps.started(node);
      },
    });
    this.#clients = new NodeClients({
      plan,
      time,
      clusterId,
      addresses: this.#addresses,
      hostOf,
      isQuarantined: (node) => this.#damaged?.isQuarantined(node) ?? false,
    });
    this.#control = new NodeControl({
      system: plan.system,
      cluster: clusterId,
      nodes: plan.nodes,
      time,
      wallMs: this.#clock.wallMs,
      samples: 3,
      transport: () => this.#clients.transport(),
      addressOf: this.#addresses.addressOf,
      hookTransport: () => this.#clients.hookTransport(),
      state: stateOf,
      restartWithoutData: (node) => this.#processes.restartWithoutData(node),
      wipe: (node) => hostOf(node).wipe(),
      hosts: {
        peers: () => this.#addresses.peers,
        join: (node, members) => this.#processes.join(node, members),
      },
    });
  }

  start(): Promise<void> {
    this.#starting ??= this.#startUp();
    return this.#starting;
  }

  async #startUp(): Promise<void> {
    const { plan, time, notify } = this.#options;
    const { hostOf, stateOf } = this.#hosts;
    const isReady = async (node: NodeName) => (await this.status(node, readyCheckTimeoutMs)) !== undefined;
    mkdirSync(plan.runDirectory, { recursive: true });
    await this.#clients.workload.start();
    this.#addresses.assign(await this.#hosts.start());
    this.#supported = await this.#configureHosts();
    if (plan.damagesFiles)
      this.#damaged = new DamagedNodes({
        plan,
        time,
        files: new Map(plan.nodes.map((node) => [node, hostOf(node)])),
        start: (node) => this.#processes.startMember(node),
        state: stateOf,
        isReady,
      });
    if (!this.#supported.hasDisk) notify(`power loss and full disks cannot be tested here: ${this.#hosts.whyNoDisks}`);
    await this.#clock.measure(hostOf(plan.nodes[0]!));
    await startInOrder({
      steps: this.#control.steps,
      plan,
      time,
      start: async (group) => {
        for (const node of group) plan.onProcess?.(node, 'start');
        await Promise.all(group.map((node) => hostOf(node).start()));
        await this.#addresses.chooseRoute();
      },
      state: stateOf,
      isReady,
      describe: (node) => this.#addresses.describe(node),
      signal: this.#stopping.signal,
    });
  }

  /** Assigns each host its node, and returns what all of them support. */
  async #configureHosts(): Promise<HostCapabilities> {
    const { plan } = this.#options;
    const shared = {
      system: plan.system.name,
      cluster: this.#clusterId,
      seed: plan.seed,
      options: plan.options,
      bugs: plan.bugs,
      addresses: this.#addresses.hosts,
      usesProxies: usesProxies(plan),
      mayShiftClock: mayUse(plan, 'clocks'),
      ...(await this.#tracers.prepare()),
    };
    const hosts = await Promise.all(
      plan.nodes.map(async (name, index) =>
        this.#hosts.hostOf(name).configure({ ...shared, ...(await this.#commands.programOf(name)), name, index }),
      ),
    );
    return { hasDisk: hosts.every((host) => host.hasDisk), canSlowSyncs: hosts.every((host) => host.canSlowSyncs) };
  }

  stop(): Promise<void> {
    this.#stopped ??= this.#tearDown();
    return this.#stopped;
  }

  async #tearDown(): Promise<void> {
    const { plan, engine } = this.#options;
    this.#stopping.abort('stopped');
    await Promise.all([this.#control.close(), this.#clients.workload.end()]);
    // Kill the nodes first, so that their complete logs are relayed before the containers are removed.
    await this.#hosts.killNodes();
    await plan.copyData?.((signal) => {
      const started = plan.nodes.filter((node) => this.#addresses.hasRouteTo(node));
      return Promise.all(started.map((node) => this.#hosts.dataArchiveOf(node, signal)));
    });
    await removeRunResources(engine, this.#clusterId);
    // Also remove whatever a concurrent start has created in the meantime.
    await this.#starting?.catch(() => undefined);
    await removeRunResources(engine, this.#clusterId);
    await this.#hosts.untilLogsClosed();
    redactLogs(plan);
  }

  get cluster(): Cluster {
    const { plan } = this.#options;
    const { system, nodes } = plan;
    const { hostOf, stateOf } = this.#hosts;
    const { membership, dataLoss } = this.#control;
    const clocks = this.#tracers.clocks ?? fakedClocks(system, hostOf, this.#control);
    const hits = { ...this.#hits.observer, ...this.#tracers.hits, ...this.#processes.hits };
    return {
      nodes,
      ...this.#clients.workload.capabilities,
      leader: () => this.#control.leader(),
      addressOf: this.#addresses.addressOf,
      ...this.#control.roles,
      ...this.#control.administration,
      ...this.#processes.capabilities(this.#damaged),
      ...networkCapabilities({ plan, clientProxies: this.#clients.workload.proxies, hostOf, stateOf }),
      ...diskCapabilities({ log: system.log, supported: this.#supported, hookedDisks: this.#control.disks, hostOf }),
      ...(clocks && { clocks }),
      ...(membership && { membership }),
      ...(dataLoss && { dataLoss }),
      ...(this.#damaged && { fileDamage: this.#damaged }),
      // Reference systems use only their proxies and their data directory.
      ...(system.processes?.fixedPorts === undefined ? {} : { hits }),
    };
  }

  async beginLoad(signal?: AbortSignal): Promise<void> {
    await this.#damaged?.beginLoad(signal);
  }

  client(worker: number): Performer {
    this.#hits.loadStartMs ??= this.#clock.wallMs();
    return this.#clients.workload.client(worker);
  }

  transport(): Transport {
    return this.#clients.transport();
  }

  status(node: NodeName, timeoutMs: number): Promise<NodeStatus | undefined> {
    return this.#control.status(node, timeoutMs);
  }

  notes(): readonly string[] {
    return [
      ...this.#control.steps.notes,
      ...this.#hits.notes,
      ...this.#tracers.notes,
      ...(this.#damaged?.notes ?? []),
      ...this.#exits.notes,
      ...unwatchedNotes(this.#options.plan.system.topology, 'in containers'),
    ];
  }

  lostToDamage(): readonly NodeName[] {
    return this.#damaged?.lost ?? [];
  }

  logOf(node: NodeName): NodeLog {
    return readLog(this.#hosts.logPathOf(node), this.#options.plan.system);
  }

  pidsOf(node: NodeName): readonly number[] {
    return pidsInContainer(this.#hosts.containerOf(node).id);
  }

  crashes(): readonly Crash[] {
    return this.#exits.crashes;
  }

  infrastructureError(): string | undefined {
    const { oomError } = this.#exits;
    if (this.#stopped !== undefined) return oomError;
    return oomError ?? this.#hosts.failure ?? this.#tracers.failure;
  }

  distortion(): string | undefined {
    return this.#tracers.distortion;
  }

  optionalTracer(): ContainerTracers['optional'] {
    return this.#tracers.optional;
  }

  whySkipped(fault: string): SkipReason | undefined {
    return fault === 'clock' ? this.#tracers.whySkipped : whyDamageSkipped(fault, this.#options.plan);
  }
}
