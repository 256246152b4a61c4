import { z } from 'zod';
import { hookNames } from '../contract/external.ts';
import type { Topology } from '../contract/topology.ts';
import { actionFieldsWithFunctions, type ValidActions } from './actions/fields.ts';
import { startStepFieldsWithFunctions, type ValidStartSteps } from './actions/step-fields.ts';
import { commonFields, roleFields, user } from './common-fields.ts';
import type { ClientField, ExternalNodes, RoleDefinition, SystemDefinition } from './definition.ts';
import { operationForms } from './operation-forms.ts';
import { parseEndpoint, RoleError, topologyOf } from './roles.ts';
import { requireService } from './services.ts';
import { setupFields, type ValidSetup } from './setup/fields.ts';
import { fields as mapping, parse, type Source } from './source.ts';
import { portNames, sizes, startSchema, tlsSchema, type ValidStart, type ValidTls } from './start-fields.ts';
import { hasLoad, type SystemFields, shapeOf } from './system-fields.ts';
import { warnOnce } from './warn-once.ts';

const code = <Name extends keyof RoleDefinition>() =>
  z.custom<Extract<RoleDefinition[Name], CallableFunction>>(
    (given) => typeof given === 'function',
    'expected a function',
  );

const role = mapping({
  start: code<'start'>().optional(),
  ...roleFields,
  address: z.union([roleFields.address, code<'address'>()]).optional(),
  ready: z.union([roleFields.ready, code<'ready'>()]).optional(),
  status: z.union([roleFields.status, code<'status'>()]).optional(),
  ...startStepFieldsWithFunctions,
});

const definitionSchema = (added: readonly SystemFields[]) =>
  z.object({
    ...commonFields,
    ...setupFields,
    ...shapeOf(added, 'inCode'),
    ...actionFieldsWithFunctions,
    ...startStepFieldsWithFunctions,
    start: z.union([startSchema, code<'start'>()]).optional(),
    ports: z.union([portNames, z.number()]).optional(),
    direct: z.boolean().optional(),
    user,
    sizes,
    tls: tlsSchema,
    roles: z.record(z.string(), role).optional(),
  });

export type ValidRole = z.output<typeof role>;

/** A valid definition without its clients. A system file compiles to this too. */
export type Definition = Omit<
  SystemDefinition<unknown>,
  | ClientField
  | keyof ValidSetup
  | keyof ValidActions
  | keyof ValidStartSteps
  | 'summary'
  | 'start'
  | 'roles'
  | 'external'
  | 'tls'
> &
  ValidActions &
  ValidStartSteps &
  ValidSetup & {
    readonly operations?: object;
    readonly ownOperations?: Readonly<Record<string, unknown>>;
    readonly summary: string;
    readonly start?: Extract<SystemDefinition<unknown>['start'], CallableFunction> | ValidStart;
    readonly tls?: ValidTls;
    readonly roles?: Readonly<Record<string, ValidRole>>;
  };

const fields = {
  name: "the name of the system, as in 'my-store'",
  start: "a function that returns the command that starts a node, as in ({ port }) => ['./server', '--port', port]",
  connect: 'a function that returns a connected client, as in ({ host, port }) => Client.open(host, port)',
  operations: 'an object of functions, as in { read: (client, { key }) => client.get(key) }',
} as const;

const kinds = { name: 'string', start: 'function', connect: 'function', operations: 'object' } as const;

const optionalFields = {
  summary: true,
  roles: true,
  clientsUse: true,
  bootstrap: true,
  directory: true,
  install: true,
  hasLeader: true,
  onlyLeaderServes: true,
  compose: true,
  ssh: true,
  external: true,
  nodes: true,
  sizes: true,
  ports: true,
  readyWithinMs: true,
  isolation: true,
  leases: true,
  listings: true,
  requestIds: true,
  jobs: true,
  watch: true,
  close: true,
  status: true,
  setUp: true,
  ownOperations: true,
  options: true,
  probe: true,
  headers: true,
  setup: true,
  requests: true,
  invariants: true,
  races: true,
  requestTimeout: true,
  silence: true,
  reads: true,
  writes: true,
  progress: true,
  logErrors: true,
  logEvents: true,
  allowDoubts: true,
  excludeFaults: true,
  includeFaults: true,
  guard: true,
  allowServers: true,
  allowWrites: true,
  members: true,
  admin: true,
  direct: true,
  user: true,
  afterStart: true,
  repair: true,
  tls: true,
} satisfies Record<Exclude<keyof SystemDefinition<unknown>, keyof typeof fields>, boolean>;

export const definitionFields = Object.keys({ ...fields, ...optionalFields });

export const hasOwnClient = <Client>({
  connect,
  operations,
  ownOperations,
  status,
  setUp,
}: SystemDefinition<Client>): boolean =>
  [connect, operations, ownOperations, status, setUp].some((part) => part !== undefined);

const withoutStart = ['roles', 'compose', 'ssh', 'external'];

/** Validates at run time, for callers without type checking. @throws TypeError */
export function validDefinition<Client>(
  definition: SystemDefinition<Client>,
  source: Source,
  added: readonly SystemFields[],
): Definition {
  const given = definition as unknown as Readonly<Record<string, unknown>>;
  const system = typeof given?.name === 'string' ? `defineSystem, '${given.name}'` : 'defineSystem';
  for (const field of Object.keys(fields) as (keyof typeof fields)[]) {
    if (field === 'start' && given?.start === undefined && withoutStart.some((other) => given?.[other] !== undefined))
      continue;
    if (
      field === 'start' &&
      typeof given?.start === 'object' &&
      ['command', 'image', 'build'].some((name) => name in Object(given.start))
    )
      continue;
    // An application needs no client of its own.
    if ((field === 'connect' || field === 'operations') && hasLoad(given, added) && !hasOwnClient(definition)) continue;
    if (typeof given?.[field] !== kinds[field] || given[field] === null)
      throw new TypeError(`${system}: '${field}' must be ${fields[field]}`);
  }
  if (typeof given.setup === 'function') throw new TypeError(`${system}: unknown field 'setup': did you mean 'setUp'?`);
  for (const field of Object.keys(given).filter((name) => !definitionFields.includes(name))) {
    const meant = definitionFields.find(
      (name) => name.toLowerCase() === field.toLowerCase() && !Object.hasOwn(given, name),
    );
    if (meant !== undefined) throw new TypeError(`${system}: unknown field '${field}': did you mean '${meant}'?`);
    warnOnce(
      `${system}: the unknown field '${field}' is ignored; known: ${definitionFields.join(', ')}`,
      definition.name,
    );
  }
  if (!/^[a-z0-9][a-z0-9-]*$/.test(definition.name))
    throw new TypeError(`${system}: 'name' must contain only lower-case letters, digits and hyphens`);
  if (definition.nodes !== undefined && !(Number.isInteger(definition.nodes) && definition.nodes >= 1))
    throw new TypeError(`${system}: 'nodes' must be a whole number, as in nodes: 1 for a standalone server`);
  requireExternal(definition.external, system, source);
  for (const [name, call] of Object.entries(definition.operations ?? {})) {
    if (!Object.hasOwn(operationForms, name))
      throw new TypeError(`${system}: unknown operation '${name}'; known: ${Object.keys(operationForms).join(', ')}`);
    if (typeof call !== 'function') throw new TypeError(`${system}: operation '${name}' must be a function`);
  }
  for (const [name, call] of Object.entries(definition.ownOperations ?? {})) {
    if (typeof call !== 'function') throw new TypeError(`${system}: own operation '${name}' must be a function`);
    if (Object.hasOwn(definition.operations ?? {}, name))
      warnOnce(
        `${system}: '${name}' is in both 'operations' and 'ownOperations'; remove one of the two`,
        definition.name,
      );
  }
  const { summary = 'defined in TypeScript' } = definition;
  return { ...definition, summary, ...parse(source, definitionSchema(added), definition) } as Definition;
}

const notWithRoles = [
  'start',
  'nodes',
  'sizes',
  'ports',
  'direct',
  'user',
  'bootstrap',
  'afterStart',
  'repair',
  'external',
  'ssh',
  'probe',
  'members',
];

/** The roles, without the parts that depend on the options of a run. @throws the source's error */
export function declaredTopology(definition: Definition, source: Source): Topology | undefined {
  const { roles, clientsUse } = definition;
  if (roles === undefined) {
    if (clientsUse === undefined) return undefined;
    throw source.error(['clientsUse'], "this field needs 'roles'");
  }
  const misplaced = notWithRoles.find((field) => definition[field as keyof Definition] !== undefined);
  if (misplaced !== undefined)
    throw source.error([misplaced], "this field cannot be combined with 'roles'; remove one of the two");
  try {
    for (const [name, role] of Object.entries(roles)) {
      requireService(name, role, clientsUse);
      if ((role.service ?? role.mock) === undefined) requireStart(name, role);
    }
    return topologyOf(roles, clientsUse);
  } catch (error) {
    throw error instanceof RoleError ? source.error(error.field, error.message, { cause: error }) : error;
  }
}

/** @throws RoleError */
function requireStart(name: string, role: ValidRole): void {
  const { start, address, ready, ports } = role;
  const [first, second] = (['start', 'command', 'environment', 'files'] as const).filter(
    (field) => role[field] !== undefined,
  );
  const invalid = (field: string, message: string): RoleError => new RoleError(['roles', name, field], message);
  if (address !== undefined && first !== undefined)
    throw invalid(first, "faultline does not start a role with an 'address'; remove one of the two");
  if (start !== undefined && second !== undefined)
    throw invalid(second, "this field cannot be combined with 'start', which returns the command and its environment");
  if ((address ?? start ?? role.command) === undefined)
    throw new RoleError(['roles', name], "expected either 'command' or 'address' (or in TypeScript, 'start')");
  const steps =
    typeof role.bootstrap === 'object'
      ? 'bootstrap'
      : (['afterStart', 'repair'] as const).find((field) => role[field] !== undefined);
  if (address !== undefined && steps !== undefined)
    throw invalid(steps, "faultline does not start a role with an 'address'; remove one of the two");
  if (typeof ready === 'object' && ports === 0)
    throw invalid('ready', 'a node without a port cannot receive a request');
  if (typeof address === 'string' && !address.includes('{{')) parseEndpoint(address, name);
}

const hook = z.custom((given) => typeof given === 'function', 'expected a function').optional();

/** An unknown field is an error: if it is a misspelt hook, a fault would be missing, or would never be healed. */
const externalSchema = z.object({
  external: mapping({ addresses: z.unknown(), ...Object.fromEntries(hookNames.map((name) => [name, hook])) }),
});

const hookGroups = [
  ['kill', 'start', 'pause', 'resume'],
  ['cut', 'heal'],
] as const;

function requireExternal(external: ExternalNodes | undefined, system: string, source: Source): void {
  if (external === undefined) return;
  const { addresses } = external;
  const isValid = Array.isArray(addresses) && addresses.length > 0 && addresses.every((one) => /^\S+:\d+$/.test(one));
  if (!isValid) throw new TypeError(`${system}: 'external.addresses' must be a list, as in ['10.0.0.1:6379']`);
  parse(source, externalSchema, { external });
  for (const names of hookGroups) {
    if (new Set(names.map((name) => external[name] === undefined)).size > 1)
      throw new TypeError(`${system}: 'external' needs all of ${names.join(', ')}, or none`);
  }
}
