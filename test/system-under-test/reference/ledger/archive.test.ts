import fc from 'fast-check';
import { expect, test } from 'vitest';
import { encodeRecord, scanRecords } from '../../../../system-under-test/kit/world/record.ts';
import { Archive, type Entry } from '../../../../system-under-test/reference/ledger/archive.ts';
import { bugs } from '../../../../system-under-test/reference/ledger/bugs.ts';
import type { Block } from '../../../../system-under-test/reference/ledger/chain/block.ts';
import { blockOf, genesisBlock, hashOf, rootOf } from '../../../../system-under-test/reference/ledger/chain/build.ts';
import { forgedLog, rottenLog } from '../../../../system-under-test/reference/ledger/chain/damage.ts';
import { rules } from '../../../../system-under-test/reference/ledger/rules.ts';

/** Blocks of one to three transactions, all certified. */
function chainOf(sizes: readonly number[]) {
  const blocks = [genesisBlock(2, 100, rules)];
  for (const [at, size] of sizes.entries()) {
    const transactions = Array.from({ length: size }, (_, index) => ({
      id: `t${at}/${index}`,
      from: 'a0',
      to: 'a1',
      amount: 1,
    }));
    const header = { height: at + 1, previous: blocks[at]!.hash, proposer: 'n1', timestampMs: at };
    blocks.push(blockOf(header, transactions, rules));
  }
  return blocks.slice(1);
}

const blocksIn = (log: Buffer) =>
  (scanRecords(log).values as readonly Entry[]).flatMap((entry) => ('block' in entry ? [entry.block] : []));

test('the root, the hash or the certificate reveals any change on disk', () => {
  const ways = new Set<string>();
  fc.assert(
    fc.property(
      fc.array(fc.integer({ min: 1, max: 3 }), { minLength: 1, maxLength: 5 }),
      fc.double({ min: 0, max: 0.999, noNaN: true }),
      fc.boolean(),
      (sizes, share, isForged) => {
        const blocks = chainOf(sizes);
        const entries = blocks.flatMap((block): Entry[] => [{ block }, { height: block.height, votes: [] }]);
        const log = Buffer.concat(entries.map(encodeRecord));
        const damaged = (isForged ? forgedLog : rottenLog)(log, share);
        if (damaged === undefined) return;
        const found = blocksIn(damaged).map((block, at) => {
          if (JSON.stringify(block) === JSON.stringify(blocks[at])) return 'nothing';
          if (rootOf(block.transactions, rules) !== block.root) return 'root';
          if (hashOf(block, rules) !== block.hash) return 'hash';
          return block.hash === blocks[at]!.hash ? 'nothing does' : 'certificate';
        });
        expect(found).not.toContain('nothing does');
        expect(new Set(found)).not.toEqual(new Set(['nothing']));
        for (const way of found) ways.add(way);
      },
    ),
    { numRuns: 300, seed: 1 },
  );
  expect(ways).toEqual(new Set(['nothing', 'root', 'hash', 'certificate']));
});

test('a log without certified blocks cannot be corrupted or forged', () => {
  const log = encodeRecord({ block: chainOf([1])[0]! });
  for (const damaged of [rottenLog, forgedLog]) expect(damaged(log, 0.5)).toBeUndefined();
});

/** Archives that start with these uncertified blocks, after five rounds of upkeep. */
async function archivesWith(held: Record<string, readonly Block[]>, heightOfLog: number) {
  const members = Object.keys(held);
  const receivers = new Map();
  const timers: (() => void)[] = [];
  const archives = await Promise.all(
    members.map((id) =>
      Archive.start({
        id,
        members,
        rules,
        cluster: 'test',
        first: genesisBlock(2, 100, rules),
        clock: { after: (_: number, callback: () => void) => timers.push(callback) } as never,
        network: {
          send: (to, message) => queueMicrotask(() => receivers.get(to)(id, message)),
          receive: (receiver) => receivers.set(id, receiver),
        },
        disk: {
          readLog: async () => held[id]!.map((block) => ({ block })),
          append() {},
          sync: async () => {},
        } as never,
        fatal: (error) => expect.unreachable(error.message),
        reached() {},
      }),
    ),
  );
  for (const archive of archives) archive.catchUp(() => heightOfLog);
  for (let round = 0; round < 5; round++) {
    await new Promise(setImmediate);
    for (const callback of timers.splice(0)) callback();
  }
  return archives;
}

test('blocks are certified although half of the nodes have skipped them', async () => {
  const chain = chainOf([1, 1, 1]);
  const archives = await archivesWith({ n1: chain, n2: chain, n3: chain.slice(2), n4: chain.slice(2) }, 3);
  for (const archive of archives) expect(archive.read(1, 3)).toEqual(chain);
});

test('a node does not vote for a skipped block that its next block does not link to', async () => {
  const chain = chainOf([1, 1]);
  const other = chainOf([2, 1]);
  const archives = await archivesWith({ n1: other, n2: other, n3: chain.slice(1), n4: chain.slice(1) }, 2);
  expect(archives.map(({ height }) => height)).toEqual([0, 0, 0, 0]);
});

test('every rule has a planted bug', () => {
  const broken = new Set(bugs.flatMap(({ wrong }) => Object.keys(wrong)));
  expect([...broken].sort()).toEqual(Object.keys(rules).sort());
});
