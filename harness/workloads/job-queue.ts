import type { Value } from '../../checkers/history/operation.ts';
import { jobQueue } from '../../checkers/properties/applications/job-queue.ts';
import { parseDurationMs } from '../../system-under-test/contract/duration.ts';
import { type JobGuarantees, jobGuaranteesError } from '../../system-under-test/contract/jobs.ts';
import { fieldsIn, type Json } from '../../system-under-test/contract/json.ts';
import { defined } from '../support/defined.ts';
import { UsageError } from '../support/errors.ts';
import { nsPerMs } from '../support/time.ts';
import { finalReads } from './final-reads.ts';
import { insist, phases } from './generator/combinators.ts';
import { conversations, type Round } from './generator/conversations.ts';
import type { ClientOperation, Completed, Generator } from './generator/generator.ts';
import type { Workload } from './workload.ts';

/** One worker whose jobs take 50 ms can keep up. */
const jobsPerSecond = 15;
const firstPollMs = 100;
const maxPollMs = 1000;
/** After this many reads, a job is left to the final reads, so that stuck jobs do not stop the load. */
const maxPolls = 30;
/** Older jobs are read afterwards, so that they do not delay the reads that must precede a deadline. */
const maxUrgentJobs = 5000;
const finalWaitMs = 20_000;
const finalPollMs = 250;
/** Reads continue for this long after a deadline, because one that fails proves nothing. */
const afterDeadlineMs = 2000;

export const postponedWork = 'a clock jump can postpone background work beyond the deadline of its check';

/** A job is submitted only once, because a queue need not deduplicate submissions. */
export const jobQueueWorkload: Workload = {
  name: 'job-queue',
  summary: 'submit jobs to a queue; each accepted job finishes, and takes effect as often as the system guarantees',
  operations: ['job-submit', 'job-status'],
  assumptions: () => ({ absentFaults: { clock: postponedWork } }),
  clients: 'in-process',
  sessions: false,
  attempts: 1,
  timeoutMs: 1500,
  load: (series = '') =>
    conversations({
      perSecond: jobsPerSecond,
      maxActive: 200,
      start(number) {
        const key = `j${series}${number}`;
        return {
          operations: [{ f: 'job-submit', key }],
          next: ([submission]) =>
            polling(key, defined(submission, 'the submission has completed').type === 'ok' ? maxPolls : 1, firstPollMs),
        };
      },
    }),
  final: (nodes, keys) =>
    phases([finalStatuses(keys, ({ nowMs }) => nowMs >= finalWaitMs), ...ofAllNodes(nodes, keys)]),
  configured(_options, { guarantees }) {
    const withinMs = parseDurationMs(guarantees?.jobs?.within);
    if (withinMs === undefined || this.final !== jobQueueWorkload.final) return {};
    const isOver: IsOver = ({ roundStartMs }) => roundStartMs >= withinMs + afterDeadlineMs;
    // The newest jobs come first: the load has not seen them finish, so they need a read before the deadline.
    return {
      final(nodes, keys) {
        const jobs = keys.toReversed();
        const polls = [jobs.slice(0, maxUrgentJobs), jobs.slice(maxUrgentJobs)].map((some) =>
          finalStatuses(some, isOver),
        );
        return phases([...polls, ...ofAllNodes(nodes, keys)]);
      },
    };
  },
  checkers: () => [jobQueue()],
};

const statusOf = (key: Value): ClientOperation => ({ f: 'job-status', key });

/** The polls for the end of a job go to any node. */
const ofAllNodes = (nodes: readonly string[], keys: readonly Value[]): Generator[] =>
  nodes.length > 1 ? [finalReads(nodes, keys, statusOf)] : [];

const fieldsOf = ({ type, value }: Completed) => fieldsIn(type === 'ok' ? (value as Json | undefined) : undefined);

const polling = (key: Value, polls: number, afterMs: number): Round => ({
  operations: [statusOf(key)],
  afterMs,
  next([status]) {
    const { finished, effects } = fieldsOf(defined(status, 'the poll has completed'));
    if (finished === true) return effects === 0 ? { operations: [statusOf(key)], afterMs: firstPollMs } : undefined;
    return polls > 1 ? polling(key, polls - 1, Math.min(2 * afterMs, maxPollMs)) : undefined;
  },
});

/** Whether the round of reads that has just ended is the last. Times count from the start of the first round. */
type IsOver = (times: { readonly roundStartMs: number; readonly nowMs: number }) => boolean;

/** Reads each job until it is finished. The checker needs a second read of a job that finished without an effect. */
function finalStatuses(keys: readonly Value[], isOver: IsOver): Generator {
  const reads = keys.map(statusOf);
  const round = (inner: Generator, pending: Pending, firstNs?: number, startNs?: number): Generator => ({
    next(context) {
      const { nowNs } = context;
      const first = firstNs ?? nowNs;
      const start = startNs ?? nowNs;
      if (nowNs < start) return { kind: 'wait', untilNs: start, rest: this };
      const next = inner.next(context);
      if (next.kind !== 'done') return { ...next, rest: round(next.rest, pending, first, start) };
      const times = { roundStartMs: (start - first) / nsPerMs, nowMs: (nowNs - first) / nsPerMs };
      if (pending.again.length === 0 || isOver(times)) return next;
      return round(once(pending.again), { ...pending, again: [] }, first, nowNs + finalPollMs * nsPerMs).next(context);
    },
    update: (completed) => round(inner.update(completed), withStatus(pending, completed), firstNs, startNs),
  });
  return round(once(reads), { again: [], withoutEffect: [] });
}

const once = (reads: readonly ClientOperation[]): Generator => insist(reads, { attempts: 1, restMs: 0 });

interface Pending {
  /** The reads of the next round. */
  readonly again: readonly ClientOperation[];
  /** The jobs that one final read has reported as finished without an effect. */
  readonly withoutEffect: readonly Value[];
}

function withStatus(pending: Pending, completed: Completed): Pending {
  const { finished, effects } = fieldsOf(completed);
  const key = completed.operation.key ?? null;
  if (finished === true && (effects !== 0 || pending.withoutEffect.includes(key))) return pending;
  const withoutEffect = finished === true ? [...pending.withoutEffect, key] : pending.withoutEffect;
  return { again: [...pending.again, statusOf(key)], withoutEffect };
}

/** Records the guarantees in every submission, so that the history alone determines the verdict. @throws UsageError */
export function withJobGuarantees(workload: Workload, guarantees: JobGuarantees): Workload {
  const error = jobGuaranteesError(guarantees);
  if (error !== undefined) throw new UsageError(`in the definition of the system: ${error}`);
  const { effects = 'at-least-once', mayRerun = true, mayOverlap = true } = guarantees;
  const withinMs = parseDurationMs(guarantees.within);
  const value = { effects, mayRerun, mayOverlap, ...(withinMs !== undefined && { withinMs }) };
  const originals = new WeakMap<ClientOperation, ClientOperation>();
  const declared = (operation: ClientOperation): ClientOperation => {
    if (operation.f !== 'job-submit') return operation;
    const submission = { ...operation, value };
    originals.set(submission, operation);
    return submission;
  };
  const declaring = (inner: Generator): Generator => ({
    next(context) {
      const next = inner.next(context);
      if (next.kind === 'done') return next;
      const rest = declaring(next.rest);
      return next.kind === 'wait' ? { ...next, rest } : { ...next, operation: declared(next.operation), rest };
    },
    update: (completed) =>
      declaring(inner.update({ ...completed, operation: originals.get(completed.operation) ?? completed.operation })),
  });
  return {
    ...workload,
    ...(withinMs !== undefined && { finalDeadlineMs: withinMs }),
    load: (series, nodes) => declaring(workload.load(series, nodes)),
    final: (nodes, keys) => declaring(workload.final(nodes, keys)),
  };
}
