import { type History, NEVER } from '../../history/history.ts';
import { isFinal } from '../common/final-reads.ts';
import { type QueuedJob, statusesAfterAcceptance } from './job-queue-history.ts';

/** The nemesis event that the harness records before the final phase if a fault may still be active. */
const healFailed = 'heal-failed';

/**
 * Checks the `withinMs` of jobs. It counts from the first final operation, by which time all faults have ended, or from
 * the job's last submission if that is later.
 */
export class Deadlines {
  private readonly history: History;
  /** Undefined if the history does not show when the faults ended. */
  private readonly faultFree: { readonly fromNs: number; readonly untilPosition: number } | undefined;

  constructor(history: History) {
    this.history = history;
    let first = 0;
    while (first < history.length && !isFinal(history, first)) first++;
    if (first === history.length || !history.timed || !history.invocationsKnown) return;
    const faults = history.named.filter(({ process }) => process === 'nemesis');
    const before = faults.filter(({ position }) => position < history.invokedAt[first]!);
    if (before.some(({ f }) => f === healFailed)) return;
    const untilPosition = faults[before.length]?.position ?? NEVER;
    this.faultFree = { fromNs: history.invokedNs[first]!, untilPosition };
  }

  /** The first successful read that began after the deadline and found the job unfinished. */
  missedAt(job: QueuedJob): number | undefined {
    const { history, faultFree } = this;
    if (faultFree === undefined || job.guarantees.withinMs === undefined) return undefined;
    const dueNs = this.dueNs(job, faultFree.fromNs);
    return statusesAfterAcceptance(job, history).find(
      ({ op, finished }) =>
        !finished && history.invokedNs[op]! > dueNs && history.completedAt[op]! < faultFree.untilPosition,
    )?.op;
  }

  /** Why a finished job is not known to have met its deadline, if it is not. */
  doubtAbout(job: QueuedJob): string | undefined {
    const { history, faultFree } = this;
    if (job.guarantees.withinMs === undefined) return undefined;
    if (faultFree === undefined)
      return `cannot check the deadline of job ${job.key}: expected events with times, and final operations after all faults were healed`;
    const statuses = statusesAfterAcceptance(job, history);
    const finished = statuses.slice(statuses.findLastIndex((status) => !status.finished) + 1);
    const dueNs = this.dueNs(job, faultFree.fromNs);
    if (finished.some(({ op }) => history.completedNs[op]! <= dueNs)) return undefined;
    return `job ${job.key} has finished, but no read shows whether it did so by its deadline (index ${history.index(statuses.at(-1)!.op)})`;
  }

  private dueNs({ submissions, guarantees }: QueuedJob, faultFreeNs: number): number {
    const { invokedNs, completedNs } = this.history;
    const endNs = (op: number): number => (Number.isFinite(completedNs[op]) ? completedNs[op]! : invokedNs[op]!);
    return submissions.reduce((ns, op) => Math.max(ns, endNs(op)), faultFreeNs) + guarantees.withinMs! * 1e6;
  }
}
