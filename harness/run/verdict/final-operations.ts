import type { Checker } from '../../../checkers/checker.ts';
import { type History, OK } from '../../../checkers/history/history.ts';
import { canonical } from '../../../checkers/history/tables/values.ts';
import { brief } from '../../../system-under-test/contract/json.ts';
import { cellOf } from '../../diagnosis/history-columns.ts';
import { type CoverageCheck, condition } from '../../store/conditions.ts';
import { incidentIn, nodeByOperation } from '../../store/observations.ts';
import { counted } from '../../support/format.ts';
import { finalRequirement } from '../../workloads/final-reads.ts';
import type { Workload } from '../../workloads/workload.ts';
import { errorText } from './frequent-errors.ts';
import type { RecordedRun } from './recorded-run.ts';
import { timeoutFlag } from './timeouts.ts';
import { doubtfulWitness } from './witnesses.ts';

export const finalChecker = 'final operations';

/** The node that the workload chose for a final operation, by the index of its invocation. */
export type FinalTargets = ReadonlyMap<number, string>;

export type FailedFinal = Pick<CoverageCheck, 'what' | 'timedOut' | 'nodes'>;

/**
 * Describes the final operations that failed and did not succeed on a retry. Undefined if there are none.
 *
 * The history does not say which node the workload chose, so without `targets` a retry on any node counts.
 */
export function failedFinalOperations(
  history: History,
  workload: Workload,
  targets: FinalTargets = new Map(),
): FailedFinal | undefined {
  const final: number[] = [];
  for (let op = 0; op < history.length; op++) if (history.phase(op) === 'final') final.push(op);
  if (final.every((op) => history.outcome[op] === OK)) return undefined;

  const failed = new Map<string, number>();
  /** The position of the last successful completion. */
  const succeededAt = new Map<string, number>();
  for (const op of final) {
    const { f, key = null, input = null, index } = history.operation(op);
    const requirement = finalRequirement(workload, f);
    if (requirement === 'none') continue;
    const identity = canonical(requirement === 'each' ? [f, key, input, targets.get(index) ?? null] : [f, key]);
    if (history.outcome[op] !== OK) failed.set(identity, op);
    else succeededAt.set(identity, Math.max(succeededAt.get(identity) ?? -1, cellOf(history.completedAt, op)));
  }
  const [first, ...more] = [...failed].flatMap(([identity, op]) =>
    (succeededAt.get(identity) ?? -1) > cellOf(history.invokedAt, op) ? [] : [op],
  );
  if (first === undefined) return undefined;
  const { f, key, node, index, error } = history.operation(first);
  const target = targets.get(index) ?? node;
  const subject = `${f}${key === undefined ? '' : ` of ${brief(key)}`}${target === undefined ? '' : ` at ${target}`}`;
  const others = more.length === 0 ? '' : ` (and ${counted(more.length, 'other final operation')})`;
  return {
    what: `the final ${subject} did not succeed${others}: ${errorText(error)}`,
    ...timeoutFlag(errorText(error)),
    ...(target !== undefined && { nodes: [target] }),
  };
}

/** Also covers the keys that no final operation has read, where no single operation had to succeed. */
export function failedFinalIn({ history, workload, observations }: RecordedRun): FailedFinal | undefined {
  const unread = incidentIn(observations, 'unread-keys');
  const failed = failedFinalOperations(history, workload, nodeByOperation(observations.finalTargets));
  return failed ?? (unread && !workload.isOwn ? { what: unread.what } : undefined);
}

/** A user's workload may not even have tried to read them. */
export function unreadKeyChecks({ workload, observations }: RecordedRun): CoverageCheck[] {
  const unread = incidentIn(observations, 'unread-keys');
  if (unread === undefined || !workload.isOwn || workload.unchecked !== undefined) return [];
  const what = `${unread.what} (remedy: read them in the workload's 'final', or state why not in its 'unchecked')`;
  return [{ ...condition('nodes', 'final reads'), ok: false, doubt: 'untested-check', what }];
}

/** A finding instead of a coverage check, because other seeds cannot make up for a state that was never read. */
export const finalCheckers = (failure: string | undefined, { isOwn }: Workload): Checker[] =>
  failure === undefined
    ? []
    : [doubtfulWitness(finalChecker, failure, { cause: 'final operation', ...(isOwn && { isOwnWorkload: true }) })];
