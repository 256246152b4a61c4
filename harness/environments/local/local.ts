/**
 * The local environment: each node is a process on this host, and each directed link is a TCP proxy in the run's
 * supervisor. It needs only Node, and leaves nothing behind even if the harness is killed.
 */

import { randomUUID } from 'node:crypto';
import { chmodSync, chownSync, mkdirSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { Cluster, Link, NodeName, Processes, ProcessState } from '../../../nemesis/cluster.ts';
import { allLinks } from '../../../nemesis/faults/partition-shapes.ts';
import type { NodeStatus } from '../../../system-under-test/contract/health.ts';
import type { GuardedDatabase, ProxyLogin } from '../../../system-under-test/contract/service.ts';
import {
  dependenciesOf,
  dependencyAddresses,
  type Endpoint,
  mockRoles,
  onceNodes,
  roleOf,
  routesOf,
  unmanagedNodes,
} from '../../../system-under-test/contract/topology.ts';
import { readJournal } from '../../../system-under-test/define/mock/journal.ts';
import { mockNotes } from '../../../system-under-test/define/mock/notes.ts';
import { addressBookOf } from '../../client/address-book.ts';
import { type Address, HttpTransport } from '../../client/http-transport.ts';
import type { Performer } from '../../client/performer.ts';
import type { Transport } from '../../client/transport.ts';
import type { AssertionReport } from '../../cluster/assertions/tally.ts';
import type { ClusterPlan, Crash, Environment, RunningCluster } from '../../cluster/environment.ts';
import { type NodeLog, readLog, tailOf } from '../../cluster/node-log.ts';
import { nodeSeed } from '../../cluster/node-seed.ts';
import { allPortsOf, peerPortsOf } from '../../cluster/ports.ts';
import { redactLogs } from '../../cluster/redact-logs.ts';
import { startOrStop } from '../../cluster/start-or-stop.ts';
import { startInOrder } from '../../cluster/start-order.ts';
import { linksOfTopology, peerAddressOf, routesBetween } from '../../cluster/topology-links.ts';
import type { SkipReason, TracerSuspicion } from '../../cluster/tracing.ts';
import { withCertificates } from '../../cluster/with-certificates.ts';
import { decodableRoutes } from '../../databases/proxy/protocols.ts';
import { imageOf } from '../../databases/services/server-command.ts';
import type { RecordedStatement } from '../../diagnosis/statements.ts';
import { assertPortsAvailable } from '../../network/free-ports.ts';
import { linkCapabilities, linkName } from '../../network/link-capabilities.ts';
import { connectionCapability } from '../../network/proxy-control.ts';
import { canIdentifySocketOwners, listenersOf } from '../../network/socket-owners.ts';
import { LocalClients } from '../../processes/clients.ts';
import { ConfigFiles } from '../../processes/config-files.ts';
import { localDiskDamage } from '../../processes/disk-damage.ts';
import { excusedExitNote } from '../../processes/exit-excuse.ts';
import { liveDirectoryOf, livePath, markData, removeData } from '../../processes/live-registry.ts';
import {
  acceptsConnections,
  type LocalNode,
  NodeProcess,
  type NodeProcessOptions,
} from '../../processes/node-process.ts';
import { withPackage } from '../../processes/npm-package.ts';
import { runOnceRole, unusedServiceNotes } from '../../processes/once-role.ts';
import { userIdsOf } from '../../processes/os-user.ts';
import { startNode } from '../../processes/start-child.ts';
import { SupervisorHandle } from '../../processes/supervisor-handle.ts';
import { files } from '../../store/names.ts';
import { EnvironmentError } from '../../support/errors.ts';
import { removeTree } from '../../support/locked-files.ts';
import { environmentMarkerOf, ProcessScanner, type SessionLeader } from '../../support/process-scan.ts';
import { signal } from '../../support/process-table.ts';
import { realTime } from '../../support/real-time.ts';
import type { Time } from '../../support/time.ts';
import { DamagedNodes, whyDamageSkipped } from '../control/damaged-nodes.ts';
import { NodeControl } from '../control/node-control.ts';
import { observeUpgrades, upgradesOf } from '../control/upgrades.ts';
import { ServiceContainer } from '../engine/service-container.ts';
import { LocalAssertions } from './assertions/local-assertions.ts';
import { CpuActivity } from './cpu-activity.ts';
import type { CrashPoints } from './crash-points.ts';
import { assertFaultsCanReach } from './fault-reachability.ts';
import { NodeGuard } from './guard/node-guard.ts';
import { InterceptedRoutes } from './intercepted-routes.ts';
import { host, LocalAddresses } from './local-addresses.ts';
import { localFiles } from './local-files.ts';
import { LocalHits } from './local-hits.ts';
import { OutsideServers } from './outside-servers.ts';
import { havePeerSockets } from './peer-sockets.ts';
import { PortCheck } from './port-check.ts';
import { SocketTracers } from './socket-tracers.ts';
import { TracedNodes } from './traced-nodes.ts';
import { type TracerChoice, tracerFor, whySkipped } from './tracer-choice.ts';

const readyCheckTimeoutMs = 2000;

export interface LocalOptions {
  /** Keeps the nodes' data after the run. */
  readonly keepData?: boolean;
  /** Receives progress messages for slow steps before the nodes start. */
  readonly notify?: (line: string) => void;
}

export function localEnvironment(options: LocalOptions = {}): Environment {
  const time = realTime();
  return { name: 'local', time, start: (plan, signal) => start(plan, time, options, signal) };
}

async function start(
  plan: ClusterPlan,
  time: Time,
  options: LocalOptions,
  signal: AbortSignal,
): Promise<RunningCluster> {
  if (process.platform === 'win32')
    throw new EnvironmentError('the local environment needs signals that Windows lacks: use WSL, Linux or macOS');
  if (plan.system.maelstrom !== undefined) {
    const { startLocalNodes } = await import('./maelstrom-nodes.ts');
    return startLocalNodes(plan, time, signal);
  }
  await assertPortsAvailable(plan);
  const withProgram = await withPackage(await withCertificates(plan), options.notify ?? (() => undefined), signal);
  const tracer = await tracerFor(plan);
  return startOrStop(new LocalCluster(withProgram, time, options, tracer), signal).catch((error: Error) => {
    // It may quote a node's log.
    error.message = plan.system.redact?.(error.message) ?? error.message;
    throw error;
  });
}

export class LocalCluster implements RunningCluster {
  readonly #plan: ClusterPlan;
  readonly #time: Time;
  readonly #keepData: boolean;
  readonly #notify: (line: string) => void;
  readonly #clusterId = `run-${randomUUID()}`;
  readonly #processScanner = new ProcessScanner(this.#clusterId);
  readonly #cpuActivity = new CpuActivity(this.#processScanner);
  readonly #intercepted = new InterceptedRoutes();
  readonly #nodes: ReadonlyMap<NodeName, LocalNode>;
  readonly #headers: Readonly<Record<string, string>>;
  readonly #control: NodeControl;
  readonly #assertions: LocalAssertions;
  readonly #tracer: TracerChoice;
  readonly #traced: TracedNodes | undefined;
  readonly #damaged: DamagedNodes | undefined;
  readonly #excusedExits = new Set<string>();
  readonly #crashes: Crash[] = [];
  /** The originals of logs in which a bit was flipped. These nodes are expected to exit. */
  readonly #flipped = new Map<NodeName, Buffer>();
  /** The member list at the time a node rejoined the cluster. */
  readonly #members = new Map<NodeName, readonly NodeName[]>();
  readonly #addresses: LocalAddresses;
  /** The pid of each node's latest process, which leads its process group. */
  readonly #groupLeaders = new Map<NodeName, number>();
  readonly #upgraded = new Set<NodeName>();
  readonly #stopping = new AbortController();
  /** The run's databases on existing servers. */
  readonly #guarded = new Map<NodeName, GuardedDatabase>();
  readonly #outside: OutsideServers;
  readonly #sockets: SocketTracers;
  readonly #guard: NodeGuard;
  readonly #livePath: string;
  readonly dataDirectory: string;
  #onceNotes: readonly string[] = [];
  #mockNotes: readonly string[] = [];
  #statements: readonly RecordedStatement[] = [];
  #clients: LocalClients | undefined;
  #supervisor: SupervisorHandle | undefined;
  #hits: LocalHits | undefined;
  #cluster: Cluster | undefined;
  #starting: Promise<void> | undefined;
  #stopped: Promise<void> | undefined;

  /** Does not start any process. */
  constructor(
    plan: ClusterPlan,
    time: Time,
    { keepData = false, notify = () => undefined }: LocalOptions,
    tracer: TracerChoice = {},
  ) {
    this.#plan = plan;
    this.#time = time;
    this.#addresses = new LocalAddresses(plan, this.#intercepted, () => this.#requireSupervisor());
    this.#keepData = keepData;
    this.#notify = notify;
    this.#headers = { 'x-faultline-cluster': this.#clusterId };
    this.#livePath = livePath(liveDirectoryOf(plan.storeDirectory), this.#clusterId);
    this.dataDirectory = mkdtempSync(join(tmpdir(), 'faultline-'));
    markData(this.dataDirectory, this.#clusterId);
    this.#assertions = new LocalAssertions(plan, time, this.dataDirectory);
    mkdirSync(plan.runDirectory, { recursive: true });
    this.#tracer = tracer;
    if (tracer.program !== undefined)
      this.#traced = new TracedNodes({
        program: tracer.program,
        plan,
        time,
        dataDirectory: this.dataDirectory,
        network: {
          ports: this.#addresses.ports,
          supervisor: () => this.#requireSupervisor(),
          processesOf: (node) => this.#processesOf(node),
        },
        processOf: (node) => this.#processOf(node),
      });
    this.#nodes = new Map(
      [...plan.nodes, ...onceNodes(plan.system.topology)].map((name, index) => [name, this.#node(name, index)]),
    );
    if (plan.damagesFiles)
      this.#damaged = new DamagedNodes({
        plan,
        time,
        files: localFiles(plan, this.#nodes, this.dataDirectory, this.#traced?.disks),
        start: (node) => this.#startMember(node),
        state: (node) => this.#nodeOf(node).state,
        isReady: async (node) => (await this.status(node, readyCheckTimeoutMs)) !== undefined,
      });
    this.#outside = new OutsideServers({
      topology: plan.system.topology,
      isBrief: plan.crash !== undefined && plan.crash.targets.length > 0,
      processes: () => [...this.#nodes.keys()].flatMap((node) => this.#processesOf(node)),
      harnessPids: () => [process.pid, this.#supervisor?.pid],
      hasPort: (port) => this.#addresses.hasPort(port),
      onError: (node) => {
        // After the start, the caller reads the error and stops its requests.
        if (!this.#outside.isStarting) return;
        signal(this.#groupLeaders.get(node)!, 'SIGKILL');
        this.#stopping.abort('stopped');
      },
    });
    this.#sockets = new SocketTracers(plan, this.#addresses, this.#outside);
    this.#guard = new NodeGuard(plan, this.#outside, this.dataDirectory);
    this.#control = new NodeControl({
      system: plan.system,
      cluster: this.#clusterId,
      nodes: plan.nodes,
      time,
      wallMs: () => Date.now(),
      samples: 3,
      transport: () => this.transport(),
      addressOf: (node) => this.address(node),
      state: (node) => this.#nodeOf(node).state,
      restartWithoutData: (node) => this.#processOf(node).restartWithoutData(),
      wipe: (node) => this.#processOf(node).wipe(),
      hosts: {
        peers: () => this.#addresses.peersOf(plan.nodes[0]!),
        join: (node, members) => {
          this.#members.set(node, members);
          return this.#nodeOf(node).start();
        },
      },
    });
  }

  start(): Promise<void> {
    this.#starting ??= this.#startProcesses().finally(() => {
      this.#outside.isStarting = false;
      // It explains any other failure of the start.
      this.#assertContained();
    });
    return this.#starting;
  }

  /** Describes the first use of a database that is not the run's. */
  get #trespass(): string | undefined {
    return this.#outside.check() ?? [...this.#guarded.values()].find(({ error }) => error !== undefined)?.error;
  }

  #assertContained(): void {
    const trespass = this.#trespass;
    if (trespass !== undefined) throw new EnvironmentError(trespass);
  }

  async #startProcesses(): Promise<void> {
    const { system, nodes, seed, runDirectory } = this.#plan;
    await this.#guard.prepare();
    const services = await this.#reachServices();
    await this.#addresses.choosePorts();
    const portOf = (node: NodeName): number => services.get(node)?.port ?? this.#addresses.ports.get(node)!.clientPort;
    const dependencies = system.topology === undefined ? [] : routesOf(system.topology, false);
    const ofOnceRoles = onceNodes(system.topology).flatMap((from) =>
      dependenciesOf(system.topology!, from).map((to) => ({ from, to })),
    );
    const routes = [...dependencies, ...ofOnceRoles];
    const guardPorts = new Map<string, number | undefined>();
    for (const route of routes)
      guardPorts.set(
        linkName(route),
        await this.#guarded.get(route.to)?.listenFor(roleOf(system.topology, route.from)!.name),
      );
    const portOn = (route: Link): number => guardPorts.get(linkName(route)) ?? portOf(route.to);
    this.#supervisor = await SupervisorHandle.start(
      {
        cluster: this.#clusterId,
        seed,
        host,
        links: [
          ...allLinks([...nodes, ...services.keys()]),
          ...ofOnceRoles.flatMap(({ from, to }) => allLinks([from, to])),
        ],
        privateGates: routes.map((route) => ({ ...route, port: portOn(route) })),
        recorded: system.application === undefined ? [] : decodableRoutes(system.topology),
        probesEcho: (this.#traced?.network?.probe ?? system).probesEcho === true,
        gates: [...this.#addresses.ports].flatMap(([node, ports]) =>
          peerPortsOf(ports).map((port) => ({ node, port })),
        ),
        livePath: this.#livePath,
        dataDirectory: this.#keepData ? null : this.dataDirectory,
        harnessPid: process.pid,
      },
      join(runDirectory, 'keeper.log'),
    );
    for (const route of routes) {
      const login = this.#loginOn(route);
      if (login !== undefined) await this.#supervisor.setLogin(route, login);
    }
    await this.#intercepted.open(this.#plan, host, (route) => ({
      host,
      port: portOn(route),
      login: this.#loginOn(route),
    }));
    this.#clients = new LocalClients({
      plan: this.#plan,
      time: this.#time,
      headers: this.#headers,
      addressBook: this.#addressBook,
      addressOf: (node) => (this.#damaged?.isQuarantined(node) ? undefined : this.address(node)),
    });
    const supervisor = this.#supervisor;
    await Promise.all([
      this.#clients.start(),
      ...this.#clients.processes.map((client) => supervisor.register(client.name, client.pid)),
      ...[...services].map(([node, endpoint]) => supervisor.setTarget(node, endpoint)),
    ]);
    const portCheck = this.#portCheck();
    const startExplained = (node: NodeName): Promise<void> =>
      this.#nodeOf(node)
        .start()
        .catch((error: Error) => {
          error.message = portCheck.explainExit(node, error.message);
          throw error;
        });
    const { crashPoints } = this;
    const tolerate: CrashPoints['tolerate'] = (work, part) => crashPoints?.tolerate(work, part) ?? work;
    const starting = startInOrder({
      steps: this.#control.steps,
      plan: this.#plan,
      time: this.#time,
      start: (group) => Promise.all(group.map((node) => tolerate(startExplained(node), 'node'))),
      untilListening: (group) => portCheck.untilListening(group),
      runOnce: (role) =>
        runOnceRole(role, this.#processOf(role.nodes[0]!), {
          plan: this.#plan,
          time: this.#time,
          notify: this.#notify,
          signal: this.#stopping.signal,
        }).then(() => this.#assertContained()),
      state: (node) => (crashPoints?.isRestarting ? 'running' : this.#nodeOf(node).state),
      isReady: async (node) => (await this.status(node, readyCheckTimeoutMs)) !== undefined,
      describe: (name) => ({
        name,
        host,
        port: portOf(name),
        addresses: this.#addresses.furtherAddresses()[name],
        address: peerAddressOf(system, name, {
          peers: this.#addresses.peersOf(name),
          addresses: this.#addresses.furtherAddresses(),
        }),
      }),
      signal: this.#stopping.signal,
    });
    await tolerate(starting, 'cluster');
    if (ofOnceRoles.length > 0) this.#onceNotes = unusedServiceNotes(system.topology!, await this.usedLinks());
    this.#cluster = this.#buildCluster();
  }

  /** The client's role may run as another user than the harness. */
  #loginOn({ from, to }: Link): ProxyLogin | undefined {
    const { topology } = this.#plan.system;
    const login = roleOf(topology, to)?.proxyLogin;
    const user = login && userIdsOf(roleOf(topology, from)?.user);
    return user === undefined ? login : { ...login!, uids: [...login!.uids, user.uid] };
  }

  #portCheck(): PortCheck {
    const endpointOf = (node: NodeName): Endpoint => ({ host, port: this.#addresses.ports.get(node)!.clientPort });
    return new PortCheck({
      plan: this.#plan,
      time: this.#time,
      notify: this.#notify,
      signal: this.#stopping.signal,
      endpointOf,
      commandOf: (node) => this.#processOf(node).command,
      firstCrash: () => this.#crashes[0],
      responds: async (node) =>
        (await acceptsConnections(endpointOf(node))) || (await this.status(node, readyCheckTimeoutMs)) !== undefined,
      listenersOf: (node) => listenersOf(this.#processesOf(node).map(({ pid }) => pid)),
    });
  }

  /** The endpoints of the roles that faultline does not start, by node. */
  async #reachServices(): Promise<ReadonlyMap<NodeName, Endpoint>> {
    const services = new Map<NodeName, Endpoint>();
    for (const role of this.#plan.system.topology?.roles ?? []) {
      const { name, nodes, endpoint, createDatabase } = role;
      if (endpoint === undefined) continue;
      const found = await endpoint().catch((error: Error) => {
        throw new EnvironmentError(`the address of role '${name}': ${error.message}`, { cause: error });
      });
      if (!(await acceptsConnections(found, readyCheckTimeoutMs)))
        throw new EnvironmentError(`expected role '${name}' to accept connections at its address; start it first`);
      await this.#outside.declare(role, found);
      const guarded = await createDatabase?.(this.#notify);
      if (guarded !== undefined) this.#guarded.set(nodes[0]!, guarded);
      services.set(nodes[0]!, guarded === undefined ? found : { host, port: await guarded.listenFor(name) });
    }
    return services;
  }

  get cluster(): Cluster {
    if (this.#cluster === undefined) throw new Error('the cluster has not started');
    return this.#cluster;
  }

  get crashPoints(): CrashPoints | undefined {
    return this.#traced?.crashPoints;
  }

  address(node: NodeName): Address | undefined {
    const address = this.#nodeOf(node).clientAddress;
    const { tls } = this.#plan.system;
    return address && tls ? { ...address, tls } : address;
  }

  async beginLoad(signal?: AbortSignal): Promise<void> {
    await this.#damaged?.beginLoad(signal);
    await this.#traced?.disks?.beginLoad();
  }

  client(worker: number): Performer {
    return this.#clients!.client(worker);
  }

  transport(): Transport {
    return new HttpTransport(
      (node) => this.address(node),
      this.#headers,
      this.#plan.system.connections,
      this.#addressBook,
    );
  }

  readonly #addressBook = () => addressBookOf(this.#plan, (node) => this.#addresses.allOf(node));

  status(node: NodeName, timeoutMs: number): Promise<NodeStatus | undefined> {
    return this.#control.status(node, timeoutMs);
  }

  lostToDamage(): readonly NodeName[] {
    return this.#damaged?.lost ?? [];
  }

  crashes(): readonly Crash[] {
    return [...this.#crashes];
  }

  logOf(name: NodeName): NodeLog {
    const { runDirectory, system } = this.#plan;
    const node = this.#nodeOf(name);
    return node instanceof NodeProcess ? node.log : readLog(join(runDirectory, files.nodeLog(name)), system);
  }

  assertions(): AssertionReport {
    return this.#assertions.report;
  }

  notes(): readonly string[] {
    const ofGuards = [...this.#guarded.values()].flatMap(({ notes }) => [...notes]);
    return [
      ...this.#control.steps.notes,
      ...this.#mockNotes,
      ...(this.#hits?.notes ?? []),
      ...this.#outside.notes,
      ...this.#guard.notes,
      ...ofGuards,
      ...this.#onceNotes,
      ...(this.#damaged?.notes ?? []),
      ...this.#excusedExits,
      ...(this.#traced?.notes ?? []),
    ];
  }

  distortion(): string | undefined {
    return this.#traced?.distortion;
  }

  outsideServers(): readonly string[] {
    return this.#outside.descriptions;
  }

  statements(): readonly RecordedStatement[] {
    return this.#statements;
  }

  async usedLinks(): Promise<readonly Link[]> {
    return [...(await this.#requireSupervisor().control({ do: 'report' })).used, ...this.#intercepted.used];
  }

  mayBypassLinks(): Promise<boolean> {
    return havePeerSockets(this.#plan.nodes.map((node) => this.#processesOf(node).map(({ pid }) => pid)));
  }

  isBusy(name: NodeName): boolean | undefined {
    const pid = this.#groupLeaders.get(name);
    return pid === undefined ? undefined : this.#cpuActivity.isBusy({ name, pid });
  }

  infrastructureError(): string | undefined {
    const exitStatus = this.#stopped === undefined ? this.#supervisor?.exitStatus : undefined;
    return exitStatus === undefined
      ? (this.#trespass ?? this.#traced?.failure)
      : `the run's supervisor, which hosts all links between nodes, terminated with ${exitStatus}`;
  }

  optionalTracer(): TracedNodes | undefined {
    // A node that has reached a database outside the run must not be started again.
    return this.#plan.traced?.isOptional && this.#trespass === undefined ? this.#traced : undefined;
  }

  requiredTracer(): TracerSuspicion | undefined {
    // A failure of the tracer itself has its own message.
    const isSuspect = !this.#plan.traced?.isOptional && (this.#trespass ?? this.#traced?.failure) === undefined;
    return isSuspect ? this.#traced : undefined;
  }

  whySkipped(fault: string): SkipReason | undefined {
    return whyDamageSkipped(fault, this.#plan) ?? whySkipped(fault, this.#plan.system, this.#tracer);
  }

  stop(): Promise<void> {
    this.#stopped ??= this.#tearDown();
    return this.#stopped;
  }

  async #tearDown(): Promise<void> {
    this.#stopping.abort('stopped');
    this.#outside.close();
    // Dependents stop first, so that a database can shut down cleanly. A killed PostgreSQL leaks its shared memory.
    const { roles = [], onceRoles = [] } = this.#plan.system.topology ?? {};
    for (const { nodes } of [...roles, ...onceRoles].toReversed())
      await Promise.all(nodes.map((node) => this.#nodes.get(node)?.halt(true)));
    await Promise.all([...this.#nodes.values()].map((node) => node.halt()));
    // A start in progress settles soon, since the nodes are halted. Wait for it, so that what it created is stopped
    // too.
    await this.#starting?.catch(() => undefined);
    await this.#traced?.close();
    await this.#sockets.close();
    this.#hits?.close();
    this.#intercepted.close();
    this.#assertions.close();
    await Promise.all([this.#clients?.end(), this.#control.close()]);
    this.#statements = (await this.#supervisor?.statements(this.#time.nowNs())) ?? [];
    await this.#supervisor?.shutDown();
    await Promise.all(Array.from(this.#guarded.values(), (database) => database.drop()));
    // A supervisor that died early has not removed the registry entry.
    rmSync(this.#livePath, { force: true });
    this.#mockNotes = mockRoles(this.#plan.system.topology).flatMap(({ name, nodes }) =>
      mockNotes(name, readJournal(join(this.dataDirectory, nodes[0]!))),
    );
    for (const node of this.#plan.nodes) this.#plan.holdData?.(node, join(this.dataDirectory, node));
    if (!this.#keepData) removeData(this.dataDirectory, this.#clusterId);
    redactLogs(this.#plan);
  }

  async #startMember(node: NodeName): Promise<void> {
    if (!this.#control.isRemoved(node)) await this.#nodeOf(node).start();
  }

  #requireSupervisor(): SupervisorHandle {
    if (this.#supervisor === undefined) throw new Error("the run's supervisor has not started");
    return this.#supervisor;
  }

  #processOf(name: NodeName): NodeProcess {
    const node = this.#nodeOf(name);
    if (node instanceof NodeProcess) return node;
    throw new Error(`expected ${name} to be a process, but it runs in a container`);
  }

  #nodeOf(name: NodeName): LocalNode {
    const node = this.#nodes.get(name);
    if (node === undefined)
      throw new Error(`unknown node ${name}; expected one of ${[...this.#nodes.keys()].join(', ')}`);
    return node;
  }

  #node(name: NodeName, index: number): LocalNode {
    const { system, nodes, seed, bugs, runDirectory, basePort, upgraded } = this.#plan;
    const logPath = join(runDirectory, files.nodeLog(name));
    const dataDirectory = join(this.dataDirectory, name);
    const role = roleOf(system.topology, name);
    const configFiles = new ConfigFiles();
    let launcher: readonly string[] | undefined;
    const node: NodeProcessOptions = {
      name,
      host,
      logPath,
      redact: system.redact,
      listens: role?.listens,
      spawn: (command, path) => {
        const user = userIdsOf((role ?? system.processes)?.user);
        mkdirSync(dataDirectory, { recursive: true, mode: 0o700 });
        if (user !== undefined) {
          chmodSync(this.dataDirectory, 0o711);
          chownSync(dataDirectory, user.uid, user.gid);
        }
        configFiles.write(command, user);
        return startNode(command, path, system.processes?.folder, user, launcher);
      },
      afterExit: () => this.#traced?.end(name),
      ...(system.processes?.fixedPorts === undefined
        ? {}
        : {
            ports: () => this.#addresses.ports.get(name)!,
            descendants: (pid) => this.#processScanner.processesOf({ name, pid }),
          }),
      wipe: () => {
        this.#flipped.delete(name);
        configFiles.reset();
        removeTree(dataDirectory);
        mkdirSync(dataDirectory, { recursive: true, mode: 0o700 });
      },
      command: async (incarnation, generation) => {
        const { options, npmPackage, ...side } = this.#upgraded.has(name) ? upgraded! : this.#plan;
        const dependencies = dependencyAddresses(system.topology, name, (to) =>
          this.#addresses.privateAddress({ from: name, to }),
        );
        const command = await side.system.processes!.command({
          id: name,
          generation,
          members: this.#members.get(name) ?? nodes,
          // A role with `once` has no port.
          peers: { ...this.#addresses.peersOf(name), ...(!nodes.includes(name) && { [name]: `${host}:0` }) },
          host,
          clientPort: basePort === undefined ? 0 : basePort + index,
          peerPort: 0,
          ports: {},
          ...this.#addresses.ports.get(name),
          addresses: this.#addresses.furtherAddresses(),
          dependencies,
          dataDirectory,
          ...(npmPackage === undefined ? {} : { packageFolder: join(npmPackage.home, npmPackage.path) }),
          cluster: this.#clusterId,
          seed: nodeSeed(seed, index, incarnation),
          options,
          bugs,
          testHooks: system.disks !== undefined || system.clocks?.hooks !== undefined,
        });
        this.#outside.checkCommand(name, command, Object.values(dependencies).flat());
        const environment = { ...command.environment, ...(await this.#assertions.environmentFor(name, command)) };
        return { ...command, environment: { ...environment, ...environmentMarkerOf(this.#clusterId, name) } };
      },
      onStarting: async () => {
        const user = userIdsOf((role ?? system.processes)?.user);
        const screen = this.#guard.screenOf(name);
        launcher = await (this.#traced?.start(name, user, this.#sockets.interceptorsOf(name), screen) ??
          this.#sockets.start(name, user, screen));
        await this.#requireSupervisor().setStarting(name, true);
        // A node may connect to its own address as soon as it listens. MongoDB leaves its replica set if that fails.
        const port = this.#addresses.ports.get(name)?.peerPort;
        if (port !== undefined) await this.#requireSupervisor().setTarget(name, { host, port });
      },
      onStartingOnce: async () => {
        const screen = this.#guard.screenOf(name);
        if (screen !== undefined) launcher = await this.#sockets.start(name, userIdsOf(role?.user), screen);
      },
      onSpawn: async (pid) => {
        if (pid === undefined) return this.#requireSupervisor().setStarting(name, false);
        this.#groupLeaders.set(name, pid);
        if (this.#addresses.ports.size > 0) this.#outside.watch({ name, pid });
        await this.#requireSupervisor().register(name, pid);
      },
      onAddressChange: async (peerAddress) => {
        const ports = this.#addresses.ports.get(name);
        if (peerAddress !== undefined && ports !== undefined && this.#groupLeaders.has(name))
          await assertFaultsCanReach(
            this.#processScanner,
            { name, pid: this.#groupLeaders.get(name)! },
            allPortsOf(ports),
          );
        await this.#requireSupervisor().setTarget(name, peerAddress);
        if (peerAddress !== undefined) this.#control.steps.started(name);
      },
      onExit: (pid, how, expected, excused) => {
        this.#requireSupervisor()
          .unregister(pid)
          .catch(() => undefined); // irrelevant once the supervisor has exited
        const isExpected = expected || this.#flipped.has(name) || this.#control.isRemoved(name);
        if (isExpected || this.crashPoints?.allowsExits || this.#stopped !== undefined) return;
        // An exit after the guard's refusal is no bug of the system.
        if (system.isGuarded && this.#outside.hasError) return;
        if (excused) this.#excusedExits.add(excusedExitNote(name, how));
        else if (!this.#damaged?.excusesExit(name, how))
          this.#crashes.push({ node: name, atNs: this.#time.nowNs(), how, logTail: tailOf(this.logOf(name).text) });
      },
    };
    const { service } = role ?? {};
    if (service === undefined || imageOf(service) === undefined) return new NodeProcess(node);
    return new ServiceContainer(node, {
      service,
      cluster: this.#clusterId,
      notify: this.#notify,
      signal: this.#stopping.signal,
    });
  }

  #processesOf(name: NodeName): SessionLeader[] {
    const leader = this.#groupLeaders.get(name);
    if (leader === undefined) return [];
    return this.#processScanner.processesOf({ name, pid: leader }).map(({ pid }) => ({ name, pid }));
  }

  /** Reference systems are single processes that know only the addresses of the proxies. */
  #observeHits(): Pick<Cluster, 'hits'> {
    if (this.#addresses.ports.size === 0) return this.#traced === undefined ? {} : { hits: this.#traced.hits };
    const isProcess = (node: NodeName): boolean => this.#nodeOf(node) instanceof NodeProcess;
    const commandOf = (node: NodeName) => (isProcess(node) ? this.#processOf(node).command : undefined);
    this.#hits = new LocalHits({
      plan: this.#plan,
      host,
      supervisor: this.#requireSupervisor(),
      outside: this.#outside,
      network: this.#traced?.network,
      ports: this.#addresses.ports,
      isProcess,
      state: (node) => this.#nodeOf(node).state,
      processesOf: (node) => this.#processesOf(node),
    });
    const { links, stop, urgent } = this.#hits;
    return { hits: { links, stop, urgent, ...this.#traced?.hits, ...observeUpgrades(this.#plan.system, commandOf) } };
  }

  #diskDamage(): Pick<Cluster, 'diskDamage'> {
    const { log } = this.#plan.system;
    if (log === undefined) return {};
    const directoryOf = (node: NodeName): string => join(this.dataDirectory, node);
    const stateOf = (node: NodeName): ProcessState => this.#nodeOf(node).state;
    return { diskDamage: localDiskDamage({ log, directoryOf, stateOf }, this.#flipped) };
  }

  #upgrades(): Pick<Cluster, 'upgrades'> {
    if (this.#plan.upgraded === undefined) return {};
    const upgrades = upgradesOf({
      time: this.#time,
      readyWithinMs: this.#plan.system.processes?.readyWithinMs,
      upgraded: this.#upgraded,
      state: (node) => this.#nodeOf(node).state,
      status: (node, timeoutMs) => this.status(node, timeoutMs),
      restart: (node) => this.#nodeOf(node).restart(),
    });
    return { upgrades };
  }

  #buildCluster(): Cluster {
    const { system, nodes } = this.#plan;
    const network = this.#traced?.network;
    const { linkProbe } = network?.probe ?? system;
    const { clocks, disks, space, membership, dataLoss } = this.#control;
    const { fixedPorts, direct } = system.processes ?? {};
    const { topology } = system;
    const supervisor = this.#requireSupervisor();
    const { proxies } = this.#clients!;
    const proxiesPeers = network !== undefined || (!direct && (fixedPorts === undefined || canIdentifySocketOwners));
    const routes = routesBetween(system, nodes, proxiesPeers);
    const canCut = linkProbe !== undefined && (topology === undefined ? proxiesPeers : routes.length > 0);
    const links = !canCut
      ? {}
      : linkCapabilities({
          links: network ?? supervisor,
          linkProbe,
          state: (node) => (unmanagedNodes(topology).includes(node) ? 'running' : this.#nodeOf(node).state),
        });
    const processes: Processes = {
      kill: (node) => this.#nodeOf(node).kill(),
      start: (node) => this.#damaged?.start(node) ?? this.#startMember(node),
      pause: (node) => this.#nodeOf(node).pause(),
      resume: (node) => this.#nodeOf(node).resume(),
      state: async (node) => this.#nodeOf(node).state,
    };
    const filling = space && {
      fill: (node: NodeName): Promise<void> => {
        this.#processOf(node).exitExcuse.begin();
        return space.fill(node);
      },
      free: (node: NodeName): Promise<void> => space.free(node).then(() => this.#processOf(node).exitExcuse.end()),
    };
    return {
      nodes,
      ...this.#clients!.capabilities,
      leader: () => this.#control.leader(),
      addressOf: (node) => this.address(node),
      ...this.#control.roles,
      ...this.#control.administration,
      processes,
      ...links,
      ...linksOfTopology(system, routes),
      ...connectionCapability([...routes, ...proxies.routes], [supervisor.control, proxies.control]),
      // The hooks of a reference system take precedence.
      ...this.#traced?.capabilities,
      ...(clocks === undefined ? {} : { clocks }),
      ...(membership === undefined ? {} : { membership }),
      ...(disks === undefined ? {} : { disks }),
      ...(filling === undefined ? {} : { space: filling }),
      ...this.#observeHits(),
      ...this.#diskDamage(),
      ...this.#upgrades(),
      ...(dataLoss === undefined ? {} : { dataLoss }),
      ...(this.#damaged && { fileDamage: this.#damaged }),
    };
  }
}
