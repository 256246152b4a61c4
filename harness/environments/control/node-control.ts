/** The harness's own requests to nodes, as opposed to the clients': status, clock readings and test hooks. */

import type {
  Administration,
  ClockReading,
  Clocks,
  Cluster,
  DiskSpace,
  Disks,
  Group,
  Membership,
  NodeName,
  ProcessState,
} from '../../../nemesis/cluster.ts';
import type { NodeStatus, Statuses } from '../../../system-under-test/contract/health.ts';
import { NoResponse } from '../../../system-under-test/contract/operation.ts';
import type { Operator } from '../../../system-under-test/contract/operator.ts';
import type { System } from '../../../system-under-test/contract/system.ts';
import { type Endpoint, type Role, roleOf, type Send } from '../../../system-under-test/contract/topology.ts';
import { RequestContext } from '../../client/request-context.ts';
import { sendOnce } from '../../client/send-once.ts';
import { TimeLimit } from '../../client/time-limit.ts';
import type { Transport } from '../../client/transport.ts';
import type { ExitFault } from '../../store/observations.ts';
import { nsPerMs, type Time } from '../../support/time.ts';
import type { StatusListener } from '../cluster/environment.ts';
import { runHostCommand, withTlsFiles } from '../processes/host-command.ts';
import { acceptsConnections } from '../processes/node-process.ts';
import { administrationOf } from './administration.ts';
import { DataLossTracker } from './data-loss.ts';
import { GroupTracker } from './group-tracker.ts';
import { type Hosts, MemberListManager } from './member-list.ts';
import { Outsiders } from './outsiders.ts';
import { selfIdentifyingMembership } from './self-identifying-membership.ts';
import { StartStepRunner } from './start-steps.ts';

const hookTimeoutMs = 2000;
const readTimeoutMs = 1000;
const leaderTimeoutMs = 400;

export interface NodeControlContext {
  readonly system: System;
  readonly containerOf?: Operator['containerOf'];
  readonly cluster: string;
  readonly nodes: readonly NodeName[];
  /** See `ClusterPlan`. */
  readonly spares?: readonly NodeName[] | undefined;
  readonly time: Time;
  /** The harness's wall clock in milliseconds since the epoch: the reference for node clocks. */
  readonly wallMs: () => number;
  /** Samples per clock reading. The one with the shortest round trip is kept. */
  readonly samples: number;
  /** Called once per purpose, because a request that times out also fails those queued behind it on the connection. */
  transport(): Transport;
  /** Where the harness reaches a node. Needed only for systems with a topology or with actions. */
  addressOf?(node: NodeName): Endpoint | undefined;
  /** For test hooks when the harness is on another host: a node accepts them only over loopback. */
  hookTransport?(): Transport;
  /** Replaces the execution of commands on this machine. */
  readonly runCommand?: Operator['run'];
  state(node: NodeName): ProcessState;
  /** Kills the node's process, if it is running, and restarts it without its data. */
  restartWithoutData(node: NodeName): Promise<void>;
  /** Kills the node's process, if it is running, and deletes its data. */
  wipe(node: NodeName): Promise<void>;
  /** For systems with a member list. Absent if the harness does not start the nodes. */
  readonly hosts?: Omit<Hosts, 'wipe'>;
}

export class NodeControl {
  readonly #env: NodeControlContext;
  readonly #statusTransport: Transport;
  readonly #leaderTransport: Transport;
  readonly #clockTransport: Transport;
  readonly #hookTransport: Transport;
  readonly #closed = new AbortController();
  readonly #memberList: MemberListManager | undefined;
  readonly #outsiders: Outsiders | undefined;
  /** The nodes that claim to lead, newest first. Without terms, only this order distinguishes the new leader from the old. */
  #claimants: NodeName[] = [];
  readonly #groups: GroupTracker;
  /** The group whose leader is that of the cluster. */
  #mainGroup: string | undefined;
  /** See `RunningCluster.shareStatuses`. */
  statusListener: StatusListener | undefined;
  readonly dataLoss: DataLossTracker | undefined;
  /** The environment must report every start of a node to it. */
  readonly steps: StartStepRunner;

  constructor(env: NodeControlContext) {
    this.#env = env;
    this.#groups = new GroupTracker(env.system, env.nodes);
    this.#statusTransport = env.transport();
    this.#leaderTransport = env.transport();
    this.#clockTransport = env.transport();
    this.#hookTransport = env.hookTransport?.() ?? env.transport();
    const { system, hosts, wipe, spares } = env;
    this.#outsiders = spares && new Outsiders(spares);
    const { members } = system;
    if (members !== undefined && members.nameOf === undefined && hosts !== undefined)
      this.#memberList = new MemberListManager({ ...this.#adminContext, members, spares, hosts: { ...hosts, wipe } });
    this.dataLoss = this.#dataLoss;
    this.steps = new StartStepRunner({ ...this.#adminContext, system, state: env.state, stopped: this.#closed.signal });
  }

  get #dataLoss(): DataLossTracker | undefined {
    const { system, nodes, wipe } = this.#env;
    const { hasRecovered } = system.health;
    const status = (node: NodeName) => this.status(node, readTimeoutMs);
    return hasRecovered && new DataLossTracker({ nodes, wipe, status, hasRecovered });
  }

  get #adminContext() {
    const { time, nodes, transport } = this.#env;
    return {
      time,
      nodes,
      transport,
      status: (node: NodeName) => this.status(node, readTimeoutMs),
      leaderStatus: () => this.#leaderStatus(),
      operator: {
        addressOf: (node: NodeName) => this.#env.addressOf?.(node),
        run: this.#env.runCommand ?? runHostCommand,
        withTlsFiles,
        containerOf: this.#env.containerOf,
        stopped: this.#closed.signal,
      },
    };
  }

  async close(): Promise<void> {
    this.#closed.abort(new Error('the cluster was stopped'));
    await Promise.all(
      [this.#statusTransport, this.#leaderTransport, this.#clockTransport, this.#hookTransport].map((one) =>
        one.close(),
      ),
    );
  }

  /** Undefined on timeout, or if the response comes from another node or another run. */
  status(node: NodeName, timeoutMs: number): Promise<NodeStatus | undefined> {
    return this.#fetchStatus(this.#statusTransport, node, timeoutMs);
  }

  #fetchStatus(transport: Transport, node: NodeName, timeoutMs: number): Promise<NodeStatus | undefined> {
    const response = this.#requestStatus(transport, node, timeoutMs);
    // Beside the caller's continuation, since a further step before it would reorder the events of a simulation.
    response.then(
      (status) => this.#groups.record(node, status),
      () => this.#groups.record(node, undefined),
    );
    return response;
  }

  async #requestStatus(transport: Transport, node: NodeName, timeoutMs: number): Promise<NodeStatus | undefined> {
    const { system, cluster, state } = this.#env;
    if (state(node) !== 'running') return undefined;
    const role = roleOf(system.topology, node);
    if (role !== undefined && !(await this.#isReady(role, node, timeoutMs))) return undefined;
    if (role !== undefined && role.name !== system.topology!.clientsUse)
      return role.status === undefined ? { id: node } : this.#askRole(role.status, node, timeoutMs);
    const status = await this.#tryRequest(transport, node, timeoutMs, (context) => system.health.status(context));
    return status?.id === node && (status.cluster ?? cluster) === cluster ? status : undefined;
  }

  async #isReady({ isReady, listens }: Role, node: NodeName, timeoutMs: number): Promise<boolean> {
    const endpoint = this.#env.addressOf?.(node);
    if (endpoint === undefined) return false;
    if (isReady === undefined) return !listens || acceptsConnections(endpoint, timeoutMs);
    return (await this.#askRole(isReady, node, timeoutMs)) ?? false;
  }

  /** Undefined if the role's check fails or times out. */
  async #askRole<Result>(
    check: (node: NodeName, endpoint: Endpoint, send: Send) => Promise<Result>,
    node: NodeName,
    timeoutMs: number,
  ): Promise<Result | undefined> {
    const endpoint = this.#env.addressOf?.(node);
    if (endpoint === undefined) return undefined;
    const limit = new TimeLimit(this.#env.time);
    try {
      return await limit.within(timeoutMs, check(node, endpoint, sendOnce));
    } catch {
      return undefined;
    } finally {
      limit.close();
    }
  }

  #context(transport: Transport, node: NodeName, timeoutMs: number): RequestContext {
    const { nodes, time } = this.#env;
    return new RequestContext({ node, nodes, transport, time, timeoutMs });
  }

  async leader(): Promise<NodeName | undefined> {
    return (await this.#leaderStatus())?.id;
  }

  get roles(): Pick<Cluster, 'roles' | 'groups'> {
    const { roles } = this.#env.system.health;
    const groups = (): readonly Group[] => this.#groups.groups;
    if (roles === undefined) return { groups };
    const nodesIn = async (role: string): Promise<readonly NodeName[]> => roles[role]?.(await this.statuses()) ?? [];
    const term = async (): Promise<number> =>
      Math.max(...Array.from((await this.statuses()).values(), (status) => Number(status?.term ?? 0)));
    return { roles: { names: Object.keys(roles), nodesIn, term }, groups };
  }

  async #leaderStatus(): Promise<NodeStatus | undefined> {
    const statuses = await this.statuses();
    const leads = (node: NodeName): boolean => statuses.get(node)?.role === 'leader';
    const earlier = this.#claimants.filter((node) => leads(node) || statuses.get(node) === undefined);
    this.#claimants = [...this.#env.nodes.filter((node) => leads(node) && !earlier.includes(node)), ...earlier];
    const newestFirst = new Map([...this.#claimants, ...statuses.keys()].map((node) => [node, statuses.get(node)]));
    const leaders = (this.#env.system.health.roles?.leader?.(newestFirst) ?? []).map((node) => statuses.get(node));
    // Otherwise an election in one group would look like a handover to the leader of another.
    const hasGroups = this.#groups.groups.length > 1;
    if (hasGroups) this.#mainGroup ??= leaders[0]?.group;
    return leaders.find((leader) => !hasGroups || this.#mainGroup === undefined || leader?.group === this.#mainGroup);
  }

  async statuses(): Promise<Statuses> {
    const { nodes } = this.#env;
    const statuses = await Promise.all(
      nodes.map((node) => {
        const response = this.#fetchStatus(this.#leaderTransport, node, leaderTimeoutMs);
        this.statusListener?.(node, response);
        return response;
      }),
    );
    return new Map(nodes.map((node, at) => [node, statuses[at]]));
  }

  get membership(): Membership | undefined {
    const membership = this.#membership;
    return (membership && this.#outsiders?.track(membership)) ?? membership;
  }

  get #membership(): Membership | undefined {
    const { members } = this.#env.system;
    if (members?.nameOf === undefined) return this.#memberList?.membership;
    const operator = selfIdentifyingMembership({
      ...this.#adminContext,
      members,
      restartWithoutData: this.#env.restartWithoutData,
    });
    return this.dataLoss?.guard(operator) ?? operator;
  }

  /** The system's admin actions, to be spread into a `Cluster`. */
  get administration(): { readonly administration?: Administration } {
    const { admin } = this.#env.system;
    return admin === undefined ? {} : { administration: administrationOf(this.#adminContext, admin) };
  }

  /** The change of membership that the node's process is undergoing, if any. */
  membershipFaults(node: NodeName): ExitFault[] {
    const kind = this.#memberList?.changeOf(node);
    return kind === undefined ? [] : [{ kind }];
  }

  /** Whether the node was removed from the cluster. It is then started only when it is added back. */
  isRemoved(node: NodeName): boolean {
    return this.#memberList?.isRemoved(node) ?? false;
  }

  get clocks(): Clocks | undefined {
    const { clocks } = this.#env.system;
    const hooks = clocks?.hooks;
    if (hooks === undefined) return undefined;
    return {
      jump: (node, byMs) => hooks.jump(this.#hookContext(node), byMs),
      setRate: (node, rate) => hooks.setRate(this.#hookContext(node), rate),
      reset: (node) => hooks.reset(this.#hookContext(node)),
      read: this.readClock,
    };
  }

  get disks(): Disks | undefined {
    const { disks } = this.#env.system;
    if (disks === undefined) return undefined;
    return {
      slowSync: (node, delayMs) => disks.slowSync(this.#hookContext(node), delayMs),
      syncMs: async (node) => {
        const status = await this.status(node, readTimeoutMs);
        if (status?.syncMs === undefined) throw new Error(`${node} does not report its sync duration`);
        return status.syncMs;
      },
    };
  }

  get space(): DiskSpace | undefined {
    const { disks } = this.#env.system;
    if (disks === undefined) return undefined;
    return {
      fill: (node) => disks.setFull(this.#hookContext(node), true),
      free: (node) => disks.setFull(this.#hookContext(node), false),
    };
  }

  #hookContext(node: NodeName): RequestContext {
    return this.#context(this.#hookTransport, node, hookTimeoutMs);
  }

  readonly readClock = async (node: NodeName): Promise<ClockReading> => {
    let best: ClockReading | undefined;
    for (let sample = 0; sample < this.#env.samples; sample++) {
      const reading = await this.#sampleClock(node);
      if (best === undefined || reading.uncertaintyMs < best.uncertaintyMs) best = reading;
    }
    if (best === undefined) throw new Error(`${node} returned no clock reading`);
    return best;
  };

  async #sampleClock(node: NodeName): Promise<ClockReading> {
    const { time, wallMs } = this.#env;
    const fromNs = time.nowNs();
    const fromWallMs = wallMs();
    const clocks = await this.#clocksOf(node);
    // The wall-clock interval lies inside the measured one, so a stall between two lines widens the uncertainty.
    const toWallMs = wallMs();
    const toNs = time.nowNs();
    if (clocks === undefined) throw new Error(`${node} returned no clock reading`);
    const { wallMs: nodeMs, ...monotonic } = clocks;
    return {
      ...monotonic,
      atMs: (fromNs + toNs) / 2 / nsPerMs,
      wallOffsetMs: nodeMs - (fromWallMs + toWallMs) / 2,
      uncertaintyMs: (toNs - fromNs) / 2 / nsPerMs,
    };
  }

  async #clocksOf(node: NodeName): Promise<{ readonly wallMs: number; readonly monotonicMs?: number } | undefined> {
    const { state, system } = this.#env;
    if (system.clocks === undefined || state(node) !== 'running') return undefined;
    const { clocks } = system;
    return this.#tryRequest(this.#clockTransport, node, readTimeoutMs, (context) => clocks.read(context));
  }

  /**
   * Resolves to undefined if there is no response. Over HTTP, any other error is a bug and is rethrown. Custom
   * connections throw driver-specific errors or hang, so every failure counts as no response.
   */
  async #tryRequest<T>(
    transport: Transport,
    node: NodeName,
    timeoutMs: number,
    request: (context: RequestContext) => Promise<T>,
  ): Promise<T | undefined> {
    const { system, time } = this.#env;
    const limit = system.connections === undefined ? undefined : new TimeLimit(time);
    const context = this.#context(transport, node, timeoutMs);
    try {
      return await (limit === undefined ? request(context) : limit.within(timeoutMs, request(context)));
    } catch (error) {
      if (error instanceof NoResponse) return undefined;
      if (limit === undefined) throw error;
      await transport.disconnect?.(node);
      return undefined;
    } finally {
      context.end();
      limit?.close();
    }
  }
}
