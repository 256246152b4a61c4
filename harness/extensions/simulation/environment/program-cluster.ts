/** A cluster of unchanged programs on virtual time. As in the local environment, each has its ports on 127.0.0.1. */

import { join } from 'node:path';
import { type Cluster, clientsEnd, type HitObserver, type NodeName } from '../../../../nemesis/cluster.ts';
import type { NodeStatus } from '../../../../system-under-test/contract/health.ts';
import { clientNodes, roleOf } from '../../../../system-under-test/contract/topology.ts';
import { addressBookOf, combinations } from '../../../client/address-book.ts';
import { type Address, HttpTransport } from '../../../client/http-transport.ts';
import { DirectPerformer, type Performer } from '../../../client/performer.ts';
import { TimeLimit } from '../../../client/time-limit.ts';
import type { Transport } from '../../../client/transport.ts';
import type { RecordedStatement } from '../../../diagnosis/statements.ts';
import type {
  ClusterIncidents,
  ClusterPlan,
  Crash,
  Programs,
  RunningCluster,
  RunningSteps,
  Traffic,
} from '../../../environments/cluster/environment.ts';
import { LogScanner } from '../../../environments/cluster/log-errors.ts';
import type { FollowLog } from '../../../environments/cluster/log-watch.ts';
import { noFailedWrite, unlessUsed, untilCountRises } from '../../../environments/cluster/misses.ts';
import type { NodeLog } from '../../../environments/cluster/node-log.ts';
import { allPortsOf } from '../../../environments/cluster/ports.ts';
import { startInOrder } from '../../../environments/cluster/start-order.ts';
import { linksOfTopology, peerAddressOf, routesBetween } from '../../../environments/cluster/topology-links.ts';
import { NodeControl } from '../../../environments/control/node-control.ts';
import { linkCapabilities } from '../../../environments/network/in-memory/link-capabilities.ts';
import { needsRestart } from '../../../environments/processes/disk-fault-timer.ts';
import { runOnceRole } from '../../../environments/processes/once-role.ts';
import type { StatementLog } from '../../../environments/services/wire-protocols.ts';
import { files } from '../../../store/names.ts';
import type { ExitFault, ExitUnderFault, LogSearch } from '../../../store/observations.ts';
import { defined } from '../../../support/defined.ts';
import { EnvironmentError } from '../../../support/errors.ts';
import { sleep } from '../../../support/time.ts';
import { epochMs, type Simulation } from '../simulator/core/simulation.ts';
import type { ServerCommand } from '../simulator/lockstep/server-command.ts';
import { LockstepServer } from '../simulator/programs/lockstep-server.ts';
import type { PreparedServers } from '../simulator/programs/prepared-servers.ts';
import { host, type ProgramLaunches } from '../simulator/programs/program-launch.ts';
import { ProgramLog } from '../simulator/programs/program-log.ts';
import type { ProgramMachine } from '../simulator/programs/program-machine.ts';
import { ProgramNode, programClocks } from '../simulator/programs/program-node.ts';
import { SimulatedMock } from '../simulator/programs/simulated-mock.ts';
import type { Volume } from '../simulator/runtime/fs/volume.ts';
import type { TcpNetwork } from '../simulator/runtime/net/tcp-network.ts';
import type { Runtime } from '../simulator/runtime/runtime.ts';
import { PolledStatuses } from './polled-statuses.ts';

const readyCheckTimeoutMs = 1000;

export class ProgramCluster implements RunningCluster {
  readonly cluster: Cluster;
  readonly #plan: ClusterPlan;
  readonly #simulation: Simulation;
  readonly #launches: ProgramLaunches;
  readonly #runtime: Runtime;
  readonly #network: TcpNetwork;
  readonly #nodes = new Map<NodeName, ProgramNode>();
  readonly #control: NodeControl;
  readonly #statuses: PolledStatuses;
  readonly #crashes: Crash[] = [];
  readonly #exitsUnderFaults: ExitUnderFault[] = [];
  readonly #logScanners: LogScanner[] = [];
  readonly #mocks: SimulatedMock[] = [];
  readonly #servers: PreparedServers;
  readonly #statements: StatementLog | undefined;
  #isStopped = false;

  constructor(plan: ClusterPlan, machine: ProgramMachine, launches: ProgramLaunches, servers: PreparedServers) {
    const { system, nodes, runDirectory } = plan;
    const { runtime, network } = machine;
    const { simulation } = runtime.clients;
    this.#plan = plan;
    this.#servers = servers;
    this.#statements = servers.protocols?.createRecorder(() => simulation.nowNs());
    this.#simulation = simulation;
    this.#launches = launches;
    this.#runtime = runtime;
    this.#network = network;
    for (const [name, { launch, command, files: configFiles }] of launches) {
      const volume = machine.createVolume(name, launch.dataDirectory);
      for (const [path, text] of Object.entries(configFiles)) volume.provideFile(path, text);
      const log = new ProgramLog(simulation, runDirectory === '' ? undefined : join(runDirectory, files.nodeLog(name)));
      const scanner = new LogScanner(name, system);
      log.onText = (text) => scanner.write(text, simulation.nowNs());
      this.#logScanners.push(scanner);
      const role = roleOf(system.topology, name);
      const mock = role?.recordedCalls && new SimulatedMock(role.name, command.environment);
      if (mock !== undefined) this.#mocks.push(mock);
      for (const outside of role?.hosts ?? []) network.ports.route(outside, launch.clientPort);
      const listens = role?.listens ?? true;
      const onCrash = this.#recordExit.bind(this);
      const context = { simulation, runtime, network, volume, log, directory: command.directory, listens, onCrash };
      const program = 'words' in command ? this.#serverOf(name, command, volume) : (mock ?? command);
      this.#nodes.set(name, new ProgramNode(name, { ...context, command: program, onProcess: plan.onProcess }));
      const migrationLog = servers.migrated.get(name);
      if (migrationLog === undefined) continue;
      log.write(migrationLog);
      log.flush();
    }
    this.#control = new NodeControl({
      system,
      nodes,
      time: simulation,
      samples: 1,
      cluster: launches.get(nodes[0]!)!.launch.cluster,
      wallMs: () => epochMs + simulation.nowMs(),
      transport: () => this.transport(),
      addressOf: this.#addressOf,
      runCommand: () => Promise.reject(new Error('a simulation cannot run a command; send a request instead')),
      state: (node) => this.node(node).state,
      restartWithoutData: keepsItsData,
      wipe: keepsItsData,
    });
    this.#statuses = new PolledStatuses(simulation, () => this.#control.statuses());
    this.cluster = this.#capabilities();
  }

  async start(signal: AbortSignal): Promise<void> {
    const asEnvironmentError = (error: Error): never => {
      throw new EnvironmentError(error.message, { cause: error });
    };
    await startInOrder({
      steps: this.#control.steps,
      plan: this.#plan,
      time: this.#simulation,
      start: (group) => Promise.all(group.map((node) => this.node(node).start().catch(asEnvironmentError))),
      runOnce: async (role) => {
        const node = this.node(defined(role.nodes[0], "a role with 'once' has one node"));
        if (this.#servers.migrated.has(node.name)) return;
        const output = { notify: () => undefined, logTail: () => node.logTail };
        return runOnceRole(role, node, { plan: this.#plan, time: this.#simulation, signal, ...output });
      },
      state: (node) => this.node(node).state,
      isReady: async (node) => (await this.status(node, readyCheckTimeoutMs)) !== undefined,
      describe: (name) => {
        const launch = this.#launchOf(name);
        return {
          name,
          host,
          port: launch.clientPort,
          addresses: launch.addresses[name],
          address: peerAddressOf(this.#plan.system, name, launch),
        };
      },
      logTail: (node) => this.node(node).logTail,
      signal,
    });
  }

  client(): Performer {
    const { system, nodes } = this.#plan;
    const time = this.#simulation;
    return new DirectPerformer({
      system,
      time,
      transport: this.transport(),
      limit: new TimeLimit(time),
      nodes: clientNodes(system.topology, nodes),
      pause: (ms) => sleep(time, ms),
    });
  }

  transport(): Transport {
    return new HttpTransport(this.#addressOf, {}, this.#plan.system.connections, this.#addressBook);
  }

  readonly #addressBook = () =>
    addressBookOf(this.#plan, (node) => combinations([host], allPortsOf(this.#launchOf(node))));

  async beginLoad(): Promise<void> {
    for (const node of this.#nodes.values()) node.beginLoad();
  }

  async status(node: NodeName, timeoutMs: number): Promise<NodeStatus | undefined> {
    const status = await this.#control.status(node, timeoutMs);
    if (status !== undefined) this.node(node).hasServed = true;
    if (status?.role !== undefined) this.#statuses.start();
    return status;
  }

  logOf(node: NodeName): NodeLog {
    const text = this.node(node).logTail;
    return { text: this.#plan.system.redact?.(text) ?? text };
  }

  readonly followLog: FollowLog = (node, onText, signal) => this.node(node).followLog(onText, signal);

  exitsUnderFaults(): readonly ExitUnderFault[] {
    return [...this.#exitsUnderFaults];
  }

  crashes(): readonly Crash[] {
    return [...this.#crashes];
  }

  logSearch(): LogSearch {
    return LogScanner.finish(this.#logScanners);
  }

  readonly traffic: Traffic = { usedLinks: async () => this.#network.usedLinks };

  programs(): Programs {
    return {
      tested: Array.from(this.#servers.homes, ([node, { digest }]) => ({ name: `the server of ${node}`, digest })),
    };
  }

  statements(): readonly RecordedStatement[] {
    return this.#statements?.statements ?? [];
  }

  incidents(): ClusterIncidents {
    return { 'unrecorded-call': this.#mocks.map((mock) => mock.unrecordedCall()).find(Boolean) };
  }

  get steps(): RunningSteps {
    return this.#control.steps;
  }

  notes(): readonly string[] {
    return [...this.#runtime.notes, ...this.#control.steps.notes, ...this.#mocks.flatMap((mock) => mock.notes())];
  }

  infrastructureError(): undefined {
    return undefined;
  }

  async stop(): Promise<void> {
    this.#isStopped = true;
    await this.#control.close();
    // Clients that never reached a running node may have needed something that was refused.
    const { softRefusal } = this.#runtime.clients;
    const servers = clientNodes(this.#plan.system.topology, this.#plan.nodes).map((name) => this.node(name));
    if (softRefusal !== undefined && servers.every(({ state, hasServed }) => state === 'running' && !hasServed))
      this.#runtime.abort(softRefusal);
    for (const node of this.#nodes.values()) node.kill();
  }

  #recordExit(exit: Crash, faults: readonly ExitFault[]): void {
    if (faults.length === 0) this.#crashes.push(exit);
    else this.#exitsUnderFaults.push({ ...exit, faults });
    if (!needsRestart(faults)) return;
    this.#simulation.after(0, () => {
      // A start that fails is reported by its own exit.
      if (!this.#isStopped) this.cluster.processes?.start(exit.node).catch(() => undefined);
    });
  }

  #launchOf(node: NodeName) {
    return defined(this.#launches.get(node), 'each node has a launch').launch;
  }

  /** undici's connect timeout is off, because its timer is shared with real runs. Each request has a timeout. */
  readonly #addressOf = (node: NodeName): Address => {
    const { tls } = this.#plan.system;
    return { host, port: this.#launchOf(node).clientPort, connectTimeoutMs: 0, ...(tls && { tls }) };
  };

  /** Only a stored run has a report that could show statements. */
  #serverOf(to: NodeName, command: ServerCommand, volume: Volume): LockstepServer {
    const { nodes, runDirectory } = this.#plan;
    const tap = (from: string) =>
      runDirectory !== '' && nodes.includes(from) ? this.#statements?.tap({ from, to }, command.protocol) : undefined;
    return new LockstepServer({ home: this.#servers.homes.get(to)!, command, volume, tap });
  }

  #capabilities(): Cluster {
    const { system, nodes } = this.#plan;
    const { roles = {} } = system.health;
    const simulation = this.#simulation;
    const act = <T>(node: NodeName, action: (node: ProgramNode) => T | Promise<T>): Promise<T> =>
      simulation.atOnce(() => action(this.node(node)));
    const state = (node: NodeName) => this.node(node).state;
    const nodesIn = async (role: string): Promise<readonly NodeName[]> =>
      system.topology?.roles.find(({ name }) => name === role)?.nodes ??
      roles[role]?.(await this.#statuses.next()) ??
      [];
    const routes = routesBetween(system, nodes, true);
    const fromClients = clientNodes(system.topology, nodes).map((to) => ({ from: clientsEnd, to }));
    return {
      nodes,
      clients: [],
      leader: async () => (await nodesIn('leader'))[0],
      ...this.#control.roles,
      roles: { names: Object.keys(roles), nodesIn },
      addressOf: this.#addressOf,
      ...linksOfTopology(system, routes),
      ...linkCapabilities({ simulation, network: this.#network.links, state, carriesMessages: false }),
      connections: this.#network.connections([...routes, ...fromClients]),
      processes: {
        kill: (node) => act(node, (it) => it.kill()),
        start: (node) =>
          act(node, (it) => {
            const wasDown = it.state === 'gone';
            const starting = it.start();
            if (wasDown) this.#control.steps.started(node);
            return starting;
          }),
        pause: (node) => act(node, (it) => it.process?.pause()),
        resume: (node) => act(node, (it) => it.process?.resume()),
        state: async (node) => state(node),
      },
      hits: this.#observeHits(),
      power: { cut: (node) => act(node, (it) => it.cutPower()) },
      clocks: programClocks(simulation, (node) => this.node(node)),
      disks: {
        slowSync: (node, delayMs) => act(node, (it) => it.slowSync(delayMs)),
        syncMs: async (node) => this.node(node).syncMs,
      },
      space: {
        fill: (node) => act(node, (it) => it.setDiskFull(true)),
        free: (node) => act(node, (it) => it.setDiskFull(false)),
        leftBytes: async (node) => this.node(node).leftBytes,
      },
    };
  }

  /** Every socket and file is simulated, so a program can leave a link or disk unused, but cannot bypass it. */
  #observeHits(): HitObserver {
    return {
      links: async (links) => async () => unlessUsed(links, this.#network.usedLinks),
      // A database server writes outside its volume, which sees only its syncs.
      diskUse: async (node) =>
        this.node(node).diskUse ?? (roleOf(this.#plan.system.topology, node)?.service ? 'writes' : undefined),
      fullDisk: (nodes) =>
        untilCountRises(nodes, (node) => this.node(node).diskHits.failedWrites, noFailedWrite(nodes)),
      slowDisk: (nodes) =>
        untilCountRises(nodes, (node) => this.node(node).diskHits.slowSyncs, {
          kind: 'inapplicable',
          what: `${nodes.join(', ')} synced no file while the disk was slow`,
          remedy: 'target a node that syncs its data',
        }),
    };
  }

  node(name: NodeName): ProgramNode {
    const node = this.#nodes.get(name);
    if (node === undefined) throw new EnvironmentError(`unknown node ${name}`);
    return node;
  }
}

const keepsItsData = (): Promise<void> => Promise.reject(new Error('simulated programs cannot lose their data'));
