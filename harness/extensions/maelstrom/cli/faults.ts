import { faultNameIn } from '../../../../nemesis/fault-length.ts';
import { faultKindNamed } from '../../../../nemesis/faults/catalogue.ts';

interface FaultRequest {
  /** The values of `--nemesis`. */
  readonly faults: readonly string[];
  readonly nodes: number;
  readonly intervalMs: number;
  /** False for the default interval, which is shortened without a warning. */
  readonly isIntervalGiven?: boolean;
  readonly timeLimitMs: number;
}

/** The share of the time limit for the first turns of all faults together; `schedule` then runs each of them alone. */
const soloShare = 0.2;
/** Holds and gaps vary by at least this share of their mean. */
const spread = 0.2;

export const hasOwnTiming = (fault: string): boolean => /^(all|none)$|[=@]/.test(fault);

/**
 * Translates Maelstrom's faults into a value for `run --nemesis`. Holds and gaps average the interval, but at most a
 * quarter of the time limit: Maelstrom's own schedule may inject nothing in a short run.
 */
export function nemesisFor(request: FaultRequest, warn: (line: string) => void): string {
  const faults = [...new Set(request.faults)].filter((fault) => {
    const needs = faultKindNamed(faultNameIn(fault))?.needs;
    const needsPeers = request.nodes === 1 && (needs === 'partitioning' || needs === 'linkQualities');
    if (needsPeers) warn(`--nemesis ${fault} is ignored: it needs at least 2 nodes, found 1`);
    return !needsPeers;
  });
  const meanMs = Math.min(request.intervalMs, request.timeLimitMs / 4);
  if (request.isIntervalGiven && meanMs < request.intervalMs && !faults.every(hasOwnTiming))
    warn(`--nemesis-interval is reduced to ${meanMs / 1000} s, a quarter of --time-limit`);
  const minMs = Math.min((1 - spread) * meanMs, (soloShare * request.timeLimitMs) / faults.length);
  const range = [minMs, 2 * meanMs - minMs].map((ms) => `${Math.max(1, Math.round(ms)) / 1000}s`).join('..');
  const timed = faults.map((fault) => (hasOwnTiming(fault) ? fault : `${fault}=${range}+${range}`));
  return timed.join(',') || 'none';
}
