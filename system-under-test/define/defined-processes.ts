/** The parts of a definition that start its nodes. A function and a template can take each other's place. */
import type { Json } from '../contract/json.ts';
import type { Command, NodeLaunch, NodeProcesses } from '../contract/nodes.ts';
import { peerPortName, type Role, roleOf, type StartedNode, type Topology } from '../contract/topology.ts';
import { type Compiler, type Context, responseVariables } from './compiler.ts';
import type { Bootstrap, Launch, RoleLaunch, StartCommand } from './definition.ts';
import { mockStarter } from './mock/mock-role.ts';
import { callsReader } from './mock/recorded-calls.ts';
import { launchInRole, parseEndpoint } from './roles.ts';
import { compileService, dependencyNames, dependencyVariables } from './services.ts';
import type { Field } from './source.ts';
import { userCall } from './uncaught-errors.ts';
import type { Definition, ValidRole } from './validate-definition.ts';

/** The variables that every template can use. */
export interface Globals extends Context {
  readonly options: Readonly<Record<string, string>>;
}

/** A launch with the URLs of the node's dependencies. */
type FullLaunch = NodeLaunch & Partial<Pick<RoleLaunch, 'urls' | 'services'>>;
type Starter = (launch: FullLaunch, globals: Globals) => Promise<Command>;
type RoleHooks = Pick<Role, 'endpoint' | 'isReady' | 'bootstrap' | 'service' | 'recordedCalls'>;

export const withOptions =
  (bootstrap: Bootstrap, { options }: Globals) =>
  async (nodes: readonly StartedNode[]): Promise<void> => {
    await userCall(() => bootstrap({ nodes: nodes as [StartedNode], options }));
  };

const launchNames = 'node nodes joins host address clientPort peerPort directory cluster'.split(' ');

/** Compiles the templates once. The result applies the options of a run. */
export function compileProcesses(
  definition: Definition,
  declared: Topology | undefined,
  compiler: Compiler,
): (globals: Globals) => { readonly processes?: NodeProcesses; readonly topology?: Topology } {
  const { start, roles = {}, ports = 1, readyWithinMs, nodes, directory, install } = definition;
  const common = {
    fixedPorts: ports === 1 ? ('one' as const) : ('two' as const),
    ...(declared?.roles.some(({ hasPeerPort }) => hasPeerPort) && { furtherPorts: [peerPortName] }),
    ...(readyWithinMs === undefined ? {} : { readyWithinMs }),
    ...(nodes === undefined ? {} : { maxNodes: nodes }),
    ...(directory === undefined ? {} : { folder: directory }),
    ...(install === undefined ? {} : { install }),
  };
  if (declared === undefined) {
    if (start === undefined) return () => ({});
    const named = typeof start === 'function' ? [] : start.ports.map((name) => `ports.${name}`);
    const given = typeof start === 'function' ? { start } : start;
    const command = starterOf(['start'], given, ['package', ...named], compiler);
    return (globals) => ({ processes: { ...common, command: (launch) => command(launch, globals) } });
  }
  const compiled = new Map(Object.keys(roles).map((name) => [name, compileRole(name, roles, compiler)]));
  return (globals) => ({
    topology: {
      ...declared,
      roles: declared.roles.map((role) => ({ ...role, ...compiled.get(role.name)!.hooks(globals) })),
    },
    processes: {
      ...common,
      command(launch) {
        const role = roleOf(declared, launch.id)!;
        return compiled
          .get(role.name)!
          .start({ ...launchInRole(launch, role), ...dependencyVariables(launch, roles) }, globals);
      },
    },
  });
}

function compileRole(
  name: string,
  roles: Readonly<Record<string, ValidRole>>,
  compiler: Compiler,
): { readonly start: Starter; readonly hooks: (globals: Globals) => RoleHooks } {
  const field = ['roles', name];
  const role = roles[name]!;
  const { dependsOn = [], address, bootstrap } = role;
  const start = role.mock
    ? mockStarter([...field, 'mock'], role.mock, compiler)
    : starterOf(field, role, dependencyNames(dependsOn, roles), compiler);
  const service = compileService(name, role, compiler);
  const addressIn = typeof address === 'string' ? compiler.template([...field, 'address'], address, []) : address;
  const isReady = readyCheckOf([...field, 'ready'], role, compiler);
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
    ...(bootstrap && { bootstrap: withOptions(bootstrap, globals) }),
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

function starterOf(
  field: Field,
  { start, command = [], environment = {} }: Pick<ValidRole, 'start' | 'command' | 'environment'>,
  names: readonly string[],
  compiler: Compiler,
): Starter {
  if (start !== undefined) return async (launch, { options }) => commandOf(await start(launchOf(launch, options)));
  const known = [...launchNames, ...names];
  const words = compiler.template([...field, 'command'], command, known);
  const variables = compiler.template([...field, 'environment'], environment, known);
  return async (launch, globals) => {
    const context = { ...variablesOf(launch), ...globals };
    // A template that is a single expression keeps the type of its value, which may be a list or absent.
    const command = ((await words(context)) as readonly Json[]).flat().filter((word) => word !== null);
    if (command[0] === placeholder)
      throw compiler.error([...field, 'command'], `replace ${placeholder} with the program and its arguments`);
    return commandOf({
      command: command.map(String),
      environment: (await variables(context)) as Record<string, string>,
    });
  };
}

function commandOf(given: StartCommand): Command {
  const { command, environment = {} } = 'command' in given ? given : { command: given };
  const [program, ...args] = command.map(String);
  const variables = Object.entries(environment).map(([name, value]) => [name, String(value)]);
  return { program: program!, arguments: args, environment: Object.fromEntries(variables) };
}

function launchOf(launch: FullLaunch, options: Globals['options']): RoleLaunch {
  const { id, host, clientPort, peerPort, dataDirectory, members, peers, cluster, dependencies = {} } = launch;
  const nodes = members.map((name) => ({ name, address: peers[name]! })) as unknown as Launch['nodes'];
  return {
    ...{ node: id, host, port: clientPort, peerPort, directory: dataDirectory, cluster, options, nodes },
    address: peers[id]!,
    joins: launch.generation > 1,
    peers: nodes.filter(({ name }) => name !== id).map(({ address }) => address),
    addresses: dependencies as RoleLaunch['addresses'],
    ...{ urls: launch.urls ?? {}, services: launch.services ?? {} },
  };
}

function variablesOf(launch: FullLaunch): Context {
  const { id, generation, members, peers, host, clientPort, peerPort, ports, addresses } = launch;
  return {
    ...{ node: id, host, clientPort, peerPort, ports, cluster: launch.cluster, directory: launch.dataDirectory },
    address: peers[id]!.replace(/:\d+$/, ''),
    nodes: members.map((name) => ({ name, peer: peers[name]!, addresses: addresses[name] ?? {} })),
    joins: generation > 1,
    package: launch.packageFolder,
    ...{ addresses: launch.dependencies, urls: launch.urls, services: launch.services },
  };
}
