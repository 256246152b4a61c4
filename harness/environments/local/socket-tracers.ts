/** The uses of the tracer that are no faults: `Role.fixedPort`, `ClusterPlan.outside` and `System.isGuarded`. */
import type { NodeName } from '../../../nemesis/cluster.ts';
import { roleOf } from '../../../system-under-test/contract/topology.ts';
import type { ClusterPlan } from '../../cluster/environment.ts';
import { EnvironmentError } from '../../support/errors.ts';
import type { UserIds } from '../../support/os-user.ts';
import { buildTracer } from '../../tracer/build.ts';
import { MovedPort } from '../../tracer/network/moved-port.ts';
import { connectionFilter } from '../../tracer/network/traced-sockets.ts';
import { type Interceptor, type Screen, Tracer } from '../../tracer/tracer.ts';
import type { LocalAddresses } from './local-addresses.ts';
import { addressOf } from './outside-connections.ts';
import type { OutsideServers } from './outside-servers.ts';

export class SocketTracers {
  readonly #plan: ClusterPlan;
  readonly #addresses: LocalAddresses;
  readonly #outside: OutsideServers;
  readonly #tracers = new Map<NodeName, Tracer>();
  readonly #dataRoot: string;
  #program: Promise<string> | undefined;

  constructor(plan: ClusterPlan, addresses: LocalAddresses, outside: OutsideServers, dataRoot: string) {
    this.#dataRoot = dataRoot;
    this.#plan = plan;
    this.#addresses = addresses;
    this.#outside = outside;
  }

  interceptorsOf(node: NodeName): Interceptor[] {
    const { system, outside } = this.#plan;
    const { fixedPort, service, recordedCalls } = roleOf(system.topology, node) ?? {};
    const port = this.#addresses.ports.get(node)?.clientPort;
    const moved = fixedPort === undefined || port === undefined ? [] : [new MovedPort(new Map([[fixedPort, port]]))];
    if (!outside?.isBlocked || (service ?? recordedCalls) !== undefined) return moved;
    const filter = connectionFilter((to) => {
      const isAllowed = this.#outside.belongsToSystem(to);
      if (!isAllowed) outside.onRefused(addressOf(to));
      return isAllowed;
    });
    return [...moved, filter];
  }

  /** For a node that no fault traces. Resolves to the launcher of its next process. @throws EnvironmentError */
  async start(node: NodeName, user: UserIds | undefined, screen: Screen | undefined): Promise<string[]> {
    await this.#tracers.get(node)?.end();
    const interceptors = this.interceptorsOf(node);
    if (interceptors.length === 0 && screen === undefined) return [];
    this.#program ??= buildTracer().catch((cause: Error) => {
      throw new EnvironmentError(`'fixedPort' needs the tracer, but ${cause.message}`, { cause });
    });
    const tracer = new Tracer(await this.#program, '/', interceptors, screen, this.#dataRoot);
    this.#tracers.set(node, tracer);
    return tracer.launcher(user);
  }

  async close(): Promise<void> {
    await Promise.all(Array.from(this.#tracers.values(), (tracer) => tracer.end()));
  }
}
