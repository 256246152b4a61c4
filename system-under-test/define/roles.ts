/** Validates the roles of a definition, from TypeScript or YAML, and builds the parts of a `System` from them. */

import { defined } from '../contract/defined.ts';
import type { Health, Statuses } from '../contract/health.ts';
import type { NodeLaunch } from '../contract/nodes.ts';
import type { System } from '../contract/system.ts';
import { type Endpoint, peerPortName, type Role, type Topology } from '../contract/topology.ts';
import { replicaHealth } from '../kit/client/consensus-health.ts';
import { httpProbe } from '../kit/client/http-probe.ts';

interface DeclaredRoute {
  readonly webhook?: { readonly to: string; readonly path: string } | undefined;
  readonly idempotencyKey?: string | undefined;
}

/** A role as declared. */
interface DeclaredRole {
  readonly address?: unknown;
  readonly user?: string | undefined;
  readonly count?: number | undefined;
  readonly dependsOn?: readonly string[] | undefined;
  readonly ports?: number | undefined;
  readonly fixedPort?: number | undefined;
  readonly peers?: boolean | undefined;
  readonly once?: boolean | undefined;
  readonly mock?: Readonly<Record<string, DeclaredRoute>> | undefined;
  readonly hosts?: readonly string[] | undefined;
  readonly ready?: unknown;
  readonly status?: unknown;
  readonly bootstrap?: unknown;
  readonly afterStart?: unknown;
  readonly repair?: unknown;
}

/** `field` is the path of the invalid field in the definition. */
export class RoleError extends TypeError {
  readonly field: readonly string[];

  constructor(field: readonly string[], message: string) {
    super(message);
    this.field = field;
  }
}

const maxNodes = 9;
const withMock = ['mock', 'hosts', 'dependsOn'];
const notWithOnce = ['address', 'count', 'peers', 'ready', 'status', 'bootstrap', 'afterStart', 'repair'] as const;
/** These have a meaning of their own after the name of a fault. `c1` is a client process. */
const reservedNames = 'one minority majority leader all clients halves bridge delay hang reset c'.split(' ');

/** @throws RoleError */
export function topologyOf(given: Readonly<Record<string, DeclaredRole>>, clientsUse: unknown): Topology {
  const names = Object.keys(given);
  const declared = Object.fromEntries(names.map((name) => [name, withWebhookTargets(name, given)]));
  for (const name of names) requireRole(name, declared[name]!, names, declared);
  const isOnce = (name: string): boolean => declared[name]!.once === true;
  for (const name of names.filter(isOnce)) requireOnce(name, declared);
  const lasting = names.filter((name) => !isOnce(name));
  const served = lasting.filter((name) => declared[name]!.address === undefined && declared[name]!.ports !== 0);
  if (typeof clientsUse !== 'string' || !served.includes(clientsUse))
    throw new RoleError(
      ['clientsUse'],
      `expected a role that faultline starts and that has a port (${served.join(', ') || 'there is none'}), got ${JSON.stringify(clientsUse)}`,
    );
  for (const [name, role] of Object.entries(declared)) requireStatus(name, role, clientsUse);
  const total = lasting.reduce((sum, name) => sum + (declared[name]!.count ?? 1), 0);
  if (total > maxNodes) throw new RoleError(['roles'], `expected at most ${maxNodes} nodes in all, got ${total}`);
  const startOrder = startOrderOf(declared);
  const all = startOrder.flat().map((name): Role => {
    const { count = 1, dependsOn = [], ports, fixedPort, peers = false, user, hosts, mock = {} } = declared[name]!;
    const webhooks = Object.entries(mock).flatMap(([route, { webhook }]) =>
      webhook ? [{ route, path: webhook.path }] : [],
    );
    const idempotencyHeaders = Object.values(mock).flatMap((route) => route.idempotencyKey?.toLowerCase() ?? []);
    const nodes = Array.from({ length: count }, (_, at) => `${name}${at + 1}`);
    return {
      ...(user === undefined ? {} : { user }),
      name,
      nodes,
      dependsOn: dependsOn.filter((other) => !isOnce(other)),
      listens: ports !== 0 && !isOnce(name),
      hasPeerPort: ports === 2,
      ...(fixedPort !== undefined && { fixedPort }),
      hasPeers: peers,
      ...(hosts && { hosts }),
      ...(webhooks.length > 0 && { webhooks }),
      ...(idempotencyHeaders.length > 0 && { idempotencyHeaders }),
    };
  });
  const onceRoles = all.filter(({ name }) => isOnce(name));
  return { roles: all.filter(({ name }) => !isOnce(name)), onceRoles, startOrder, clientsUse };
}

function requireRole(
  name: string,
  { count = 1, dependsOn = [], ports, peers, address, mock, hosts }: DeclaredRole,
  names: readonly string[],
  declared: Readonly<Record<string, DeclaredRole>>,
): void {
  const fail = (field: readonly string[], message: string): never => {
    throw new RoleError(['roles', name, ...field], message);
  };
  if (!/^[a-z][a-zA-Z]*$/.test(name)) fail([], `expected a name of letters only, such as db, got '${name}'`);
  if (reservedNames.includes(name))
    fail([], `'${name}' has another meaning as the target of a fault; choose another name`);
  if (ports === 0 && peers) fail(['peers'], 'nodes without a port cannot connect to each other');
  if (address !== undefined && (count > 1 || dependsOn.length > 0))
    fail([], 'a role with an address is one service that faultline does not start: remove count and dependsOn');
  if (declared[name]!.fixedPort !== undefined && (ports === 0 || (address ?? mock) !== undefined))
    fail(['fixedPort'], 'this field is only for a command that listens');
  if (hosts !== undefined && mock === undefined) fail(['hosts'], "this field needs 'mock'");
  for (const host of hosts ?? []) {
    const first = names.find((one) => declared[one]!.hosts?.includes(host));
    if (first !== name) fail(['hosts'], `${host} is already routed to '${first}'`);
  }
  for (const other of dependsOn) {
    if (!names.includes(other)) fail(['dependsOn'], `expected one of ${names.join(', ')}, got '${other}'`);
    if (other === name)
      fail(['dependsOn'], "a role cannot depend on itself; if its nodes connect to each other, set 'peers'");
    if (declared[other]!.ports === 0 && !declared[other]!.once)
      fail(['dependsOn'], `'${other}' has no port to connect to`);
  }
}

/** @throws RoleError */
function requireStatus(name: string, { status, address, ports }: DeclaredRole, clientsUse: string): void {
  if (status === undefined) return;
  const invalid = (message: string): RoleError => new RoleError(['roles', name, 'status'], message);
  if (name === clientsUse) throw invalid("clients use this role, so move its 'status' to the top level");
  if (address !== undefined) throw invalid("faultline does not watch a role with an 'address'; remove one of the two");
  if (typeof status === 'object' && ports === 0) throw invalid('a node without a port cannot receive a request');
}

/** The roles that `name` depends on, directly or not, each with a shortest chain that leads to it. */
function chainsFrom(name: string, dependenciesOf: (role: string) => readonly string[]): Map<string, string[]> {
  const chains = new Map(dependenciesOf(name).map((other) => [other, [name, other]]));
  for (const [role, chain] of chains)
    for (const other of dependenciesOf(role)) if (!chains.has(other)) chains.set(other, [...chain, other]);
  return chains;
}

/** A mock retries its webhooks, so it waits for no other role. */
const awaitedBy = ({ mock, dependsOn = [] }: DeclaredRole): readonly string[] => (mock === undefined ? dependsOn : []);

/** Groups the roles that depend on each other. Each group follows its dependencies. */
function startOrderOf(declared: Readonly<Record<string, DeclaredRole>>): string[][] {
  const names = Object.keys(declared);
  const isMock = (name: string): boolean => declared[name]!.mock !== undefined;
  const awaited = (name: string): readonly string[] => awaitedBy(declared[name]!);
  const reached = new Map(names.map((name) => [name, chainsFrom(name, awaited)]));
  const groups: string[][] = [];
  const visited = new Set<string>();
  const visit = (name: string): void => {
    if (visited.has(name)) return;
    const group = names.filter(
      (one) =>
        one === name ||
        (defined(reached.get(name), 'every role has its set of reachable roles').has(one) &&
          defined(reached.get(one), 'every role has its set of reachable roles').has(name)),
    );
    for (const one of group) visited.add(one);
    group.flatMap(awaited).forEach(visit);
    groups.push(group);
  };
  [...names.filter(isMock), ...names].forEach(visit);
  return groups;
}

/** A mock depends on the roles that receive its webhooks. @throws RoleError if the mock is invalid */
function withWebhookTargets(name: string, declared: Readonly<Record<string, DeclaredRole>>): DeclaredRole {
  const role = declared[name]!;
  const { mock, dependsOn = [] } = role;
  if (mock === undefined) return role;
  const [misplaced] =
    Object.entries(role).find(([field, value]) => value !== undefined && !withMock.includes(field)) ?? [];
  if (misplaced !== undefined)
    throw new RoleError(['roles', name, misplaced], "this field cannot be combined with 'mock'; remove one of the two");
  if (Object.keys(mock).length === 0) throw new RoleError(['roles', name, 'mock'], 'expected at least one route');
  const servers = Object.keys(declared).filter(
    (one) => one !== name && declared[one]!.ports !== 0 && !declared[one]!.once,
  );
  const targets = Object.entries(mock).flatMap(([route, { webhook }]) => {
    if (webhook === undefined || servers.includes(webhook.to)) return webhook?.to ?? [];
    throw new RoleError(
      ['roles', name, 'mock', route, 'webhook', 'to'],
      `expected another role that has a port (${servers.join(', ') || 'there is none'}), got '${webhook.to}'`,
    );
  });
  return { ...role, dependsOn: [...new Set([...dependsOn, ...targets])] };
}

/** @throws RoleError */
function requireOnce(name: string, declared: Readonly<Record<string, DeclaredRole>>): void {
  const role = declared[name]!;
  const misplaced = notWithOnce.find((field) => role[field] !== undefined) ?? (role.ports ? 'ports' : undefined);
  if (misplaced !== undefined)
    throw new RoleError(
      ['roles', name, misplaced],
      "this field cannot be combined with 'once', which runs one process without a port until it exits",
    );
  const cycle = chainsFrom(name, (one) => awaitedBy(declared[one]!)).get(name);
  if (cycle !== undefined)
    throw new RoleError(
      ['roles', name, 'dependsOn'],
      `circular dependency: ${cycle.join(' → ')}; a role with 'once' must finish before its dependents start`,
    );
}

/** Adds the fixed roles to those of `health`. Its checks concern the nodes that clients use; other roles get their own. */
export function healthWithRoles(health: Health, { roles, clientsUse }: Topology): Health {
  const served = roles.filter(({ name }) => name === clientsUse);
  const others = roles.filter(({ status }) => status !== undefined);
  const managed = roles.filter(({ endpoint }) => endpoint === undefined);
  const within = (some: readonly Role[], statuses: Statuses): Statuses =>
    new Map([...statuses].filter(([node]) => some.some(({ nodes }) => nodes.includes(node))));

  function problemOfOthers(statuses: Statuses, check: (own: Statuses) => string | undefined): string | undefined {
    for (const role of others) {
      const own = within([role], statuses);
      const problem = own.size === 0 ? undefined : check(own);
      if (problem !== undefined) return `in the role '${role.name}', ${problem}`;
    }
    return undefined;
  }

  /** Terms cannot be compared between roles, so the first role that reports leadership provides the leader. */
  function leader(statuses: Statuses): readonly string[] {
    const candidates = health.servedBy === undefined ? [...served, ...others] : served;
    const electing = candidates
      .map((role) => within([role], statuses))
      .find((own) => [...own.values()].some((status) => status?.role !== undefined));
    return (electing && replicaHealth.roles.leader?.(electing)) ?? [];
  }

  return {
    ...(others.length > 0 && { replicas: replicaHealth.replicas }),
    ...health,
    unready: (statuses) =>
      health.unready?.(within(served, statuses)) ?? problemOfOthers(statuses, replicaHealth.unready),
    unrecovered: (statuses, earlier) =>
      (health.unrecovered ?? health.unready)?.(within(served, statuses), earlier) ??
      problemOfOthers(statuses, (own) => replicaHealth.unrecovered(own, earlier)),
    roles: {
      ...health.roles,
      ...(others.length > 0 && { leader }),
      ...Object.fromEntries(managed.map(({ name, nodes }) => [name, () => nodes])),
    },
  };
}

/** Parses `host:port`. The error omits the text, which may be a URL with a password. */
export function parseEndpoint(text: unknown, role: string): Endpoint {
  const [, host, port] = /^([\w.-]+|\[[\da-f:]+\]):(\d{1,5})$/i.exec(String(text)) ?? [];
  if (host === undefined || Number(port) < 1 || Number(port) > 65_535)
    throw new RoleError(['roles', role, 'address'], 'expected host:port without a scheme, such as 127.0.0.1:5432');
  return { host: host.replace(/^\[|\]$/g, ''), port: Number(port) };
}

/** Measures links without speaking the system's protocol. */
export const echoProbe: Pick<System, 'linkProbe'> = {
  linkProbe: (nonce) => ({ request: `${nonce}\n`, reply: '\n', isEchoed: true }),
};

/** Where an echo server can stand at the end of each link. It replaces the guess that peers respond to HTTP. */
export function declaredOrEchoProbe({ linkProbe }: System): typeof echoProbe {
  if (linkProbe === undefined || linkProbe('').request === httpProbe('')) return echoProbe;
  return { linkProbe };
}

/** Restricts a launch to the node's own role. If the role has a second port, its peers use that one. */
export function launchInRole(launch: NodeLaunch, { nodes, hasPeerPort }: Role): NodeLaunch {
  if (!hasPeerPort) return { ...launch, members: nodes };
  const peers = Object.fromEntries(nodes.map((node) => [node, launch.addresses[node]![peerPortName]!]));
  return { ...launch, members: nodes, peers, peerPort: launch.ports[peerPortName]! };
}
