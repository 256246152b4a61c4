/** The nodes of a Compose project. The engine's events report their exits and restarts. */
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import type { Readable } from 'node:stream';
import type Docker from 'dockerode';
import type { NodeName, ProcessState } from '../../../nemesis/cluster.ts';
import { roleOf, type StartedNode } from '../../../system-under-test/contract/topology.ts';
import type { ResolvedCompose } from '../../config/compose-project.ts';
import { tcpPorts } from '../../config/compose-services.ts';
import { files } from '../../store/names.ts';
import { EnvironmentError, UsageError } from '../../support/errors.ts';
import { oneLine } from '../../support/terminal.ts';
import type { Time } from '../../support/time.ts';
import type { ClusterPlan, Crash } from '../environment.ts';
import { exitMessage, logTail } from '../node-log.ts';
import { routeTo } from './client-route.ts';
import { NodeContainer } from './node-container.ts';
import { containerOf, type Project } from './project.ts';

interface ProjectNodesOptions {
  readonly plan: ClusterPlan;
  readonly time: Time;
  readonly engine: Docker;
  restarted(node: NodeName, container: string): Promise<void>;
}

interface ContainerEvent {
  readonly Action: string;
  readonly Actor: { readonly ID: string; readonly Attributes: { readonly exitCode?: string } };
}

type PlannedNode = ResolvedCompose['nodes'][number];

/** A service that fails until its dependencies are up is often left to its restart policy. */
const startAttempts = 100;
const startPollMs = 100;

export class ProjectNodes {
  readonly #options: ProjectNodesOptions;
  readonly #containers = new Map<NodeName, NodeContainer>();
  readonly #ports = new Map<NodeName, number>();
  readonly #crashes: (() => Crash)[] = [];
  #events: Readable | undefined;
  #isClosed = false;
  /** A failure of the engine, or an exit that is no evidence against the system. */
  error: string | undefined;

  constructor(options: ProjectNodesOptions) {
    this.#options = options;
  }

  get(node: NodeName): NodeContainer {
    const container = this.#containers.get(node);
    if (container === undefined) throw new Error(`unknown node ${node}`);
    return container;
  }

  crashes(): Crash[] {
    return this.#crashes.map((crash) => crash());
  }

  /** Logs are copied from `since`, a time of the engine's clock. */
  async attach(project: Project, since: string): Promise<void> {
    const { plan, engine, restarted } = this.#options;
    const { nodes } = plan.compose!;
    for (const node of nodes) {
      const container = engine.getContainer(await containerOf(engine, project.name, node));
      const options = {
        ...{ container, file: project.file, logPath: this.#logOf(node.name), since },
        exited: (exitCode: number, tail: () => string) => this.#onExit(node, exitCode, tail),
        restarted: () => restarted(node.name, container.id),
      };
      this.#containers.set(node.name, new NodeContainer(options, await container.inspect()));
    }
    for (const node of nodes) await this.#chooseRoute(node);
    await this.#watch();
    for (const node of nodes) await this.#untilStarted(node);
  }

  async #untilStarted(node: PlannedNode): Promise<void> {
    const container = this.get(node.name);
    for (let attempt = 1; (await container.refresh()) === 'gone'; attempt++) {
      const { Restarting, ExitCode } = container.inspection.State;
      if (Restarting && attempt < startAttempts) {
        await new Promise((resolve) => setTimeout(resolve, startPollMs));
        continue;
      }
      await container.close();
      const log = this.#logOf(node.name);
      throw new EnvironmentError(
        this.#completion(node, ExitCode) ??
          `node ${node.name} did not start: it terminated with exit code ${ExitCode}; its log ${log} ends with: ${oneLine(exitMessage(logTail(log)))}`,
      );
    }
  }

  async #chooseRoute(node: PlannedNode): Promise<void> {
    await this.#untilStarted(node);
    const { system, compose } = this.#options.plan;
    const { listens, isReady, bootstrap } = roleOf(system.topology, node.name)!;
    const container = this.get(node.name);
    const exposed = tcpPorts(Object.keys(container.inspection.Config.ExposedPorts ?? {}));
    const port = node.port ?? (exposed.length === 1 ? exposed[0] : undefined);
    if (port !== undefined) {
      this.#ports.set(node.name, port);
      container.route = await routeTo(container.inspection, port);
    }
    if (container.route !== undefined || !(listens || isReady || (bootstrap && compose!.call))) return;
    throw new UsageError(
      port === undefined
        ? `expected the service '${node.service}' to publish or expose one TCP port for its 'ready' or 'bootstrap', found ${exposed.join(', ') || 'none'}`
        : `cannot reach ${node.name}: its container has no address that is reachable from this host, and the service '${node.service}' does not publish port ${port}; add ports: ['127.0.0.1::${port}'] to it`,
    );
  }

  async #watch(): Promise<void> {
    const byId = new Map([...this.#containers].map(([node, { inspection }]) => [inspection.Id, node]));
    const filters = { container: [...byId.keys()], event: ['die', 'start', 'pause', 'unpause', 'destroy'] };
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
      if (Action === 'die') this.get(node).onExit(Number(Actor.Attributes.exitCode));
      this.get(node)
        .refresh()
        .catch((error: Error & { statusCode?: number }) =>
          fail(error.statusCode === 404 ? removed : `lost track of the container of ${node}: ${error.message}`),
        );
    });
  }

  #onExit(node: PlannedNode, exitCode: number, tail: () => string): void {
    const completion = this.#completion(node, exitCode);
    const atNs = this.#options.time.nowNs();
    if (completion !== undefined) this.error ??= completion;
    else this.#crashes.push(() => ({ node: node.name, atNs, how: `exit code ${exitCode}`, logTail: tail() }));
  }

  /** A Compose file need not declare that a service runs only once. */
  #completion({ name, service }: PlannedNode, exitCode: number): string | undefined {
    const { topology, compose } = this.#options.plan.system;
    const policy = this.get(name).inspection.HostConfig.RestartPolicy?.Name ?? '';
    const mustRun = compose!.services || roleOf(topology, name)!.listens || /always|unless-stopped/.test(policy);
    if (exitCode !== 0 || mustRun) return undefined;
    return `the service '${service}' exited with code 0: if it runs only once, list the other services in compose.services`;
  }

  /** A node that its policy is restarting may still become ready. */
  stateAtStart(node: NodeName): ProcessState {
    return this.get(node).inspection.State.Running ? 'running' : 'gone';
  }

  /** Peers get the container's name, which Docker's DNS resolves, because its address may change. */
  describe(name: NodeName): StartedNode {
    const { endpoint, inspection } = this.get(name);
    const { nodes } = this.#options.plan.compose!;
    const { service } = nodes.find((node) => node.name === name)!;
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
