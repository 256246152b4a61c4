import assert from 'node:assert';
import { readOwnHistory } from '../../../checkers/history/chunk-reader.ts';
import { OK } from '../../../checkers/history/history.ts';
import type { TrialResult } from '../../store/trial-result.ts';
import { nsPerMs } from '../../support/time.ts';
import { type Interval, lengthOf } from '../availability/periods.ts';

/** If clients wait for this share of their time, the cluster limits the rate, and not the workload. */
const saturatedShare = 0.7;

/** The figures of the operations that were under way in `window`. */
export function loadFigures(
  file: Uint8Array,
  window: Interval,
  clients: number,
): Pick<TrialResult, 'maxRate' | 'latencyMs' | 'errorShare'> {
  if (file.length === 0) return {};
  const read = readOwnHistory(file);
  assert(read.kind === 'history', 'the history of a trial is well-formed');
  const { invokedNs, completedNs, outcome, length } = read.history;
  const all = Array.from({ length }, (_, op) => ({
    fromNs: invokedNs[op] ?? 0,
    toNs: completedNs[op] ?? Infinity,
    isOk: outcome[op] === OK,
  })).filter(({ toNs }) => toNs > window.fromNs);
  const served = all.filter(({ isOk }) => isOk);
  if (served.length === 0) return { errorShare: 1 };
  const latenciesMs = served.map((one) => lengthOf(one) / nsPerMs).sort((a, b) => a - b);
  const totalMs = latenciesMs.reduce((sum, ms) => sum + ms, 0);
  const isSaturated = totalMs >= (saturatedShare * clients * lengthOf(window)) / nsPerMs;
  return {
    errorShare: 1 - served.length / all.length,
    latencyMs: latenciesMs[Math.floor(0.95 * served.length)],
    // Little's law.
    maxRate: isSaturated ? (1000 * clients * served.length) / totalMs : undefined,
  };
}
