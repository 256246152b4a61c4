/** `fs.watchFile`, which polls a path as libuv does. */
import { EventEmitter } from 'node:events';
import type { Stats } from 'node:fs';
import { resolve } from 'node:path';
import { toInteger, toPath } from './arguments.ts';
import type { Descriptors } from './descriptors.ts';
import { invalidType } from './errors.ts';
import { tryFind } from './path-calls.ts';
import { emptyStats, statsOf } from './stats.ts';

const compared = ['ctimeMs', 'mtimeMs', 'birthtimeMs', 'size', 'mode', 'uid', 'gid', 'ino'] as const;

class StatWatcher extends EventEmitter {
  #timer: NodeJS.Timeout | undefined;

  constructor(files: Descriptors, path: string, { interval = 5007, persistent = true, bigint = false }) {
    super();
    /** The last result for an existing file. */
    let previous: Stats | undefined;
    let wasMissing = false;
    const poll = (): void => {
      if (this.#timer === undefined) return;
      const inode = tryFind(files, path);
      const current = inode && statsOf(inode, bigint);
      const before = previous;
      const hasChanged =
        wasMissing !== (current === undefined) ||
        (current && before && compared.some((field) => current[field] !== before[field]));
      wasMissing = current === undefined;
      previous = current ?? before;
      if (hasChanged) this.emit('change', current ?? emptyStats(bigint), before ?? emptyStats(bigint));
    };
    this.#timer = setInterval(poll, toInteger(interval, 'interval', 0, 2 ** 32 - 1));
    if (!persistent) this.unref();
    files.process.request(poll);
  }

  stop(): void {
    if (this.#timer === undefined) return;
    clearInterval(this.#timer);
    this.#timer = undefined;
    process.nextTick(() => this.emit('stop'));
  }

  ref(): this {
    this.#timer?.ref();
    return this;
  }

  unref(): this {
    this.#timer?.unref();
    return this;
  }
}

export function pollingFunctionsOf(files: Descriptors): object {
  const watchers = new Map<string, StatWatcher>();
  const absolute = (path: unknown): string => resolve(files.paths.cwd(), toPath(path));
  return {
    watchFile(given: unknown, second: unknown, third: unknown): StatWatcher {
      const path = absolute(given);
      const [options, listener] = typeof second === 'object' && second !== null ? [second, third] : [{}, second];
      if (typeof listener !== 'function') throw invalidType('listener', 'of type function', listener);
      if (!watchers.has(path)) watchers.set(path, new StatWatcher(files, path, options));
      return watchers.get(path)!.on('change', listener as () => void);
    },
    unwatchFile(given: unknown, listener?: () => void): void {
      const path = absolute(given);
      const watcher = watchers.get(path);
      if (typeof listener === 'function') watcher?.off('change', listener);
      else watcher?.removeAllListeners('change');
      if (watcher?.listenerCount('change') !== 0) return;
      watcher.stop();
      watchers.delete(path);
    },
  };
}
