import { checkpointMask } from '../evidence.ts';
import type { Chain, Chains, Observation } from './chains.ts';
import type { Operations } from './operations.ts';

/**
 * Operations that are adjacent in every linearization: a chain with its reads, or a single update that no read
 * returned. Such an append acts like an unread write, because no read can follow it before the next write.
 */
export interface Block {
  readonly chain: Chain | undefined;
  /** In the order of the linearization. */
  readonly ops: readonly number[];
  readonly firstReturned: number;
  readonly lastInvoked: number;
  /** The sort key: the first return or the last invocation, whichever is earlier. */
  readonly start: number;
}

export type Conflict =
  /** In one block, `late` must follow `early` but returned before `early` was invoked. */
  | { readonly kind: 'order'; readonly block: Block; readonly early: number; readonly late: number }
  /** Each block has an operation that precedes one of the other. `outer` has the last invocation of both. */
  | { readonly kind: 'overlap'; readonly outer: Block; readonly inner: Block };

/** The blocks up to the first `count` reads, in an order that respects real time if any does. O(n log n). */
export function blocksOf({ operations, observations, linkOf }: Chains, count: number, checkpoint: () => void): Block[] {
  const readsOf = new Map<Chain, Observation[]>();
  for (let i = 0; i < count; i++) {
    if ((i & checkpointMask) === 0) checkpoint();
    const seen = observations[i]!;
    if (readsOf.get(seen.chain)?.push(seen) === undefined) readsOf.set(seen.chain, [seen]);
  }
  const blocks: Block[] = [];
  const readWrites = new Set<number>();
  for (const [chain, reads] of readsOf) {
    if ((blocks.length & checkpointMask) === 0) checkpoint();
    readWrites.add(chain.write);
    blocks.push(blockOf(operations, chain, reads));
  }
  const end = count === 0 ? -1 : operations.ret(observations[count - 1]!.read);
  for (const op of operations.updates) {
    // An update that returns after these reads cannot conflict with them.
    if (count < observations.length && operations.ret(op) > end) break;
    const link = linkOf.get(op);
    const isRead = link === undefined ? readWrites.has(op) : operations.ret(link.seenBy.read) <= end;
    if (isRead) continue;
    if ((blocks.length & checkpointMask) === 0) checkpoint();
    blocks.push({ chain: undefined, ops: [op], firstReturned: op, lastInvoked: op, start: operations.call(op) });
  }
  return blocks.sort((a, b) => a.start - b.start);
}

function blockOf(operations: Operations, chain: Chain, reads: Observation[]): Block {
  const ops = [chain.write];
  let depth = 0;
  // The sort is stable, so reads of the same value stay in order of return.
  for (const seen of reads.sort((a, b) => a.depth - b.depth)) {
    while (depth < seen.depth) ops.push(chain.links[depth++]!.append);
    ops.push(seen.read);
  }
  let firstReturned = chain.write;
  let lastInvoked = chain.write;
  for (const op of ops) {
    if (operations.ret(op) < operations.ret(firstReturned)) firstReturned = op;
    if (op > lastInvoked) lastInvoked = op;
  }
  const start = Math.min(operations.ret(firstReturned), operations.call(lastInvoked));
  return { chain, ops, firstReturned, lastInvoked, start };
}

/** Finds a pair of operations that the sorted blocks put in the opposite of their real-time order. */
export function conflictIn(operations: Operations, blocks: readonly Block[]): Conflict | undefined {
  for (const block of blocks) {
    let early = block.ops[0]!;
    for (const late of block.ops) {
      if (operations.precedes(late, early)) return { kind: 'order', block, early, late };
      if (late > early) early = late;
    }
  }
  let latest: Block | undefined;
  for (const block of blocks) {
    const isLater = latest === undefined || block.lastInvoked > latest.lastInvoked;
    // Because of the sort key, `latest` then also has an operation that precedes one of `block`.
    if (latest !== undefined && operations.precedes(block.firstReturned, latest.lastInvoked)) {
      return { kind: 'overlap', outer: isLater ? block : latest, inner: isLater ? latest : block };
    }
    if (isLater) latest = block;
  }
  return undefined;
}
