import type { Value } from '../../../history/operation.ts';

/** A transfer, as submitted by a client and as stored in a block. */
export interface Transaction {
  readonly id: string;
  /** Null for money minted by the genesis block. */
  readonly from: string | null;
  readonly to: string;
  readonly amount: number;
}

export interface Block {
  readonly height: number;
  readonly hash: string;
  /** The hash of the parent block. */
  readonly previous: string;
  readonly transactions: readonly Transaction[];
  /** The Merkle root. If present, the root and the hash are recomputed; the hash also covers the fields below. */
  readonly root?: string;
  readonly proposer?: string;
  readonly timestampMs?: number;
}

type Fields = { readonly [name: string]: Value | undefined };

export const fieldsIn = (value: Value | undefined): Fields =>
  typeof value === 'object' && value !== null && !Array.isArray(value) ? (value as Fields) : {};

const isCount = (value: Value | undefined): value is number => Number.isSafeInteger(value) && (value as number) >= 0;

const isScalar = (value: Value): boolean => value === null || typeof value === 'string' || typeof value === 'number';

export function isTransaction(value: Value | undefined): value is Value & Transaction {
  const { id, from, to, amount } = fieldsIn(value);
  return (
    typeof id === 'string' && (from === null || typeof from === 'string') && typeof to === 'string' && isCount(amount)
  );
}

export function isBlock(value: Value | undefined): value is Value & Block {
  const { height, hash, previous, transactions, root, proposer = '', timestampMs = 0 } = fieldsIn(value);
  return (
    (root === undefined || (typeof root === 'string' && isScalar(proposer) && isScalar(timestampMs))) &&
    isCount(height) &&
    typeof hash === 'string' &&
    typeof previous === 'string' &&
    Array.isArray(transactions) &&
    transactions.every(isTransaction)
  );
}
