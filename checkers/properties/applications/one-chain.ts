import type { Checker } from '../../checker.ts';
import type { Budget } from '../../framework/budget.ts';
import type { Notes } from '../../framework/notes.ts';
import { withoutOptions } from '../../framework/options.ts';
import { type Evidence, type PropertySpec, property } from '../../framework/property.ts';
import type { Skipped } from '../../framework/skipped.ts';
import type { Violations } from '../../framework/violations.ts';
import { FAILED, type History, OK } from '../../history/history.ts';
import type { Value } from '../../history/operation.ts';
import { canonical, isList } from '../../history/tables/values.ts';
import { pass, undecided } from '../../verdict.ts';
import { checkFieldNames } from '../common/field-names.ts';
import { isReadAfter, lastPossibleWrite } from '../common/final-reads.ts';
import { inputOf, keyNameOf, malformed, outputOf } from '../common/operation-fields.ts';
import { type Block, fieldsIn, isBlock, isTransaction, type Transaction } from './chain/block.ts';
import { findHashMismatch } from './chain/hashes.ts';
import { reviewOperations } from './unread-input.ts';

const spec: PropertySpec = {
  name: 'one-chain',
  writes: ['submit'],
  reads: ['get-blocks', 'get-balance'],
  others: 'ignored',
  keys: 'shared',
  summary: 'submit, get-blocks, get-balance: all blocks form one chain, and every response agrees with it',
  promise: 'all blocks form one chain',
  violations: {
    altered: {
      kind: 'altered block',
      headline: 'A block had been altered[ at {node}]',
      what: 'reads of altered blocks',
    },
    fork: { kind: 'fork', headline: 'The chain had a fork', what: 'reads of a different chain' },
    repeated: {
      kind: 'repeated transaction',
      headline: 'A transaction was executed twice',
      what: 'repeated transactions',
    },
    overdraft: {
      kind: 'double spending',
      headline: 'An account spent money that it did not have',
      what: 'reads that show an overdraft',
    },
    lost: {
      kind: 'lost transaction',
      headline: 'An acknowledged transaction was lost',
      what: 'lost transactions',
    },
    'two-places': {
      kind: 'moved transaction',
      headline: 'A transaction had two positions in the chain',
      what: 'transactions with two positions',
    },
    phantom: {
      kind: 'phantom transaction',
      headline: 'The chain contained a transaction that was never submitted',
      what: 'reads of unknown transactions',
    },
    'wrong-balance': {
      kind: 'wrong balance',
      headline: 'A balance did not follow from the chain[ at {node}]',
      what: 'wrong balances',
    },
    'out-of-order': {
      kind: 'wrong order',
      headline: 'The chain contradicts the order of events',
      what: 'operations out of order',
    },
    shorter: {
      kind: 'shorter chain',
      headline: 'The chain became shorter[ at {node}]',
      what: 'reads of a shorter chain',
    },
  },
};

/** For two responses that contradict each other regardless of the chain's earlier state. */
const despite = 'earlier-writes';

/** A block as first read. */
interface BlockRead {
  readonly op: number;
  readonly block: Block;
  readonly text: string;
  /** The history position by which some client had seen the block. */
  before: number;
}

/** A transaction that may have taken effect, as observed by clients. */
interface SubmittedTransaction {
  readonly op: number;
  /** Its attempts that did not fail. */
  readonly operations: number[];
  /** The request of each attempt; `undefined` if malformed. */
  readonly attempts: (Transaction | undefined)[];
  /** The history positions after which it can have taken effect, and by which it had. */
  readonly after: number;
  before: number;
  /** Its position in the chain, according to the first acknowledgement. */
  place?: ChainPosition & { readonly op: number };
}

interface ChainPosition {
  readonly height: number;
  readonly index: number;
}

interface Balance extends Pick<ChainPosition, 'height'> {
  readonly op: number;
  readonly account: string;
  readonly balance: number;
}

/**
 * Checks that all client observations of a ledger are consistent with a single chain of blocks.
 *
 * The value of an ok `submit` has the `height` of the block that contains the transaction, and its `index` in that block.
 * An ok `get-blocks` has a list of `blocks` and, if known, the `height` of its node's latest block. An ok `get-balance` has
 * the `balance` of the account named by its key, and the `height` of the last block included. Amounts are integers.
 *
 * Detects exactly, if all blocks were read: two blocks at one height, on any node at any time; a block that does not link
 * to its parent, or has wrong hashes; an acknowledged transaction that is not at its position; a transaction that appears
 * twice or was never submitted; an overdraft; a balance that does not follow from the blocks; an order that contradicts
 * real time. Also detects a node whose chain became shorter.
 *
 * Does not detect anything in unread blocks. An acknowledged transaction in such a block makes the verdict undecided,
 * unless a read marked as final (`phase`) shows that the block does not exist. Transactions in blocks before the history's
 * first transaction need no submission.
 *
 * Runs in O(n log n) time.
 *
 * @example
 * import { oneChain, readHistory } from 'faultline/checkers';
 *
 * const read = readHistory(`
 * {"process":0,"type":"invoke","f":"get-blocks"}
 * {"process":0,"type":"ok","f":"get-blocks","value":{"blocks":[{"height":1,"hash":"b","previous":"a","transactions":[]}]}}
 * {"process":1,"type":"invoke","f":"get-blocks"}
 * {"process":1,"type":"ok","f":"get-blocks","value":{"blocks":[{"height":1,"hash":"c","previous":"a","transactions":[]}]}}
 * `);
 * const limits = { timeMs: 1000, memoryBytes: 2 ** 30, now: () => performance.now() };
 * if (read.kind === 'history') console.log(oneChain().check(read.history, limits).verdict.kind); // violation
 */
export const oneChain = (...none: []): Checker =>
  property(withoutOptions(spec, none), (history, budget, evidence) => {
    const { violations, skipped } = evidence;
    const notes = reviewOperations(history, spec, skipped);
    const submitted = submittedIn(history, budget, evidence);
    const { reads, lastSkippedAt } = blockReadsIn(history, budget, skipped, notes);
    const blocks = blocksIn(reads, history, budget, violations);
    const balances = balancesIn(history, budget, skipped);
    checkLinks(blocks, violations);
    checkTransactions(blocks, submitted, failedIn(history), violations, notes);
    checkBalances(blocks, balances, violations, notes);
    checkRealTimeOrder(blocks, submitted, balances, history, violations);
    checkHeights(reads, history, violations);
    // A read that was skipped may have had the block of any transaction that was submitted before.
    const unseen = [...submitted].filter(([, { after }]) => after > lastSkippedAt);
    checkFinalReads(blocks, unseen, reads, history, violations);
    noteUnreadBlocks(blocks, reads, history, notes);
    const details = { blocks: blocks.size, ...notes.details(), ...violations.details(history) };
    if (violations.any) return { verdict: violations.verdict(history), details };
    if (blocks.size === 0) return { verdict: undecided('no client read a block'), details };
    const unread = [...submitted].find(([, { place }]) => place !== undefined && !blocks.has(place.height));
    if (unread === undefined) {
      const doubt = unreadRetry(submitted, reads, history);
      return { verdict: doubt === undefined ? pass : undecided(doubt), details };
    }
    const why = `no client read block ${unread[1].place!.height}, which contains transaction ${unread[0]}`;
    return { verdict: undecided(why), details };
  });

/** A repeated submission may have put its transaction into a later block as well. */
function unreadRetry(
  submitted: ReadonlyMap<string, SubmittedTransaction>,
  reads: readonly number[],
  history: History,
): string | undefined {
  for (const [id, { operations }] of submitted) {
    const last = lastPossibleWrite(history, operations)!;
    if (operations.length > 1 && !isReadAfter(history, last, reads.at(-1)!))
      return `no client read blocks after transaction ${id} was submitted again at index ${history.index(last)}`;
  }
  return undefined;
}

function noteUnreadBlocks(
  blocks: ReadonlyMap<number, BlockRead>,
  reads: readonly number[],
  history: History,
  notes: Notes,
): void {
  let last: BlockRead | undefined;
  for (const [height, read] of blocks) {
    if (height > 0 && !blocks.has(height - 1))
      notes.add('gap', () => [
        `block ${height - 1} was never read, so later balances and overdrafts were not checked`,
        read.op,
      ]);
    if (read.block.root === undefined)
      notes.add('root', () => [`block ${height} has no "root", so its hashes were not recomputed`, read.op]);
    last = read;
  }
  const [op, height] = reads.reduce(
    (highest, op) => ((heightAt(op, history) ?? -1) > highest[1] ? [op, heightAt(op, history)!] : highest),
    [-1, -1],
  );
  if (last !== undefined && height > last.block.height)
    notes.add('end', () => [
      `the chain reached height ${height}, but no block after ${last.block.height} was read`,
      op,
    ]);
}

function* successful(f: string, history: History, budget: Budget): Generator<number> {
  const name = history.names.find(f);
  for (let op = 0; op < history.length; op++) {
    budget.step();
    if (history.f[op] === name && history.outcome[op] === OK) yield op;
  }
}

/** Submitted transactions by id. A transaction may have several attempts; failed ones had no effect. */
function submittedIn(
  history: History,
  budget: Budget,
  { violations, skipped }: Evidence,
): Map<string, SubmittedTransaction> {
  const submitted = new Map<string, SubmittedTransaction>();
  const submit = history.names.find('submit');
  for (let op = 0; op < history.length; op++) {
    budget.step();
    if (history.f[op] !== submit || history.outcome[op] === FAILED) continue;
    const { id } = fieldsIn(inputOf(history, op));
    if (typeof id !== 'string') {
      skipped.operation(op, () => parseTransaction(history, op));
      continue;
    }
    const known = submitted.get(id) ?? {
      op,
      operations: [],
      attempts: [],
      after: history.invokedAt[op]!,
      before: Infinity,
    };
    submitted.set(id, known);
    known.operations.push(op);
    // With its id known, a malformed request or response affects no other transaction.
    known.attempts.push(skipped.key(() => parseTransaction(history, op)));
    const acknowledged = history.outcome[op] === OK ? skipped.key(() => parsePosition(history, op)) : undefined;
    if (acknowledged === undefined) continue;
    known.before = Math.min(known.before, history.completedAt[op]!);
    const { place } = known;
    if (place === undefined) known.place = { ...acknowledged, op };
    else if (place.height !== acknowledged.height || place.index !== acknowledged.index) {
      const why = `transaction ${id} was acknowledged at two different positions`;
      violations.add('two-places', op, () => ({ why, operations: [place.op, op], despite }));
    }
  }
  return submitted;
}

function parseTransaction(history: History, op: number): Transaction {
  const value = inputOf(history, op);
  if (isTransaction(value)) return value;
  throw malformed(history, op, '"id", "from", "to" and an integer "amount"', value);
}

function parsePosition(history: History, op: number): ChainPosition {
  const value = outputOf(history, op);
  const { height, index } = fieldsIn(value) as Partial<ChainPosition>;
  if (Number.isSafeInteger(height) && Number.isSafeInteger(index)) return { height: height!, index: index! };
  throw malformed(history, op, 'integers as "height" and "index"', value);
}

/** The ids of transactions with a failed attempt. */
function failedIn(history: History): ReadonlySet<string> {
  const submit = history.names.find('submit');
  const failed = new Set<string>();
  for (let op = 0; op < history.length; op++) {
    if (history.f[op] !== submit || history.outcome[op] !== FAILED) continue;
    const { id } = fieldsIn(inputOf(history, op));
    if (typeof id === 'string') failed.add(id);
  }
  return failed;
}

/** The well-formed `get-blocks` operations, and the position by which all malformed ones had completed. */
function blockReadsIn(history: History, budget: Budget, skipped: Skipped, notes: Notes) {
  const reads: number[] = [];
  let lastSkippedAt = -1;
  for (const op of successful('get-blocks', history, budget)) {
    if (skipped.operation(op, () => parseBlocks(history, op)) === undefined) {
      lastSkippedAt = Math.max(lastSkippedAt, history.completedAt[op]!);
      continue;
    }
    reads.push(op);
    skipped.key(() => checkOptionalFields(history, op, notes));
  }
  return { reads, lastSkippedAt };
}

function checkOptionalFields(history: History, op: number, notes: Notes): void {
  const value = outputOf(history, op);
  const { height = null } = fieldsIn(value);
  checkFieldNames(history, op, value, ['blocks', 'height'], notes);
  if (height !== null && !Number.isSafeInteger(height)) throw malformed(history, op, 'an integer as "height"', height);
  const lacking = height === null ? '"height"' : history.node(op) === undefined ? 'node' : undefined;
  if (lacking !== undefined)
    notes.add('height', () => [
      `get-blocks has no ${lacking}, so it was not checked for a chain that became shorter`,
      op,
    ]);
}

function parseBlocks(history: History, op: number): readonly (Value & Block)[] {
  const { blocks } = fieldsIn(outputOf(history, op));
  if (!isList(blocks)) throw malformed(history, op, 'a list as "blocks"', blocks);
  if (blocks.every(isBlock)) return blocks;
  const wrong = blocks.find((block) => !isBlock(block));
  throw malformed(
    history,
    op,
    'blocks with "height", "hash", "previous" and "transactions" with integer amounts, and any "root" as text',
    wrong,
  );
}

/** The first read of each block, by ascending height. */
function blocksIn(
  reads: readonly number[],
  history: History,
  budget: Budget,
  breaches: Violations,
): ReadonlyMap<number, BlockRead> {
  const blocks = new Map<number, BlockRead>();
  for (const op of reads) {
    for (const block of parseBlocks(history, op)) {
      budget.step();
      const before = history.completedAt[op]!;
      const text = canonical(block);
      const first = blocks.get(block.height);
      if (first === undefined) {
        blocks.set(block.height, { op, block, text, before });
        const mismatch = findHashMismatch(block);
        if (mismatch !== undefined)
          breaches.add('altered', op, () => ({
            why: `block ${block.height}: ${mismatch}`,
            operations: [op],
            despite: 'all-writes',
          }));
      } else if (first.text !== text) {
        const isFork = first.block.hash !== block.hash;
        const why = isFork
          ? `there were two blocks at height ${block.height}`
          : `block ${block.height} had different content under the same hash`;
        breaches.add(isFork ? 'fork' : 'altered', op, () => ({ why, operations: [first.op, op], despite }));
      } else first.before = Math.min(first.before, before);
    }
  }
  return new Map([...blocks].sort(([a], [b]) => a - b));
}

function balancesIn(history: History, budget: Budget, skipped: Skipped): readonly Balance[] {
  const parse = (op: number): Balance => {
    const value = outputOf(history, op);
    const { balance, height } = fieldsIn(value) as Partial<Balance>;
    if (!Number.isSafeInteger(balance) || !Number.isSafeInteger(height))
      throw malformed(history, op, 'integers as "balance" and "height"', value);
    return { op, account: keyNameOf(history, op), balance: balance!, height: height! };
  };
  return [...successful('get-balance', history, budget)].flatMap((op) => skipped.operation(op, parse) ?? []);
}

function checkLinks(blocks: ReadonlyMap<number, BlockRead>, breaches: Violations): void {
  for (const [height, { op, block }] of blocks) {
    const before = blocks.get(height - 1);
    if (before === undefined || before.block.hash === block.previous) continue;
    const why = `block ${height} does not link to block ${height - 1} as its parent`;
    breaches.add('fork', op, () => ({ why, operations: [before.op, op], despite }));
  }
}

function checkTransactions(
  blocks: ReadonlyMap<number, BlockRead>,
  submitted: ReadonlyMap<string, SubmittedTransaction>,
  failed: ReadonlySet<string>,
  breaches: Violations,
  notes: Notes,
): void {
  const places = new Map<string, ChainPosition & { readonly op: number }>();
  const wasSubmitted = ({ id }: Transaction): boolean => submitted.has(id) || failed.has(id);
  const firstHeight =
    [...blocks.values()].find(({ block }) => block.transactions.some(wasSubmitted))?.block.height ?? Infinity;
  for (const [height, { op, block }] of blocks) {
    for (const [index, { id, from, to, amount }] of block.transactions.entries()) {
      const earlier = places.get(id);
      if (earlier !== undefined) {
        const why = `transaction ${id} is in the chain twice: in block ${earlier.height} and in block ${height}`;
        breaches.add('repeated', op, () => ({ why, operations: [earlier.op, op] }));
        continue;
      }
      places.set(id, { height, index, op });
      // Earlier blocks predate this history.
      if (height < firstHeight) {
        if (height > 0)
          notes.add('trusted', () => [
            `transaction ${id} precedes all submitted ones, so it was assumed to predate the history`,
            op,
          ]);
        continue;
      }
      const matches = (request: Transaction | undefined): boolean =>
        request === undefined || (request.from === from && request.to === to && request.amount === amount);
      if (submitted.get(id)?.attempts.some(matches)) continue;
      const why = `no client submitted transaction ${id} as it appears in block ${height}`;
      breaches.add('phantom', op, () => ({ why, operations: [op] }));
    }
  }
  for (const [id, { place }] of submitted) {
    const block = place && blocks.get(place.height);
    if (block === undefined || block.block.transactions[place!.index]?.id === id) continue;
    const why = `transaction ${id} was acknowledged in block ${place!.height}, but is not at the acknowledged index`;
    breaches.add('lost', place!.op, () => ({ why, operations: [place!.op, block.op], despite }));
  }
}

/** Replays the chain from the genesis block up to the first unread block. */
function checkBalances(
  blocks: ReadonlyMap<number, BlockRead>,
  balances: readonly Balance[],
  breaches: Violations,
  notes: Notes,
): void {
  const readsByHeight = Map.groupBy(balances, ({ height }) => height);
  const accounts = new Map<string, bigint>();
  for (let height = 0; blocks.has(height); height++) {
    const { op, block } = blocks.get(height)!;
    for (const { id, from, to, amount } of block.transactions) {
      if (from !== null) accounts.set(from, (accounts.get(from) ?? 0n) - BigInt(amount));
      accounts.set(to, (accounts.get(to) ?? 0n) + BigInt(amount));
      if (from === null || accounts.get(from)! >= 0n) continue;
      const why = `transaction ${id} in block ${height} spends money that ${from} did not have`;
      breaches.add('overdraft', op, () => ({ why, operations: [op] }));
    }
    for (const { op: read, account, balance } of readsByHeight.get(height) ?? []) {
      const expected = accounts.get(account) ?? 0n;
      if (BigInt(balance) === expected) continue;
      const why = `${account} had ${balance} after block ${height}, but the chain implies ${expected}`;
      breaches.add('wrong-balance', read, () => ({ why, operations: [op, read] }));
    }
    readsByHeight.delete(height);
  }
  for (const { op, account, height } of [...readsByHeight.values()].flat())
    notes.add('balance', () => [
      `the balance of ${account} was not checked, because not all blocks up to ${height} were read`,
      op,
    ]);
}

/** An event that took effect atomically between two history positions. */
interface ChainEvent extends ChainPosition {
  readonly op: number;
  readonly after: number;
  readonly before: number;
}

/**
 * Transactions take effect in chain order, and a balance is read after the transactions that it includes and before all
 * others. Such linearization points exist if and only if no operation completed before the invocation of one that the
 * chain orders earlier.
 */
function checkRealTimeOrder(
  blocks: ReadonlyMap<number, BlockRead>,
  submitted: ReadonlyMap<string, SubmittedTransaction>,
  balances: readonly Balance[],
  history: History,
  breaches: Violations,
): void {
  const events: ChainEvent[] = balances.map(({ op, height }) => {
    const after = history.invokedAt[op]!;
    const before = history.completedAt[op]!;
    return { op, height, index: Infinity, after, before };
  });
  const placed = new Set<string>();
  const place = (id: string, at: ChainPosition, before: number): void => {
    const known = submitted.get(id);
    if (known === undefined || placed.has(id)) return;
    placed.add(id);
    const { height, index } = at;
    events.push({ op: known.op, height, index, after: known.after, before: Math.min(before, known.before) });
  };
  for (const [height, { block, before }] of blocks) {
    for (const [index, { id }] of block.transactions.entries()) place(id, { height, index }, before);
  }
  for (const [id, { place: at }] of submitted) if (at !== undefined) place(id, at, Infinity);
  events.sort((a, b) => a.height - b.height || (a.index === b.index ? 0 : a.index - b.index));
  const later = (one: ChainEvent | undefined, other: ChainEvent | undefined) =>
    one === undefined || (other !== undefined && other.after > one.after) ? other : one;
  let earlier: ChainEvent | undefined;
  // Balance reads at the same height are mutually unordered.
  let together: ChainEvent | undefined;
  let last: ChainEvent | undefined;
  for (const event of events) {
    if (last?.height !== event.height || last.index !== event.index) {
      earlier = later(earlier, together);
      together = undefined;
    }
    const first = later(earlier, event)!;
    if (first.after >= event.before) {
      const why = `the chain orders a transaction or read before ${event.index === Infinity ? 'a balance read' : 'a transaction'} that had been observed before it started`;
      breaches.add('out-of-order', event.op, () => ({ why, operations: [first.op, event.op] }));
      return;
    }
    together = later(together, event);
    last = event;
  }
}

/** Checks that, in the final reads, every node has the block of every previously acknowledged transaction. */
function checkFinalReads(
  blocks: ReadonlyMap<number, BlockRead>,
  submitted: Iterable<readonly [string, SubmittedTransaction]>,
  reads: readonly number[],
  history: History,
  breaches: Violations,
): void {
  const ends = reads.flatMap((op) => {
    const height = history.phase(op) === 'final' ? heightAt(op, history) : undefined;
    return height === undefined ? [] : [{ op, height }];
  });
  for (const [id, { place, before }] of submitted) {
    if (place === undefined || blocks.has(place.height)) continue;
    const end = ends.find(({ op, height }) => height < place.height && history.invokedAt[op]! > before);
    if (end === undefined) continue;
    const why = `transaction ${id} was acknowledged in block ${place.height}, but the chain ends at block ${end.height}`;
    breaches.add('lost', place.op, () => ({ why, operations: [place.op, end.op], despite }));
  }
}

/** Checks that a node's chain height never decreases. */
function checkHeights(reads: readonly number[], history: History, breaches: Violations): void {
  for (const [node, own] of Map.groupBy(reads, (op) => history.node(op))) {
    if (node === undefined) continue;
    const byCompletion = own.toSorted((a, b) => history.completedAt[a]! - history.completedAt[b]!);
    let next = 0;
    let highest: { readonly op: number; readonly height: number } | undefined;
    for (const op of own) {
      for (; next < byCompletion.length && history.completedAt[byCompletion[next]!]! < history.invokedAt[op]!; next++) {
        const height = heightAt(byCompletion[next]!, history);
        if (height !== undefined && height > (highest?.height ?? -1)) highest = { op: byCompletion[next]!, height };
      }
      const height = heightAt(op, history);
      if (height === undefined || highest === undefined || height >= highest.height) continue;
      const why = `${node} had ${highest.height} blocks, but later only ${height}`;
      const operations = [highest.op, op];
      breaches.add('shorter', op, () => ({ why, operations, despite }));
    }
  }
}

function heightAt(op: number, history: History): number | undefined {
  const { height } = fieldsIn(outputOf(history, op));
  return Number.isSafeInteger(height) ? (height as number) : undefined;
}
