import { actionKinds } from '../../nemesis/actions/action.ts';
import type { DefinedSystem } from '../../system-under-test/define/defined-system.ts';
import { UsageError, unknownName } from '../support/errors.ts';
import type { Config } from './config.ts';

const fieldNames: readonly (keyof Config)[] = ['systems', 'workloads', 'faults', 'campaign'];

/** @throws UsageError if the config is invalid */
export function requireConfig(given: unknown, path: string): asserts given is Config<DefinedSystem | string> {
  const fail = (what: string): never => {
    throw new UsageError(`config file ${path}: ${what}`);
  };
  if (typeof given !== 'object' || given === null || Array.isArray(given))
    return fail('its default export must be a config, as in export default defineConfig({ systems: [store] })');
  for (const name of Object.keys(given)) {
    if (!(fieldNames as readonly string[]).includes(name)) return fail(unknownName('field', name, fieldNames).message);
  }
  const { systems = [], workloads = [], faults = [] } = given as { readonly [name in keyof Config]?: unknown };
  if (!Array.isArray(systems)) return fail("'systems' must be a list, as in systems: [store]");
  if (!Array.isArray(workloads)) return fail("'workloads' must be a list, as in workloads: [pairs]");
  if (!Array.isArray(faults)) return fail("'faults' must be a list, as in faults: [readOnly]");
  for (const [at, system] of systems.entries()) {
    if (typeof system === 'string' && /\.(ya?ml|json)$/.test(system)) continue;
    if (typeof system?.name !== 'string' || system.operations === undefined || system.health === undefined)
      return fail(
        `systems[${at}] must be the result of defineSystem({ … }), or the path of a YAML or JSON system file`,
      );
  }
  requireFaults(faults, fail);
}

/** `taken` lists the names of the built-in systems. @throws UsageError */
export function requireSystemNames(names: readonly string[], path: string, taken: readonly string[]): void {
  for (const [at, name] of names.entries()) {
    requireOwnName(name, taken, `config file ${path}: `);
    if (names.indexOf(name) < at) throw new UsageError(`config file ${path}: two systems are named '${name}'`);
  }
}

export function requireOwnName(name: string, taken: readonly string[], where = ''): void {
  if (taken.includes(name)) throw new UsageError(`${where}'${name}' is a built-in system: choose another name`);
}

/**
 * A config's fault replaces any other built-in fault of its name. Action names are reserved too, because nemesis entries
 * in a history use both kinds of name.
 */
const taken: readonly string[] = [
  ...['none', 'all', ...Object.keys(actionKinds)],
  ...['partition', 'kill', 'pause', 'clock', 'link', 'slow-disk', 'power', 'slow-cpu'],
  ...['membership', 'disk', 'data-loss', 'admin', 'client-pause'],
];

/** `fail` throws. */
function requireFaults(faults: readonly unknown[], fail: (what: string) => never): void {
  const names = new Set<string>();
  for (const [at, given] of faults.entries()) {
    const fault = given as { readonly name?: unknown; readonly make?: unknown } | null;
    if (typeof fault?.name !== 'string' || fault.make === undefined)
      fail(`faults[${at}] must be the result of defineFault({ … })`);
    const { name } = fault as { readonly name: string };
    if (taken.includes(name)) fail(`'${name}' is a built-in fault: choose another name`);
    if (names.has(name)) fail(`two faults are named '${name}'`);
    names.add(name);
  }
}
