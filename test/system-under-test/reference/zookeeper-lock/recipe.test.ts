import { expect, test } from 'vitest';
import { bugs, createRetryOrphan } from '../../../../system-under-test/reference/zookeeper-lock/bugs.ts';
import type { LockNode } from '../../../../system-under-test/reference/zookeeper-lock/commands.ts';
import { join, type Service, waitForTurn } from '../../../../system-under-test/reference/zookeeper-lock/recipe.ts';
import { rules } from '../../../../system-under-test/reference/zookeeper-lock/rules.ts';

const node = (guid: string, sequence: number): LockNode => ({
  name: `${guid}-lock-000000000${sequence}`,
  czxid: sequence,
});

/** A service whose queue changes when a client sets a watch. */
function serviceWith(before: readonly LockNode[], after: readonly LockNode[]) {
  let queue = before;
  const calls: string[] = [];
  const service: Service = {
    guid: 'me',
    nowMs: () => 0,
    connect: async () => calls.push('connect'),
    children: async () => queue,
    async create() {
      const isLost = calls.push('create') === 2 && before.length === 0;
      queue = [...queue, node('me', calls.length)];
      return isLost ? undefined : queue.at(-1);
    },
    remove: async ({ name }) => void calls.push(`remove ${name}`),
    async watch(_, name) {
      calls.push(`watch ${name}`);
      queue = [...after, mine];
      return !after.some((other) => other.name === name);
    },
  };
  return { service, calls };
}

const holder = node('z', 1);
const waiter = node('a', 2);
const mine = node('me', 9);

test('a client watches the preceding znode, and reads the queue again when it is deleted', async () => {
  const { service, calls } = serviceWith([waiter, holder, mine], [holder]);
  expect(await waitForTurn(service, 'l', { mine, endMs: 0.5 }, rules)).toBe(false);
  expect(calls).toEqual([`watch ${waiter.name}`, `watch ${holder.name}`, `remove ${mine.name}`]);
});

test('a client has the lock when its znode is first', async () => {
  const { service } = serviceWith([holder, mine], []);
  expect(await waitForTurn(service, 'l', { mine, endMs: 500 }, rules)).toBe(true);
});

test('a client finds its znode after the response to the create was lost', async () => {
  const { service, calls } = serviceWith([], []);
  expect(await join(service, 'l', rules)).toEqual(node('me', 2));
  expect(calls).toEqual(['connect', 'create', 'connect']);
});

test('a client waits behind its own znode if it does not recognise it', async () => {
  const wrong = { ...rules, ...createRetryOrphan.wrong };
  const { service } = serviceWith([], [node('me', 2)]);
  const second = await join(service, 'l', wrong);
  expect(await service.children('l')).toEqual([node('me', 2), second]);
  expect(await waitForTurn(service, 'l', { mine: second, endMs: 0.5 }, wrong)).toBe(false);
});

test('every rule has a planted bug', () => {
  expect(bugs.flatMap(({ wrong }) => Object.keys(wrong)).sort()).toEqual(Object.keys(rules).sort());
});
