/** Modules that load, but whose functions are refused. The originals stay unloaded: `domain` changes every EventEmitter. */
import { builtinModules } from 'node:module';
import type { SimulatedProcess } from '../simulated-process.ts';
import { refusing } from './copies.ts';

const refusedModule =
  (module: string, what: string, advice: string, names: readonly string[], others: () => object) =>
  ({ node }: { readonly node: SimulatedProcess }): object => ({
    ...Object.fromEntries(names.map((name) => [name, refusing(node, `${what} (${module}.${name})`, advice)])),
    ...others(),
  });

const replFunctions = ['start', 'REPLServer', 'Recoverable', 'writer', 'isValidSyntax'];
const publicModules = (): string[] => builtinModules.filter((name) => !/^(_|node:)/.test(name));

export const refusedModules = {
  domain: refusedModule(
    'domain',
    'uses domains',
    'use AsyncLocalStorage',
    ['create', 'createDomain', 'Domain'],
    () => ({ active: null, _stack: [] }),
  ),
  repl: refusedModule('repl', 'uses the REPL', 'skip that call in tests', replFunctions, () => ({
    REPL_MODE_SLOPPY: Symbol('repl-sloppy'),
    REPL_MODE_STRICT: Symbol('repl-strict'),
    builtinModules: publicModules(),
    _builtinLibs: publicModules(),
  })),
  wasi: refusedModule(
    'wasi',
    'uses the WebAssembly System Interface',
    'use a build without WASI',
    ['WASI'],
    () => ({}),
  ),
  trace_events: refusedModule('trace_events', 'traces events', 'skip that call in tests', ['createTracing'], () => ({
    getEnabledCategories: () => undefined,
  })),
};
