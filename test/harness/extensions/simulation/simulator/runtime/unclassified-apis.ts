import { builtinModules, createRequire, isBuiltin } from 'node:module';
import {
  knownApis,
  pureModules,
} from '../../../../../../harness/extensions/simulation/simulator/runtime/builtins/known-apis.ts';
import { inNode } from './run-program.ts';

const require = createRequire(import.meta.url);
/** Loading these would change every EventEmitter of the thread, or print a warning. */
const unloaded = {
  domain: { create() {}, createDomain() {}, Domain() {} },
  repl: { start() {}, REPLServer() {} },
  wasi: { WASI() {} },
};
const ofTestRunner = /^(globalThis\.__|process\._?(channel|send|disconnect)$)/;

/**
 * Enumerates the globals and built-in modules of the running Node. Returns the members that a node lacks, and those that
 * it shares with the host although they are not listed as known.
 */
export async function unclassifiedApis() {
  // Before Node 23, `builtinModules` omits the modules that need the prefix.
  const names = [...builtinModules, 'test', 'sea', 'sqlite'].map((name) => name.replace('node:', ''));
  const modules = [...new Set(names)].filter((name) => isBuiltin(`node:${name}`) && name !== 'sys');
  await inNode(() => undefined); // installs the patches
  const members = ['globalThis', ...modules].flatMap((module) => {
    const real = module === 'globalThis' ? globalThis : (Reflect.get(unloaded, module) ?? require(`node:${module}`));
    return Object.getOwnPropertyNames(real)
      .map((name) => ({ module, name, value: real[name] }))
      .filter(
        ({ name, value }) => Object(value) === value && name !== 'prototype' && !ofTestRunner.test(`${module}.${name}`),
      );
  });
  const problems = await inNode((process) =>
    members.flatMap(({ module, name, value }) => {
      const own = Reflect.get(module === 'globalThis' ? globalThis : process.getBuiltinModule(`node:${module}`)!, name);
      const listed = Object.values(knownApis[module] ?? {}).flatMap((list) => list.split(/\s+/));
      if (own === undefined) return [`${module}.${name} is missing`];
      return own !== value || listed.includes(name) || pureModules.test(module) ? [] : [`${module}.${name} is real`];
    }),
  );
  return { members: members.length, problems };
}
