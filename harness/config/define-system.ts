import { definedSystem } from '../../system-under-test/define/define-system.ts';
import type { DefinedSystem } from '../../system-under-test/define/defined-system.ts';
import type { ApplicationDefinition, SystemDefinition } from '../../system-under-test/define/definition.ts';
import { systemFields } from './system-fields.ts';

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
  return definedSystem(given as SystemDefinition<Client>, systemFields) as unknown as DefinedSystem;
}
