/**
 * The compose environment: the nodes are the containers of a copy of the user's Compose project, which is removed
 * afterwards. If the system asks for it, a running project is joined instead, and left running.
 */

import { randomUUID } from 'node:crypto';
import { mkdirSync } from 'node:fs';
import type Docker from 'dockerode';
import type { Cluster, NodeName } from '../../../nemesis/cluster.ts';
import type { NodeStatus } from '../../../system-under-test/contract/health.ts';
import type { NodeContainer } from '../../../system-under-test/contract/operator.ts';
import type { Database } from '../../../system-under-test/contract/role-state.ts';
import { type Endpoint, type Role, routesOf, serviceRoles } from '../../../system-under-test/contract/topology.ts';
import { addressBookOf } from '../../client/address-book.ts';
import { type Address, HttpTransport } from '../../client/http-transport.ts';
import type { Performer } from '../../client/performer.ts';
import type { Transport } from '../../client/transport.ts';
import type { ResolvedCompose } from '../../config/compose-project.ts';
import { composeLabels } from '../../config/compose-services.ts';
import type { ExitUnderFault } from '../../store/observations.ts';
import { defined } from '../../support/defined.ts';
import { EnvironmentError, UsageError } from '../../support/errors.ts';
import { pidsInContainer } from '../../support/process-scan.ts';
import { realTime } from '../../support/real-time.ts';
import { nsPerMs, sleep, type Time } from '../../support/time.ts';
import type {
  ClusterIncidents,
  ClusterPlan,
  Crash,
  Environment,
  Machine,
  Programs,
  RunningCluster,
  RunningSteps,
} from '../cluster/environment.ts';
import type { NodeLog } from '../cluster/node-log.ts';
import { startOrStop } from '../cluster/start-or-stop.ts';
import { startInOrder } from '../cluster/start-order.ts';
import { notInAll, type SkipReason, type TracerSuspicion } from '../cluster/tracing.ts';
import { NodeControl } from '../control/node-control.ts';
import { imageExists } from '../engine/base-image.ts';
import { buildImage, ensureImage, engine as reachEngine } from '../engine/image.ts';
import { runInContainer } from '../engine/run-in-container.ts';
import { connectionCapability } from '../network/proxy-control.ts';
import { SupervisedClients } from '../processes/supervised-clients.ts';
import { unwatchedNotes } from '../services/unwatched.ts';
import { ClientTunnels } from './client-tunnels.ts';
import { startOfContainer } from './container-start.ts';
import { connectToContainer } from './databases.ts';
import { Interception } from './interception.ts';
import { NetworkFaults } from './network-faults.ts';
import { outOfDate } from './out-of-date.ts';
import { Project } from './project.ts';
import { ProjectNodes } from './project-nodes.ts';
import { readyTimeoutMs } from './ready-timeout.ts';
import { TracedServices } from './traced-services.ts';
import { volumeArchives } from './volume-archives.ts';

const readyCheckTimeoutMs = 2000;
const startTimeoutMs = 3000;
/** The image of the reference systems, which no registry has. */
const nodeImage = 'faultline-node';

export function composeEnvironment(notify: (line: string) => void): Environment {
  const time = realTime();
  return {
    name: 'compose',
    time,
    isVirtualTime: false,
    async start(plan, signal) {
      if (plan.basePort !== undefined)
        throw new UsageError('--base-port does not apply to --environment compose: set the ports in the Compose file');
      const engine = await reachEngine();
      const compose = defined(plan.compose, 'the descriptor resolves the project of every plan');
      const { call, roles } = compose;
      const usesNodeImage = roles.some(({ services }) => services.some(({ image }) => image === nodeImage));
      if (call && usesNodeImage && !(await imageExists(engine, nodeImage))) await buildImage(engine, notify);
      return startOrStop(new ComposeCluster(plan, compose, time, engine, notify), signal);
    },
  };
}

async function rejectDataAccess(): Promise<never> {
  throw new Error('cannot delete the data of a Compose service');
}

class ComposeCluster implements RunningCluster {
  readonly #plan: ClusterPlan;
  readonly #compose: ResolvedCompose;
  readonly #time: Time;
  readonly #engine: Docker;
  readonly #notify: (line: string) => void;
  readonly #clusterId = `run-${randomUUID()}`;
  readonly #stopping = new AbortController();
  readonly #nodes: ProjectNodes;
  readonly #traced: TracedServices;
  readonly #tunnels: ClientTunnels;
  readonly #clients: SupervisedClients;
  readonly #control: NodeControl;
  #project: Project | undefined;
  #network: NetworkFaults | undefined;
  #interception: Interception | undefined;
  #tested: readonly { readonly name: string; readonly digest: string }[] = [];
  #notes: readonly string[] = [];
  #starting: Promise<void> | undefined;
  #stopped: Promise<void> | undefined;

  constructor(plan: ClusterPlan, compose: ResolvedCompose, time: Time, engine: Docker, notify: (line: string) => void) {
    this.#plan = plan;
    this.#compose = compose;
    this.#time = time;
    this.#engine = engine;
    this.#notify = notify;
    this.#traced = new TracedServices({ plan, compose, time, engine, notify, nodeOf: (node) => this.#nodes.get(node) });
    this.#tunnels = new ClientTunnels({ engine, cluster: this.#clusterId }, notify);
    this.#nodes = new ProjectNodes({
      tunnels: this.#tunnels,
      plan,
      compose,
      time,
      engine,
      notify,
      limitMs: readyTimeoutMs(plan.system),
      signal: this.#stopping.signal,
      restarted: async (node, ...rest) => {
        this.#control.steps.started(node);
        await Promise.all([this.#traced.onStart(node), this.#network?.reattach(node, ...rest)]);
      },
    });
    const addressOf = (node: NodeName) => this.#addressOf(node);
    this.#clients = new SupervisedClients(
      { plan, time, headers: {}, addressOf, addressBook: this.#addressBook },
      this.#clusterId,
    );
    this.#control = new NodeControl({
      system: plan.system,
      cluster: this.#clusterId,
      nodes: plan.nodes,
      time,
      wallMs: Date.now,
      samples: 3,
      transport: () => this.transport(),
      // The readiness check of a role that clients do not use needs no port, unless the system defines one.
      addressOf: (node) => addressOf(node) ?? (this.#nodes.get(node).route ? undefined : { host: '', port: 0 }),
      state: (node) => this.#nodes.get(node).state,
      restartWithoutData: rejectDataAccess,
      wipe: rejectDataAccess,
      containerOf: (node) => this.#forCommands(node),
    });
    this.#control.steps.describeNodes((node) => this.#nodes.describe(node));
  }

  #forCommands(node: NodeName): NodeContainer {
    const { inspection } = this.#nodes.get(node);
    const { User: user } = (this.#traced.originals.get(node) ?? inspection).Config;
    const container = this.#engine.getContainer(inspection.Id);
    return {
      variables: { host: '127.0.0.1', port: this.#nodes.portOf(node) ?? 0, tls: {} },
      run: (command, signal) => runInContainer(container, user, { ...command, directory: undefined }, signal),
    };
  }

  start(): Promise<void> {
    this.#starting ??= this.#startOrJoin().catch((error: unknown) => {
      // Compose reports only that a service has failed, so the tracer is always a suspect.
      if (this.#traced.originals.size > 0 && error instanceof EnvironmentError && !this.#stopping.signal.aborted)
        this.#traced.tracers.failure ??= error.message;
      throw error;
    });
    return this.#starting;
  }

  async #startOrJoin(): Promise<void> {
    const { call, nemesis, definition, whyNotJoined, olderData } = this.#compose;
    const { runDirectory, options, intercept } = this.#plan;
    const isTraced = await this.#traced.prepare();
    mkdirSync(runDirectory, { recursive: true });
    const { SystemTime: since } = (await this.#engine.info()) as { readonly SystemTime: string };
    const project = new Project(this.#engine, this.#clusterId, this.#compose);
    this.#project = project;
    if (call === undefined) {
      const note = Object.keys(options).length > 0 ? '; options do not change its containers' : '';
      this.#notify(`joining the running Compose project '${project.name}'${note}`);
    } else {
      if (whyNotJoined !== undefined)
        this.#notify(`not joining the running Compose project '${this.#compose.project}': ${whyNotJoined}`);
      this.#notify(`starting the Compose project '${this.#compose.project}' as '${project.name}'`);
      await project.up({
        definition: defined(definition, 'a project that the run starts has a definition'),
        plan: this.#plan,
        signal: this.#stopping.signal,
        notify: this.#notify,
        reconfigure: isTraced ? (config) => this.#traced.configure(project.name, config) : undefined,
      });
    }
    if (olderData !== undefined)
      this.#notify(`keys are sent as text with a prefix of this run, to avoid older data: ${olderData}`);
    await this.#identify(project);
    await this.#nodes.attach(project, since);
    await Promise.all(this.#plan.nodes.map((node) => this.#traced.onStart(node)));
    await this.#clients.start();
    if (call !== undefined) await this.#startInOrder(this.#plan.system, []);
    await this.#nodes.settle(project);
    this.#stopping.signal.throwIfAborted();
    if (intercept !== undefined) await this.#intercept(project, intercept);
    else if (nemesis !== 'none') await this.#attachNetwork();
  }

  /** Restarts the other nodes once, because many applications do not recover if their connections are reset. */
  async #intercept(project: Project, intercept: NonNullable<ClusterPlan['intercept']>): Promise<void> {
    const { system } = this.#plan;
    const databases = serviceRoles(system.topology).flatMap(({ nodes }) => nodes);
    const clients = this.#liveNodes.filter((node) => !databases.includes(node));
    const image = await ensureImage(this.#engine, this.#notify);
    this.#interception = new Interception({
      engine: this.#engine,
      cluster: this.#clusterId,
      image,
      nodes: this.#nodes,
      clients,
      intercept,
    });
    for (const node of databases) await this.#interception.attach(node);
    this.#notify(`restarting ${clients.join(', ')}, so that every connection to a database passes through the proxy`);
    await Promise.all(clients.map((node) => this.#nodes.get(node).kill()));
    const topology = defined(system.topology, 'the services of a project are roles');
    const roles = topology.roles.map(({ bootstrap: _, ...role }) => role);
    await this.#startInOrder({ ...system, topology: { ...topology, roles } }, clients);
    await this.#nodes.settle(project);
    this.#nodes.beginLoad();
  }

  /** Records the images of all services, and warns of joined containers that are older than their files. */
  async #identify(project: Project): Promise<void> {
    const label = [`${composeLabels.project}=${project.name}`, `${composeLabels.oneOff}=False`];
    const listed = await this.#engine.listContainers({ all: true, filters: { label } });
    const images = listed.map(({ Labels, ImageID }) => ({ name: Labels[composeLabels.service]!, digest: ImageID }));
    const distinct = new Map(images.map((image) => [`${image.name} ${image.digest}`, image]));
    this.#tested = [...distinct.keys()].sort().map((key) => distinct.get(key)!);
    if (this.#compose.call !== undefined) return;
    const containers = await Promise.all(listed.map(({ Id }) => this.#engine.getContainer(Id).inspect()));
    const findings = await outOfDate(this.#engine, this.#compose, containers, this.#plan.storeDirectory);
    this.#notes = findings.map(
      (finding) => `${finding}. The verdict is about the running container; stop the project to test the current files`,
    );
    for (const note of this.#notes) this.#notify(`warning: ${note}`);
  }

  connect(role: Role, endpoint: Endpoint): Promise<Database> {
    return connectToContainer(role, endpoint, this.#nodes.get(role.nodes[0]!).inspection.Config);
  }

  get steps(): RunningSteps {
    return this.#control.steps;
  }

  notes(): readonly string[] {
    return [
      ...this.#notes,
      ...this.#traced.notes,
      ...this.#control.steps.notes,
      ...unwatchedNotes(this.#plan.system.topology, 'in containers'),
    ];
  }

  programs(): Programs {
    const starts = this.#compose.nodes.map(({ name }) =>
      startOfContainer(name, this.#traced.originals.get(name) ?? this.#nodes.get(name).inspection),
    );
    return { tested: this.#tested, starts };
  }

  /** Without the services that have turned out to run only once. */
  get #liveNodes(): NodeName[] {
    return this.#plan.nodes.filter((node) => !this.#nodes.hasCompleted(node));
  }

  /** Also waits for the running nodes, and bootstraps the roles. */
  #startInOrder(system: ClusterPlan['system'], stopped: readonly NodeName[]): Promise<void> {
    const processes = { ...system.processes!, readyWithinMs: readyTimeoutMs(system) };
    return startInOrder({
      steps: this.#control.steps,
      plan: { ...this.#plan, system: { ...system, processes } },
      time: this.#time,
      start: (nodes) => Promise.all(nodes.map((node) => stopped.includes(node) && this.#nodes.get(node).start())),
      state: (node) => this.#nodes.stateAtStart(node),
      isReady: async (node) => (await this.status(node, readyCheckTimeoutMs)) !== undefined,
      describe: (node) => this.#nodes.describe(node),
      signal: this.#stopping.signal,
    });
  }

  async #attachNetwork(): Promise<void> {
    const { system, seed, faults: { proxiesNodes = false } = {} } = this.#plan;
    const nodes = this.#liveNodes;
    const startOf = (node: NodeName): string => this.#nodes.get(node).inspection.State.StartedAt;
    const containers = new Map(nodes.map((node) => [node, this.#nodes.get(node).inspection.Id]));
    const starts = nodes.map(startOf);
    const network = await NetworkFaults.attach({
      engine: this.#engine,
      cluster: this.#clusterId,
      seed,
      containers,
      notify: this.#notify,
      usesProxies: proxiesNodes,
      declared: routesOf(system.topology!, false),
      state: (node) => this.#nodes.get(node).state,
    });
    this.#network = network;
    for (const [at, node] of nodes.entries())
      if (startOf(node) !== starts[at]) await network.reattach(node, containers.get(node)!);
    if (network.obstacle !== undefined) this.#notify(`network faults cannot be tested: ${network.obstacle}`);
  }

  get cluster(): Cluster {
    const { proxies } = this.#clients;
    const { controls = [], capabilities, obstacle } = this.#network ?? {};
    const on = (action: 'kill' | 'pause' | 'resume') => async (node: NodeName) =>
      void (await this.#nodes.get(node)[action]());
    return {
      nodes: this.#liveNodes,
      ...this.#clients.capabilities,
      leader: () => this.#control.leader(),
      addressOf: (node) => this.#addressOf(node),
      ...this.#control.roles,
      ...this.#control.administration,
      processes: {
        kill: on('kill'),
        start: (node) => this.#startNode(node),
        pause: on('pause'),
        resume: on('resume'),
        state: (node) => this.#nodes.get(node).refresh(),
      },
      ...capabilities,
      ...this.#traced.tracers.capabilities,
      hits: { ...capabilities?.hits, ...this.#traced.tracers.hits },
      ...(obstacle === undefined ? {} : { networkObstacle: obstacle }),
      ...connectionCapability(
        () => [...(this.#network?.routes ?? []), ...proxies.routes],
        [...controls, proxies.control],
      ),
    };
  }

  /** Also waits a while for the node to respond, so that the next fault does not hit a cluster that is still short of it. */
  async #startNode(node: NodeName): Promise<void> {
    const container = this.#nodes.get(node);
    if ((await container.refresh()) !== 'gone' || this.#nodes.hasCompleted(node)) return;
    await container.start();
    const endNs = this.#time.nowNs() + startTimeoutMs * nsPerMs;
    const isStarting = (): boolean => container.state === 'running' && this.#time.nowNs() < endNs;
    while (isStarting() && (await this.status(node, readyCheckTimeoutMs)) === undefined) await sleep(this.#time, 50);
  }

  beginLoad(): Promise<void> {
    return this.#traced.tracers.beginLoad();
  }

  incidents(): ClusterIncidents {
    return { inaccuracy: this.#traced.tracers.inaccuracy };
  }

  tracer(): TracerSuspicion | undefined {
    const { suspicion } = this.#traced.tracers;
    if (!suspicion?.isOptional) return undefined;
    // The tracer's memory counts towards the limit of the service.
    return this.#nodes.lackedMemory ? { isOptional: true, obstacle: this.#nodes.error } : suspicion;
  }

  whySkipped(fault: string): SkipReason | undefined {
    // Only a run with faults starts the network helpers.
    if (this.#network === undefined && ['partition', 'link'].includes(fault)) return notInAll();
    return this.#traced.whySkipped(fault);
  }

  client(worker: number): Performer {
    this.#nodes.beginLoad();
    return this.#clients.client(worker);
  }

  transport(): Transport {
    return new HttpTransport((node) => this.#addressOf(node), {}, this.#plan.system.connections, this.#addressBook);
  }

  readonly #addressBook = () => addressBookOf(this.#plan, (node) => this.#nodes.addressesOf(node));

  status(node: NodeName, timeoutMs: number): Promise<NodeStatus | undefined> {
    return this.#nodes.hasCompleted(node) ? Promise.resolve({ id: node }) : this.#control.status(node, timeoutMs);
  }

  logOf(node: NodeName): NodeLog {
    return this.#nodes.logOf(node);
  }

  readonly machine: Machine = { pidsOf: (node) => pidsInContainer(this.#nodes.get(node).inspection.Id) };

  exitsUnderFaults(): readonly ExitUnderFault[] {
    return this.#nodes.exitsUnderFaults();
  }

  crashes(): readonly Crash[] {
    return this.#nodes.crashes();
  }

  infrastructureError(): string | undefined {
    if (this.#stopped !== undefined) return this.#nodes.error;
    const unwatched = this.#project?.isWatched
      ? undefined
      : 'the watchdog of the Compose project exited during the run';
    return (
      this.#nodes.error ??
      this.#traced.tracers.failure ??
      this.#tunnels.failure ??
      (this.#network ?? this.#interception)?.infrastructureError() ??
      unwatched
    );
  }

  stop(): Promise<void> {
    this.#stopped ??= this.#tearDown();
    return this.#stopped;
  }

  async #tearDown(): Promise<void> {
    this.#stopping.abort(new Error('interrupted while the nodes were starting'));
    const hasStarted = await this.#starting?.then(() => true).catch(() => false);
    await Promise.allSettled([this.#control.close(), this.#clients.end(), this.#nodes.close(), this.#tunnels.close()]);
    try {
      await (this.#network ?? this.#interception)?.close();
      // A joined project keeps running, and keeps its volumes.
      if (hasStarted && this.#compose.call !== undefined) await this.#copyVolumes();
    } finally {
      await this.#project?.release();
    }
  }

  async #copyVolumes(): Promise<void> {
    const inspections = new Map(this.#compose.nodes.map(({ name }) => [name, this.#nodes.get(name).inspection]));
    await this.#plan.heldData?.copy((signal) => volumeArchives(this.#engine, inspections, signal));
  }

  #addressOf(node: NodeName): Address | undefined {
    const { endpoint } = this.#nodes.get(node);
    const { tls } = this.#plan.system;
    return endpoint && tls ? { ...endpoint, tls } : endpoint;
  }
}
