/**
 * Native code holds open HTTP/2 streams and pending requests, and through them a whole process. Completing them after
 * its exit would run the program's code, so their references are removed instead.
 */
import { patchFunction } from '../builtins/copies.ts';
import type { SimulatedProcess } from '../simulated-process.ts';
import { type Request, streams, type WriteResult } from './bindings.ts';

export const requestMethods = `shutdown writev writeBuffer writeUtf8String writeLatin1String writeAsciiString
  writeUcs2String`.split(/\s+/);

function releasesOf(owner: SimulatedProcess): Set<() => void> {
  const releases = new Set<() => void>();
  // The process may exit inside a native call, so this waits for the real event loop.
  owner.onExit(() =>
    setImmediate(() => {
      for (const release of releases) release();
    }),
  );
  return releases;
}

/** Returns a function that cancels the release. */
export function releaseAfterExit(owner: SimulatedProcess, release: () => void): () => void {
  const releases = owner.local(releasesOf).add(release);
  return () => releases.delete(release);
}

export function removeProperties(object: object): void {
  for (const key of Reflect.ownKeys(object)) Reflect.deleteProperty(object, key);
}

export function trackRequests(prototype: object): void {
  for (const name of requestMethods)
    patchFunction(prototype, name, (owner, args, start, handle) => {
      const result = start.apply(handle, args) as WriteResult;
      const isAsync = name === 'shutdown' || streams.streamBaseState[streams.kLastWriteWasAsync] === 1;
      const request = result === 0 ? (args[0] as Request | null) : result;
      if (isAsync && request !== null && typeof request === 'object') track(owner, handle as object, request);
      return result;
    });
}

function track(owner: SimulatedProcess, handle: { destroySSL?(): void }, request: Request): void {
  const cancel = releaseAfterExit(owner, () => {
    removeProperties(request);
    request.oncomplete = noop;
    // Otherwise, the destructor would complete the request during a garbage collection.
    handle.destroySSL?.();
  });
  let { oncomplete } = request;
  const complete: Request['oncomplete'] = (...results) => {
    cancel();
    // Native code may discard an exception.
    owner.guard(() => oncomplete.apply(request, results));
  };
  // Node 26 sets the callback after the write.
  Object.defineProperty(request, 'oncomplete', {
    configurable: true,
    get: () => complete,
    set: (it) => (oncomplete = it),
  });
}

/** Returns a function for native code to hold and call once. */
export function untilExit<Args extends unknown[]>(owner: SimulatedProcess, callback: (...args: Args) => void) {
  let cancel = releaseAfterExit(owner, () => {
    callback = cancel = noop;
  });
  return (...args: Args): void => {
    cancel();
    callback(...args);
  };
}

function noop(): void {}
