/** `fs.watch`, with the events that libuv derives from inotify. */
import { EventEmitter, on } from 'node:events';
import { posix } from 'node:path';
import { encodeName, type Options, toOptions, toPath } from './arguments.ts';
import type { Descriptors } from './descriptors.ts';
import { invalidType, throwIfAborted } from './errors.ts';
import type { Inode } from './inodes.ts';
import { isWithin } from './namespace.ts';
import { tryFind } from './path-calls.ts';
import { request, runNow } from './steps.ts';
import type { FileEvent } from './volume.ts';

interface WatchOptions extends Options {
  readonly persistent?: boolean;
  readonly ignore?: unknown;
}

type Notice = readonly [kind: FileEvent['kind'], name: string];

/** The events of the watched inode itself. */
function ownEvents({ kind, inode }: FileEvent): FileEvent['kind'][] {
  if (kind === 'arrived') return [];
  if (kind === 'created') return ['attributes'];
  if (kind !== 'removed' && kind !== 'replaced') return [kind];
  // The link count changes, the inode is deleted, and the watch ends.
  const last = inode.links === 0 ? (['removed', 'left'] as const) : [];
  return inode.kind === 'directory' ? [...last] : ['attributes', ...last];
}

function noticesOf(event: FileEvent, watched: Inode, ownName: string, isRecursive: boolean): Notice[] {
  const { kind, inode, directory, name } = event;
  if (inode === watched) return ownEvents(event).map((own) => [own, ownName]);
  if (kind === 'replaced' || !(isRecursive ? isWithin(directory, watched) : directory === watched)) return [];
  return [[kind, posix.relative(watched.path, directory.pathOf(name))]];
}

function matcherOf({ process }: Descriptors, pattern: unknown): (name: string) => unknown {
  if (typeof pattern === 'function') return (name) => pattern(name);
  if (pattern instanceof RegExp) return (name) => pattern.test(name);
  if (typeof pattern !== 'string') throw invalidType('options.ignore', 'a string, RegExp or function', pattern);
  return process.refuse('ignores files by a glob pattern (fs.watch)', 'use a regular expression');
}

class FSWatcher extends EventEmitter {
  readonly #files: Descriptors;
  #stop: (() => void) | undefined;
  #hasRef = false;

  constructor(files: Descriptors, path: string, options: WatchOptions) {
    super();
    this.#files = files;
    const { process, volume, paths } = files;
    const ignored = [options.ignore ?? []].flat().map((pattern) => matcherOf(files, pattern));
    if (options.throwIfNoEntry === false && tryFind(files, path) === undefined) return;
    const finding = request('watch', () => paths.find(path), path);
    const watched = runNow(process, finding);
    const inContext = process.captureContext();
    let lastUnread: Notice | undefined;
    const deliver = ([kind, name]: Notice): void => {
      lastUnread = undefined;
      if (this.#stop === undefined || ignored.some((matches) => matches(name))) return;
      this.emit('change', kind === 'data' || kind === 'attributes' ? 'change' : 'rename', encodeName(name, options));
    };
    const listener = (event: FileEvent): void => {
      for (const notice of noticesOf(event, watched, posix.basename(path), options.recursive === true)) {
        // inotify merges an event with an equal one that is last in its queue.
        if (lastUnread?.[0] === notice[0] && lastUnread[1] === notice[1]) continue;
        lastUnread = notice;
        process.loop.io(() => inContext(() => deliver(notice)));
      }
    };
    volume.watchers.add(listener);
    const unwatch = volume.shared.watch(watched.path, options.recursive === true);
    this.#stop = () => {
      volume.watchers.delete(listener);
      unwatch();
    };
    process.onExit(() => this.#stop?.());
    if (options.persistent !== false) this.ref();
  }

  close(): void {
    if (this.#stop === undefined) return;
    this.unref();
    this.#stop();
    this.#stop = undefined;
    process.nextTick(() => this.emit('close'));
  }

  ref(): this {
    if (this.#hasRef || this.#stop === undefined) return this;
    this.#files.process.loop.ref();
    this.#hasRef = true;
    return this;
  }

  unref(): this {
    if (this.#hasRef) this.#files.process.loop.unref();
    this.#hasRef = false;
    return this;
  }
}

export function watch(files: Descriptors, path: unknown, given?: unknown, last?: unknown): FSWatcher {
  const options = toOptions(given);
  const watcher = new FSWatcher(files, toPath(path), options);
  const listener = typeof given === 'function' ? given : last;
  if (listener) watcher.on('change', listener as () => void);
  const close = (): void => watcher.close();
  if (options.signal?.aborted) process.nextTick(close);
  else options.signal?.addEventListener('abort', close);
  return watcher.once('close', () => options.signal?.removeEventListener('abort', close));
}

export async function* watchAsIterator(files: Descriptors, path: unknown, given?: unknown): AsyncGenerator<object> {
  const { signal } = toOptions(given);
  throwIfAborted(signal);
  const watcher = watch(files, path, given);
  try {
    for await (const [eventType, filename] of on(watcher, 'change', { signal }))
      yield { __proto__: null, eventType, filename };
  } finally {
    watcher.close();
  }
}
