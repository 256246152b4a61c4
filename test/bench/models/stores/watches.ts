import type { WatchEvent } from '../../../../system-under-test/contract/watch.ts';
import type { StoreFactory } from '../load.ts';

/** Three watchers of one prefix. Taking their messages is a local call, which cannot time out. */
export const watches: StoreFactory = (load) => {
  const feed: WatchEvent[] = [];
  const watchers = [0, 1, 2].map((watcher) => ({ watcher, position: 0, isWaiting: false }));
  type Watcher = (typeof watchers)[number];
  const put = () => {
    const key = load.key(50);
    const value = load.unique();
    return [
      { f: 'put', key, value },
      () => ({ result: feed.push({ position: feed.length + 1, key, value }) }),
    ] as const;
  };
  const take = (one: Watcher) => {
    const effect = () => {
      const result = feed.slice(one.position).map((event) => ({ events: [{ ...event }] }));
      one.position = feed.length;
      return { result };
    };
    return [{ f: 'watch', value: { watcher: one.watcher } }, effect] as const;
  };
  for (const { watcher } of watchers)
    load.callAndWait({ f: 'subscribe', key: 'k', value: { watcher, after: 0 } }, () => ({ result: { after: 0 } }));
  return {
    step() {
      const one = load.random.pick(watchers);
      if (one.isWaiting || load.random.chance(0.5)) return load.call(...put());
      one.isWaiting = true;
      load.call(...take(one), { reliable: true, onDone: () => (one.isWaiting = false) });
    },
    violate() {
      load.callAndWait(...put());
      watchers[0]!.position = feed.length;
      load.callAndWait(...put());
    },
    finish() {
      load.callAndWait(...put());
      for (const one of watchers) load.callAndWait(...take(one));
    },
  };
};
