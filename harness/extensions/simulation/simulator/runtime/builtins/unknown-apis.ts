/** Refuses, by name, each member of Node that is neither in `known-apis.ts` nor replaced for a node. */
import { outsideSimulation } from '../current.ts';
import { defineProcessGlobal } from '../globals.ts';
import type { SimulatedProcess } from '../simulated-process.ts';
import { defineLazy, refusing } from './copies.ts';
import { knownApis, pureModules } from './known-apis.ts';

const unlistedByModule = new Map<string, readonly string[]>();

/** Numbers and strings are constants, and need no entry. */
export function unlistedMembers(module: string, real: object): readonly string[] {
  if (!unlistedByModule.has(module)) {
    const { patched, pure } = knownApis[module] ?? {};
    const listed = new Set(`${patched} ${pure} prototype`.split(/\s+/));
    const members = pureModules.test(module) ? [] : Object.getOwnPropertyNames(real);
    const isConstant = ({ get, value }: PropertyDescriptor): boolean => get === undefined && Object(value) !== value;
    unlistedByModule.set(
      module,
      members.filter((name) => !listed.has(name) && !isConstant(Object.getOwnPropertyDescriptor(real, name)!)),
    );
  }
  return unlistedByModule.get(module)!;
}

/** Has the type of `real`, so that a program may test for it. Only a call is refused. */
function standIn(process: SimulatedProcess, path: string, real: unknown): unknown {
  if (Object(real) !== real) return real;
  const refused = refusing(process, `uses ${path}, which is not simulated`, 'skip that call in tests');
  const copy = typeof real === 'function' ? refused : {};
  for (const holder of [real, Object.getPrototypeOf(real) ?? {}])
    for (const name of Object.getOwnPropertyNames(holder))
      if (!(name in copy))
        defineLazy(copy, name, () => standIn(process, `${path}.${name}`, read(real as object, name)));
  return copy;
}

const read = (real: object, name: string): unknown => outsideSimulation(() => Reflect.get(real, name));

/** Changes and returns `copy`, which is a node's version of the module `real`. */
export function withoutUnknownMembers(node: SimulatedProcess, module: string, real: object, copy: object): unknown {
  if (copy === real) return pureModules.test(module) ? real : standIn(node, module, real);
  for (const name of unlistedMembers(module, real)) {
    const own = Object.getOwnPropertyDescriptor(copy, name);
    const original = Object.getOwnPropertyDescriptor(real, name)!;
    const isReplaced = own !== undefined && (own.value !== original.value || !own.configurable);
    if (isReplaced) continue;
    defineLazy(copy, name, () => {
      const value = own?.get?.call(copy);
      const realValue = read(real, name);
      return value === undefined || value === realValue ? standIn(node, `${module}.${name}`, realValue) : value;
    });
  }
  return copy;
}

/** Clients may need the globals of a test runner, so this applies to nodes only. */
export function refuseUnknownGlobals(): void {
  const host = globalThis;
  for (const name of unlistedMembers('globalThis', host))
    if (!name.startsWith('_'))
      defineProcessGlobal(name, (process) =>
        process.isNode ? standIn(process, name, read(host, name)) : read(host, name),
      );
}
