/**
 * Clients without fresh modules use the real `node:fs`, whose thread pool would finish long after their virtual timeouts.
 * Its asynchronous calls therefore run synchronously, and report on virtual time. The patch is in Node's binding,
 * because a client may have kept the public functions.
 */
import fs from 'node:fs';
import { type AnyFunction, patchFunction } from '../builtins/copies.ts';
import { binding } from '../net/bindings.ts';
import type { SimulatedProcess } from '../simulated-process.ts';

type Done = (error: unknown, result?: unknown) => void;
type SyncForm = (real: AnyFunction, args: unknown[], afterRequest: unknown[]) => unknown;

interface FsBinding {
  readonly kUsePromises: symbol;
  readonly FSReqCallback: new () => { oncomplete: Done };
  readonly ReadFileJob?: { readonly prototype: object };
  readonly WriteFileJob?: { readonly prototype: object };
}

/** Without their request argument, these are synchronous. */
const plainCalls =
  `access chmod chown close copyFile fchmod fchown fdatasync fsync ftruncate futimes lchown link lutimes
  mkdir mkdtemp open read readBuffers readdir readdirRecursive readlink realpath rename rmdir symlink unlink utimes
  writeBuffers`.split(/\s+/);

/** All synchronous calls return the same array. */
const copy = (stats: unknown): unknown => (stats as Float64Array | undefined)?.slice();
const stat: SyncForm = (real, args, [throwIfNoEntry = true]) => copy(real(...args, undefined, throwIfNoEntry));
const write: SyncForm = (_, args) => Reflect.apply(fs.writeSync, fs, args);

const syncForms: Readonly<Record<string, SyncForm>> = {
  ...Object.fromEntries(plainCalls.map((name): [string, SyncForm] => [name, (real, args) => real(...args)])),
  stat,
  lstat: stat,
  writeBuffer: write,
  writeString: write,
  fstat: (real, args) => copy(real(...args, undefined, false)),
  statfs: (real, args) => copy(real(...args)),
  openFileHandle(_, args) {
    const fd: number = Reflect.apply(fs.openSync, fs, args);
    return { fd, close: async () => fs.closeSync(fd), getAsyncId: () => 0 };
  },
};

export function patchHostFileRequests(): void {
  const calls = binding<FsBinding>('fs');
  for (const [name, syncForm] of Object.entries(syncForms))
    patchFunction(calls, name, (owner, args, real) => {
      const at = args.findIndex((one) => one === calls.kUsePromises || one instanceof calls.FSReqCallback);
      if (at < 0) return real.apply(calls, args);
      const work = (): unknown => syncForm(real.bind(calls), args.slice(0, at), args.slice(at + 1));
      const request = args[at];
      if (request instanceof calls.FSReqCallback) return perform(owner, work, request.oncomplete.bind(request));
      return new Promise((resolve, reject) =>
        perform(owner, work, (error, result) => (error ? reject(error) : resolve(result))),
      );
    });
  patchWholeFileJobs(calls);
  for (const module of [fs, fs.promises])
    for (const name of ['cp', 'opendir', 'watch', 'watchFile'])
      patchFunction(module, name, (owner) =>
        owner.refuse(
          `uses fs.${name} on the host's files`,
          name.startsWith('watch') ? 'poll with fs.stat' : `use fs.${name}Sync`,
        ),
      );
}

/** Node 26 reads or writes a whole file in one native job. */
function patchWholeFileJobs({ ReadFileJob, WriteFileJob }: FsBinding): void {
  if (ReadFileJob === undefined || WriteFileJob === undefined) return;
  patchFunction(ReadFileJob.prototype, 'run', (owner, [path], _, job) =>
    perform(
      owner,
      () => fs.readFileSync(path as string),
      (error, bytes) => (job as { ondone: AnyFunction }).ondone(error, bytes, -1),
    ),
  );
  // The data of a job cannot be read back. With `flush`, Node uses the separate calls instead.
  for (const module of [fs, fs.promises])
    for (const name of ['writeFile', 'appendFile'])
      patchFunction(module, name, (_, [path, data, ...rest], real) => {
        const given = typeof rest[0] === 'function' ? undefined : rest.shift();
        const options = typeof given === 'string' ? { encoding: given } : (given as object | undefined);
        return real(path, data, { ...options, flush: true }, ...rest);
      });
  patchFunction(WriteFileJob.prototype, 'run', (owner) =>
    owner.refuse('calls an fs.writeFile that it kept from before the simulation', 'pass { flush: true }'),
  );
}

function perform(owner: SimulatedProcess, work: () => unknown, done: Done): void {
  try {
    const result = work();
    owner.request(() => done(null, result));
  } catch (error) {
    owner.request(() => done(error));
  }
}
