/** Systems whose nodes run different programs, such as app servers and their database. */

import type { Endpoint, StartedNode } from './endpoint.ts';
import type { NodeStatus } from './health.ts';
import type { HttpRequest, HttpResponse } from './http.ts';
import type { Database, MockCall } from './role-state.ts';
import type { GuardedDatabase, ProxyLogin, Service, ServiceLogin } from './service.ts';
import type { StartSteps } from './start-steps.ts';

export type { Endpoint, StartedNode };

/** The server behind a proxy. */
export interface Upstream extends Endpoint {
  readonly login?: ProxyLogin | undefined;
}

/** Sends one request. Resolves to undefined if there is no response. */
export type Send = (endpoint: Endpoint, request: HttpRequest) => Promise<HttpResponse | undefined>;

/** A role whose members are fixed. `Health.roles` lists it too, beside roles that move, such as `leader`. */
export interface Role extends StartSteps {
  readonly name: string;
  readonly nodes: readonly string[];
  /** The roles that its nodes connect to. */
  readonly dependsOn: readonly string[];
  /** False for workers. */
  readonly listens: boolean;
  /** Its nodes have a second port, named `peerPortName`. Other roles connect to the first. */
  readonly hasPeerPort: boolean;
  /** The port that its program always binds. A local node gets its own in place of that. */
  readonly fixedPort?: number | undefined;
  /** Its nodes connect to each other. */
  readonly hasPeers: boolean;
  /** The operating-system user of its local processes, if the harness runs as root. */
  readonly user?: string;
  /** Present for a service that the harness neither starts nor stops. Only its links get faults. */
  endpoint?(): Promise<Endpoint>;
  /** Replaces the default readiness check, which is that the port accepts connections. */
  isReady?(node: string, endpoint: Endpoint, send: Send): Promise<boolean>;
  /** For a role that clients do not use. Undefined if the node is not serving. */
  status?(node: string, endpoint: Endpoint, send: Send): Promise<NodeStatus | undefined>;
  readonly service?: Service;
  /** Present for a `service`, in the system of a run's plan, which has the run's password. */
  connect?(endpoint: Endpoint): Promise<Database>;
  /** Likewise. */
  login?(): Promise<ServiceLogin>;
  /** Likewise, for Redis and Valkey: how the proxies log in for the harness's own user. */
  readonly proxyLogin?: ProxyLogin;
  /** Likewise, for PostgreSQL: subjects the application to the policies that tables force. Resolves to a note, if any do. */
  applyRowSecurity?(endpoint: Endpoint): Promise<string | undefined>;
  /** Likewise, for a `service` on an existing server. */
  createDatabase?(notify: (line: string) => void): Promise<GuardedDatabase>;
  /**
   * Present for a mock: the calls that had an effect, oldest first. Repeats of an idempotency key are left out. Rejects
   * if the mock does not respond.
   */
  recordedCalls?(endpoint: Endpoint, send: Send): Promise<readonly MockCall[]>;
  /** For a mock: the routes that send a webhook, each with the template of the webhook's path. */
  readonly webhooks?: readonly { readonly route: string; readonly path: string }[];
  /** For a mock: the headers that its routes take idempotency keys from, in lowercase. */
  readonly idempotencyHeaders?: readonly string[];
  /** For a mock: the outside host names that lead to it in a simulation, in lowercase. */
  readonly hosts?: readonly string[];
}

/** The name in `NodeProcesses.furtherPorts` of a role's second port. */
export const peerPortName = 'peer';

export interface Topology {
  /** The roles that run throughout, in the order in which they start. */
  readonly roles: readonly Role[];
  /** The roles that run to completion during the start. They are not part of the cluster, so no `dependsOn` has them. */
  readonly onceRoles?: readonly Role[];
  /**
   * The names of the roles of both kinds, in groups that start together: a cycle is one group. Default: each of `roles`
   * by itself.
   */
  readonly startOrder?: readonly (readonly string[])[];
  /** The role that clients connect to. */
  readonly clientsUse: string;
}

export function roleOf(topology: Topology | undefined, node: string): Role | undefined {
  const hasNode = ({ nodes }: Role): boolean => nodes.includes(node);
  return topology?.roles.find(hasNode) ?? topology?.onceRoles?.find(hasNode);
}

export const mockRoles = (topology: Topology | undefined): Role[] =>
  topology?.roles.filter(({ recordedCalls }) => recordedCalls !== undefined) ?? [];

export const serviceRoles = (topology: Topology | undefined): Role[] =>
  topology?.roles.filter(({ service }) => service !== undefined) ?? [];

export const onceNodes = (topology: Topology | undefined): string[] =>
  topology?.onceRoles?.flatMap(({ nodes }) => nodes) ?? [];

const nodesIn = ({ roles }: Topology, names: readonly string[]): string[] =>
  roles.filter(({ name }) => names.includes(name)).flatMap(({ nodes }) => nodes);

export const managedNodes = ({ roles }: Topology): string[] =>
  roles.filter(({ endpoint }) => endpoint === undefined).flatMap(({ nodes }) => nodes);

export const unmanagedNodes = (topology: Topology | undefined): string[] =>
  topology?.roles.filter(({ endpoint }) => endpoint !== undefined).flatMap(({ nodes }) => nodes) ?? [];

export const clientNodes = (topology: Topology | undefined, nodes: readonly string[]): readonly string[] =>
  topology === undefined ? nodes : nodesIn(topology, [topology.clientsUse]);

/** The nodes whose status may have more than their names. */
export const reportingNodes = (topology: Topology | undefined, nodes: readonly string[]): readonly string[] => [
  ...clientNodes(topology, nodes),
  ...(topology?.roles ?? []).flatMap((role) => (role.status === undefined ? [] : role.nodes)),
];

/** The role that clients use, if there are others that they do not. */
export const servingRole = (topology: Topology | undefined): string | undefined =>
  topology?.roles.length === 1 ? undefined : topology?.clientsUse;

export const dependenciesOf = (topology: Topology, node: string): string[] =>
  nodesIn(topology, roleOf(topology, node)?.dependsOn ?? []);

/** The nodes of each role that `node` depends on, mapped to the addresses at which it reaches them. */
export function dependencyAddresses(
  topology: Topology | undefined,
  node: string,
  addressOf: (dependency: string) => string,
): Record<string, readonly string[]> {
  const names = roleOf(topology, node)?.dependsOn ?? [];
  return Object.fromEntries(names.map((name) => [name, nodesIn(topology!, [name]).map(addressOf)]));
}

/** The pairs of nodes in which `from` opens connections to `to`. */
export function routesOf(topology: Topology, withPeers: boolean): { from: string; to: string }[] {
  return topology.roles.flatMap(({ nodes, hasPeers }) =>
    nodes.flatMap((from) => {
      const peers = withPeers && hasPeers ? nodes.filter((peer) => peer !== from) : [];
      return [...dependenciesOf(topology, from), ...peers].map((to) => ({ from, to }));
    }),
  );
}
