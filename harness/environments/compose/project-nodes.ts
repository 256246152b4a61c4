/** The nodes of a Compose project. The engine's events report their exits and restarts. */

import { join } from 'node:path';
import { createInterface } from 'node:readline';
import type { Readable } from 'node:stream';
import { setTimeout as wait } from 'node:timers/promises';
import type Docker from 'dockerode';
import type { NodeName, ProcessState } from '../../../nemesis/cluster.ts';
import {
  type Endpoint,
  type Role,
  roleOf,
  type StartedNode,
  type Topology,
} from '../../../system-under-test/contract/topology.ts';
import type { ResolvedCompose } from '../../config/compose-project.ts';
import { composeLabels, tcpPorts } from '../../config/compose-services.ts';
import { files } from '../../store/names.ts';
import type { ExitFault, ExitUnderFault } from '../../store/observations.ts';
import { defined } from '../../support/defined.ts';
import { EnvironmentError, UsageError } from '../../support/errors.ts';
import type { Time } from '../../support/time.ts';
import type { ClusterPlan, Crash } from '../cluster/environment.ts';
import { describeExitLog, type NodeLog, readLog } from '../cluster/node-log.ts';
import { acceptsConnections } from '../processes/node-process.ts';
import { addressesOfContainer, routeTo } from './client-route.ts';
import type { ClientTunnels } from './client-tunnels.ts';
import { NodeContainer } from './node-container.ts';
import { containerOf, type Project } from './project.ts';
import { jobWaitMs, requiredUptimeMs } from './settling.ts';

interface ProjectNodesOptions {
  readonly plan: ClusterPlan;
  readonly compose: ResolvedCompose;
  readonly time: Time;
  readonly engine: Docker;
  readonly tunnels: ClientTunnels;
  /** The time allowed for a node to start. */
  readonly limitMs: number;
  readonly signal: AbortSignal;
  notify(line: string): void;
  restarted(node: NodeName, container: string): Promise<void>;
}

interface ContainerEvent {
  readonly Action: string;
  readonly Actor: { readonly ID: string; readonly Attributes: { readonly exitCode?: string } };
}

type PlannedNode = ResolvedCompose['nodes'][number];

const startPollMs = 100;

export class ProjectNodes {
  readonly #options: ProjectNodesOptions;
  readonly #containers = new Map<NodeName, NodeContainer>();
  readonly #ports = new Map<NodeName, number>();
  /** A step may name a node that is down. */
  readonly #lastEndpoints = new Map<NodeName, Endpoint | undefined>();
  readonly #completed = new Set<NodeName>();
  /** For nodes that have been restarted: the longest time that they were seen to run before an exit. */
  readonly #longestAttemptsMs = new Map<NodeName, number>();
  #crashes: (() => Crash)[] = [];
  readonly #underFaults: (() => ExitUnderFault)[] = [];
  #phase: 'starting' | 'settled' | 'load' = 'starting';
  /** The engine's clock minus this host's. */
  #clockOffsetMs = 0;
  #events: Readable | undefined;
  #isClosed = false;
  /** A failure of the engine, or an exit that is no evidence against the system. */
  error: string | undefined;
  lackedMemory = false;

  constructor(options: ProjectNodesOptions) {
    this.#options = options;
  }

  get(node: NodeName): NodeContainer {
    const container = this.#containers.get(node);
    if (container === undefined) throw new Error(`unknown node ${node}`);
    return container;
  }

  exitsUnderFaults(): ExitUnderFault[] {
    return this.#underFaults.map((exit) => exit());
  }

  crashes(): Crash[] {
    return this.#crashes.map((crash) => crash());
  }

  /** Inside its container. */
  portOf(node: NodeName): number | undefined {
    return this.#ports.get(node);
  }

  /** Whether the node has turned out to be a one-shot service. */
  hasCompleted(node: NodeName): boolean {
    return this.#completed.has(node);
  }

  /** Logs are copied from `since`, a time of the engine's clock. */
  async attach(project: Project, since: string): Promise<void> {
    const { compose, engine, restarted } = this.#options;
    const { SystemTime } = (await engine.info()) as { readonly SystemTime: string };
    this.#clockOffsetMs = Date.parse(SystemTime) - Date.now();
    const { nodes } = compose;
    for (const node of nodes) {
      const container = engine.getContainer(await containerOf(engine, project.name, node));
      const options = {
        container,
        file: project.file,
        logPath: this.#logOf(node.name),
        since,
        exited: this.#onExit.bind(this, node),
        restarted: () => restarted(node.name, container.id),
      };
      this.#containers.set(node.name, new NodeContainer(options, await container.inspect()));
    }
    await this.#watch();
    for (const node of nodes) await this.#chooseRoute(node);
  }

  /** Waits until the one-shot services have finished, and the nodes have stopped restarting. */
  async settle(project: Project): Promise<void> {
    const { compose, limitMs, notify } = this.#options;
    const { nodes, jobs } = compose;
    await Promise.all(jobs.map((service) => this.#untilFinished(project, service)));
    const endMs = Date.now() + limitMs;
    for (;;) {
      const settled = await Promise.all(nodes.map((node) => this.#isSettled(node)));
      const pending = nodes.filter((_, at) => !settled[at]);
      if (pending.length === 0) break;
      if (Date.now() > endMs) {
        const failing = pending.find(({ name }) => this.get(name).state === 'gone');
        if (failing !== undefined) throw await this.#startError(failing);
        break;
      }
      await this.#pause();
    }
    this.#phase = 'settled';
    for (const { name, service } of nodes)
      if (this.#completed.has(name))
        notify(`the service '${service}' exited with code 0: it runs only once, and gets no faults`);
  }

  /** An exit before the load is part of the startup if a restart policy handled it. */
  beginLoad(): void {
    if (this.#phase === 'load') return;
    this.#phase = 'load';
    const exited = this.crashes().map(({ node }) => node);
    this.#crashes = this.#crashes.filter((_, at) => !this.#hasPolicy(exited[at]!));
    const { compose, notify } = this.#options;
    for (const [node, { inspection }] of this.#containers)
      if (this.#hasPolicy(node) && (exited.includes(node) || (compose.call && inspection.RestartCount > 0)))
        notify(`${node} exited during startup, and its restart policy restarted it; see ${this.#logOf(node)}`);
  }

  async #untilFinished(project: Project, service: string): Promise<void> {
    const { engine, notify, limitMs } = this.#options;
    const label = [
      `${composeLabels.project}=${project.name}`,
      `${composeLabels.service}=${service}`,
      `${composeLabels.oneOff}=False`,
    ];
    for (const { Id } of await engine.listContainers({ all: true, filters: { label } })) {
      let { State } = await engine.getContainer(Id).inspect();
      while (State.Running && this.#msSince(State.StartedAt) < Math.min(jobWaitMs(service), limitMs)) {
        await this.#pause();
        ({ State } = await engine.getContainer(Id).inspect());
      }
      if (State.Running)
        notify(`the one-shot service '${service}' is still running: the load begins without waiting for it`);
      else if (State.ExitCode !== 0)
        notify(`warning: the one-shot service '${service}' failed with exit code ${State.ExitCode}`);
    }
  }

  async #isSettled(node: PlannedNode): Promise<boolean> {
    const { name, service } = node;
    if (!(await this.#isUp(node))) return this.#completed.has(name);
    const role = this.#roleOf(name);
    const { endpoint, inspection } = this.get(name);
    const uptimeMs = this.#msSince(inspection.State.StartedAt);
    const starting = {
      service,
      mayComplete: this.#mayComplete(name),
      hasRestartPolicy: this.#hasPolicy(name),
      servesClients: role.listens,
      isAwaited: endpoint !== undefined && this.#topology.roles.some(({ dependsOn }) => dependsOn.includes(role.name)),
      longestAttemptMs: inspection.RestartCount > 0 ? (this.#longestAttemptsMs.get(name) ?? 0) : undefined,
    };
    const isEnough = (acceptsConnections: boolean) => uptimeMs >= requiredUptimeMs({ ...starting, acceptsConnections });
    return isEnough(false) || (isEnough(true) && endpoint !== undefined && (await acceptsConnections(endpoint)));
  }

  /** False if the node is waiting for its restart policy, or has completed. @throws EnvironmentError if it has failed */
  async #isUp(node: PlannedNode): Promise<boolean> {
    const { name } = node;
    const container = this.get(name);
    await container.refresh();
    const { Running, Restarting, ExitCode, StartedAt, FinishedAt } = container.inspection.State;
    if (Running && !Restarting) return true;
    const ranMs = Date.parse(FinishedAt) - Date.parse(StartedAt);
    if (Restarting) this.#longestAttemptsMs.set(name, Math.max(this.#longestAttemptsMs.get(name) ?? 0, ranMs));
    else if (ExitCode === 0 && this.#mayComplete(name)) this.#complete(name);
    else throw await this.#startError(node);
    return false;
  }

  /** A service that fails until its dependencies are up is often left to its restart policy. */
  async #untilStarted(node: PlannedNode, endMs: number): Promise<void> {
    while (!(await this.#isUp(node)) && !this.#completed.has(node.name)) {
      if (Date.now() > endMs) throw await this.#startError(node);
      await this.#pause();
    }
  }

  logOf(node: NodeName): NodeLog {
    return readLog(this.#logOf(node), this.#options.plan.system);
  }

  async #startError({ name }: PlannedNode): Promise<EnvironmentError> {
    const container = this.get(name);
    await container.close();
    const { State, RestartCount } = container.inspection;
    const restarts = RestartCount > 0 ? ` after ${RestartCount} restarts` : '';
    return new EnvironmentError(
      `node ${name} did not start: it terminated with exit code ${State.ExitCode}${restarts}; ${describeExitLog(this.logOf(name))}`,
    );
  }

  async #pause(): Promise<void> {
    await wait(startPollMs);
    if (this.#options.signal.aborted) throw new EnvironmentError('interrupted while the nodes were starting');
  }

  #msSince(engineTime: string): number {
    return Date.now() + this.#clockOffsetMs - Date.parse(engineTime);
  }

  async #chooseRoute(node: PlannedNode, endMs = Date.now() + this.#options.limitMs): Promise<void> {
    await this.#untilStarted(node, endMs);
    if (this.#completed.has(node.name)) return;
    const { compose, engine, tunnels } = this.#options;
    const { listens, isReady, status, bootstrap } = this.#roleOf(node.name);
    const isUsed = listens || isReady || status || (bootstrap && compose.call);
    const container = this.get(node.name);
    const exposed = tcpPorts(Object.keys(container.inspection.Config.ExposedPorts ?? {}));
    const port = node.port ?? (exposed.length === 1 ? exposed[0] : undefined);
    if (port !== undefined) {
      this.#ports.set(node.name, port);
      if (listens && exposed.length > 0 && !exposed.includes(port))
        this.#options.notify(
          `warning: clients use port ${port} of the service '${node.service}', which exposes only ${exposed.join(', ')}; compose.port can name a port for each service, as in { ${node.service}: ${exposed[0]} }`,
        );
      const { inspection } = container;
      container.route = await routeTo(engine, inspection, port);
      if (isUsed) container.route ??= await tunnels.routeTo(() => container.inspection, port);
      // A container that exits during the probe loses its address.
      const hasExited = (await container.refresh()) === 'gone';
      if (hasExited || container.inspection.State.StartedAt !== inspection.State.StartedAt)
        return this.#chooseRoute(node, endMs);
    }
    if (container.route !== undefined || !isUsed) return;
    throw new UsageError(
      port === undefined
        ? `expected the service '${node.service}' to publish or expose one TCP port for its 'ready' or 'bootstrap', found ${exposed.join(', ') || 'none'}`
        : `cannot reach ${node.name}: its container has no address; connect the service '${node.service}' to a network`,
    );
  }

  /** See `AddressBook`. */
  addressesOf(node: NodeName): readonly string[] {
    const port = this.#ports.get(node);
    return port === undefined ? [] : addressesOfContainer(this.get(node).lastRunning, port);
  }

  async #watch(): Promise<void> {
    const byId = new Map([...this.#containers].map(([node, { inspection }]) => [inspection.Id, node]));
    const filters = { container: [...byId.keys()], event: ['die', 'start', 'pause', 'unpause', 'destroy', 'oom'] };
    this.#events = (await this.#options.engine.getEvents({ filters })) as Readable;
    const fail = (message: string): void => {
      if (!this.#isClosed) this.error ??= message;
    };
    const lost = (): void => fail('the connection to the Docker engine was lost during the run');
    const lines = createInterface({ input: this.#events }).on('error', lost).on('close', lost);
    lines.on('line', (line) => {
      if (!line.endsWith('}')) return;
      const { Action, Actor } = JSON.parse(line) as ContainerEvent;
      const node = byId.get(Actor.ID);
      if (node === undefined) return;
      const removed = `the container of ${node} was removed during the run`;
      if (Action === 'destroy') return fail(removed);
      this.lackedMemory ||= Action === 'oom';
      if (Action === 'oom') return fail(`the container of ${node} ran out of memory: raise the limit of its service`);
      const { onProcess } = this.#options.plan;
      if (Action === 'start') onProcess?.(node, 'start');
      if (Action === 'die') onProcess?.(node, 'exit', `exit code ${Actor.Attributes.exitCode}`);
      if (Action === 'die') this.get(node).onExit(Number(Actor.Attributes.exitCode));
      this.get(node)
        .refresh()
        .catch((error: Error & { statusCode?: number }) =>
          fail(error.statusCode === 404 ? removed : `lost track of the container of ${node}: ${error.message}`),
        );
    });
  }

  #onExit({ name, service }: PlannedNode, exitCode: number, tail: () => string, faults: readonly ExitFault[]): void {
    const { time, notify } = this.#options;
    const atNs = time.nowNs();
    const exit = (): Crash => ({ node: name, atNs, how: `exit code ${exitCode}`, logTail: tail() });
    if (faults.length > 0) return void this.#underFaults.push(() => ({ ...exit(), faults }));
    if (exitCode !== 0 || !this.#mayComplete(name)) return void this.#crashes.push(exit);
    if (this.#completed.has(name)) return;
    this.#complete(name);
    if (this.#phase === 'starting') return;
    // It may have changed the data under the clients, or been started twice by a fault.
    const advice = `the service '${service}' exited with code 0 after the startup: if it runs only once, make another service depend on it with 'condition: service_completed_successfully', or list the other services in compose.services`;
    this.error ??= advice;
    notify(advice);
  }

  /** Its earlier failures were retries of its restart policy. */
  #complete(name: NodeName): void {
    this.#completed.add(name);
    if (this.#phase === 'starting') this.#crashes = this.#crashes.filter((crash) => crash().node !== name);
  }

  #policyOf(name: NodeName): string {
    return this.get(name).inspection.HostConfig.RestartPolicy?.Name || 'no';
  }

  #hasPolicy(name: NodeName): boolean {
    return this.#policyOf(name) !== 'no';
  }

  /** A Compose file need not declare that a service runs only once. */
  #mayComplete(name: NodeName): boolean {
    const { services } = defined(this.#options.plan.system.compose, 'a system in a project has the field compose');
    return !(services || this.#roleOf(name).listens || /always|unless-stopped/.test(this.#policyOf(name)));
  }

  get #topology(): Topology {
    return defined(this.#options.plan.system.topology, 'the services of a project are roles');
  }

  #roleOf(name: NodeName): Role {
    return defined(roleOf(this.#topology, name), 'every node of a project has a role');
  }

  /** A node that its policy is restarting may still become ready. */
  stateAtStart(node: NodeName): ProcessState {
    return this.get(node).inspection.State.Running || this.#completed.has(node) ? 'running' : 'gone';
  }

  /** Peers get the container's name, which Docker's DNS resolves, because its address may change. */
  describe(name: NodeName): StartedNode {
    const { endpoint = this.#lastEndpoints.get(name), inspection } = this.get(name);
    this.#lastEndpoints.set(name, endpoint);
    const { nodes } = this.#options.compose;
    const planned = nodes.find((node) => node.name === name);
    const { service } = defined(planned, 'every attached node is in the plan');
    const isOnly = nodes.filter((node) => node.service === service).length === 1;
    return { name, ...endpoint!, address: `${isOnly ? service : inspection.Name.slice(1)}:${this.#ports.get(name)}` };
  }

  async close(): Promise<void> {
    this.#isClosed = true;
    await Promise.all([...this.#containers.values()].map((container) => container.close()));
    this.#events?.destroy();
  }

  #logOf(node: NodeName): string {
    return join(this.#options.plan.runDirectory, files.nodeLog(node));
  }
}
