import type { ExternalNodes, SystemDefinition } from './definition.ts';
import { operationForms } from './operation-forms.ts';
import { warnOnce } from './warn-once.ts';
import { watchGuarantees } from './watch-guarantees.ts';
import { composeSchema, sshSchema } from './yaml/existing-cluster.ts';

const fields = {
  name: "a name for --system, as in 'my-store'",
  start: "a function that returns the command that starts a node, as in ({ port }) => ['./server', '--port', port]",
  connect: 'a function that returns a connected client, as in ({ host, port }) => Client.open(host, port)',
  operations: 'an object of functions, as in { read: (client, { key }) => client.get(key) }',
} as const;

const kinds = { name: 'string', start: 'function', connect: 'function', operations: 'object' } as const;

const optionalFields = {
  ...{ summary: true, roles: true, clientsUse: true, bootstrap: true, directory: true, install: true },
  ...{ onlyLeaderServes: true, compose: true, ssh: true, external: true, nodes: true, ports: true },
  ...{ readyWithinMs: true, isolation: true, jobs: true, watch: true, close: true, status: true, setUp: true },
  ...{ ownOperations: true, options: true, probe: true },
} satisfies Record<Exclude<keyof SystemDefinition<unknown>, keyof typeof fields>, boolean>;

const withoutStart = ['roles', 'compose', 'ssh', 'external'];

/** Validates at run time, for callers without type checking. @throws TypeError */
export function requireDefinition<Client>(definition: SystemDefinition<Client>): void {
  const given = definition as unknown as Readonly<Record<string, unknown>>;
  const system = typeof given?.name === 'string' ? `defineSystem, '${given.name}'` : 'defineSystem';
  for (const field of Object.keys(fields) as (keyof typeof fields)[]) {
    if (field === 'start' && given?.start === undefined && withoutStart.some((other) => given?.[other] !== undefined))
      continue;
    if (typeof given?.[field] !== kinds[field] || given[field] === null)
      throw new TypeError(`${system}: '${field}' must be ${fields[field]}`);
  }
  const known = Object.keys({ ...fields, ...optionalFields });
  for (const field of Object.keys(given).filter((name) => !known.includes(name))) {
    const meant = known.find((name) => name.toLowerCase() === field.toLowerCase() && !Object.hasOwn(given, name));
    if (meant !== undefined) throw new TypeError(`${system}: unknown field '${field}': did you mean '${meant}'?`);
    warnOnce(`${system}: the unknown field '${field}' is ignored; known: ${known.join(', ')}`);
  }
  if (!/^[a-z0-9][a-z0-9-]*$/.test(definition.name))
    throw new TypeError(`${system}: 'name' must contain only lower-case letters, digits and hyphens`);
  if (definition.nodes !== undefined && !(Number.isInteger(definition.nodes) && definition.nodes >= 1))
    throw new TypeError(`${system}: 'nodes' must be a whole number, as in nodes: 1 for a standalone server`);
  requireExternal(definition.external, system);
  for (const [field, schema] of Object.entries({ compose: composeSchema, ssh: sshSchema, watch: watchGuarantees })) {
    const [issue] = schema.optional().safeParse(given[field]).error?.issues ?? [];
    if (issue !== undefined) throw new TypeError(`${system}: ${[field, ...issue.path].join('.')}: ${issue.message}`);
  }
  requireRoles(definition, system);
  for (const [name, call] of Object.entries(definition.operations)) {
    if (!Object.hasOwn(operationForms, name))
      throw new TypeError(`${system}: unknown operation '${name}'; known: ${Object.keys(operationForms).join(', ')}`);
    if (typeof call !== 'function') throw new TypeError(`${system}: operation '${name}' must be a function`);
  }
  for (const [name, call] of Object.entries(definition.ownOperations ?? {})) {
    if (typeof call !== 'function') throw new TypeError(`${system}: own operation '${name}' must be a function`);
    if (Object.hasOwn(definition.operations, name))
      warnOnce(`${system}: '${name}' is in both 'operations' and 'ownOperations'; remove one of the two`);
  }
}

function requireRoles<Client>(definition: SystemDefinition<Client>, system: string): void {
  const { roles } = definition;
  if (roles === undefined) {
    if (definition.clientsUse !== undefined) throw new TypeError(`${system}: 'clientsUse' needs 'roles'`);
    return;
  }
  const misplaced = (['start', 'nodes', 'ports', 'bootstrap', 'external', 'ssh', 'probe'] as const).find(
    (field) => field in definition,
  );
  if (misplaced !== undefined) throw new TypeError(`${system}: '${misplaced}' cannot be combined with 'roles'`);
  for (const [name, role] of Object.entries(roles)) {
    if ((typeof role?.start === 'function') === (role?.address !== undefined))
      throw new TypeError(`${system}: role '${name}' needs either a function 'start' or an 'address'`);
    const unknown = Object.keys(role).find((field) => !roleFields.includes(field));
    if (unknown !== undefined)
      throw new TypeError(`${system}: role '${name}': expected one of ${roleFields.join(', ')}, got '${unknown}'`);
  }
}

const roleFields = ['start', 'address', 'count', 'dependsOn', 'ports', 'peers', 'user', 'ready', 'bootstrap'];

const hookGroups = [
  ['kill', 'start', 'pause', 'resume'],
  ['cut', 'heal'],
] as const;

function requireExternal(external: ExternalNodes | undefined, system: string): void {
  if (external === undefined) return;
  const { addresses } = external;
  const isValid = Array.isArray(addresses) && addresses.length > 0 && addresses.every((one) => /^\S+:\d+$/.test(one));
  if (!isValid) throw new TypeError(`${system}: 'external.addresses' must be a list, as in ['10.0.0.1:6379']`);
  if (external.heal !== undefined && external.mend !== undefined)
    throw new TypeError(`${system}: 'external' has both heal and its earlier name mend; remove mend`);
  const hooks = { ...external, heal: external.heal ?? external.mend };
  for (const names of hookGroups) {
    if (new Set(names.map((name) => hooks[name] === undefined)).size > 1)
      throw new TypeError(`${system}: 'external' needs all of ${names.join(', ')}, or none`);
  }
}
