import type { Link, NodeName } from '../../../../nemesis/cluster.ts';
import type { GuardedDatabase } from '../../../../system-under-test/contract/service.ts';
import { type Endpoint, roleOf, type Topology } from '../../../../system-under-test/contract/topology.ts';
import { defined } from '../../../support/defined.ts';
import { EnvironmentError } from '../../../support/errors.ts';
import { acceptsConnections } from '../../processes/node-process.ts';
import type { OutsideServers } from '../guard/outside-servers.ts';
import { host } from '../local-addresses.ts';

const connectTimeoutMs = 2000;

/** The roles that faultline does not start, and the run's own databases on their servers. */
export class ExistingServices {
  readonly #topology: Topology | undefined;
  readonly #outside: Pick<OutsideServers, 'declare'>;
  readonly #endpoints = new Map<NodeName, Endpoint>();
  readonly #databases = new Map<NodeName, GuardedDatabase>();

  constructor(topology: Topology | undefined, outside: Pick<OutsideServers, 'declare'>) {
    this.#topology = topology;
    this.#outside = outside;
  }

  /** Finds the servers, and creates the databases. @throws EnvironmentError if a server accepts no connection */
  async reach(notify: (line: string) => void): Promise<void> {
    for (const role of this.#topology?.roles ?? []) {
      const { name, nodes, endpoint, createDatabase } = role;
      if (endpoint === undefined) continue;
      const found = await endpoint().catch((error: Error) => {
        throw new EnvironmentError(`the address of role '${name}': ${error.message}`, { cause: error });
      });
      if (!(await acceptsConnections(found, connectTimeoutMs)))
        throw new EnvironmentError(`expected role '${name}' to accept connections at its address; start it first`);
      await this.#outside.declare(role, found);
      const node = defined(nodes[0], 'a role with an address has one node');
      const database = await createDatabase?.(notify);
      if (database !== undefined) this.#databases.set(node, database);
      this.#endpoints.set(node, database === undefined ? found : { host, port: await database.listenFor(name) });
    }
  }

  /** Complete after `reach`. */
  get endpoints(): ReadonlyMap<NodeName, Endpoint> {
    return this.#endpoints;
  }

  /** Opens a guarded port for the caller's role. Resolves to undefined unless the route leads to a guarded database. */
  async listenFor({ from, to }: Link): Promise<number | undefined> {
    return this.#databases.get(to)?.listenFor(defined(roleOf(this.#topology, from), 'a route starts at a role').name);
  }

  /** Describes the first use of another database on one of the servers. */
  get error(): string | undefined {
    return [...this.#databases.values()].find(({ error }) => error !== undefined)?.error;
  }

  get notes(): string[] {
    return [...this.#databases.values()].flatMap(({ notes }) => [...notes]);
  }

  async dropDatabases(): Promise<void> {
    await Promise.all(Array.from(this.#databases.values(), (database) => database.drop()));
  }
}
