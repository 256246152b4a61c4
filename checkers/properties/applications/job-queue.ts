import type { Checker } from '../../checker.ts';
import type { Notes } from '../../framework/notes.ts';
import { withoutOptions } from '../../framework/options.ts';
import { type PropertySpec, property } from '../../framework/property.ts';
import type { History } from '../../history/history.ts';
import { pass, undecided } from '../../verdict.ts';
import { isReadAfter, lastPossibleWrite } from '../common/final-reads.ts';
import { Deadlines } from './job-queue-deadlines.ts';
import { type Execution, parseJob, type QueuedJob, statusesAfterAcceptance } from './job-queue-history.ts';
import { firstCompleted, invokedBefore, operationsByKey, possibleWriteCounter } from './keyed-operations.ts';
import { reviewOperations } from './unread-input.ts';

const names = { write: 'job-submit', read: 'job-status' };
const spec: PropertySpec = {
  name: 'job-queue',
  writes: [names.write],
  reads: [names.read],
  others: 'ignored',
  summary: 'job-submit and job-status: every accepted job finishes, and takes effect as often as guaranteed',
  promise: 'accepted jobs run as guaranteed',
  prefixClosed: true,
  counterexample: 'job',
  violations: {
    'lost-job': {
      kind: 'lost job',
      headline: 'Job {key} was accepted and then lost',
      what: 'lost jobs',
      moment: 'acknowledged',
    },
    'missing-effect': {
      kind: 'lost effect',
      headline: 'Job {key} finished without its effect',
      what: 'finished jobs without an effect',
      moment: 'acknowledged',
    },
    'duplicate-effect': {
      kind: 'duplicate effect',
      headline: 'Job {key} took effect {times}',
      what: 'jobs that took effect more than once',
    },
    'phantom-job': {
      kind: 'phantom job',
      headline: 'Job {key} ran although its submission failed',
      what: 'jobs that were never accepted',
    },
    'stuck-job': {
      kind: 'stuck job',
      headline: 'Job {key} was still unfinished[ {within}] after the faults ended',
      what: 'jobs that missed their deadline',
      moment: 'acknowledged',
    },
    overlap: {
      kind: 'overlapping executions',
      headline: 'Two executions of job {key} overlapped',
      what: 'jobs with overlapping executions',
    },
    rerun: { kind: 'job rerun', headline: 'Job {key} was executed again', what: 'jobs that were rerun' },
  },
};

/**
 * Checks that every accepted job finishes, and that its effect is committed as often as the queue guarantees.
 *
 * `job-submit` has the job as its key, and the guarantees as its value: `effects` (`at-least-once` by default,
 * `at-most-once` or `exactly-once`), `mayRerun` and `mayOverlap` (both true by default), and optionally `withinMs`.
 * `job-status` returns `finished`, the number of committed `effects`, and optionally the `executions`, each with `worker`,
 * `startedMs` and `endedMs`. A job is finished if the queue will not run it again, which includes a job that the queue
 * does not know.
 *
 * Violations: more effects or executions than guaranteed; overlapping executions, if they are ruled out; an effect of a
 * job whose submission definitely failed; unless `at-most-once`, an accepted job that is finished without an effect. That
 * takes two consecutive reads, because one may count the effects just before the job finishes.
 *
 * An accepted job that is unfinished when last read prevents a pass, because it may still finish. With `withinMs`, it
 * is a violation if that read began more than `withinMs` after the first operation of the phase `final`, and a pass needs
 * a read that shows the job as finished by then.
 *
 * Does not detect: an overlap with an execution that has no recorded end.
 *
 * Runs in O(n log n) time.
 *
 * @example
 * import { jobQueue, readHistory } from 'faultline/checkers';
 *
 * const read = readHistory(`
 * {"process":0,"type":"invoke","f":"job-submit","key":"j","value":{"effects":"exactly-once"}}
 * {"process":0,"type":"ok","f":"job-submit","key":"j"}
 * {"process":0,"type":"invoke","f":"job-status","key":"j"}
 * {"process":0,"type":"ok","f":"job-status","key":"j","value":{"finished":true,"effects":2}}
 * `);
 * const limits = { timeMs: 1000, memoryBytes: 2 ** 30, now: () => performance.now() };
 * if (read.kind === 'history') console.log(jobQueue().check(read.history, limits).verdict.kind); // violation
 */
export const jobQueue = (...none: []): Checker =>
  property(withoutOptions(spec, none), (history, budget, { violations, skipped }) => {
    const notes = reviewOperations(history, spec, skipped);
    const jobs = operationsByKey(history, names, budget, skipped).map((key) => parseJob(history, key, skipped, notes));
    const deadlines = new Deadlines(history);
    for (const job of jobs) {
      budget.step();
      const found = excess(job, history) ?? missingEffect(job, history) ?? stuck(job, deadlines);
      if (found === undefined) {
        noteUnchecked(job, history, notes);
        continue;
      }
      const { kind, reads, ...explanation } = found;
      const exposing = reads.at(-1)!;
      const operations = [...invokedBefore(history, job.submissions, exposing), ...reads];
      violations.add(kind, exposing, () => ({ ...explanation, operations }));
    }
    const accepted = jobs.filter((job) => job.accepted !== undefined);
    const details = {
      jobs: jobs.length,
      accepted: accepted.length,
      rerun: jobs.filter(({ statuses }) => statuses.some(({ executions = [] }) => executions.length > 1)).length,
      ...notes.details(),
      ...violations.details(history),
    };
    if (violations.any) return { verdict: violations.verdict(history), details };
    if (accepted.length === 0) return { verdict: undecided('no job was accepted'), details };
    const [doubt, ...others] = accepted.flatMap((job) => doubtAbout(job, history) ?? deadlines.doubtAbout(job) ?? []);
    if (doubt !== undefined)
      return { verdict: undecided(others.length === 0 ? doubt : `${doubt} (and ${others.length} more)`), details };
    const hasEffect = jobs.some(({ statuses }) => statuses.some(({ effects }) => effects > 0));
    return { verdict: hasEffect ? pass : undecided('no job had an effect'), details };
  });

/** The last of `reads` exposes the violation. */
interface Found {
  readonly kind: string;
  readonly why: string;
  readonly reads: readonly number[];
  readonly fields?: Readonly<Record<string, string>>;
}

const times = (count: number): string => (count === 2 ? 'twice' : `${count} times`);

/** Finds too many effects or executions. A queue need not deduplicate submissions, so each one allows another. */
function excess({ key, guarantees, submissions, statuses }: QueuedJob, history: History): Found | undefined {
  const possibleAt = possibleWriteCounter(history, submissions);
  for (const { op, effects, executions = [] } of statuses) {
    const found = (kind: string, what: string): Found => ({ kind, why: `job ${key} ${what}`, reads: [op] });
    const submitted = possibleAt(op);
    if (submitted === 0) {
      if (effects === 0 && executions.length === 0) continue;
      const isSent = invokedBefore(history, submissions, op).length > 0;
      return found(
        'phantom-job',
        `was executed, but ${isSent ? 'its submission had failed' : 'had not been submitted'}`,
      );
    }
    if (guarantees.effects !== undefined && guarantees.effects !== 'at-least-once' && effects > submitted)
      return found('duplicate-effect', `took effect ${times(effects)}, but the queue guarantees ${guarantees.effects}`);
    if (!guarantees.mayRerun && executions.length > submitted)
      return found('rerun', `was executed ${times(executions.length)}, but the queue guarantees no reruns`);
    const pair = guarantees.mayOverlap || submitted > 1 ? undefined : overlapIn(executions);
    if (pair !== undefined)
      return found('overlap', `ran on ${pair.join(' and ')} at the same time, but the queue guarantees no overlap`);
  }
  return undefined;
}

/** The workers of two executions that overlap. Equal times may be rounded, so they prove no overlap. */
function overlapIn(executions: readonly Execution[]): readonly string[] | undefined {
  const endOf = ({ startedMs, endedMs = startedMs }: Execution): number => endedMs;
  let latest: Execution | undefined;
  for (const execution of executions.toSorted((a, b) => a.startedMs - b.startedMs || endOf(a) - endOf(b))) {
    if (latest !== undefined && execution.startedMs < endOf(latest)) return [latest.worker, execution.worker];
    latest = execution;
  }
  return undefined;
}

function missingEffect(job: QueuedJob, history: History): Found | undefined {
  if (job.guarantees.effects === undefined || job.guarantees.effects === 'at-most-once') return undefined;
  const finished = statusesAfterAcceptance(job, history).filter((status) => status.finished);
  const first = firstCompleted(history, finished);
  const later = finished.find(({ op, effects }) => effects === 0 && history.precedes(first!.op, op));
  if (later === undefined) return undefined;
  const reads = [first!.op, later.op];
  return later.executions?.length === 0
    ? { kind: 'lost-job', why: `job ${job.key} was accepted, but the queue lost it: it has no execution`, reads }
    : { kind: 'missing-effect', why: `job ${job.key} was accepted and is finished, but has no effect`, reads };
}

function stuck(job: QueuedJob, deadlines: Deadlines): Found | undefined {
  const read = deadlines.missedAt(job);
  if (read === undefined) return undefined;
  const within = `${job.guarantees.withinMs! / 1000} s`;
  const why = `job ${job.key} was accepted, but was still unfinished ${within} after the faults ended`;
  return { kind: 'stuck-job', why, reads: [read], fields: { within } };
}

/** Why an accepted job prevents a pass, if it does. */
function doubtAbout(job: QueuedJob, history: History): string | undefined {
  const { key, guarantees } = job;
  const last = statusesAfterAcceptance(job, history).at(-1);
  if (last === undefined) return `job ${key} was accepted, but its status was not read afterwards`;
  const submission = lastPossibleWrite(history, job.submissions)!;
  if (!isReadAfter(history, submission, last.op))
    return `the status of job ${key} was not read after its submission at index ${history.index(submission)}`;
  const where = `(index ${history.index(last.op)})`;
  if (!last.finished) {
    const advice =
      guarantees.withinMs === undefined
        ? '; to make that a violation, declare a deadline in jobs.within'
        : ', and that read does not prove a missed deadline';
    return `job ${key} was accepted, but had not finished when it was last read ${where}${advice}`;
  }
  if (last.effects === 0 && guarantees.effects !== 'at-most-once')
    return `job ${key} was finished without an effect ${where}, but no later read confirms that`;
  if (last.executions === undefined && !(guarantees.mayRerun && guarantees.mayOverlap))
    return `cannot check job ${key} for reruns or overlaps: its status has no "executions" ${where}`;
  return undefined;
}

function noteUnchecked(job: QueuedJob, history: History, notes: Notes): void {
  const { key, guarantees, submissions, accepted, statuses } = job;
  const submission = lastPossibleWrite(history, submissions);
  const last = statuses.at(-1);
  if (submission === undefined) return;
  const note = (kind: string, what: string): void =>
    notes.add(kind, () => [`job ${key} ${what}`, last?.op ?? submission]);
  if (accepted === undefined && !(last?.finished && isReadAfter(history, submission, last.op)))
    note('unread', 'may have been accepted, but was not seen to finish');
  if (last === undefined) return;
  const { effects, executions } = last;
  const submitted = possibleWriteCounter(history, submissions)(last.op);
  if (guarantees.effects === 'at-least-once' && effects > submitted)
    note('duplicate', `took effect ${times(effects)}, which at-least-once allows`);
  if (executions === undefined || (guarantees.mayRerun && guarantees.mayOverlap)) return;
  if (effects > 0 && executions.length === 0)
    note('no execution', 'has an effect but lists no execution, so reruns and overlaps were not checked');
  if (guarantees.mayOverlap || executions.length < 2) return;
  if (submitted > 1) note('resubmitted', 'was submitted again, so overlaps were not checked');
  else if (executions.some(({ startedMs, endedMs }) => endedMs === undefined || endedMs < startedMs))
    note('no end', 'has an execution without a valid "endedMs", whose overlaps were not checked');
}
