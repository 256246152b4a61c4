/** Corrupts a chain on disk, by bit rot or by forgery. */
import { defined } from '../../../contract/defined.ts';
import { encodeRecord, scanRecords } from '../../../kit/world/record.ts';
import type { Entry } from '../archive.ts';
import { rules } from '../rules.ts';
import type { Block, Transaction } from './block.ts';
import { hashOf, rootOf } from './build.ts';

type Change = (block: Block) => Block;

/** Returns the log with one bit flipped in a transaction's amount, or undefined if the log has no certified blocks. */
export const rottenLog = (log: Buffer, share: number): Buffer | undefined =>
  rewritten(
    log,
    share,
    () => true,
    (block) => withFirst(block, ({ amount }) => amount ^ 1),
  );

/**
 * Returns the log as forged by an attacker without keys, in one of three ways: a changed amount with a matching root, a
 * duplicated transaction, or a changed amount with every dependent hash recomputed up to the head.
 */
export function forgedLog(log: Buffer, share: number): Buffer | undefined {
  const forgeries = [
    () => rewritten(log, share, () => true, withOtherRoot),
    () => rewritten(log, share, ({ transactions }) => transactions.length % 2 === 1, withLastTwice),
    () => rewritten(log, share, () => true, withOtherRoot, true),
  ];
  return forgeries[Math.floor(share * 1000) % forgeries.length]!();
}

const incremented = ({ amount }: Transaction): number => amount + 1;

function withFirst(block: Block, amount: (transaction: Transaction) => number): Block {
  const [first, ...others] = block.transactions;
  return { ...block, transactions: [{ ...first!, amount: amount(first!) }, ...others] };
}

function withOtherRoot(block: Block): Block {
  const changed = withFirst(block, incremented);
  return { ...changed, root: rootOf(changed.transactions, rules) };
}

const withLastTwice: Change = (block) => ({
  ...block,
  transactions: [...block.transactions, block.transactions.at(-1)!],
});

/** With `relinks`, the changed block and all later ones get new hashes. */
function rewritten(
  log: Buffer,
  share: number,
  matches: (block: Block) => boolean,
  change: Change,
  relinks = false,
): Buffer | undefined {
  const entries = scanRecords(log).values as readonly Entry[];
  const certified = new Set(entries.flatMap((entry) => ('height' in entry ? [entry.height] : [])));
  const blocks = new Map(entries.flatMap((entry) => ('block' in entry ? [[entry.block.height, entry.block]] : [])));
  const candidates = [...blocks.values()].filter((block) => certified.has(block.height) && matches(block));
  const chosen = candidates[Math.floor(share * candidates.length)];
  if (chosen === undefined) return undefined;
  blocks.set(chosen.height, change(chosen));
  for (let { height } = chosen; relinks && blocks.has(height); height++) {
    const previous =
      height === chosen.height ? chosen.previous : defined(blocks.get(height - 1), 'the chain has no gaps').hash;
    const block = { ...blocks.get(height)!, previous };
    blocks.set(height, { ...block, hash: hashOf(block, rules) });
  }
  const changed = entries.map((entry) => ('block' in entry ? { block: blocks.get(entry.block.height)! } : entry));
  return Buffer.concat(changed.map(encodeRecord));
}
