/** The built-in modules of one node. Each is a shallow copy, so that what a program replaces in it stays in the node. */
import { createRequire } from 'node:module';
import type { PlatformPath } from 'node:path';
import { outsideSimulation } from '../current.ts';
import { httpsModule, tlsModule } from '../net/settings.ts';
import type { SimulatedProcess } from '../simulated-process.ts';
import { sqliteModuleOf } from '../sqlite/node-sqlite.ts';
import { clusterOf } from '../threads/cluster.ts';
import { forkOf } from '../threads/fork.ts';
import type { Program } from '../threads/program.ts';
import { workerThreadsOf } from '../threads/worker.ts';
import { type AnyFunction, copyOf } from './copies.ts';
import { heapStatistics, osMembers } from './machine.ts';
import { observerClassOf } from './performance.ts';
import { refusedModules } from './refused-modules.ts';
import { createConsole } from './standard-streams.ts';
import { withoutUnknownMembers } from './unknown-apis.ts';

interface Context {
  /** Undefined for the clients, which cannot start threads or processes. */
  readonly program: Program | undefined;
  readonly node: SimulatedProcess;
  readonly process: NodeJS.Process;
  createFs(): typeof import('node:fs');
  builtin(name: string): unknown;
}

const require = createRequire(import.meta.url);
const original = <T = object>(name: string): T => outsideSimulation(() => require(`node:${name}`));

const inspectorOf = (name: string) => () => copyOf(original(name), { url: () => undefined, close: () => undefined });

const special: Record<string, (context: Context) => unknown> = {
  process: ({ process }) => process,
  console: ({ process }) => createConsole(process),
  fs: ({ createFs }) => createFs(),
  'fs/promises': ({ builtin }) => (builtin('fs') as typeof import('node:fs')).promises,
  os: ({ node }) => copyOf(original('os'), osMembers(node)),
  perf_hooks: ({ node }) => copyOf(original('perf_hooks'), { PerformanceObserver: observerClassOf(node) }),
  tty: () => copyOf(original('tty'), { isatty: () => false }),
  sys: ({ builtin }) => builtin('util'),
  'path/posix': ({ builtin }) => (builtin('path') as PlatformPath).posix,
  path({ process }) {
    const real = original<PlatformPath>('path');
    const resolve = (...paths: string[]): string => real.resolve(process.cwd(), ...paths);
    const path = copyOf(real, {
      resolve,
      relative: (from: string, to: string) => real.relative(resolve(from), resolve(to)),
    });
    return Object.assign(path, { [real === real.posix ? 'posix' : 'win32']: path });
  },
  url({ process }) {
    const real = original<typeof import('node:url')>('url');
    const { isAbsolute, sep } = original<PlatformPath>('path');
    const absolute = (path: string): string =>
      typeof path !== 'string' || isAbsolute(path) ? path : process.cwd() + (path && sep + path);
    const convert = real.pathToFileURL as AnyFunction;
    return copyOf(real, { pathToFileURL: (path: string, options?: object) => convert(absolute(path), options) });
  },
  util({ process }) {
    const real = original<typeof import('node:util')>('util');
    const parseArgs = (config: { args?: string[] } = {}) =>
      real.parseArgs({ ...config, args: config.args ?? process.argv.slice(2) });
    return copyOf(real, { parseArgs });
  },
  http: ({ node }) =>
    Object.defineProperty(copyOf(original('http')), 'globalAgent', {
      get: () => node.httpAgent,
      set(agent: SimulatedProcess['httpAgent']) {
        node.httpAgent = agent;
        if (node.isAlive) require('node:http').globalAgent = agent;
      },
    }),
  v8: () =>
    copyOf(original('v8'), {
      getHeapStatistics: heapStatistics,
      getHeapSpaceStatistics: () => [],
      // The flags belong to the whole thread.
      setFlagsFromString: () => undefined,
    }),
  https: httpsModule,
  tls: tlsModule,
  cluster: clusterOf,
  child_process: ({ program }) => copyOf(original('child_process'), program && { fork: forkOf(program) }),
  worker_threads: ({ node, program }) => workerThreadsOf(node, program),
  sqlite: ({ node, builtin }) => sqliteModuleOf(node, builtin, original('sqlite')),
  inspector: inspectorOf('inspector'),
  'inspector/promises': inspectorOf('inspector/promises'),
  ...refusedModules,
};
/** These have none of the original's functions, or are other names for a module. */
const rebuilt = [
  'process',
  'console',
  'fs',
  'fs/promises',
  'cluster',
  'sys',
  'path/posix',
  ...Object.keys(refusedModules),
];

function create(name: string, context: Context): unknown {
  const own = Object.hasOwn(special, name) ? special[name]!(context) : undefined;
  if (rebuilt.includes(name)) return own;
  const real = original(name);
  // A module that is a class, such as `events`, must keep its identity.
  return withoutUnknownMembers(context.node, name, real, own ?? (typeof real === 'function' ? real : copyOf(real)));
}

/** Returns a function that looks up a module by its name without `node:`. */
export function builtinModulesOf(
  node: SimulatedProcess,
  process: NodeJS.Process,
  createFs: Context['createFs'],
  program?: Program,
): Context['builtin'] {
  const modules = new Map<string, unknown>();
  const builtin = (name: string): unknown => {
    if (!modules.has(name)) modules.set(name, create(name, { node, process, createFs, builtin, program }));
    return modules.get(name);
  };
  return builtin;
}
