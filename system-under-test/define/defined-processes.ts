/** The parts of a definition that start its nodes. A function and a template can take each other's place. */

import { configDirectoryOf, tlsPathsIn } from '../contract/config-files.ts';
import { defined } from '../contract/defined.ts';
import { parseDurationMs } from '../contract/duration.ts';
import type { Json } from '../contract/json.ts';
import type { Command, NodeImage, NodeLaunch, NodeProcesses } from '../contract/nodes.ts';
import { peerPortName, type Role, roleOf, type Topology } from '../contract/topology.ts';
import { expectedFileName, fileName } from './common-fields.ts';
import { type Compiler, type Context, responseVariables } from './compiler.ts';
import type { Launch, LaunchResources, RoleLaunch, StartCommand } from './definition.ts';
import { mockStarter } from './mock/mock-role.ts';
import { callsReader } from './mock/recorded-calls.ts';
import { compileRoleStatus } from './role-status.ts';
import { launchInRole, parseEndpoint } from './roles.ts';
import { compileService, dependencyNames, dependencyVariables } from './services.ts';
import type { Field } from './source.ts';
import { tlsNames, type ValidStart } from './start-fields.ts';
import { userCall } from './uncaught-errors.ts';
import type { Definition, ValidRole } from './validate-definition.ts';

/** The variables that every template can use. */
export interface Globals extends Context {
  readonly options: Readonly<Record<string, string>>;
  readonly secrets: Readonly<Record<string, Json>>;
}

/** A launch with the URLs of the node's dependencies. */
type FullLaunch = NodeLaunch & Partial<Pick<RoleLaunch, 'urls' | 'services'>>;
type Starter = (launch: FullLaunch, globals: Globals) => Promise<Command>;
type RoleHooks = Pick<Role, 'endpoint' | 'isReady' | 'status' | 'service' | 'recordedCalls'>;

const launchNames = 'node nodes peer joins host address clientPort peerPort directory configDirectory cluster'.split(
  ' ',
);

/** Gives the fields of a `start` with templates the names that they have beside a `start` function. */
export function withStartSettings(definition: Definition): Definition {
  const { start } = definition;
  if (typeof start !== 'object') return definition;
  const { nodes = definition.nodes, install = definition.install, sizes, direct, user, readyWithin } = start;
  return {
    ...definition,
    ...(nodes !== undefined && { nodes }),
    ...(sizes && { sizes }),
    ...(install !== undefined && { install }),
    ...(direct && { direct }),
    ...(user && { user }),
    ...(readyWithin && { readyWithinMs: parseDurationMs(readyWithin)! }),
    ports: /\bpeerPort\b/.test(JSON.stringify(start)) ? 2 : 1,
  };
}

/** Compiles the templates once. The result applies the options of a run. */
export function compileProcesses(
  definition: Definition,
  declared: Topology | undefined,
  compiler: Compiler,
): (globals: Globals) => { readonly processes?: NodeProcesses; readonly topology?: Topology } {
  const { start, roles = {}, ports = 1, direct, user, readyWithinMs, sizes, directory, install, tls } = definition;
  const maxNodes = sizes === undefined ? definition.nodes : Math.max(...sizes);
  const {
    ports: portNames = typeof ports === 'number' ? [] : ports,
    memory,
    npm,
  } = typeof start === 'object' ? start : {};
  const furtherPorts = declared?.roles.some(({ hasPeerPort }) => hasPeerPort) ? [peerPortName] : portNames;
  const common = {
    fixedPorts: ports === 1 ? ('one' as const) : ('two' as const),
    ...(furtherPorts.length > 0 && { furtherPorts }),
    ...(direct && { direct }),
    ...(user && { user }),
    ...(memory && { memoryBytes: Number.parseInt(memory, 10) * (memory.endsWith('G') ? 2 ** 30 : 2 ** 20) }),
    ...(readyWithinMs === undefined ? {} : { readyWithinMs }),
    ...(maxNodes !== undefined && { maxNodes }),
    ...(sizes && { sizes }),
    ...(directory === undefined ? {} : { folder: directory }),
    ...(install === undefined ? {} : { install }),
  };
  const certificates = tls?.generate === undefined ? [] : tlsNames;
  if (declared === undefined) {
    if (start === undefined) return () => ({});
    const names = ['package', ...portNames.map((name) => `ports.${name}`), ...certificates];
    const command = starterOf(['start'], typeof start === 'function' ? { start } : start, names, compiler);
    const npmSpec = npm === undefined ? undefined : compiler.template(['start', 'npm'], npm, []);
    const imageFor = typeof start === 'function' ? undefined : compileImage(start, compiler);
    return (globals) => ({
      processes: {
        ...common,
        ...(imageFor ? { image: imageFor(globals) } : stockPortsOf(start)),
        command: (launch) => command(launch, globals),
        ...(npmSpec && { npmPackage: async () => String(await npmSpec(globals)) }),
      },
    });
  }
  const compiled = new Map(Object.keys(roles).map((name) => [name, compileRole(name, roles, certificates, compiler)]));
  return (globals) => ({
    topology: {
      ...declared,
      roles: declared.roles.map((role) => ({
        ...role,
        ...defined(compiled.get(role.name), 'every role is compiled').hooks(globals),
      })),
    },
    processes: {
      ...common,
      command(launch) {
        const role = defined(roleOf(declared, launch.id), 'every launched node has a role');
        return defined(compiled.get(role.name), 'every role is compiled').start(
          { ...launchInRole(launch, role), ...dependencyVariables(launch, roles) },
          globals,
        );
      },
    },
  });
}

function stockPortsOf(start: NonNullable<Definition['start']>): Pick<NodeProcesses, 'stockPorts'> {
  const { clientPort, peerPort } = typeof start === 'function' ? {} : start;
  return (clientPort ?? peerPort) === undefined ? {} : { stockPorts: { clientPort, peerPort } };
}

function compileImage(start: ValidStart, compiler: Compiler): ((globals: Globals) => NodeImage) | undefined {
  const { image, build, entrypoint, directory, clientPort, peerPort } = start;
  const given = image ?? build;
  if (given === undefined) return undefined;
  const isBuilt = image === undefined;
  const source = compiler.template(['start', isBuilt ? 'build' : 'image'], given, [], []);
  const settings = { isBuilt, replacesEntrypoint: entrypoint !== undefined, directory, clientPort, peerPort };
  return (globals) => ({ ...settings, source: async () => String(await source(globals)) });
}

function compileRole(
  name: string,
  roles: Readonly<Record<string, ValidRole>>,
  certificates: readonly string[],
  compiler: Compiler,
): { readonly start: Starter; readonly hooks: (globals: Globals) => RoleHooks } {
  const field = ['roles', name];
  const role = roles[name]!;
  const { dependsOn = [], address } = role;
  const start = role.mock
    ? mockStarter([...field, 'mock'], role.mock, compiler)
    : starterOf(field, role, [...dependencyNames(dependsOn, roles), ...certificates], compiler);
  const service = compileService(name, role, compiler);
  const addressIn = typeof address === 'string' ? compiler.template([...field, 'address'], address, []) : address;
  const isReady = readyCheckOf([...field, 'ready'], role, compiler);
  const status = compileRoleStatus(name, role, compiler);
  const hooks = (globals: Globals): RoleHooks => ({
    ...(addressIn && {
      async endpoint() {
        try {
          return parseEndpoint(await addressIn(globals), name);
        } catch (error) {
          throw new Error(`${compiler.placeOf([...field, 'address'])}: ${(error as Error).message}`, { cause: error });
        }
      },
    }),
    ...service?.(globals),
    // A reader caches calls, and cannot distinguish simulated runs, so each plan gets its own.
    ...(role.mock && { recordedCalls: callsReader(name) }),
    ...(isReady && { isReady: isReady(globals) }),
    ...(status && { status: status(globals) }),
  });
  return { start, hooks };
}

function readyCheckOf(
  field: Field,
  { ready }: ValidRole,
  compiler: Compiler,
): ((globals: Globals) => NonNullable<Role['isReady']>) | undefined {
  if (ready === undefined) return undefined;
  if (typeof ready === 'function')
    return ({ options }) =>
      (node, { host, port }) =>
        userCall(() => ready({ node, host, port, options }));
  // Without the top-level headers, which may hold credentials that are meant for another role.
  const request = compiler.request([...field, 'request'], ready.request, []);
  const when = compiler.onResponse([...field, 'when'], ready.when);
  return (globals) => async (_, endpoint, send) => {
    const response = await send(endpoint, await request(globals));
    return response !== undefined && (await when({ ...responseVariables(response), ...globals })) === true;
  };
}

/** Marks what `faultline init` could not determine. */
export const placeholder = 'FILL-IN';

type StartFields = Pick<ValidRole, 'start' | 'command' | 'environment' | 'files'> & Pick<ValidStart, 'entrypoint'>;

function starterOf(
  field: Field,
  { start, entrypoint = [], command = [], environment = {}, files = {} }: StartFields,
  names: readonly string[],
  compiler: Compiler,
): Starter {
  if (start !== undefined)
    return async (launch, { options }) => commandOf(withValidFileNames(await start(launchOf(launch, options))), launch);
  const known = [...launchNames, ...names];
  const words = compiler.template([...field, 'command'], command, known);
  const firstWords = entrypoint.length > 0 && compiler.template([...field, 'entrypoint'], entrypoint, known);
  const variables = compiler.template([...field, 'environment'], environment, known);
  // Every value is required: a server may replace an empty setting with a default that is outside the run.
  const contents = compiler.template([...field, 'files'], files, known, []);
  return async (launch, globals) => {
    const context = { ...variablesOf(launch), ...globals };
    // A template that is a single expression keeps the type of its value, which may be a list or absent.
    const lists = [firstWords ? await firstWords(context) : [], await words(context)] as readonly (readonly Json[])[];
    const command = lists
      .flat()
      .flat()
      .filter((word) => word !== null);
    if (command[0] === placeholder)
      throw compiler.error([...field, 'command'], `replace ${placeholder} with the program and its arguments`);
    const started = {
      command: command.map(String),
      environment: (await variables(context)) as Record<string, string>,
      files: (await contents(context)) as Record<string, Json>,
    };
    return commandOf(started, launch);
  };
}

/** The schema checks those of templates. */
function withValidFileNames(given: StartCommand): StartCommand {
  const name = Object.keys(('command' in given && given.files) || {}).find((one) => !fileName.test(one));
  if (name !== undefined) throw new TypeError(`the file '${name}' of 'start': ${expectedFileName}`);
  return given;
}

function commandOf(given: StartCommand, { dataDirectory }: NodeLaunch): Command {
  const { command, environment = {}, files = {} } = 'command' in given ? given : { command: given };
  const [program, ...args] = command.map(String);
  const variables = Object.entries(environment).map(([name, value]) => [name, String(value)]);
  const written = Object.entries(files).map(([name, content]) => {
    const text = typeof content === 'string' ? content : `${JSON.stringify(content, null, 2)}\n`;
    return [name.startsWith('/') ? name : `${configDirectoryOf(dataDirectory)}/${name}`, text];
  });
  return {
    program: program!,
    arguments: args,
    environment: Object.fromEntries(variables),
    ...(written.length > 0 && { files: Object.fromEntries(written) }),
  };
}

function resourcesOf({ dataDirectory, ports }: NodeLaunch): LaunchResources {
  const configDirectory = configDirectoryOf(dataDirectory);
  return { configDirectory, tls: tlsPathsIn(configDirectory), ports };
}

function launchOf(launch: FullLaunch, options: Globals['options']): RoleLaunch & LaunchResources {
  const { id, host, clientPort, peerPort, dataDirectory, members, peers, cluster, dependencies = {} } = launch;
  const nodes = members.map((name) => ({
    name,
    address: peers[name]!,
    addresses: launch.addresses[name] ?? {},
  })) as unknown as Launch['nodes'];
  return {
    node: id,
    host,
    port: clientPort,
    peerPort,
    directory: dataDirectory,
    cluster,
    options,
    nodes,
    ...resourcesOf(launch),
    address: peers[id]!,
    joins: launch.generation > 1,
    peers: nodes.filter(({ name }) => name !== id).map(({ address }) => address),
    addresses: dependencies as RoleLaunch['addresses'],
    urls: launch.urls ?? {},
    services: launch.services ?? {},
  };
}

function variablesOf(launch: FullLaunch): Context {
  const { id, generation, members, peers, host, clientPort, peerPort, addresses } = launch;
  return {
    node: id,
    host,
    clientPort,
    peerPort,
    cluster: launch.cluster,
    directory: launch.dataDirectory,
    ...resourcesOf(launch),
    peer: peers[id]!,
    address: peers[id]!.replace(/:\d+$/, ''),
    nodes: members.map((name) => ({ name, peer: peers[name]!, addresses: addresses[name] ?? {} })),
    joins: generation > 1,
    package: launch.packageFolder,
    addresses: launch.dependencies,
    urls: launch.urls,
    services: launch.services,
  };
}
