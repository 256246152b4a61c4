/** Starts, kills and restarts the nodes of the system. */
import { capabilityOf } from '../../../../../nemesis/capability.ts';
import type { Topology } from '../../../../../system-under-test/contract/topology.ts';
import { createEnvironment } from '../../../../environments/catalogue.ts';
import type { ClusterPlan, Crash, RunningCluster } from '../../../../environments/cluster/environment.ts';
import { exitMessage } from '../../../../environments/cluster/node-log.ts';
import { StartedSystem } from '../../../../run/phases/started-system.ts';
import { defined } from '../../../../support/defined.ts';
import { EnvironmentError } from '../../../../support/errors.ts';
import { type Observed, untilFetching } from '../queues/waits.ts';

export type TestbedPlan = ClusterPlan & { readonly environment: string };

interface Activity extends Observed {
  readonly servers: readonly string[];
  untilIdle(): Promise<void>;
}

/** A trial start may take this many times as long as the previous restart. */
const trialFactor = 3;
const minTrialMs = 5000;

export class Processes {
  /** Rises whenever processes lose their memory. */
  incarnation = 0;
  /** Whether the environment reports which nodes are computing. */
  seesCpu = false;
  /** Undefined until the environment has created the nodes. */
  started: StartedSystem | undefined;
  readonly #plan: TestbedPlan;
  readonly #topology: Topology;
  readonly #activity: Activity;
  readonly #signal: AbortSignal;
  readonly #killed = new Set<string>();
  #restartedCrashes = 0;
  #restartMs: number | undefined;

  constructor(plan: TestbedPlan, activity: Activity, signal: AbortSignal) {
    this.#plan = plan;
    this.#topology = defined(plan.system.topology, 'a system with races has a topology');
    this.#activity = activity;
    this.#signal = signal;
  }

  get running(): RunningCluster {
    return defined(this.started, 'the application has started').running;
  }

  get crashes(): readonly Crash[] {
    return this.running.crashes();
  }

  /** The nodes that run the user's commands. */
  get programs(): string[] {
    return this.#topology.roles
      .filter(({ service, recordedCalls, endpoint }) => (service ?? recordedCalls ?? endpoint) === undefined)
      .flatMap(({ nodes }) => nodes);
  }

  /** The nodes that receive requests or have sent statements. */
  get application(): string[] {
    const { servers, traffic } = this.#activity;
    return this.running.cluster.nodes.filter((node) => servers.includes(node) || traffic.nodes.has(node));
  }

  /** The nodes that the servers call, directly or not. */
  get helpers(): string[] {
    const { roles, clientsUse } = this.#topology;
    const programs = roles.filter(({ service, recordedCalls }) => (service ?? recordedCalls) === undefined);
    const reached = new Set(programs.filter(({ name }) => name === clientsUse));
    for (const { dependsOn } of reached)
      for (const role of programs) if (dependsOn.includes(role.name)) reached.add(role);
    return [...reached].slice(1).flatMap(({ nodes }) => nodes);
  }

  nodesOf(role: string): readonly string[] {
    return defined(
      this.#topology.roles.find(({ name }) => name === role),
      'the topology has this role',
    ).nodes;
  }

  /** With the port. Undefined if the node is down. */
  hostOf(node: string): string | undefined {
    const address = this.running.cluster.addressOf?.(node);
    return address && `${address.host}:${address.port}`;
  }

  /** Creates all nodes, and waits until they are ready. Earlier nodes must have stopped. @throws EnvironmentError */
  async start(): Promise<StartedSystem> {
    if (this.started !== undefined) this.incarnation++;
    this.#killed.clear();
    this.#restartedCrashes = 0;
    const environment = await createEnvironment(this.#plan.environment);
    const running = await environment.start(this.#plan, this.#signal);
    this.started = new StartedSystem(running, environment, this.#plan, this.#signal);
    await this.#untilReady(running.cluster.nodes);
    this.seesCpu = running.machine?.isBusy?.(this.#activity.servers[0]!) !== undefined;
    await this.#untilWorking(this.#topology.roles.filter(({ listens }) => !listens).flatMap(({ nodes }) => nodes));
    return this.started;
  }

  async kill(nodes: readonly string[] = this.application): Promise<void> {
    await Promise.all(nodes.map((node) => capabilityOf(this.running.cluster, 'processes').kill(node)));
    for (const node of nodes) this.#onDown(node);
  }

  /** Also starts the nodes that have crashed. */
  async startKilled(limitMs?: number): Promise<void> {
    const startMs = performance.now();
    const { traffic } = this.#activity;
    for (const { node } of this.crashes.slice(this.#restartedCrashes)) this.#onDown(node);
    this.#restartedCrashes = this.crashes.length;
    const killed = [...this.#killed];
    this.#killed.clear();
    if (killed.length === 0) return;
    this.incarnation++;
    traffic.mode = 'free';
    for (const { nodes } of this.#topology.roles) {
      const own = nodes.filter((node) => killed.includes(node));
      await Promise.all(own.map((node) => capabilityOf(this.running.cluster, 'processes').start(node)));
      if (own.length > 0) await this.#untilReady(own, limitMs);
    }
    await this.#untilWorking(traffic.queues.workers.filter((node) => killed.includes(node)));
    await traffic.pause();
    this.#restartMs = performance.now() - startMs;
  }

  /** Like `startKilled`, for an application that may never listen. Resolves to false, and kills it, if it does not start. */
  async tryStart(): Promise<boolean> {
    const { length } = this.crashes;
    const limitMs = this.#restartMs && Math.max(minTrialMs, trialFactor * this.#restartMs);
    const isReady = await this.startKilled(limitMs).then(
      () => true,
      () => false,
    );
    if (isReady && this.crashes.length === length) return true;
    await this.kill(this.programs);
    return false;
  }

  #onDown(node: string): void {
    this.#killed.add(node);
    this.#activity.traffic.closeConnectionsOf(node);
  }

  async #untilWorking(workers: readonly string[]): Promise<void> {
    await untilFetching(this.#activity, workers, this.#signal);
    await this.#activity.untilIdle();
  }

  async #untilReady(nodes: readonly string[], limitMs?: number): Promise<void> {
    const { system, runDirectory } = this.#plan;
    const health = { status: system.health.status };
    const { missing } = await defined(this.started, 'the application has started').untilReady({
      nodes,
      health,
      ...(limitMs && { limitMs }),
    });
    if (missing === undefined) return;
    const crash = this.crashes[this.#restartedCrashes];
    const cause =
      crash &&
      `${crash.node} terminated with ${crash.how} before it answered the readiness check (by default, GET /): ${exitMessage(crash.logTail)}`;
    throw new EnvironmentError(cause === undefined ? missing : `${cause}; see the logs in ${runDirectory}`);
  }
}
