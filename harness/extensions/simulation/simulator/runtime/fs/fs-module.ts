/** Builds a process's `node:fs`, with its synchronous, callback and promise forms, from one table of calls. */
import fs from 'node:fs';
import { resolve } from 'node:path';
import { promisify } from 'node:util';
import { refusing } from '../builtins/copies.ts';
import type { SimulatedProcess } from '../simulated-process.ts';
import { toPath } from './arguments.ts';
import { constants } from './constants.ts';
import { Descriptors, type WriteStandardStream } from './descriptors.ts';
import { Dir, opendir } from './dir.ts';
import { codedError, invalidType } from './errors.ts';
import { fileCalls } from './file-calls.ts';
import { type Call, FileHandle, withReadBuffer, writeAll } from './file-handle.ts';
import { nativeRealpath, pathCalls, tryFind } from './path-calls.ts';
import { runAsPromise, runLater, runNow, type Steps } from './steps.ts';
import { streamsOf } from './streams.ts';
import { treeCalls } from './tree-calls.ts';
import type { Volume } from './volume.ts';
import { watch, watchAsIterator } from './watch.ts';
import { pollingFunctionsOf } from './watch-file.ts';

type Members = Record<string, unknown>;

const calls = Object.entries<Call>({ ...fileCalls, ...pathCalls, ...treeCalls, opendir });
/** These also pass their buffer to the callback. `util.promisify` resolves to an object with these keys. */
const transfers: Readonly<Record<string, readonly [count: string, data: string]>> = {
  read: ['bytesRead', 'buffer'],
  readv: ['bytesRead', 'buffers'],
  write: ['bytesWritten', 'buffer'],
  writev: ['bytesWritten', 'buffers'],
};
/** The symbol under which `util.promisify` looks up those names. */
const resultNames = Object.getOwnPropertySymbols(fs.read).find((key) => key.description === 'customPromisifyArgs');
/** Members that do no I/O, or that Linux lacks. */
const sharedNames = ['Stats', 'Dirent', '_toUnixTimestamp'];
const macOnlyNames = ['lchmod', 'lchmodSync'];
const moduleNames = Object.getOwnPropertyNames(fs);
const promiseNames = Object.keys(fs.promises);
const alternatives: Readonly<Record<string, string>> = {
  glob: 'use the package glob',
  openAsBlob: 'use new Blob([fs.readFileSync(path)])',
};
const descriptors = new WeakMap<object, Descriptors>();

function callbackForm(files: Descriptors, name: string, call: Call): (...args: unknown[]) => void {
  const transfer = transfers[name];
  const form = (...given: unknown[]): void => {
    const at = given.findLastIndex((argument) => typeof argument === 'function');
    if (at < 0 && name !== 'close') throw invalidType('cb', 'of type function', given.at(-1));
    const callback = (given[at] ?? throwIfError) as (...results: unknown[]) => void;
    let args = at < 0 ? given : given.slice(0, at);
    if (name === 'read') args = [args[0], ...withReadBuffer(args.slice(1))];
    runLater(files.process, call(files, ...args), (error, result) => {
      if (transfer !== undefined) callback(error, result ?? 0, args[1]);
      else if (result === undefined) callback(error);
      else callback(error, result);
    });
  };
  return transfer && resultNames ? Object.defineProperty(form, resultNames, { value: transfer }) : form;
}

function throwIfError(error: unknown): void {
  if (error) throw error;
}

function existsForms(files: Descriptors): Members {
  const existsSync = (path: unknown): boolean => {
    try {
      return tryFind(files, toPath(path)) !== undefined;
    } catch {
      return false;
    }
  };
  const exists = (path: unknown, callback: (exists: boolean) => void): void => {
    if (typeof callback !== 'function') throw invalidType('cb', 'of type function', callback);
    files.process.request(() => callback(existsSync(path)));
  };
  const value = (path: unknown): Promise<boolean> => new Promise((resolve) => exists(path, resolve));
  return { existsSync, exists: Object.defineProperty(exists, promisify.custom, { value }) };
}

function promisesOf(files: Descriptors, module: typeof fs): Members {
  const promiseForm =
    (call: Call) =>
    async (...args: unknown[]): Promise<unknown> =>
      runAsPromise(files.process, call(files, ...args));
  const fdOf = (file: unknown): unknown => (file instanceof FileHandle ? file.fd : file);
  const promises: Members = {};
  for (const name of promiseNames) promises[name] = unsupported(files.process, 'fs.promises', name);
  for (const [name, call] of calls) if (name in promises) promises[name] = promiseForm(call);
  for (const name of ['writeFile', 'appendFile'] as const)
    promises[name] = (file: unknown, data: unknown, options?: unknown) =>
      writeAll(files, fileCalls[name], fdOf(file), data, options);
  if ('mkdtempDisposable' in promises)
    promises.mkdtempDisposable = promiseForm(disposableDirectory(runAsPromise, Symbol.asyncDispose));
  return Object.assign(promises, {
    watch: watchAsIterator.bind(undefined, files),
    lchmod: () => Promise.reject(codedError('ERR_METHOD_NOT_IMPLEMENTED', 'The lchmod() method is not implemented')),
    constants,
    realpath: promiseForm(nativeRealpath),
    readFile: promiseForm((_, file, options) => fileCalls.readFile(files, fdOf(file), options)),
    open: promiseForm(function* (_, path, flags, mode) {
      return new FileHandle(files, module, yield* fileCalls.open(files, path, flags, mode));
    }),
  });
}

const unsupported = (process: SimulatedProcess, prefix: string, name: string): (() => never) =>
  refusing(process, `uses an unsupported function (${prefix}.${name})`, alternatives[name.replace(/Sync$/, '')]);

/** `run` is `runNow` or `runAsPromise`, and `key` the corresponding symbol for disposal. */
const disposableDirectory = (run: (process: SimulatedProcess, steps: Steps) => unknown, key: symbol): Call =>
  function* (files, prefix, options) {
    const cwd = files.paths.cwd();
    const path = yield* pathCalls.mkdtemp(files, prefix, options);
    const remove = () =>
      run(files.process, treeCalls.rm(files, resolve(cwd, String(path)), { recursive: true, force: true }));
    return { path, remove, [key]: remove };
  };

/** Undefined for the host's module. */
export const descriptorsOf = (module: unknown): Descriptors | undefined => descriptors.get(module as object);

export function createFsModule(
  process: SimulatedProcess,
  volume: Volume,
  cwd: () => string,
  writeStandardStream: WriteStandardStream,
): typeof fs {
  const files = new Descriptors(process, volume, cwd, writeStandardStream);
  const syncForm =
    (call: Call) =>
    (...args: unknown[]): unknown =>
      runNow(process, call(files, ...args));
  const members: Members = {};
  const module = members as unknown as typeof fs;
  for (const name of moduleNames)
    if (sharedNames.includes(name)) members[name] = Reflect.get(fs, name);
    else if (name in constants) members[name] = Reflect.get(constants, name);
    else members[name] = macOnlyNames.includes(name) ? undefined : unsupported(process, 'fs', name);
  for (const [name, call] of calls) {
    members[name] = callbackForm(files, name, call);
    members[`${name}Sync`] = syncForm(call);
  }
  Object.assign(module.realpath, { native: callbackForm(files, 'realpath', nativeRealpath) });
  Object.assign(module.realpathSync, { native: syncForm(nativeRealpath) });
  if ('mkdtempDisposableSync' in members)
    members.mkdtempDisposableSync = syncForm(disposableDirectory(runNow, Symbol.dispose));
  members.watch = watch.bind(undefined, files);
  descriptors.set(module, files);
  const promises = promisesOf(files, module);
  return Object.assign(module, existsForms(files), streamsOf(module), pollingFunctionsOf(files), {
    Dir,
    constants,
    promises,
  });
}
