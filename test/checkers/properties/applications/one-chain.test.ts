import fc from 'fast-check';
import { expect, test } from 'vitest';
import type { Block, Transaction } from '../../../../checkers/properties/applications/chain/block.ts';
import { findHashMismatch } from '../../../../checkers/properties/applications/chain/hashes.ts';
import { oneChain } from '../../../../checkers/properties/applications/one-chain.ts';
import { blockOf } from '../../../../system-under-test/reference/ledger/chain/build.ts';
import { rules } from '../../../../system-under-test/reference/ledger/rules.ts';
import type { Short } from '../../history/events.ts';
import { checkEvents, checkShorts, kindsOf } from '../check-helpers.ts';
import { type Call, type Content, eventsOfCalls, layOut } from '../random-operations.ts';
import { isPossible } from './serial-ledger.ts';

const pay = (id: string, from: string | null, to: string, amount: number): Transaction => ({ id, from, to, amount });
const block = (height: number, transactions: readonly Transaction[], hash = `h${height}`): Block => ({
  height,
  hash,
  previous: height === 0 ? '' : `h${height - 1}`,
  transactions,
});
const issue = block(0, [pay('issue-a', null, 'a', 3), pay('issue-b', null, 'b', 3)]);

const call = (process: number, f: string, request: object, value: unknown, node = 'n1'): Short[] => [
  [process, 'invoke', f, { node, ...request }],
  [process, 'ok', f, { node, ...request, value: value as string }],
];
const submit = (transaction: Transaction, height: number, index = 0) =>
  call(0, 'submit', { value: transaction }, { height, index });
const read = (blocks: readonly Block[], node = 'n1') =>
  call(1, 'get-blocks', {}, { height: blocks.at(-1)!.height, blocks }, node);
const balance = (key: string, amount: number, height: number) =>
  call(2, 'get-balance', { key }, { balance: amount, height });
const kinds = (...events: readonly Short[][]): string[] => kindsOf(checkShorts(oneChain(), events.flat()));

const t1 = pay('t1', 'a', 'b', 2);
const t2 = pay('t2', 'b', 'a', 5);
const t3 = pay('t3', 'a', 'b', 1);
const one = block(1, [t1]);
const two = block(2, [t2]);
const chain = [issue, one, two];

test.each<[what: string, events: readonly Short[][], kinds: readonly string[]]>([
  ['a correct history', [submit(t1, 1), submit(t2, 2), balance('a', 6, 2), read(chain)], []],
  ['an old balance of blocks that were the latest', [balance('a', 3, 0), submit(t1, 1), read([issue, one])], []],
  ['two blocks of one height', [submit(t1, 1), read([issue, one]), read([issue, block(1, [], 'x')], 'n2')], ['fork']],
  ['other content under the same hash', [submit(t1, 1), read([issue, one]), read([issue, block(1, [])])], ['altered']],
  ['a block that links to the wrong parent', [submit(t1, 1), read([issue, { ...one, previous: 'x' }])], ['fork']],
  ['an acknowledged transaction that is not there', [submit(t1, 1), read([issue, block(1, [])])], ['lost']],
  ['a transaction that is there twice', [submit(t3, 1), read([issue, block(1, [t3, t3])])], ['repeated']],
  ['a transaction that was never submitted', [submit(t1, 1), read([issue, one, block(2, [t3])])], ['phantom']],
  ['blocks that predate the history', [submit(t3, 2), read([issue, one, block(2, [t3])])], []],
  ['a transaction with a different amount', [submit({ ...t1, amount: 1 }, 1), read([issue, one])], ['phantom']],
  ['an overdraft', [submit(t2, 1), read([issue, block(1, [t2])])], ['overdraft']],
  ['a balance of other blocks', [submit(t1, 1), balance('a', 3, 1), read([issue, one])], ['wrong-balance']],
  [
    'a balance that omits an earlier completed transaction',
    [submit(t1, 1), balance('a', 3, 0), read([issue, one])],
    ['out-of-order'],
  ],
  ['a later transaction in an earlier block', [submit(t1, 2), submit(t2, 1), read([issue])], ['out-of-order']],
  ['a node that forgets', [submit(t1, 1), read([issue, one]), read([issue])], ['shorter']],
  ['another node that is behind', [submit(t1, 1), read([issue, one]), read([issue], 'n2')], []],
])('%s', (_, events, expected) => {
  expect(kinds(...events)).toEqual(expected);
});

test('unread blocks make the verdict undecided', () => {
  expect(checkShorts(oneChain(), submit(t1, 1)).verdict).toEqual({ kind: 'undecided', why: 'no client read a block' });
  expect(checkShorts(oneChain(), [...submit(t1, 1), ...read([issue])]).verdict).toEqual({
    kind: 'undecided',
    why: 'no client read block 1, which contains transaction t1',
  });
  expect(checkShorts(oneChain(), call(1, 'get-blocks', {}, { blocks: 1 })).verdict).toMatchObject({
    kind: 'undecided',
    why: 'get-blocks at index 0: expected a list as "blocks", found 1',
  });
});

const settings = { numRuns: 300, seed: 1 };
const transaction = fc.record({
  id: fc.string(),
  from: fc.option(fc.string()),
  to: fc.string(),
  amount: fc.nat(),
});
const header = { height: 1, previous: 'x', proposer: 'n1', timestampMs: 5 };

test("hashes verify for the ledger's blocks, and for no altered block", () => {
  fc.assert(
    fc.property(fc.array(transaction, { maxLength: 9 }), fc.nat(), fc.nat(), (transactions, at, kind) => {
      const made = blockOf(header, transactions, rules);
      expect(findHashMismatch(made)).toBeUndefined();
      const changed = [
        { ...made, height: 2 },
        { ...made, previous: 'y' },
        { ...made, proposer: 'n2' },
        { ...made, timestampMs: 6 },
        { ...made, transactions: [...transactions, ...transactions.slice(-1 - (at % 9))] },
        { ...made, transactions: transactions.toSpliced(at % (transactions.length + 1), 1) },
      ][kind % 6]!;
      if (JSON.stringify(changed) !== JSON.stringify(made)) expect(findHashMismatch(changed)).toBeDefined();
    }),
    settings,
  );
});

/** Up to three transactions, some of which are in the chain. A few responses are wrong. */
const worlds = fc
  .record({
    payments: fc.array(fc.tuple(fc.boolean(), fc.integer({ min: 1, max: 3 })), { minLength: 1, maxLength: 3 }),
    order: fc.shuffledSubarray([0, 1, 2]),
    cuts: fc.array(fc.boolean(), { minLength: 3, maxLength: 3 }),
  })
  .chain(({ payments, order, cuts }) => {
    const all = payments.map(([fromA, amount], at) => pay(`t${at}`, fromA ? 'a' : 'b', fromA ? 'b' : 'a', amount));
    const blocks = [issue];
    for (const [at, which] of order.filter((one) => one < all.length).entries()) {
      const last = blocks.at(-1)!;
      const added = all[which]!;
      if (at === 0 || cuts[at]) blocks.push(block(last.height + 1, [added]));
      else blocks[blocks.length - 1] = block(last.height, [...last.transactions, added]);
    }
    const placeOf = (id: string) => {
      const found = blocks.find(({ transactions }) => transactions.some((one) => one.id === id));
      return found && { height: found.height, index: found.transactions.findIndex((one) => one.id === id) };
    };
    const submits = fc.record({ which: fc.nat(all.length - 1), luck: fc.nat(11) }).map(({ which, luck }): Content => {
      const request = all[which]!;
      const place = placeOf(request.id);
      const value = { ...request };
      if (luck === 0) return { f: 'submit', value, outcome: 'ok', answer: { height: 1, index: 0 } };
      if (place === undefined || luck === 1) return { f: 'submit', value, outcome: luck < 6 ? 'info' : 'fail' };
      return { f: 'submit', value, outcome: 'ok', answer: place };
    });
    const balances = fc
      .record({ height: fc.nat(blocks.length - 1), wrong: fc.nat(7) })
      .map(({ height, wrong }): Content => {
        const before = blocks.slice(0, height + 1).flatMap(({ transactions }) => transactions);
        const held = before.reduce(
          (sum, { from, to, amount }) => sum + (to === 'a' ? amount : from === 'a' ? -amount : 0),
          0,
        );
        return {
          f: 'get-balance',
          key: 'a',
          outcome: 'ok',
          answer: { balance: wrong === 0 ? held + 1 : held, height },
        };
      });
    return layOut(fc.oneof({ weight: 3, arbitrary: submits }, { weight: 1, arbitrary: balances }), 5, 20).map(
      (calls) => ({
        calls,
        blocks,
      }),
    );
  });

test('a history passes if and only if a serial ledger can explain it', () => {
  const seen = { yes: 0, no: 0 };
  fc.assert(
    fc.property(worlds, ({ calls, blocks }) => {
      const end = 2 * calls.length;
      const final = {
        process: 9,
        f: 'get-blocks',
        outcome: 'ok',
        phase: 'final',
        invoked: end,
        completed: end + 1,
      } as const;
      const finalRead = { ...final, value: null, answer: { blocks, height: blocks.at(-1)!.height } } as unknown as Call;
      const expected = isPossible(calls, blocks.slice(1), { a: 3, b: 3 });
      const verdict = checkEvents(oneChain(), eventsOfCalls([...calls, finalRead])).verdict;
      expect(verdict.kind).toBe(expected ? 'pass' : 'violation');
      seen[expected ? 'yes' : 'no']++;
    }),
    { numRuns: 1500, seed: 1 },
  );
  expect(Math.min(seen.yes, seen.no)).toBeGreaterThan(150);
});
