/** The members of `node:module` that take no part in `require`. */
import HostModule from 'node:module';
import { refusing } from '../builtins/copies.ts';
import { outsideSimulation } from '../current.ts';
import type { SimulatedProcess } from '../simulated-process.ts';
import { stripTypeScriptTypes } from './strip-types.ts';

const host = HostModule as unknown as Record<string, unknown>;
const pure = ['SourceMap', 'builtinModules', 'constants', 'isBuiltin', 'wrap', 'wrapper'];
/** Node's loader calls these, and the simulated one does not, so replacing them would have no effect. */
const fixed = ['_findPath', '_readPackage', '_resolveLookupPaths', '_stat', 'runMain', 'wrap', 'wrapper'];

/** Programs test for members, so only those of this version of Node are added. Unknown ones are refused. */
export function addMembers(Module: object, process: SimulatedProcess, own: object): void {
  const members: Record<string, unknown> = {
    _pathCache: Object.create(null),
    // The status is DISABLED.
    enableCompileCache: () => ({ status: 3 }),
    flushCompileCache: () => undefined,
    getCompileCacheDir: () => undefined,
    findSourceMap: () => undefined,
    setSourceMapsSupport: () => undefined,
    getSourceMapsSupport: () => ({ enabled: false, nodeModules: false, generatedCode: false }),
    findPackageJSON: (...args: unknown[]) =>
      outsideSimulation(() => Reflect.apply(host.findPackageJSON as () => unknown, host, args)),
    stripTypeScriptTypes,
    Module,
    ...own,
  };
  const advice = 'use module.registerHooks';
  for (const name of Object.getOwnPropertyNames(host)) {
    const enumerable = Object.prototype.propertyIsEnumerable.call(host, name);
    if (Object.hasOwn(Module, name)) {
      Object.defineProperty(Module, name, { enumerable });
      continue;
    }
    const value = pure.includes(name)
      ? host[name]
      : (members[name] ?? refusing(process, `calls module.${name}`, advice));
    const set = (next: unknown) => next === value || process.refuse(`replaces module.${name}`, advice);
    Object.defineProperty(Module, name, {
      ...(fixed.includes(name) ? { get: () => value, set } : { value, writable: true }),
      configurable: true,
      enumerable,
    });
  }
}
