/** The harness's own connections to the databases, mocks and servers of an application. They bypass the faults on links. */

import type { StateReaders } from '../../../../system-under-test/contract/application.ts';
import type { HttpRequest, HttpResponse } from '../../../../system-under-test/contract/http.ts';
import type { Json } from '../../../../system-under-test/contract/json.ts';
import type { Database, MockCall } from '../../../../system-under-test/contract/role-state.ts';
import {
  clientNodes,
  type Endpoint,
  type Role,
  serviceRoles,
  type Topology,
} from '../../../../system-under-test/contract/topology.ts';
import { RequestContext } from '../../../client/request-context.ts';
import { explainTimeout } from '../../../client/request-timeout.ts';
import { sendOnce } from '../../../client/send-once.ts';
import type { RunningCluster } from '../../../environments/cluster/environment.ts';
import { defined } from '../../../support/defined.ts';
import type { Time } from '../../../support/time.ts';
import { DataChanges } from './data-changes.ts';

const minTimeoutMs = 5000;

export interface OpenReaders extends StateReaders {
  /**
   * From now on, reading a role fails if no node has connected to it, or its data has never changed. The application then
   * uses another database or API, and an invariant on this one would hold whatever it does.
   */
  refuseUnusedRoles(): Promise<void>;
  /** Names a database that no node has connected to so far. */
  unusedDatabase(): Promise<string | undefined>;
  close(): Promise<void>;
}

export const firstNodeOf = ({ nodes }: Role): string => defined(nodes[0], 'each role has a node');

const neverConnected = (name: string): string =>
  `the application never connected to ${name}; pass it {{urls.${name}}} in the variable that it reads`;

export function openReaders(
  topology: Topology | undefined,
  running: RunningCluster,
  time: Time,
  requestTimeoutMs = 0,
): OpenReaders {
  const timeoutMs = Math.max(minTimeoutMs, requestTimeoutMs);
  const transport = running.transport();
  const nodes = clientNodes(topology, running.cluster.nodes);
  const databases = new Map<string, Promise<Database>>();
  const changes = new Map<string, DataChanges>();
  let requests = 0;
  let isAfterLoad = false;

  let usedNodes: readonly string[] | undefined;

  function roleNamed(name: string): Role {
    const role = defined(
      topology?.roles.find((one) => one.name === name),
      'the topology has this role',
    );
    if (usedNodes === undefined || usedNodes.includes(firstNodeOf(role))) return role;
    throw new Error(neverConnected(name));
  }

  async function connectedNodes(): Promise<string[] | undefined> {
    const links = await running.traffic?.usedLinks();
    return links?.filter(({ from }) => running.cluster.nodes.includes(from)).map(({ to }) => to);
  }

  async function endpointOf(role: Role): Promise<Endpoint> {
    const node = firstNodeOf(role);
    const found = (await role.endpoint?.()) ?? running.cluster.addressOf?.(node);
    if (found === undefined) throw new Error(`${node} is down`);
    return found;
  }

  const connect = (role: Role, endpoint: Endpoint): Promise<Database> =>
    running.connect?.(role, endpoint) ?? defined(role.connect, 'the plan can connect to each service')(endpoint);

  const close = (database: Promise<Database>): Promise<void> =>
    database.then((open) => open.close()).catch(() => undefined);

  async function query(name: string, statement: string, parameters?: readonly Json[]): Promise<Json> {
    const role = roleNamed(name);
    const rows = await send(role, statement, parameters);
    const { kind } = defined(role.service, 'only services are queried');
    const ofRole = changes.get(name) ?? new DataChanges(kind);
    changes.set(name, ofRole);
    const isUnchanged = await ofRole.isUnchanged((own) => send(role, own));
    if (isUnchanged && isAfterLoad)
      throw new Error(
        `no check saw the data of ${name} change; the requests must write to the database in {{urls.${name}}}`,
      );
    return rows;
  }

  async function send(role: Role, statement: string, parameters?: readonly Json[]): Promise<Json> {
    const { name } = role;
    const database = databases.get(name) ?? endpointOf(role).then((endpoint) => connect(role, endpoint));
    databases.set(name, database);
    try {
      return await (await database).query(statement, parameters);
    } catch (error) {
      if (databases.get(name) === database) databases.delete(name);
      void close(database);
      throw error;
    }
  }

  function http(request: HttpRequest): Promise<HttpResponse> {
    const node = defined(nodes[requests++ % nodes.length], 'clients use at least one node');
    return new RequestContext({ node, nodes, transport, time, timeoutMs }).http(request).catch((error: Error) => {
      error.message = explainTimeout(error.message, timeoutMs);
      throw error;
    });
  }

  async function calls(name: string): Promise<readonly MockCall[]> {
    const role = roleNamed(name);
    const recordedCalls = defined(role.recordedCalls, 'only the calls of mocks are read');
    return recordedCalls(await endpointOf(role), sendOnce);
  }

  return {
    query,
    http,
    calls,
    async refuseUnusedRoles() {
      isAfterLoad = true;
      usedNodes = await connectedNodes();
    },
    async unusedDatabase() {
      const used = await connectedNodes();
      const role = serviceRoles(topology).find((one) => used?.includes(firstNodeOf(one)) === false);
      return role && neverConnected(role.name);
    },
    async close() {
      await Promise.all([transport.close(), ...Array.from(databases.values(), close)]);
    },
  };
}
