/** The built-in modules of one node. Each is a shallow copy, so that what a program replaces in it stays in the node. */
import { EventEmitter } from 'node:events';
import { createRequire } from 'node:module';
import type { PlatformPath } from 'node:path';
import { outsideSimulation } from '../current.ts';
import type { SimulatedProcess } from '../simulated-process.ts';
import { sqliteModuleOf } from '../sqlite/node-sqlite.ts';
import { type AnyFunction, copyOf, refusing } from './copies.ts';
import { heapStatistics, osMembers } from './machine.ts';
import { observerClassOf } from './performance.ts';
import { createConsole } from './standard-streams.ts';

interface Program {
  readonly node: SimulatedProcess;
  readonly process: NodeJS.Process;
  createFs(): typeof import('node:fs');
  builtin(name: string): unknown;
}

const require = createRequire(import.meta.url);
const original = <T = object>(name: string): T => outsideSimulation(() => require(`node:${name}`));

/** Members that refuse to be called. `what` completes "n1 ...". */
const refused = (node: SimulatedProcess, what: string, module: string, names: readonly string[]): object =>
  Object.fromEntries(names.map((name) => [name, refusing(node, `${what} (${module}.${name})`)]));

const inspectorOf = (name: string) => (program: Program) =>
  copyOf(original(name), {
    ...refused(program.node, 'uses the inspector', 'inspector', ['open', 'waitForDebugger', 'Session']),
    url: () => undefined,
    close: () => undefined,
  });

const special: Record<string, (program: Program) => unknown> = {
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
    const [real, { isAbsolute, sep }] = [original<typeof import('node:url')>('url'), original<PlatformPath>('path')];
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
  v8: ({ node }) =>
    copyOf(original('v8'), {
      getHeapStatistics: heapStatistics,
      getHeapSpaceStatistics: () => [],
      // The flags belong to the whole thread.
      setFlagsFromString: () => undefined,
      ...refused(node, 'inspects the heap', 'v8', ['getHeapSnapshot', 'writeHeapSnapshot', 'queryObjects']),
    }),
  cluster: ({ node }) =>
    Object.assign(new EventEmitter(), refused(node, 'starts a child process', 'cluster', ['fork']), {
      ...{ isPrimary: true, isMaster: true, isWorker: false, workers: {}, settings: {} },
      ...{ SCHED_NONE: 1, SCHED_RR: 2, schedulingPolicy: 2 },
      setupPrimary: () => undefined,
      setupMaster: () => undefined,
      disconnect: (done?: () => void) => done && process.nextTick(done),
    }),
  // The simulation itself may run in a worker thread.
  worker_threads: () =>
    copyOf(original('worker_threads'), { isMainThread: true, threadId: 0, parentPort: null, workerData: null }),
  sqlite: ({ node, builtin }) => sqliteModuleOf(node, builtin, original('sqlite')),
  inspector: inspectorOf('inspector'),
  'inspector/promises': inspectorOf('inspector/promises'),
  // The originals are not loaded: `domain`, which `repl` loads too, changes every EventEmitter in the thread.
  domain: ({ node }) => ({
    active: null,
    ...refused(node, 'uses domains', 'domain', ['create', 'createDomain', 'Domain']),
  }),
  repl: ({ node }) => refused(node, 'starts a REPL', 'repl', ['start', 'REPLServer']),
  wasi: ({ node }) => refused(node, 'uses the WebAssembly System Interface', 'wasi', ['WASI']),
  trace_events: ({ node }) => refused(node, 'traces events', 'trace_events', ['createTracing']),
};

function create(name: string, program: Program): unknown {
  if (Object.hasOwn(special, name)) return special[name]!(program);
  const real = original<unknown>(name);
  // A module that is a class, such as `events`, must keep its identity.
  return typeof real === 'function' ? real : copyOf(real as object);
}

/** Returns a function that looks up a module by its name without `node:`. */
export function builtinModulesOf(
  node: SimulatedProcess,
  process: NodeJS.Process,
  createFs: Program['createFs'],
): Program['builtin'] {
  const modules = new Map<string, unknown>();
  const builtin = (name: string): unknown => {
    if (!modules.has(name)) modules.set(name, create(name, { node, process, createFs, builtin }));
    return modules.get(name);
  };
  return builtin;
}
