import { readFileSync } from 'node:fs';
import { resolve } from 'node:path';
import { type External, type HookName, hookNames } from '../contract/external.ts';
import type { System } from '../contract/system.ts';
import { assemble, type ClientParts } from './assemble.ts';
import type { Awaitable } from './awaitable.ts';
import { clientSide } from './client-side.ts';
import type { ClientSlot } from './client-slot.ts';
import type { Setting } from './defined-operation.ts';
import type { ExternalNodes, SystemDefinition } from './definition.ts';
import { echoProbe } from './roles.ts';
import type { Field, Source } from './source.ts';
import { type SystemFields, shapeOf } from './system-fields.ts';
import { hasOwnClient, validDefinition } from './validate-definition.ts';

/** Builds a system from a definition in TypeScript. @throws TypeError if the definition is invalid */
export function definedSystem<Client>(definition: SystemDefinition<Client>, added: readonly SystemFields[]): System {
  const source = sourceOf(definition?.name, added);
  const clients = () => (setting: Setting) => clientsOf(definition, setting);
  const textOf = (path: string): string => readFileSync(resolve(definition.directory ?? '', path), 'utf8');
  return assemble(
    validDefinition(definition, source, added),
    source,
    { added, secrets: {}, textOf, clientsReadClock: 'unknown' },
    clients,
  );
}

const sourceOf = (name: string, added: readonly SystemFields[]): Source => ({
  placeOf: (field) => [name, ...definitionFieldOf(field, added)].join('.'),
  describeField: (field) => `'${definitionFieldOf(field, added).join('.')}' in the definition of system '${name}'`,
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
const definitionFieldOf = (field: Field, added: readonly SystemFields[]): Field => {
  const [part, operation] = field;
  if (part === 'start' && operation === 'direct') return ['direct'];
  if (field.at(-1) === 'readyWithin' && (field.length === 1 || part === 'start')) return ['readyWithinMs'];
  if (part === 'start' && operation === 'nodes') return ['nodes'];
  if (operation === 'readyWithinSeconds' && (part === 'compose' || part === 'ssh')) return field;
  if (
    [
      'roles',
      ...Object.keys(shapeOf(added, 'inCode')),
      'members',
      'admin',
      'progress',
      'bootstrap',
      'afterStart',
      'repair',
      'tls',
    ].includes(String(part)) ||
    (part === 'setup' && operation !== undefined)
  )
    return field;
  if ((part === 'operations' || part === 'ownOperations') && operation !== undefined) return [part, operation];
  return part === undefined ? [] : [part === 'setup' ? 'setUp' : part];
};

function probeOf({ probe }: Pick<SystemDefinition<unknown>, 'probe'>): Pick<System, 'linkProbe'> {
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
