import { expect, test } from 'vitest';
import type { WatchMessage, WatchRequest } from '../../../../system-under-test/contract/watch.ts';
import type { Outcome } from '../../../../system-under-test/kit/node/program.ts';
import {
  abandonedMs,
  maxBufferedMessages,
  type WatcherRequest,
} from '../../../../system-under-test/kit/service/watchers.ts';
import { SimulatedCluster } from './cluster.ts';

/** Writes go to the leader, and watchers to a follower. */
async function start() {
  const cluster = await SimulatedCluster.start({ options: { 'snapshot-entries': '5' } });
  const leader = await cluster.leader();
  const follower = await cluster.follower();
  const ask = (request: WatcherRequest): Promise<Outcome> => {
    const answers: Outcome[] = [];
    cluster.nodes.get(follower)!.watch(request, (outcome) => answers.push(outcome));
    return cluster.answered(answers, 1000);
  };
  const valueOrCode = async (request: WatcherRequest) => {
    const outcome = await ask(request);
    return outcome.ok ? outcome.value : outcome.code;
  };
  return {
    cluster,
    follower,
    async put(count: number, key = 'a') {
      for (let value = 0; value < count; value++) await cluster.update(leader, { op: 'feed-put', key, value });
      await cluster.universe.pass(200);
    },
    async compact(position: number) {
      await cluster.update(leader, { op: 'feed-compact', position });
      await cluster.universe.pass(200);
    },
    /** Returns a function that polls. It reduces events to their position, and a failure to its code. */
    async watch(request: Partial<WatchRequest> = {}) {
      const created = await valueOrCode({ op: 'feed-watch', prefix: 'a', after: null, progress: false, ...request });
      return async () => {
        const messages = (await valueOrCode({ op: 'feed-poll', watcher: String(created) })) as WatchMessage[] | string;
        if (typeof messages === 'string') return messages;
        return messages.map((message) => ('events' in message ? message.events[0]!.position : message));
      };
    },
  };
}

const upTo = (last: number): number[] => Array.from({ length: last }, (_, at) => at + 1);

test('a watcher catches up in growing batches, is then notified of progress, and follows its prefix', async () => {
  const { put, watch } = await start();
  const last = 3 * maxBufferedMessages + 1;
  await put(last);
  const poll = await watch({ after: 0, progress: true });
  expect(await poll()).toEqual(upTo(maxBufferedMessages));
  expect(await poll()).toEqual(upTo(last - 1).slice(maxBufferedMessages));
  expect(await poll()).toEqual([last, { progress: last }]);
  await put(1, 'b');
  await put(1);
  expect(await poll()).toEqual([last + 2, { progress: last + 2 }]);
});

test('a slow watcher that a compaction passes gets its buffer, and is then cancelled', async () => {
  const { put, compact, watch } = await start();
  const poll = await watch();
  await put(maxBufferedMessages + 2);
  await compact(maxBufferedMessages + 2);
  expect(await poll()).toEqual([...upTo(maxBufferedMessages), { cancelled: expect.stringContaining('compacted') }]);
  expect(await poll()).toBe('session-expired');
});

test('after a snapshot, watchers of a lagging node continue, start or are cancelled', async () => {
  const { cluster, follower, put, compact, watch } = await start();
  await put(1);
  cluster.isolate(follower);
  await put(20);
  await compact(18);
  const passed = await watch();
  const future = await watch({ after: 19, progress: true });
  expect(await future()).toEqual([]);
  cluster.heal();
  await cluster.settledDigests();
  expect(await future()).toEqual([20, 21, { progress: 21 }]);
  expect(await passed()).toEqual([{ cancelled: 'revision 2 was compacted; the oldest is 18' }]);
});

test('a watcher ends when it is abandoned, and its id is not reused after a restart', async () => {
  const { cluster, follower, watch } = await start();
  const beforeRestart = await watch();
  cluster.crash(follower);
  await cluster.boot(follower);
  const abandoned = await watch();
  expect(await beforeRestart()).toBe('session-expired');
  expect(await abandoned()).toEqual([]);
  await cluster.universe.pass(abandonedMs + 1);
  expect(await abandoned()).toBe('session-expired');
});
