/** The uses of the tracer that are no faults: `Role.fixedPort`, the guard, and the crashes of child processes. */
import type { NodeName } from '../../../nemesis/cluster.ts';
import { roleOf } from '../../../system-under-test/contract/topology.ts';
import { EnvironmentError } from '../../support/errors.ts';
import type { UserIds } from '../../support/os-user.ts';
import { setting } from '../../support/settings.ts';
import type { ClusterPlan } from '../cluster/environment.ts';
import { withoutTracer } from '../cluster/tracing.ts';
import { buildTracer } from '../tracer/build.ts';
import { MovedPort } from '../tracer/network/moved-port.ts';
import { type Interceptor, type Screen, Tracer } from '../tracer/tracer.ts';
import type { LocalAddresses } from './local-addresses.ts';

export class SocketTracers {
  readonly #plan: ClusterPlan;
  readonly #addresses: LocalAddresses;
  readonly #tracers = new Map<NodeName, Tracer>();
  readonly #dataRoot: string;
  #program: Promise<string> | undefined;

  constructor(plan: ClusterPlan, addresses: LocalAddresses, dataRoot: string) {
    this.#dataRoot = dataRoot;
    this.#plan = plan;
    this.#addresses = addresses;
  }

  interceptorsOf(node: NodeName): Interceptor[] {
    const { fixedPort } = roleOf(this.#plan.system.topology, node) ?? {};
    const port = this.#addresses.ports.get(node)?.clientPort;
    return fixedPort === undefined || port === undefined ? [] : [new MovedPort(new Map([[fixedPort, port]]))];
  }

  /** For a node that no fault traces. Resolves to the launcher of its next process. @throws EnvironmentError */
  async start(
    node: NodeName,
    user: UserIds | undefined,
    interceptors: readonly Interceptor[],
    screen: Screen | undefined,
  ): Promise<string[]> {
    await this.#tracers.get(node)?.end();
    if (interceptors.length === 0 && screen === undefined) return [];
    const tracer = await this.create(interceptors, screen);
    this.#tracers.set(node, tracer);
    return tracer.launcher(user);
  }

  /** The caller ends it. */
  async create(interceptors: readonly Interceptor[], screen: Screen | undefined): Promise<Tracer> {
    this.#program ??= buildTracer().catch((cause: Error) => {
      throw new EnvironmentError(`'fixedPort' needs the tracer, but ${cause.message}`, { cause });
    });
    return new Tracer(await this.#program, '/', interceptors, screen, this.#dataRoot);
  }

  /** Describes the first tracer that has ended its node. */
  get failure(): string | undefined {
    const [node, tracer] = [...this.#tracers].find(([, { problem }]) => problem !== undefined) ?? [];
    return (
      tracer &&
      `tracing ${node} failed: ${tracer.problem}; use ${setting('network', 'namespaces')} and ${withoutTracer}, or set 'guard: false'`
    );
  }

  async close(): Promise<void> {
    await Promise.all(Array.from(this.#tracers.values(), (tracer) => tracer.end()));
  }
}
