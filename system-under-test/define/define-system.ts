import { type External, type HookName, hookNames } from '../contract/external.ts';
import type { System } from '../contract/system.ts';
import { clientSide } from './client-side.ts';
import type { ClientSlot } from './client-slot.ts';
import type { Setting } from './defined-operation.ts';
import { definedTopology, processesOf, withOptions } from './defined-processes.ts';
import type { DefinedSystem } from './defined-system.ts';
import type { Awaitable, ExternalNodes, SystemDefinition } from './definition.ts';
import { echoProbe, healthWithRoles } from './roles.ts';
import { requireDefinition } from './validate-definition.ts';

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
  given: SystemDefinition<Client, Role>,
): DefinedSystem {
  const definition = given as SystemDefinition<Client>;
  requireDefinition(definition);
  const { options = {} } = definition;
  const defaults = Object.entries(options).map(([name, option]) => [name, option.default]);
  return systemOf(definition, { options: Object.fromEntries(defaults), scope: '' }) as unknown as DefinedSystem;
}

function systemOf<Client>(definition: SystemDefinition<Client>, setting: Setting): System<ClientSlot<Client>> {
  const { name, summary = 'defined in TypeScript', setUp, isolation, bootstrap } = definition;
  const { options } = setting;
  const client = clientSide(definition, setting);
  const health = definition.onlyLeaderServes
    ? { ...client.health, servedBy: 'leader', hasLeader: true as const }
    : client.health;
  const topology = definedTopology(definition, options);
  const inFolder = definition.directory === undefined ? {} : { folder: definition.directory };
  return {
    name,
    summary,
    ...client,
    health: topology === undefined ? health : healthWithRoles(health, topology),
    ...(topology && { topology }),
    ...(bootstrap && { bootstrap: withOptions(bootstrap, options) }),
    options: definition.options ?? {},
    bugs: [],
    ...(isolation && { isolation: typeof isolation === 'function' ? isolation(options) : isolation }),
    ...(definition.jobs && { jobs: definition.jobs }),
    ...(definition.watch && { watch: definition.watch }),
    ...((definition.start ?? topology) && { processes: processesOf(definition, topology, options) }),
    ...(definition.external && { external: externalOf(definition.external) }),
    ...(definition.compose && { compose: { ...definition.compose, ...inFolder } }),
    ...(definition.ssh && { ssh: { ...definition.ssh, ...inFolder } }),
    placeOf: (field) => [name, ...definitionFieldOf(field)].join('.'),
    ...(setUp && {
      async setUp({ connection }) {
        const slot = (await connection()) as ClientSlot<Client>;
        const client = await slot.client();
        await slot.call(() => setUp(client));
      },
    }),
    ...probeOf(definition),
    configured: (given, scope = '') => systemOf(definition, { options: { ...options, ...given }, scope }),
  };
}

/**
 * Maps a field path of a YAML system file to its counterpart in a TypeScript definition, where each part is one
 * function.
 */
const definitionFieldOf = ([part, operation]: readonly string[]): readonly string[] => {
  if ((part === 'operations' || part === 'ownOperations') && operation !== undefined) return [part, operation];
  return part === undefined ? [] : [part === 'setup' ? 'setUp' : part];
};

function probeOf({ probe }: Pick<SystemDefinition<unknown>, 'probe'>): Pick<System, 'linkProbe' | 'probesEcho'> {
  if (probe === undefined) return echoProbe;
  const latin1 = (bytes: string | Uint8Array): string => Buffer.from(bytes).toString('latin1');
  const reply = typeof probe.expect === 'string' ? probe.expect : latin1(probe.expect);
  return { linkProbe: () => ({ request: latin1(probe.send), reply, encoding: 'latin1' }) };
}

function externalOf({ addresses, heal, ...commands }: ExternalNodes): External {
  const given = { ...commands, mend: heal ?? commands.mend } as Partial<
    Record<HookName, (about: object) => Awaitable<string>>
  >;
  return {
    urls: addresses.map((address) => `tcp://${address}`),
    hooks: hookNames.filter((name) => given[name] !== undefined),
    hook: async (name, about) => given[name]!(about),
  };
}
