import type { Value } from '../../../../checkers/history/operation.ts';
import { nsPerMs } from '../../../support/time.ts';
import { insist } from '../../../workloads/generator/combinators.ts';
import type { Generator } from '../../../workloads/generator/generator.ts';

const pauseNs = 500 * nsPerMs;
/** Maelstrom sets no deadline for recovery, so retries end before the run would give up on the cluster. */
const retryWithinNs = 5000 * nsPerMs;

/**
 * Reads every key on every node. Later rounds retry only the keys that no node has returned, because a follower may reject
 * every read. The result can be run only once.
 */
export function linKvFinalReads(nodes: readonly string[], keys: readonly Value[]): Generator {
  const unread = new Set(keys);
  const readUnread = (): Generator =>
    insist(
      [...unread].flatMap((key) => nodes.map((node) => ({ f: 'read', key, node }))),
      { attempts: 1, restMs: 0 },
    );
  const round = (reads: Generator, startNs: number, lastRetryNs?: number): Generator => ({
    next(context) {
      const { nowNs } = context;
      if (nowNs < startNs) return { kind: 'wait', untilNs: startNs, rest: this };
      const untilNs = lastRetryNs ?? nowNs + retryWithinNs;
      const next = reads.next(context);
      if (next.kind !== 'done') return { ...next, rest: round(next.rest, startNs, untilNs) };
      return unread.size === 0 || nowNs > untilNs ? next : round(readUnread(), nowNs + pauseNs, untilNs).next(context);
    },
    update(completed) {
      const isProgress = completed.type === 'ok' && unread.delete(completed.operation.key!);
      return round(reads.update(completed), startNs, isProgress ? undefined : lastRetryNs);
    },
  });
  return round(readUnread(), 0);
}
