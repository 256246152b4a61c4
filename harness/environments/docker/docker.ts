/**
 * The docker environment: each node runs in its own container, with its own address, disk, clock and firewall. It needs
 * only a Docker engine. Every resource that a run creates carries the run's label and is removed when the harness
 * exits.
 */

import { randomUUID } from 'node:crypto';
import { mkdirSync } from 'node:fs';
import { join } from 'node:path';
import type Docker from 'dockerode';
import type { CapabilityName } from '../../../nemesis/actions/definition.ts';
import type {
  Clocks,
  Cluster,
  DiskDamage,
  DiskSpace,
  Disks,
  Link,
  NodeName,
  Processes,
  Processors,
  Stalls,
} from '../../../nemesis/cluster.ts';
import { allLinks } from '../../../nemesis/faults/partition-shapes.ts';
import type { NodeStatus } from '../../../system-under-test/contract/health.ts';
import type { Command, NodeLaunch } from '../../../system-under-test/contract/nodes.ts';
import type { System } from '../../../system-under-test/contract/system.ts';
import {
  dependencyAddresses,
  mockRoles,
  roleOf,
  unmanagedNodes,
} from '../../../system-under-test/contract/topology.ts';
import { addressBookOf, combinations } from '../../client/address-book.ts';
import { type Address, HttpTransport } from '../../client/http-transport.ts';
import type { Performer } from '../../client/performer.ts';
import type { Transport } from '../../client/transport.ts';
import type { ClusterPlan, Crash, Environment, RunningCluster, UpgradePlan } from '../../cluster/environment.ts';
import { type NodeLog, readLog } from '../../cluster/node-log.ts';
import { allPortsOf, assignPorts, type Ports } from '../../cluster/ports.ts';
import { redactLogs } from '../../cluster/redact-logs.ts';
import { startOrStop } from '../../cluster/start-or-stop.ts';
import { startInOrder } from '../../cluster/start-order.ts';
import { linksOfTopology, peerAddressOf, routesBetween } from '../../cluster/topology-links.ts';
import type { SkipReason } from '../../cluster/tracing.ts';
import { withCertificates } from '../../cluster/with-certificates.ts';
import { unwatchedNotes } from '../../databases/services/unwatched.ts';
import { assertPortsAvailable } from '../../network/free-ports.ts';
import { type LinkCapabilities, type Links, linkCapabilities } from '../../network/link-capabilities.ts';
import { connectionCapability, type ProxyControl } from '../../network/proxy-control.ts';
import { excusedExitNote } from '../../processes/exit-excuse.ts';
import { acceptsConnections } from '../../processes/node-process.ts';
import { withPackage } from '../../processes/npm-package.ts';
import { SupervisedClients } from '../../processes/supervised-clients.ts';
import { files } from '../../store/names.ts';
import { UsageError } from '../../support/errors.ts';
import { realTime } from '../../support/real-time.ts';
import type { Time } from '../../support/time.ts';
import { DamagedNodes, whyDamageSkipped } from '../control/damaged-nodes.ts';
import { NodeControl } from '../control/node-control.ts';
import { observeUpgrades, upgradesOf } from '../control/upgrades.ts';
import { bytesIn, mountArchive } from '../engine/data-archives.ts';
import { ensureImage, engine as reachEngine } from '../engine/image.ts';
import { removeRunResources } from '../engine/remove-resources.ts';
import { type EngineCapabilities, engineCapabilities } from './capabilities.ts';
import { ContainerHits } from './container-hits.ts';
import { ContainerTracers } from './container-tracers.ts';
import { createHost, createNetwork, isMissingLoopDevices, limitCpu, throttledMs } from './containers.ts';
import {
  clientPort,
  dataDirectory,
  echoPort,
  type Host,
  type NodeAssignment,
  type NodeExit,
  packageHome,
  peerPort,
  systemDirectory,
  upgradeHome,
} from './host.ts';
import { HostHandle } from './host-handle.ts';

const loopback = '127.0.0.1';
const routeProbeTimeoutMs = 300;
const readyCheckTimeoutMs = 2000;
const defaultMemoryBytes = 2 ** 30;
const memoryOf = (system: System): number => system.processes?.memoryBytes ?? defaultMemoryBytes;

export function dockerEnvironment(notify: (line: string) => void): Environment {
  const time = realTime();
  return {
    name: 'docker',
    time,
    async start(requested, signal) {
      const [service] = unmanagedNodes(requested.system.topology);
      if (service !== undefined)
        throw new UsageError(
          `containers cannot reach ${service}, which faultline does not start: use --environment local`,
        );
      const [mock] = mockRoles(requested.system.topology);
      if (mock !== undefined) throw new UsageError(`role '${mock.name}' is a mock, which needs --environment local`);
      const [once] = requested.system.topology?.onceRoles ?? [];
      if (once !== undefined)
        throw new UsageError(
          `role '${once.name}' has 'once', which needs --environment local; in containers, use a Compose project`,
        );
      await assertPortsAvailable(requested);
      const plan = await withPackage(await withCertificates(requested), notify, signal);
      const engine = await reachEngine();
      const capabilities = await engineCapabilities(engine);
      const image = await ensureImage(engine, notify, plan.system.processes?.install);
      return startOrStop(new DockerCluster({ plan, time, engine, capabilities, image, notify }), signal);
    },
  };
}

type JoinState = Pick<NodeLaunch, 'generation' | 'members'>;

interface DockerClusterOptions {
  readonly plan: ClusterPlan;
  readonly time: Time;
  readonly engine: Docker;
  readonly capabilities: EngineCapabilities;
  readonly image: string;
  readonly notify: (line: string) => void;
}

class DockerCluster implements RunningCluster {
  readonly #options: DockerClusterOptions;
  readonly #clusterId = `run-${randomUUID()}`;
  readonly #headers = { 'x-faultline-cluster': this.#clusterId };
  readonly #hosts = new Map<NodeName, HostHandle>();
  readonly #addresses = new Map<NodeName, Address>();
  /** Each node's peer address, for systems whose command line includes it. */
  #peers: Readonly<Record<NodeName, string>> = {};
  #extraAddresses: NodeLaunch['addresses'] = {};
  readonly #excusedExits = new Set<string>();
  readonly #crashes: Crash[] = [];
  readonly #tracers: ContainerTracers;
  readonly #control: NodeControl;
  readonly #upgraded = new Set<NodeName>();
  /** Generation and member list of each node that has rejoined the cluster. */
  readonly #joinStates = new Map<NodeName, JoinState>();
  readonly #stopping = new AbortController();
  readonly #hits = new ContainerHits((node) => this.#rpcOf(node));
  /** Each node's latest start command, for a user's program. */
  readonly #commands = new Map<NodeName, Command>();
  #damaged: DamagedNodes | undefined;
  #haveDisks = true;
  #slowSyncs = true;
  #oomError: string | undefined;
  /**
   * How far the engine's clock is ahead of the local one. Docker Desktop and similar engines run in a VM with its own
   * clock.
   */
  #clockOffsetMs = 0;
  readonly #clients: SupervisedClients;
  #starting: Promise<void> | undefined;
  #stopped: Promise<void> | undefined;

  constructor(options: DockerClusterOptions) {
    this.#options = options;
    const { system, nodes } = options.plan;
    this.#tracers = new ContainerTracers(options.plan, options.time, (node) => this.#rpcOf(node));
    this.#clients = new SupervisedClients(
      {
        ...options,
        headers: this.#headers,
        addressBook: this.#addressBook,
        addressOf: (node) => (this.#damaged?.isQuarantined(node) ? undefined : this.#addressOf(node)),
      },
      this.#clusterId,
    );
    this.#control = new NodeControl({
      system,
      cluster: this.#clusterId,
      nodes,
      time: options.time,
      wallMs: () => Date.now() + this.#clockOffsetMs,
      samples: 3,
      transport: () => this.transport(),
      addressOf: (node) => this.#addressOf(node),
      hookTransport: () => ({
        send: (node, request, { timeoutMs }) => this.#rpcOf(node).request(request, timeoutMs),
        close: async () => undefined,
      }),
      state: (node) => this.#hostOf(node).nodeState.state,
      restartWithoutData: (node) => this.#startWith(node, (host) => host.restartWithoutData()),
      wipe: (node) => this.#rpcOf(node).wipe(),
      hosts: {
        peers: () => this.#peers,
        join: async (node, members) => {
          this.#joinStates.set(node, { generation: 2, members });
          await this.#startWith(node, async (host) => host.join(await this.#commandOf(node)));
        },
      },
    });
  }

  start(): Promise<void> {
    this.#starting ??= this.#startContainers();
    return this.#starting;
  }

  async #startContainers(): Promise<void> {
    const { plan, engine, image, notify } = this.#options;
    const { nodes, system, seed, options, bugs, runDirectory } = plan;
    mkdirSync(runDirectory, { recursive: true });
    await this.#clients.start();
    const network = await createNetwork(engine, this.#clusterId);
    let noDisks = 'the engine does not let containers mount their own disk';
    const endpoints = await Promise.all(
      nodes.map(async (node, index) => {
        const port = plan.basePort === undefined ? undefined : plan.basePort + index;
        const spec = {
          cluster: this.#clusterId,
          node,
          image,
          network,
          port,
          memoryBytes: memoryOf(system),
          mounts: {
            [systemDirectory]: system.processes?.folder,
            [packageHome]: plan.npmPackage?.home,
            [upgradeHome]: plan.upgraded?.npmPackage?.home,
          },
        };
        const startContainer = async (hasLoopDevices: boolean) => {
          const container = await createHost(engine, { ...spec, hasLoopDevices });
          const ended = (end: NodeExit): void => this.#onNodeExit(node, end);
          return HostHandle.start(container, this.#logOf(node), { ended }).catch(async (error: unknown) => {
            await container.remove({ force: true }).catch(() => undefined);
            throw error;
          });
        };
        const host = await startContainer(true).catch((error: unknown) => {
          if (!isMissingLoopDevices(error)) throw error;
          noDisks = 'the Docker host has no /dev/loop-control';
          return startContainer(false);
        });
        const { container } = host;
        this.#hosts.set(node, host);
        const { NetworkSettings } = await container.inspect();
        const address = NetworkSettings.Networks[network]!.IPAddress;
        const published = Number(NetworkSettings.Ports[`${clientPort}/tcp`]![0]!.HostPort);
        return { node, address, published };
      }),
    );
    const addresses = Object.fromEntries(endpoints.map(({ node, address }) => [node, address]));
    const { peerPort, ports } = this.#ports;
    this.#peers = Object.fromEntries(endpoints.map(({ node, address }) => [node, `${address}:${peerPort}`]));
    this.#extraAddresses = Object.fromEntries(
      endpoints.map(({ node, address }) => [
        node,
        Object.fromEntries(Object.entries(ports).map(([name, port]) => [name, `${address}:${port}`])),
      ]),
    );
    const tracing = await this.#tracers.prepare();
    const role = { system: system.name, cluster: this.#clusterId, seed, options, bugs, addresses, ...tracing };
    await Promise.all(
      nodes.map(async (name, index) => {
        const { hasDisk, canSlowSyncs } = await this.#rpcOf(name).configure({
          ...role,
          ...(await this.#programOf(name)),
          name,
          index,
          usesProxies: this.#usesProxies,
          mayShiftClock: this.#mayUse('clocks'),
        });
        this.#haveDisks &&= hasDisk;
        this.#slowSyncs &&= canSlowSyncs;
      }),
    );
    if (plan.damagesFiles)
      this.#damaged = new DamagedNodes({
        plan,
        time: this.#options.time,
        files: new Map(nodes.map((node) => [node, this.#rpcOf(node)])),
        start: (node) => this.#startMember(node),
        state: (node) => this.#hostOf(node).nodeState.state,
        isReady: async (node) => (await this.status(node, readyCheckTimeoutMs)) !== undefined,
      });
    if (!this.#haveDisks) notify(`power loss and full disks cannot be tested here: ${noDisks}`);
    this.#clockOffsetMs = await measureClockOffsetMs(this.#rpcOf(nodes[0]!));
    // Prefer container addresses: a published port adds a hop, and turns a dead node's ECONNREFUSED into a reset.
    const chooseAddresses = async (): Promise<void> => {
      const port = system.probesEcho ? echoPort : peerPort;
      const direct = await acceptsConnections({ host: endpoints[0]!.address, port }, routeProbeTimeoutMs);
      for (const { node, address, published } of endpoints)
        this.#addresses.set(node, direct ? { host: address, port: clientPort } : { host: loopback, port: published });
    };
    await startInOrder({
      steps: this.#control.steps,
      plan,
      time: this.#options.time,
      start: async (group) => {
        await Promise.all(group.map((node) => this.#rpcOf(node).start()));
        if (this.#addresses.size === 0) await chooseAddresses();
      },
      state: (node) => this.#hostOf(node).nodeState.state,
      isReady: async (node) => (await this.status(node, readyCheckTimeoutMs)) !== undefined,
      describe: (name) => ({
        name,
        ...this.#addresses.get(name)!,
        addresses: this.#extraAddresses[name],
        address: peerAddressOf(system, name, { peers: this.#peers, addresses: this.#extraAddresses }),
      }),
      signal: this.#stopping.signal,
    });
  }

  #mayUse(capability: CapabilityName): boolean {
    return this.#options.plan.usedCapabilities?.includes(capability) ?? true;
  }

  /** A proxy costs about half as much CPU time as a node of a reference system. For one-way cuts, see `#links`. */
  get #usesProxies(): boolean {
    const stallsCuts = this.#options.plan.system.processes?.fixedPorts !== undefined && this.#mayUse('partitioning');
    return stallsCuts || this.#mayUse('linkQualities') || this.#mayUse('connections');
  }

  async #programOf(node: NodeName): Promise<Pick<NodeAssignment, 'program'>> {
    const { system } = this.#options.plan;
    if (system.processes?.fixedPorts === undefined) return {};
    const command = await this.#commandOf(node);
    this.#commands.set(node, command);
    return {
      program: {
        command,
        ports: this.#ports,
        supportsFakedClock: system.clocks !== undefined,
        listens: roleOf(system.topology, node)?.listens ?? true,
        probesEcho: system.probesEcho === true,
      },
    };
  }

  get #ports(): Ports {
    const processes = this.#options.plan.system.processes!;
    const extraPorts = Array.from(processes.furtherPorts ?? [], (_, at) => peerPort + 1 + at);
    return assignPorts(processes, [clientPort, peerPort, ...extraPorts]);
  }

  #versionOf(node: NodeName): UpgradePlan {
    const { plan } = this.#options;
    return this.#upgraded.has(node) ? plan.upgraded! : plan;
  }

  async #commandOf(id: NodeName): Promise<Command> {
    const { nodes, seed, bugs } = this.#options.plan;
    const { system, options, npmPackage } = this.#versionOf(id);
    const home = this.#upgraded.has(id) ? upgradeHome : packageHome;
    const joinState = this.#joinStates.get(id) ?? { generation: 1, members: nodes };
    return system.processes!.command({
      ...(npmPackage === undefined ? {} : { packageFolder: `${home}/${npmPackage.path}` }),
      id,
      ...joinState,
      peers: this.#peers,
      host: '0.0.0.0',
      ...this.#ports,
      dataDirectory,
      addresses: this.#extraAddresses,
      dependencies: dependencyAddresses(system.topology, id, (to) => this.#peers[to]!),
      cluster: this.#clusterId,
      seed,
      options,
      bugs,
      testHooks: false,
    });
  }

  get cluster(): Cluster {
    const { system, nodes } = this.#options.plan;
    const { membership, dataLoss } = this.#control;
    const clocks = this.#tracers.clocks ?? this.#clocks();
    const routes = routesBetween(system, nodes, true);
    const { proxies } = this.#clients;
    const on = <Args extends readonly unknown[], Result>(act: (host: Host, ...args: Args) => Promise<Result>) => {
      return (node: NodeName, ...args: Args): Promise<Result> => act(this.#rpcOf(node), ...args);
    };
    const processes: Processes = {
      kill: on((host) => host.kill()),
      start: (node) => this.#damaged?.start(node) ?? this.#startMember(node),
      pause: on((host) => host.pause()),
      resume: on((host) => host.resume()),
      state: on((host) => host.state()),
    };
    const space: DiskSpace = {
      fill: on((host) => host.fillDisk()),
      free: on((host) => host.freeDisk()),
      leftBytes: on((host) => host.diskLeftBytes()),
    };
    const traced: Disks = {
      slowSync: on((host, delayMs) => host.slowSyncs(delayMs)),
      syncMs: on((host) => host.syncMs()),
    };
    const disks = this.#control.disks ?? (this.#slowSyncs ? traced : undefined);
    const stalls: Stalls = {
      stall: on((host) => host.stallSyncs(true)),
      release: on((host) => host.stallSyncs(false)),
      waitingMs: on((host) => host.stalledMs()),
    };
    const processors: Processors = {
      limit: (node, share) => limitCpu(this.#hostOf(node).container, share),
      withheldMs: (node) => throttledMs(this.#hostOf(node).container),
    };
    const diskDamage: DiskDamage = {
      tear: on((host, share) => host.tear(share)),
      ...(system.log?.rotten && { rot: on((host, share) => host.rot(share)) }),
      ...(system.log?.forged && { forge: on((host, share) => host.forge(share)) }),
      flip: on((host, share) => host.flip(share)),
      restore: on((host) => host.restore()),
      hasLog: on((host) => host.hasLog()),
    };
    return {
      nodes,
      ...this.#clients.capabilities,
      leader: () => this.#control.leader(),
      addressOf: (node) => this.#addressOf(node),
      ...this.#control.roles,
      ...this.#control.administration,
      processes,
      ...this.#linkCapabilities(),
      ...linksOfTopology(system, routes),
      ...(this.#usesProxies &&
        connectionCapability([...routes, ...proxies.routes], [...this.#proxyControls(), proxies.control])),
      ...(clocks === undefined ? {} : { clocks }),
      ...(membership === undefined ? {} : { membership }),
      ...(disks === undefined ? {} : { disks }),
      ...(this.#slowSyncs ? { stalls } : {}),
      ...this.#upgrades(),
      ...this.#observeHits(),
      ...(this.#options.capabilities.supportsCpuLimit ? { processors } : {}),
      ...(this.#haveDisks ? { space, power: { cut: on((host) => host.losePower()) } } : {}),
      ...(system.log === undefined ? {} : { diskDamage }),
      ...(dataLoss === undefined ? {} : { dataLoss }),
      ...(this.#damaged && { fileDamage: this.#damaged }),
    };
  }

  /** Reference systems use only their proxies and their data directory. */
  #observeHits(): Pick<Cluster, 'hits'> {
    const { system } = this.#options.plan;
    if (system.processes?.fixedPorts === undefined) return {};
    const { links, power, fullDisk } = this.#hits;
    return {
      hits: {
        links,
        power,
        fullDisk,
        ...this.#tracers.hits,
        ...observeUpgrades(system, (node) => this.#commands.get(node)),
      },
    };
  }

  #upgrades(): Pick<Cluster, 'upgrades'> {
    const { plan, time } = this.#options;
    if (plan.upgraded === undefined) return {};
    const upgrades = upgradesOf({
      time,
      readyWithinMs: plan.system.processes?.readyWithinMs,
      upgraded: this.#upgraded,
      state: (node) => this.#hostOf(node).nodeState.state,
      status: (node, timeoutMs) => this.status(node, timeoutMs),
      restart: async (node) => {
        const { program } = await this.#programOf(node);
        await this.#startWith(node, (host) => host.restart(this.#versionOf(node).options, program?.command));
      },
    });
    return { upgrades };
  }

  #proxyControls(): ProxyControl[] {
    return [...this.#hosts.values()].map(
      ({ rpc }) =>
        (request) =>
          rpc.control(request),
    );
  }

  #linkCapabilities(): Partial<LinkCapabilities> {
    const { linkProbe } = this.#options.plan.system;
    if (linkProbe === undefined) return {};
    const { partitioning, linkQualities } = linkCapabilities({
      links: this.#links(),
      linkProbe,
      state: (node) => this.#hostOf(node).nodeState.state,
    });
    // A probe always passes through a proxy, so it would prove a delay that the nodes do not have.
    return this.#usesProxies ? { partitioning, linkQualities } : { partitioning };
  }

  /** Without the tracer, libfaketime controls the wall clock. Nodes with test hooks can also skew their monotonic clock. */
  #clocks(): Clocks | undefined {
    const { clocks, readClock: read } = this.#control;
    if (clocks === undefined && this.#options.plan.system.clocks === undefined) return undefined;
    return {
      read,
      jump: (node, byMs) => this.#rpcOf(node).jumpClock(byMs),
      setRate: clocks?.setRate ?? ((node, rate) => this.#rpcOf(node).setClockRate(rate)),
      reset: async (node) => {
        await Promise.all([clocks?.reset(node), this.#rpcOf(node).resetClock()]);
      },
    };
  }

  async beginLoad(signal?: AbortSignal): Promise<void> {
    await this.#damaged?.beginLoad(signal);
  }

  client(worker: number): Performer {
    this.#hits.loadStartMs ??= Date.now() + this.#clockOffsetMs;
    return this.#clients.client(worker);
  }

  notes(): readonly string[] {
    return [
      ...this.#control.steps.notes,
      ...this.#hits.notes,
      ...this.#tracers.notes,
      ...(this.#damaged?.notes ?? []),
      ...this.#excusedExits,
      ...unwatchedNotes(this.#options.plan.system.topology, 'in containers'),
    ];
  }

  transport(): Transport {
    return new HttpTransport(
      (node) => this.#addressOf(node),
      this.#headers,
      this.#options.plan.system.connections,
      this.#addressBook,
    );
  }

  /** A node's name is also the host name of its container. */
  readonly #addressBook = () =>
    addressBookOf(this.#options.plan, (node) =>
      combinations([node, this.#peers[node]!.split(':')[0]!], allPortsOf(this.#ports)),
    );

  status(node: NodeName, timeoutMs: number): Promise<NodeStatus | undefined> {
    return this.#control.status(node, timeoutMs);
  }

  lostToDamage(): readonly NodeName[] {
    return this.#damaged?.lost ?? [];
  }

  logOf(node: NodeName): NodeLog {
    return readLog(this.#logOf(node), this.#options.plan.system);
  }

  crashes(): readonly Crash[] {
    return [...this.#crashes];
  }

  infrastructureError(): string | undefined {
    if (this.#stopped !== undefined || this.#oomError !== undefined) return this.#oomError;
    const gone = [...this.#hosts].filter(([, host]) => host.gone).map(([node]) => node);
    return gone.length === 0 ? this.#tracers.failure : `the containers of ${gone.join(', ')} exited during the run`;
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

  stop(): Promise<void> {
    this.#stopped ??= this.#tearDown();
    return this.#stopped;
  }

  async #tearDown(): Promise<void> {
    this.#stopping.abort('stopped');
    await Promise.all([this.#control.close(), this.#clients.end()]);
    // Kill the nodes first, so that their complete logs are relayed before the containers are removed.
    await Promise.allSettled([...this.#hosts.values()].map((host) => host.rpc.kill()));
    await this.#options.plan.copyData?.((signal) =>
      Promise.all(
        this.#options.plan.nodes
          .filter((node) => this.#addresses.has(node))
          .map(async (node) => {
            const { container } = this.#hostOf(node);
            const bytes = await bytesIn(container, dataDirectory, signal);
            return { node, path: dataDirectory, bytes, read: () => mountArchive(container, dataDirectory, signal) };
          }),
      ),
    );
    await removeRunResources(this.#options.engine, this.#clusterId);
    // Also remove whatever a concurrent start has created in the meantime.
    await this.#starting?.catch(() => undefined);
    await removeRunResources(this.#options.engine, this.#clusterId);
    await Promise.all([...this.#hosts.values()].map((host) => host.logClosed));
    redactLogs(this.#options.plan);
  }

  #addressOf(node: NodeName): Address | undefined {
    const address = this.#hostOf(node).nodeState.isListening ? this.#addresses.get(node) : undefined;
    const { tls } = this.#options.plan.system;
    return address && tls ? { ...address, tls } : address;
  }

  async #startMember(node: NodeName): Promise<void> {
    if (this.#control.isRemoved(node)) return;
    // Healing also starts the nodes that are running.
    if (this.#hostOf(node).nodeState.state === 'gone') await this.#startWith(node, (host) => host.start());
    else await this.#rpcOf(node).start();
  }

  async #startWith(node: NodeName, start: (host: Host) => Promise<void>): Promise<void> {
    await start(this.#rpcOf(node));
    this.#control.steps.started(node);
  }

  #logOf(node: NodeName): string {
    return join(this.#options.plan.runDirectory, files.nodeLog(node));
  }

  #hostOf(node: NodeName): HostHandle {
    const host = this.#hosts.get(node);
    if (host === undefined) throw new Error(`unknown node ${node}`);
    return host;
  }

  #rpcOf(node: NodeName): Host {
    return this.#hostOf(node).rpc;
  }

  #onNodeExit(node: NodeName, exit: NodeExit): void {
    const { how, expected, excused, oomKilled, tracerProblem } = exit;
    if (tracerProblem !== undefined) this.#tracers.failure ??= `tracing ${node} failed: ${tracerProblem}`;
    if (expected || this.#control.isRemoved(node) || this.#stopped !== undefined) return;
    if (excused) {
      this.#excusedExits.add(excusedExitNote(node, how));
      return;
    }
    if (this.#damaged?.excusesExit(node, how)) return;
    const logTail = this.#options.plan.system.redact?.(exit.logTail) ?? exit.logTail;
    if (!oomKilled) this.#crashes.push({ node, atNs: this.#options.time.nowNs(), how, logTail });
    const limit = Math.round(memoryOf(this.#options.plan.system) / 2 ** 20);
    if (oomKilled)
      this.#oomError ??= `${node} ran out of memory and was killed (container limit: ${limit} MiB): set start.memory in the system file`;
  }

  /**
   * A link is cut at the receiver and shaped at the side that opens the connection. For systems that use one connection
   * in both directions, dropping packets one way would also drop the TCP ACKs and so cut both directions. Their one-way
   * cuts are therefore stalled in the proxies instead, and only the data on other ports is dropped.
   */
  #links(): Links {
    const { nodes, system } = this.#options.plan;
    const isCutBothWays = ({ from, to }: Link, links: readonly Link[]): boolean =>
      links.some((other) => other.from === to && other.to === from);
    const hosts = (act: (host: Host, node: NodeName) => Promise<void>): Promise<unknown> =>
      Promise.all(nodes.map((node) => act(this.#rpcOf(node), node)));
    return {
      async cut(links) {
        const oneWay =
          system.processes?.fixedPorts === undefined ? [] : links.filter((link) => !isCutBothWays(link, links));
        const dropped = links.filter((link) => !oneWay.includes(link));
        const sendersTo = (node: NodeName, some: readonly Link[]): NodeName[] =>
          some.filter(({ to }) => to === node).map(({ from }) => from);
        await hosts((host, node) => host.dropFrom(sendersTo(node, dropped), sendersTo(node, oneWay)));
        await hosts((host) => host.stall(oneWay));
      },
      async shape(links, quality) {
        await hosts((host) => host.shape(links, quality));
      },
      async unshape() {
        await hosts((host) => host.shape(allLinks(nodes), {}));
      },
      sendProbe: ({ from, to }, request) => this.#rpcOf(from).probe(to, request),
    };
  }
}

/** Estimates the container's clock offset from the sample with the shortest round trip. */
async function measureClockOffsetMs(host: Host): Promise<number> {
  let best = { ahead: 0, tookMs: Number.POSITIVE_INFINITY };
  for (let sample = 0; sample < 5; sample++) {
    const sentAtMs = Date.now();
    const startMs = performance.now();
    const remoteMs = await host.wallMs();
    const tookMs = performance.now() - startMs;
    if (tookMs < best.tookMs) best = { ahead: remoteMs - sentAtMs - tookMs / 2, tookMs };
  }
  return best.ahead;
}
