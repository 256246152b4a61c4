/** Resolves the field `compose` of a system into roles and nodes, without starting anything. */

import { existsSync, realpathSync } from 'node:fs';
import { dirname, resolve } from 'node:path';
import type { ComposeProject } from '../../system-under-test/contract/existing-cluster.ts';
import { standardPorts } from '../../system-under-test/contract/service.ts';
import type { System } from '../../system-under-test/contract/system.ts';
import { mockRoles, type Role, serviceRoles } from '../../system-under-test/contract/topology.ts';
import { healthWithRoles } from '../../system-under-test/define/roles.ts';
import { defined } from '../support/defined.ts';
import { UsageError, unknownName } from '../support/errors.ts';
import { isWithin } from '../support/paths.ts';
import { setting } from '../support/settings.ts';
import type { Build } from './compose-builds.ts';
import { type ComposeCall, findCompose, optionVariable } from './compose-command.ts';
import { type ComposeNode, type ComposeRole, isReserved, lettersOf, rolesOf, stemOf } from './compose-roles.ts';
import { configuredProject, containersOf, type ProjectContainer, type Service } from './compose-services.ts';
import type { Connection, ShareList } from './compose-sharing.ts';

export interface Definition {
  readonly call: ComposeCall;
  readonly files: readonly string[];
  readonly profiles: readonly string[];
  readonly builds: readonly Build[];
  readonly share: ShareList;
}

export interface ResolvedCompose {
  /** The user's name for the project. A project that faultline starts gets another. */
  readonly project: string;
  /** How to start the project. Undefined if it is running. */
  readonly call: ComposeCall | undefined;
  /** Undefined if the system names only a running project. */
  readonly definition: Definition | undefined;
  /** Why the run leaves a running project of the same name alone. */
  readonly whyNotJoined: string | undefined;
  /** Why the nodes may have data from before the run. Undefined for a copy that starts empty. */
  readonly olderData: string | undefined;
  /** The one-shot services that are not nodes. */
  readonly jobs: readonly string[];
  /** `port` is inside the container. It is undefined only outside the role that clients use. */
  readonly nodes: readonly (ComposeNode & { readonly port: number | undefined })[];
  readonly roles: readonly ComposeRole[];
  readonly clientsUse: string;
  /** The run's `--nemesis`, if known. */
  readonly nemesis: string | undefined;
}

const maxNodes = 9;

/** @throws UsageError; EnvironmentError if the Docker engine cannot be queried */
export function resolveCompose(
  system: System,
  options: Readonly<Record<string, string>>,
  nemesis?: string,
): ResolvedCompose {
  const given = defined(system.compose, 'only a system with a Compose file gets here');
  const defaults = Object.fromEntries(Object.entries(system.options).map(([name, one]) => [name, one.default]));
  const call = given.file === undefined ? undefined : callOf(given, given.folder, { ...defaults, ...options });
  const { profiles = [] } = given;
  const configured = call && configuredProject(call, profiles);
  const project = given.project ?? configured!.name;
  // Unrelated projects share a derived name if their directories do.
  const containers = containersOf(project).filter(
    ({ directory }) => given.project !== undefined || isSamePath(directory, call!.directory),
  );
  const share = (given.share ?? []).map((one) =>
    /^[./]/.test(`${one}`) ? resolve(given.folder ?? '.', `${one}`) : one,
  );
  const definition = configured && {
    call: call!,
    files: filesOf(given, given.folder),
    profiles,
    builds: configured.builds,
    share,
  };
  const live = containers.filter(({ status }) => ['running', 'paused', 'restarting'].includes(status));
  const otherFiles = definition && otherFilesOf(live, definition.files, configured.services);
  const whyNotJoined = live.length === 0 ? undefined : obstacleToJoining(given, otherFiles);
  const isRunning = live.length > 0 && whyNotJoined === undefined;
  const connections = isRunning ? [] : (configured?.connections(share) ?? []);
  if (whyNotJoined !== undefined) requireSeparate(project, whyNotJoined, connections, live);
  if (!isRunning && configured === undefined)
    throw new UsageError(`the Compose project '${project}' is not running: start it, or set compose.file`);
  const all = isRunning ? asRunning(configured?.services, containers) : configured!.services;
  const chosen = chosenServices(all, given.services);
  if (isRunning) requireRunning(project, chosen, containers);
  const roles = rolesOf(chosen, all, given.clientsUse);
  const count = roles.flatMap(({ nodes }) => nodes).length;
  if (count === 0 || count > maxNodes)
    throw new UsageError(
      `expected 1 to ${maxNodes} nodes in the Compose project '${project}', found ${count}: list the services to test in compose.services`,
    );
  const served = servedRole(roles, given.clientsUse, system.topology?.clientsUse);
  const ports = typeof given.port === 'object' ? given.port : {};
  for (const field of ['port', 'directory'] as const) requireServices(field, given[field], all);
  const nodes = roles.flatMap((role) =>
    role.nodes.map((node) => {
      const service = defined(
        role.services.find(({ name }) => name === node.service),
        'each node belongs to a service of its role',
      );
      const port =
        role === served
          ? (forService(given.port, service.name) ?? clientPort(service))
          : (ports[service.name] ?? only(service.published) ?? only(service.exposed));
      const kind = ownRole(system, role.name)?.service?.kind;
      return { ...node, port: port ?? (kind && standardPorts[kind]) };
    }),
  );
  const jobs = all.filter((service) => service.isOneShot && !chosen.includes(service)).map(({ name }) => name);
  const requested = given.prefixKeys === true ? 'compose.prefixKeys is set' : undefined;
  const olderData = isRunning ? 'the project is already running' : (connections[0]?.description ?? requested);
  return {
    project,
    call: isRunning ? undefined : call,
    definition,
    whyNotJoined,
    olderData,
    jobs,
    nodes,
    roles,
    clientsUse: served.name,
    nemesis,
  };
}

/** For a field that has one value for all services, or one for each. */
export const forService = <Value extends string | number>(
  given: Value | Readonly<Record<string, Value>> | undefined,
  service: string,
): Value | undefined => (typeof given === 'object' ? given[service] : given);

function requireServices(field: string, given: ComposeProject['port' | 'directory'], all: readonly Service[]): void {
  const names = all.map(({ name }) => name);
  const unknown = Object.keys(typeof given === 'object' ? given : {}).find((name) => !names.includes(name));
  if (unknown !== undefined) throw unknownName(`service in compose.${field}`, unknown, names);
}

/** Undefined if the containers were created from `files`. Leftovers of services that the files lack decide only if they are alone. */
function otherFilesOf(
  live: readonly ProjectContainer[],
  files: readonly string[],
  services: readonly Service[],
): readonly string[] | undefined {
  const declared = live.filter(({ service }) => services.some(({ name }) => name === service));
  const differs = (other: ProjectContainer): boolean =>
    other.files.length !== files.length || other.files.some((file, at) => !isSamePath(file, files[at]!));
  return (declared.length > 0 ? declared : live).find(differs)?.files;
}

/** A system without `file` can only mean the running project. */
function obstacleToJoining(
  { file, join = file === undefined }: ComposeProject,
  otherFiles: readonly string[] | undefined,
): string | undefined {
  if (!join) return 'compose.join is not set';
  return otherFiles && `it was started from ${otherFiles.join(', ') || 'other files'}, not from compose.file`;
}

/** Two databases on one volume corrupt it, and on one network a service's name resolves to the containers of both. */
function requireSeparate(
  project: string,
  whyNotJoined: string,
  connections: readonly Connection[],
  live: readonly ProjectContainer[],
): void {
  const isUsed = (source: string): boolean =>
    live.flatMap(({ uses }) => uses).some((used) => isWithin(used, source) || isWithin(source, used));
  const clash = connections.find(({ source, reachesHost }) => reachesHost || (source !== undefined && isUsed(source)));
  if (clash === undefined) return;
  const remedy = clash.reachesHost ? '' : `, or remove ${clash.source} from compose.share`;
  throw new UsageError(
    `a copy could reach the running Compose project '${project}', because ${clash.description}: stop the project${remedy}. It is not joined, because ${whyNotJoined}`,
  );
}

const only = <Item>(items: readonly Item[]): Item | undefined => (items.length === 1 ? items[0] : undefined);

const isSamePath = (labelled: string | undefined, path: string): boolean =>
  labelled !== undefined && existsSync(labelled) && realpathSync(labelled) === realpathSync(path);

const filesOf = ({ file }: ComposeProject, folder = '.'): string[] => [file!].flat().map((one) => resolve(folder, one));

function callOf(given: ComposeProject, folder?: string, options: Readonly<Record<string, string>> = {}): ComposeCall {
  const { profiles = [] } = given;
  const files = filesOf(given, folder);
  const missing = files.find((one) => !existsSync(one));
  if (missing !== undefined) throw new UsageError(`expected a Compose file at ${missing}, found none`);
  const [program, ...first] = findCompose();
  return {
    program,
    arguments: [...first, ...files.map((one) => `--file=${one}`), ...profiles.map((one) => `--profile=${one}`)],
    directory: dirname(files[0]!),
    variables: Object.fromEntries(Object.entries(options).map(([name, value]) => [optionVariable(name), value])),
  };
}

/** The containers take precedence over the file, since the project may have been scaled. */
function asRunning(configured: readonly Service[] | undefined, containers: readonly ProjectContainer[]): Service[] {
  const names = configured?.map(({ name }) => name) ?? [...new Set(containers.map(({ service }) => service))].sort();
  return names.map((name) => {
    const inFile = configured?.find((service) => service.name === name);
    const own = containers.filter(({ service }) => service === name);
    if (own.length === 0) return inFile!;
    const { published, exposed, dependsOn } = own[0]!;
    const hasCompleted =
      published.length === 0 &&
      containers.every(
        (one) => stemOf(one.service) !== stemOf(name) || (one.status === 'exited' && one.exitCode === 0),
      );
    const replicas = own.map(({ replica }) => replica).sort((a, b) => a - b);
    const isOneShot = hasCompleted || (inFile?.isOneShot ?? false);
    return { dependsOn, ...inFile, name, replicas, published, exposed, isOneShot };
  });
}

function chosenServices(all: readonly Service[], wanted?: readonly string[]): Service[] {
  const names = all.map(({ name }) => name);
  const unknown = wanted?.find((name) => !names.includes(name));
  if (unknown !== undefined) throw unknownName('Compose service', unknown, names);
  return all.filter(({ name, replicas, isOneShot }) => replicas.length > 0 && (wanted?.includes(name) ?? !isOneShot));
}

function requireRunning(project: string, chosen: readonly Service[], containers: readonly ProjectContainer[]): void {
  const down = chosen.flatMap(({ name }) => {
    const own = containers.filter(({ service }) => service === name);
    const status = own.length === 0 ? 'no container' : own.find((one) => one.status !== 'running')?.status;
    return status === undefined ? [] : [`${name} (${status})`];
  });
  if (down.length > 0)
    throw new UsageError(
      `the Compose project '${project}' is only partly running; not running: ${down.join(', ')}. Start or stop all of it, or list the services to test in compose.services`,
    );
}

function servedRole(roles: readonly ComposeRole[], given: string | undefined, ofSystem?: string): ComposeRole {
  const names = roles.map(({ name }) => name);
  const found =
    roles.find(({ name }) => name === (given ?? ofSystem)) ??
    roles.find(({ services }) => services.some(({ name }) => name === given)) ??
    only(roles.filter(({ name }) => lettersOf(name) === (given ?? ofSystem))) ??
    (given === undefined ? only(roles) : undefined);
  if (found !== undefined) return found;
  if (given !== undefined) throw unknownName('service or role in compose.clientsUse', given, names);
  throw new UsageError(
    `the Compose project has several roles (${names.join(', ')}): set compose.clientsUse to the one that clients connect to`,
  );
}

function clientPort({ name, published }: Service): number {
  if (published.length === 1) return published[0]!;
  throw new UsageError(
    `expected the service '${name}' to publish one TCP port, found ${published.join(', ') || 'none'}: set compose.port to the port inside its containers that clients connect to, or to one for each service, as in { ${name}: ${published[0] ?? 8080} }`,
  );
}

const ownRole = ({ topology }: System, name: string): Role | undefined =>
  topology?.roles.find((role) => role.name === name) ?? topology?.roles.find((role) => role.name === lettersOf(name));

/** Replaces the system's roles. Those of the same name keep their readiness check, start steps and `service`. @throws UsageError */
export function withComposeRoles(system: System, { roles, clientsUse }: ResolvedCompose): System {
  const own = system.topology?.roles ?? [];
  const names = roles.map(({ name }) => name);
  const [mock] = mockRoles(system.topology);
  if (mock !== undefined)
    throw new UsageError(`role '${mock.name}' is a mock, which needs ${setting('environment', 'local')}`);
  const unmatched = serviceRoles(system.topology).find(({ name }) => !names.includes(name));
  if (unmatched !== undefined && (system.application?.invariants.length ?? 0) > 0)
    throw new UsageError(
      `invariants may query the role '${unmatched.name}', so expected a Compose service of that name among those tested; found ${names.join(', ')}`,
    );
  const topology = {
    clientsUse,
    roles: roles.map(({ name, nodes, dependsOn }): Role => {
      const same = ownRole(system, name);
      const bootstrap = same?.bootstrap ?? (name === clientsUse ? system.bootstrap : undefined);
      const afterStart = same?.afterStart ?? (name === clientsUse ? system.afterStart : undefined);
      const repair = same?.repair ?? (name === clientsUse ? system.repair : undefined);
      return {
        name,
        nodes: nodes.map((node) => node.name),
        dependsOn,
        listens: name === clientsUse || same?.service !== undefined,
        hasPeerPort: false,
        hasPeers: same?.hasPeers ?? nodes.length > 1,
        ...(same?.service && { service: same.service }),
        ...(same?.isReady && { isReady: same.isReady }),
        ...(same?.status && name !== clientsUse && { status: same.status }),
        ...(bootstrap && { bootstrap }),
        ...(afterStart && { afterStart }),
        ...(repair && { repair }),
      };
    }),
  };
  const moving = Object.entries(system.health.roles ?? {}).filter(([name]) => !own.some((role) => role.name === name));
  const targets = Object.fromEntries([...otherNames(roles), ...moving]);
  return { ...system, topology, health: healthWithRoles({ ...system.health, roles: targets }, topology) };
}

/** Faults also accept the name of a service, and that of a role or node without its inner digits. */
function otherNames(roles: readonly ComposeRole[]): [string, () => string[]][] {
  const nodes = roles.flatMap((role) => role.nodes);
  const taken = [...roles, ...nodes].map(({ name }) => name);
  const pairs = roles.flatMap((role) =>
    role.nodes.flatMap(({ name, service }) =>
      [isReserved(service) ? role.name : service, lettersOf(role.name), lettersOf(name) + /\d*$/.exec(name)![0]].map(
        (other) => ({ other, name }),
      ),
    ),
  );
  const untaken = pairs.filter(({ other }) => !taken.includes(other));
  return [...Map.groupBy(untaken, ({ other }) => other)].map(([other, all]) => [
    other,
    () => [...new Set(all.map(({ name }) => name))],
  ]);
}

interface ComposeProposal {
  readonly roles: readonly {
    readonly name: string;
    readonly services: readonly string[];
    readonly nodes: readonly string[];
    readonly ports: readonly number[];
    readonly image?: string;
  }[];
  readonly clientsUse: string | undefined;
  readonly port: number | undefined;
}

/** Clients probably use the role that publishes a port and that no other such role depends on. @throws UsageError */
export function proposeCompose(file: string): ComposeProposal {
  const { services: all } = configuredProject(callOf({ file }), []);
  const roles = rolesOf(chosenServices(all), all);
  const portsOf = ({ services }: ComposeRole, kind: 'published' | 'exposed'): number[] => [
    ...new Set(services.flatMap((service) => service[kind])),
  ];
  const publishing = roles.filter((role) => portsOf(role, 'published').length > 0);
  const outermost = publishing.filter(({ name }) => !publishing.some(({ dependsOn }) => dependsOn.includes(name)));
  const served = only(roles) ?? only(outermost);
  const proposed = roles.map((role) => {
    const { image } = role.services[0]!;
    return {
      name: role.name,
      services: role.services.map(({ name }) => name),
      nodes: role.nodes.map(({ name }) => name),
      ports: portsOf(role, publishing.includes(role) ? 'published' : 'exposed'),
      ...(image === undefined ? {} : { image }),
    };
  });
  const port = only(proposed.find(({ name }) => name === served?.name)?.ports ?? []);
  return { roles: proposed, clientsUse: served?.name, port };
}
