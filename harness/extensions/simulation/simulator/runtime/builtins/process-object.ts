import type { EventEmitter } from 'node:events';
import { isBuiltin } from 'node:module';
import { resolve } from 'node:path';
import host from 'node:process';
import { inspect, parseEnv } from 'node:util';
import { refuseAddon } from '../modules/addons.ts';
import type { NodeCommand } from '../modules/node-command.ts';
import type { SimulatedProcess } from '../simulated-process.ts';
import { nextTick } from '../uncaught.ts';
import { codedError, defineLazy, refusing } from './copies.ts';
import { type Lifecycle, statusOf } from './lifecycle.ts';
import { hostName, memory, temporaryDirectory, user } from './machine.ts';
import { createReport } from './process-report.ts';
import { kill, pidOf } from './signals.ts';
import { createInput, createOutput, type WriteStandardStream } from './standard-streams.ts';

interface ProcessOptions {
  readonly command: NodeCommand;
  readonly directory: string;
  readonly lifecycle: Lifecycle;
  readonly write: WriteStandardStream;
  builtin(name: string): unknown;
}

const memoryUsage = Object.assign(() => ({ ...memory.process }), { rss: () => memory.process.rss });
const usageCounters = `userCPUTime systemCPUTime sharedMemorySize unsharedDataSize unsharedStackSize minorPageFault
  majorPageFault swappedOut fsRead fsWrite ipcSent ipcReceived signalsCount voluntaryContextSwitches
  involuntaryContextSwitches`.split(/\s+/);
const none = (): never[] => [];

/** The same for all processes. */
const constantMembers = {
  title: 'node',
  argv0: 'node',
  domain: null,
  debugPort: 9229,
  sourceMapsEnabled: false,
  nextTick,
  memoryUsage,
  cpuUsage: () => ({ user: 0, system: 0 }),
  resourceUsage: () => ({
    ...Object.fromEntries(usageCounters.map((name) => [name, 0])),
    maxRSS: memory.process.rss / 1024,
  }),
  constrainedMemory: () => 0,
  availableMemory: () => memory.free,
  getuid: () => user.uid,
  geteuid: () => user.uid,
  getgid: () => user.gid,
  getegid: () => user.gid,
  getgroups: () => [user.gid],
  getActiveResourcesInfo: none,
  _getActiveHandles: none,
  _getActiveRequests: none,
  setSourceMapsEnabled: () => undefined,
  [Symbol.toStringTag]: 'process',
};
const hostMembers = ['version', 'versions', 'platform', 'arch', 'features', 'release', 'config', 'execPath'] as const;
/** What a call of these would do. Every other function of the host's `process` that a node lacks is refused too. */
const refusedMembers: Readonly<Record<string, string>> = {
  binding: "uses Node's internal bindings",
  execve: 'replaces its process',
  setuid: 'changes its user',
  setgid: 'changes its group',
};
/** The host has these if it was forked itself. */
const channelMembers = ['send', '_send', 'disconnect', '_disconnect'];

/** Completes the `process` of a node. */
export function createProcessObject(node: SimulatedProcess, options: ProcessOptions): NodeJS.Process {
  const { command, lifecycle, write, builtin } = options;
  const process = lifecycle.process as unknown as NodeJS.Process & { reallyExit(code: unknown): never };
  const main = node === node.mainThread ? undefined : (node.mainThread.globals.process as NodeJS.Process);
  let directory = options.directory;
  let mask = 0o022;
  Object.assign(process, constantMembers, {
    pid: node.mainThread.local(pidOf),
    ppid: main?.ppid ?? 1,
    moduleLoadList: [],
    _preload_modules: [...command.requires],
    argv: [host.execPath, resolve(directory, command.script), ...command.args],
    execArgv: [...command.execArgv],
    hrtime: host.hrtime,
    uptime: host.uptime,
    cwd: main?.cwd ?? (() => directory),
    chdir(path: string) {
      const target = resolve(directory, path);
      const stats = (builtin('fs') as typeof import('node:fs')).statSync(target, { throwIfNoEntry: false });
      if (!stats?.isDirectory()) throw chdirError(stats === undefined, directory, path);
      directory = target;
    },
    umask(next: number | string = mask) {
      const previous = mask;
      mask = typeof next === 'string' ? Number.parseInt(next, 8) : next;
      return previous;
    },
    exit(code?: number | string | null) {
      if (code != null && (code === '' || !Number.isInteger(Number(code))))
        throw codedError(TypeError, 'ERR_INVALID_ARG_TYPE', `expected an integer exit code, got ${inspect(code)}`);
      if (code !== undefined) lifecycle.process.exitCode = code;
      lifecycle.exit(() => process.reallyExit(process.exitCode));
    },
    reallyExit: (code?: number) => lifecycle.terminate(statusOf(code)),
    abort: () => lifecycle.terminate('SIGABRT'),
    kill: (pid: number, signal: string | number = 'SIGTERM') => kill(node, Number(pid), signal),
    emitWarning: (...args: Parameters<typeof warningOf>) => emitWarning(process, warningOf(...args)),
    hasUncaughtExceptionCaptureCallback: () => lifecycle.captureCallback !== null,
    setUncaughtExceptionCaptureCallback(callback: Lifecycle['captureCallback']) {
      if (callback !== null && lifecycle.captureCallback !== null)
        throw codedError(Error, 'ERR_UNCAUGHT_EXCEPTION_CAPTURE_ALREADY_SET', 'a capture callback is already set');
      lifecycle.captureCallback = callback;
    },
    getBuiltinModule: (name: string) => (isBuiltin(name) ? builtin(name.replace(/^node:/, '')) : undefined),
    loadEnvFile(path: string | URL = '.env') {
      const text = (builtin('fs') as typeof import('node:fs')).readFileSync(path, 'utf8');
      for (const [name, value] of Object.entries(parseEnv(text))) process.env[name] ??= value;
    },
    openStdin: () => process.stdin.resume(),
    dlopen: (_: unknown, file: string) => refuseAddon(node, file),
    _rawDebug: (...args: unknown[]) => (builtin('console') as Console).error(...args),
  });
  for (const name of hostMembers) Reflect.set(process, name, host[name]);
  for (const [name, value] of Object.entries(newerMembers(process)))
    if (name in host) Reflect.set(process, name, value);
  defineLazy(process, 'env', () => createEnvironment(node, command.environment));
  defineLazy(process, 'stdin', createInput);
  defineLazy(process, 'stdout', () => createOutput(1, write));
  defineLazy(process, 'stderr', () => createOutput(2, write));
  defineLazy(process, 'allowedNodeEnvironmentFlags', () => host.allowedNodeEnvironmentFlags);
  defineLazy(process, 'report', () => createReport(node));
  refuseOtherFunctions(node, process);
  if (!command.execArgv.includes('--no-warnings'))
    process.on('warning', ({ name, message, code }: NodeJS.ErrnoException) =>
      write(2, `(node:${process.pid}) ${code === undefined ? '' : `[${code}] `}${name}: ${message}\n`),
    );
  return process;
}

/** Node 20 has none of these. */
function newerMembers(process: EventEmitter): object {
  const caller = (name: string) => (target?: Record<PropertyKey, unknown>) => {
    const method = target?.[Symbol.for(`nodejs.${name}`)] ?? target?.[name];
    if (typeof method === 'function') method.call(target);
  };
  const registered: [target: object, event: string, listener: () => void][] = [];
  const registrar = (event: string) => (target: object, callback: (target: object, event: string) => void) => {
    const listener = (): void => callback(target, event);
    registered.push([target, event, listener]);
    process.once(event, listener);
  };
  const unregister = (given: object): void => {
    for (const [target, event, listener] of registered) if (target === given) process.off(event, listener);
  };
  return {
    ref: caller('ref'),
    unref: caller('unref'),
    threadCpuUsage: constantMembers.cpuUsage,
    finalization: { register: registrar('exit'), registerBeforeExit: registrar('beforeExit'), unregister },
  };
}

function refuseOtherFunctions(node: SimulatedProcess, process: object): void {
  for (const name of Object.getOwnPropertyNames(host)) {
    if (name in process || channelMembers.includes(name)) continue;
    const what = `${refusedMembers[name] ?? 'uses an unsupported function'} (process.${name})`;
    if (typeof Reflect.get(host, name) === 'function')
      Reflect.set(process, name, refusing(node, what, 'skip that call in tests'));
  }
}

/** A node inherits the harness's environment, as in the local environment. Its children get only what it passes on. */
function createEnvironment(node: SimulatedProcess, variables: NodeCommand['environment']): NodeJS.ProcessEnv {
  const inherited = node === node.root && { ...host.env, HOSTNAME: hostName, TMPDIR: temporaryDirectory };
  const values = { ...inherited, ...variables };
  return new Proxy(values, {
    set: (_, name, value) => Reflect.set(values, name, `${value}`),
    defineProperty: (_, name, { value }) => Reflect.set(values, name, `${value}`),
  });
}

function chdirError(isMissing: boolean, path: string, dest: string): Error {
  const [code, errno, text] = isMissing
    ? ['ENOENT', -2, 'no such file or directory']
    : ['ENOTDIR', -20, 'not a directory'];
  const error = new Error(`${code}: ${text}, chdir '${path}' -> '${dest}'`);
  return Object.assign(error, { errno, code, syscall: 'chdir', path, dest });
}

function warningOf(warning: string | Error, type?: string | NodeJS.EmitWarningOptions, code?: unknown): Error {
  if (typeof warning !== 'string') return warning;
  const given = typeof type === 'object' ? type : { type, code, detail: undefined };
  return Object.assign(
    new Error(warning),
    { name: (typeof given?.type === 'string' && given.type) || 'Warning' },
    typeof given?.code === 'string' && { code: given.code },
    typeof given?.detail === 'string' && { detail: given.detail },
  );
}

function emitWarning(process: NodeJS.Process, warning: Error): void {
  const isDeprecation = warning.name === 'DeprecationWarning';
  if (isDeprecation && (Reflect.get(process, 'noDeprecation') || process.execArgv.includes('--no-deprecation'))) return;
  nextTick(() => {
    if (isDeprecation && process.throwDeprecation) throw warning;
    process.emit('warning', warning);
  });
}
