import { readFileSync } from 'node:fs';
import { resolve } from 'node:path';
import { type External, type HookName, hookNames } from '../contract/external.ts';
import type { System } from '../contract/system.ts';
import { assemble, type ClientParts } from './assemble.ts';
import type { Awaitable } from './awaitable.ts';
import { clientSide } from './client-side.ts';
import type { ClientSlot } from './client-slot.ts';
import type { Setting } from './defined-operation.ts';
import type { DefinedSystem } from './defined-system.ts';
import type { ApplicationDefinition, ExternalNodes, SystemDefinition } from './definition.ts';
import { echoProbe } from './roles.ts';
import type { Field, Source } from './source.ts';
import { hasOwnClient, validDefinition } from './validate-definition.ts';

/**
 * Defines a system to test: how its nodes start, how clients connect, and which operations they support.
 *
 * @throws TypeError if the definition is invalid
 *
 * @example
 * import { defineConfig, defineSystem } from 'faultline';
 *
 * const store = defineSystem({
 *   name: 'my-store',
 *   start: ({ host, port, directory }) => ['./server', '--bind', host, '--port', port, '--data', directory],
 *   connect: ({ host, port }) => `http://${host}:${port}`,
 *   operations: {
 *     read: async (url, { key }) => JSON.parse(await (await fetch(`${url}/${key}`)).text()),
 *     write: async (url, { key, value }) => {
 *       const { ok, status } = await fetch(`${url}/${key}`, { method: 'PUT', body: JSON.stringify(value) });
 *       if (!ok) throw new Error(`status ${status}`);
 *     },
 *   },
 * });
 *
 * export default defineConfig({ systems: [store] });
 */
export function defineSystem<Client, Role extends string = string>(
  given: SystemDefinition<Client, Role> | ApplicationDefinition<Role, Client>,
): DefinedSystem {
  const definition = given as SystemDefinition<Client>;
  const source = sourceOf(definition?.name);
  const clients = () => (setting: Setting) => clientsOf(definition, setting);
  const textOf = (path: string): string => readFileSync(resolve(definition.directory ?? '', path), 'utf8');
  return assemble(
    validDefinition(definition, source),
    source,
    { secrets: {}, textOf, clientsReadClock: 'unknown' },
    clients,
  ) as unknown as DefinedSystem;
}

const sourceOf = (name: string): Source => ({
  placeOf: (field) => [name, ...definitionFieldOf(field)].join('.'),
  describeField: (field) => `'${definitionFieldOf(field).join('.')}' in the definition of system '${name}'`,
  error: (field, what, options) => new TypeError(`defineSystem, '${name}': ${field.join('.')}: ${what}`, options),
});

/** As in a system file without `status`, any response shows that a node is ready. */
const httpOnly: ClientParts = {
  operations: {},
  health: { status: ({ http, node }) => http({ method: 'GET', path: '/' }).then(() => ({ id: node })) },
};

function clientsOf<Client>(definition: SystemDefinition<Client>, setting: Setting): ClientParts {
  const { setUp, hasLeader, members, onlyLeaderServes, external } = definition;
  const client = hasOwnClient(definition) ? (clientSide(definition, setting) as ClientParts) : httpOnly;
  return {
    ...client,
    ...((hasLeader || members !== undefined) && { health: { ...client.health, hasLeader: true } }),
    ...(onlyLeaderServes && { health: { ...client.health, servedBy: 'leader', hasLeader: true } }),
    ...(external && { external: externalOf(external) }),
    ...(setUp && {
      async setUp({ connection }) {
        const slot = (await connection()) as ClientSlot<Client>;
        const client = await slot.client();
        await slot.call(() => setUp(client));
      },
    }),
    ...probeOf(definition),
  };
}

/**
 * Maps a field path of a YAML system file to its counterpart in a TypeScript definition, where each part is one
 * function.
 */
const definitionFieldOf = (field: Field): Field => {
  const [part, operation] = field;
  if (part === 'start' && operation === 'direct') return ['direct'];
  if (field.at(-1) === 'readyWithin' && (field.length === 1 || part === 'start')) return ['readyWithinMs'];
  if (part === 'start' && operation === 'nodes') return ['nodes'];
  if (operation === 'readyWithinSeconds' && (part === 'compose' || part === 'ssh')) return field;
  if (
    [
      'roles',
      'requests',
      'invariants',
      'races',
      'members',
      'admin',
      'progress',
      'bootstrap',
      'afterStart',
      'tls',
    ].includes(String(part)) ||
    (part === 'setup' && operation !== undefined)
  )
    return field;
  if ((part === 'operations' || part === 'ownOperations') && operation !== undefined) return [part, operation];
  return part === undefined ? [] : [part === 'setup' ? 'setUp' : part];
};

function probeOf({ probe }: Pick<SystemDefinition<unknown>, 'probe'>): Pick<System, 'linkProbe' | 'probesEcho'> {
  if (probe === undefined) return echoProbe;
  const latin1 = (bytes: string | Uint8Array): string => Buffer.from(bytes).toString('latin1');
  const reply = typeof probe.expect === 'string' ? probe.expect : latin1(probe.expect);
  return { linkProbe: () => ({ request: latin1(probe.send), reply, encoding: 'latin1' }) };
}

function externalOf({ addresses, ...commands }: ExternalNodes): External {
  const given = commands as Partial<Record<HookName, (about: object) => Awaitable<string>>>;
  return {
    urls: addresses.map((address) => `tcp://${address}`),
    hooks: hookNames.filter((name) => given[name] !== undefined),
    hook: async (name, about) => given[name]!(about),
  };
}
