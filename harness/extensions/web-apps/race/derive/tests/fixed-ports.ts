/**
 * Tests may have a role's `fixedPort` in their URLs, or listen on it themselves. No node has that port, so whatever
 * listens there is the developer's own server.
 */
import type { Endpoint, Topology } from '../../../../../../system-under-test/contract/topology.ts';
import { consent, isOutsideAllowed } from '../../../../../environments/local/guard/consent.ts';
import { isThisHost } from '../../../../../environments/local/machine-servers.ts';
import { freePorts } from '../../../../../environments/network/free-ports.ts';
import { isWildcard, tcpListenerAt } from '../../../../../environments/network/socket-table.ts';
import { MovedPort } from '../../../../../environments/tracer/network/moved-port.ts';
import type { Redirection } from '../../../../../environments/tracer/network/traced-sockets.ts';
import type { Interceptor } from '../../../../../environments/tracer/tracer.ts';
import { UsageError } from '../../../../../support/errors.ts';

export class FixedPorts {
  readonly notes = new Set<string>();
  /** The command has found the application on its fixed port. */
  wasReached = false;
  readonly #topology: Topology;
  readonly #proxyPort: number | undefined;
  /** By fixed port, the one that the tests' own server gets. */
  readonly #moved: ReadonlyMap<number, number>;

  private constructor(topology: Topology, proxyPort: number | undefined, moved: ReadonlyMap<number, number>) {
    this.#topology = topology;
    this.#proxyPort = proxyPort;
    this.#moved = moved;
  }

  /** Undefined if no role has one. `proxyPort` is that of the recording proxy; without it, the ports seem free. */
  static async of(topology: Topology, proxyPort: number | undefined): Promise<FixedPorts | undefined> {
    const fixed = topology.roles.flatMap(({ fixedPort }) => fixedPort ?? []);
    if (fixed.length === 0) return undefined;
    const free = await freePorts(fixed.length);
    return new FixedPorts(topology, proxyPort, new Map(fixed.map((port, at) => [port, free[at]!])));
  }

  /** Without the tracer, a command gets the real ports. @throws UsageError if the system is guarded and one is in use */
  onUntraced(whyUntraced: string, isGuarded: boolean): void {
    for (const port of this.#moved.keys()) {
      const problem = `the command's connections to port ${port} cannot be recorded, because ${whyUntraced}`;
      const isInUse = tcpListenerAt(port) !== undefined;
      if (isInUse && isGuarded && !isOutsideAllowed())
        throw new UsageError(
          `--record: ${problem}. They would reach a server that is not the run's; stop it, or set ${consent} if the tests may change it`,
        );
      this.notes.add(isInUse ? `${problem}; they reach a server that is not the run's` : problem);
    }
  }

  moveListeners(): Interceptor {
    return new MovedPort(this.#moved);
  }

  /** Undefined for any other destination. */
  redirect(to: Endpoint): Redirection | undefined {
    const own = this.#moved.get(to.port);
    if (own === undefined || !(isThisHost(to.host) || isWildcard(to))) return undefined;
    if (tcpListenerAt(own) !== undefined) return { ipv4Port: own };
    const { roles, clientsUse } = this.#topology;
    const names = roles.filter(({ fixedPort }) => fixedPort === to.port).map(({ name }) => name);
    if (this.#proxyPort === undefined) return 'refused';
    this.wasReached ||= names.includes(clientsUse);
    if (names.includes(clientsUse)) return { ipv4Port: this.#proxyPort };
    this.notes.add(
      `refused the tests' connections to port ${to.port} of '${names[0]}': only requests to '${clientsUse}' are recorded`,
    );
    return 'refused';
  }
}
