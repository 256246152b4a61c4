/** Assembles a cluster in containers from `parts/`, and orders its start and its stop. */

import { randomUUID } from 'node:crypto';
import { mkdirSync } from 'node:fs';
import type Docker from 'dockerode';
import type { Cluster, NodeName } from '../../../nemesis/cluster.ts';
import { configDirectoryOf, tlsPathsIn } from '../../../system-under-test/contract/config-files.ts';
import type { NodeStatus } from '../../../system-under-test/contract/health.ts';
import type { NodeContainer } from '../../../system-under-test/contract/operator.ts';
import type { Performer } from '../../client/performer.ts';
import type { Transport } from '../../client/transport.ts';
import type { ExitUnderFault } from '../../store/observations.ts';
import { pidsInContainer } from '../../support/process-scan.ts';
import type { Time } from '../../support/time.ts';
import type {
  ClusterIncidents,
  ClusterPlan,
  Crash,
  Machine,
  Programs,
  RunningCluster,
  RunningSteps,
  StatusListener,
} from '../cluster/environment.ts';
import { type NodeLog, readLog } from '../cluster/node-log.ts';
import { startInOrder } from '../cluster/start-order.ts';
import type { SkipReason } from '../cluster/tracing.ts';
import { DamagedNodes, whyDamageSkipped } from '../control/damaged-nodes.ts';
import { NodeControl } from '../control/node-control.ts';
import { removeRunResources } from '../engine/remove-resources.ts';
import { runInContainer } from '../engine/run-in-container.ts';
import { ContainerTracers } from '../engine/tracers.ts';
import { unwatchedNotes } from '../services/unwatched.ts';
import type { EngineCapabilities } from './engine-capabilities.ts';
import { dataDirectoryOf, type HostCapabilities, systemDirectory } from './host.ts';
import type { Images } from './images.ts';
import { NodeAddresses } from './parts/addresses.ts';
import { NodeClients } from './parts/clients.ts';
import { EngineClock, fakedClocks } from './parts/clocks.ts';
import { NodeCommands } from './parts/commands.ts';
import { diskCapabilities } from './parts/disks.ts';
import { EngineLoad } from './parts/engine-load.ts';
import { NodeExits } from './parts/exits.ts';
import { ContainerHits } from './parts/hits.ts';
import { Hosts } from './parts/hosts.ts';
import { networkCapabilities, usesProxies } from './parts/links.ts';
import { mayUse, privilegesFor } from './parts/may-use.ts';
import { NodeProcesses } from './parts/processes.ts';
import { portWarning } from './user-image.ts';

const readyCheckTimeoutMs = 2000;

export interface DockerClusterOptions {
  readonly plan: ClusterPlan;
  readonly time: Time;
  readonly engine: Docker;
  readonly capabilities: EngineCapabilities;
  readonly images: Images;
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
  readonly #load = new EngineLoad();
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
    const { plan, time, engine, images, notify } = options;
    const clusterId = this.#clusterId;
    this.#options = options;
    this.#exits = new NodeExits({
      system: plan.system,
      time,
      isStopping: () => this.#stopped !== undefined,
      faultsAtExit: (node) => {
        const faults = this.#control.membershipFaults(node);
        if (this.#damaged?.recordExit(node)) faults.push({ kind: 'damaged-files' });
        return faults;
      },
      restart: (node) => this.#processes.startMember(node),
    });
    this.#hosts = new Hosts({
      plan,
      engine,
      images,
      notify,
      clusterId,
      onNodeExit: (node, exit) => {
        plan.onProcess?.(node, 'exit', exit.how);
        if (exit.tracerReport !== undefined) this.#tracers.record(node, exit.tracerReport);
        this.#exits.record(node, exit);
      },
      onChildCrash: (node, exit) => this.#exits.recordChild(node, exit),
    });
    const { hostOf, containerOf, stateOf, isListening } = this.#hosts;
    this.#addresses = new NodeAddresses(plan, isListening);
    this.#commands = new NodeCommands(plan, clusterId, this.#addresses, images.own);
    this.#tracers = new ContainerTracers({
      plan,
      time,
      tracerOf: hostOf,
      directoryField: images.own && 'start.directory',
      hasFakedClocks: images.own === undefined && plan.system.clocks !== undefined,
      remedy: images.own ? 'choose other faults' : "set the field 'clock', so that libfaketime shifts the wall clock",
    });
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
      spares: plan.spares,
      nodes: plan.nodes,
      time,
      wallMs: this.#clock.wallMs,
      samples: 3,
      transport: () => this.#clients.transport(),
      addressOf: this.#addresses.addressOf,
      hookTransport: () => this.#clients.hookTransport(),
      containerOf: (node) => this.#forCommands(node),
      state: stateOf,
      restartWithoutData: (node) => this.#processes.restartWithoutData(node),
      wipe: (node) => hostOf(node).wipe(),
      hosts: {
        peers: () => this.#addresses.peers,
        kill: (node) => hostOf(node).kill(),
        join: (node, members) => this.#processes.join(node, members),
      },
    });
  }

  #forCommands(node: NodeName): NodeContainer {
    const { plan, images } = this.#options;
    const tls = tlsPathsIn(configDirectoryOf(dataDirectoryOf(plan.system)));
    return {
      variables: { host: String(this.#addresses.hosts[node]), port: this.#addresses.ports.clientPort, tls },
      run: ({ words, environment, directory }, signal) => {
        const command = {
          words,
          environment: { ...this.#commands.latestOf(node)?.environment, ...environment },
          directory: images.own === undefined && directory !== undefined ? systemDirectory : undefined,
        };
        return runInContainer(this.#hosts.containerOf(node), images.own?.user ?? 'node', command, signal);
      },
    };
  }

  start(): Promise<void> {
    this.#starting ??= this.#startUp().catch(async (error: Error) => {
      throw this.#stopped === undefined ? await this.#hosts.explain(error) : error;
    });
    return this.#starting;
  }

  async #startUp(): Promise<void> {
    const { plan, time, images, notify } = this.#options;
    const { hostOf, stateOf } = this.#hosts;
    const isReady = async (node: NodeName) => (await this.status(node, readyCheckTimeoutMs)) !== undefined;
    mkdirSync(plan.runDirectory, { recursive: true });
    await this.#clients.workload.start();
    this.#addresses.assign(await this.#hosts.start(this.#addresses.ports.clientPort));
    if (!this.#hosts.hasRoute) void this.#load.follow(hostOf(plan.nodes[0]!));
    this.#supported = await this.#configureHosts();
    const warning =
      images.own && portWarning(images.own, this.#addresses.ports.clientPort, this.#commands.latestOf(plan.nodes[0]!));
    for (const line of [warning, this.#tracers.fallbackNote]) if (line !== undefined) notify(line);
    if (plan.faults?.damagesFiles)
      this.#damaged = new DamagedNodes({
        plan,
        time,
        files: new Map(plan.nodes.map((node) => [node, hostOf(node)])),
        start: (node) => this.#processes.startMember(node),
        state: stateOf,
        isReady,
      });
    if (privilegesFor(plan).loopDisk && !this.#supported.hasDisk)
      notify(`power loss and full disks cannot be tested here: ${this.#hosts.whyNoDisks}`);
    await this.#clock.measure(hostOf(plan.nodes[0]!));
    await startInOrder({
      steps: this.#control.steps,
      plan,
      time,
      start: async (group) => {
        for (const node of group) plan.onProcess?.(node, 'start');
        await Promise.all(group.map((node) => this.#hosts.startNode(node)));
      },
      state: stateOf,
      isReady,
      describe: (node) => this.#addresses.describe(node),
      signal: this.#stopping.signal,
    });
  }

  /** Assigns each host its node, and returns what all of them support. */
  async #configureHosts(): Promise<HostCapabilities> {
    const { plan, images } = this.#options;
    const { hostOf, privileges } = this.#hosts;
    const isTraced = await this.#tracers.prepare(() => hostOf(plan.nodes[0]!).tracerObstacle());
    const shared = {
      system: plan.system.name,
      cluster: this.#clusterId,
      seed: plan.seed,
      options: plan.options,
      bugs: plan.bugs,
      addresses: this.#addresses.hosts,
      spares: plan.spares,
      usesProxies: usesProxies(plan),
      mayShiftClock: mayUse(plan, 'clocks'),
      privileges,
      image: images.own && { user: images.own.user },
      dataDirectory: dataDirectoryOf(plan.system),
    };
    const hosts = await Promise.all(
      plan.nodes.map(async (name, index) =>
        hostOf(name).configure({
          ...shared,
          ...(await this.#commands.programOf(name)),
          name,
          index,
          tracing: isTraced ? this.#tracers.settingsOf(name, shared.dataDirectory) : undefined,
        }),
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
    await plan.heldData?.copy((signal) => {
      const started = plan.nodes.filter((node) => this.#addresses.hasRouteTo(node));
      return Promise.all(started.map((node) => this.#hosts.dataArchiveOf(node, signal)));
    });
    await removeRunResources(engine, this.#clusterId);
    // Also remove whatever a concurrent start has created in the meantime.
    await this.#starting?.catch(() => undefined);
    await removeRunResources(engine, this.#clusterId);
    await this.#hosts.close();
  }

  get cluster(): Cluster {
    const { plan } = this.#options;
    const { system, nodes } = plan;
    const { hostOf, stateOf } = this.#hosts;
    const { membership, dataLoss } = this.#control;
    const clocks = this.#options.images.own === undefined && fakedClocks(system, hostOf, this.#control);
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
      ...this.#tracers.capabilities,
      ...(membership && { membership }),
      ...(dataLoss && { dataLoss }),
      ...(this.#damaged && { fileDamage: this.#damaged }),
      // Reference systems use only their proxies and their data directory.
      ...(system.processes?.fixedPorts === undefined ? {} : { hits }),
    };
  }

  async beginLoad(signal?: AbortSignal): Promise<void> {
    await this.#damaged?.beginLoad(signal);
    await this.#tracers.beginLoad();
  }

  client(worker: number): Performer {
    this.#hits.loadStartMs ??= this.#clock.wallMs();
    return this.#clients.workload.client(worker);
  }

  transport(): Transport {
    return this.#clients.transport();
  }

  shareStatuses(listener: StatusListener): void {
    this.#control.statusListener = listener;
  }

  status(node: NodeName, timeoutMs: number): Promise<NodeStatus | undefined> {
    return this.#control.status(node, timeoutMs);
  }

  get steps(): RunningSteps {
    return this.#control.steps;
  }

  notes(): readonly string[] {
    return [
      ...this.#control.steps.notes,
      ...this.#hits.notes,
      ...this.#tracers.notes,
      ...(this.#damaged?.notes ?? []),
      ...unwatchedNotes(this.#options.plan.system.topology, 'in containers'),
    ];
  }

  lostToDamage(): readonly NodeName[] {
    return this.#damaged?.lost ?? [];
  }

  logOf(node: NodeName): NodeLog {
    return readLog(this.#hosts.logPathOf(node), this.#options.plan.system);
  }

  readonly machine: Machine = {
    pidsOf: (node) => pidsInContainer(this.#hosts.containerOf(node).id),
    engineLoad: () => this.#load.share,
  };

  programs(): Programs {
    const { own } = this.#options.images;
    return { tested: own ? [{ name: `image ${own.name}`, digest: own.id }] : [], starts: this.#commands.starts };
  }

  exitsUnderFaults(): readonly ExitUnderFault[] {
    return this.#exits.underFaults;
  }

  crashes(): readonly Crash[] {
    return this.#exits.crashes;
  }

  infrastructureError(): string | undefined {
    const { oomError } = this.#exits;
    if (this.#stopped !== undefined) return oomError;
    return oomError ?? this.#hosts.failure ?? this.#tracers.failure;
  }

  incidents(): ClusterIncidents {
    return { inaccuracy: this.#tracers.inaccuracy };
  }

  tracer(): ContainerTracers['suspicion'] {
    return this.#tracers.suspicion;
  }

  whySkipped(fault: string): SkipReason | undefined {
    return this.#tracers.whySkipped(fault) ?? whyDamageSkipped(fault, this.#options.plan);
  }
}
