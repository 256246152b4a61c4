import type { Checker } from '../../checker.ts';
import { withoutOptions } from '../../framework/options.ts';
import { type PropertySpec, property } from '../../framework/property.ts';
import type { PropertyViolation } from '../../framework/violations.ts';
import { ABSENT, type History } from '../../history/history.ts';
import { pass, undecided } from '../../verdict.ts';
import { isReadAfter } from '../common/final-reads.ts';
import { type Job, type JobResponse, type JobResult, type JobsHistory, parseJobsHistory } from './jobs-history.ts';
import { reviewOperations } from './unread-input.ts';

const spec: PropertySpec = {
  name: 'jobs',
  writes: ['submit-job'],
  reads: ['job-result'],
  others: 'ignored',
  summary: 'submit-job and job-result: word counts are correct, and no result changes',
  promise: 'jobs return the right result',
  violations: {
    'wrong-result': {
      kind: 'wrong result of a job',
      headline: 'A job returned a wrong word count',
      what: 'wrong job results',
    },
    'wrong-payment': {
      kind: 'effect counted twice',
      headline: 'A job was not paid for exactly once',
      what: 'jobs with a wrong payment',
    },
    changed: { kind: 'result changed', headline: 'The result of a job changed', what: 'results that changed' },
    forgotten: { kind: 'forgotten job', headline: 'An accepted job was lost', what: 'lost jobs' },
    unfinished: { kind: 'job without end', headline: 'A job never finished', what: 'unfinished jobs' },
    phantom: {
      kind: 'phantom job',
      headline: 'A job existed that was never successfully submitted',
      what: 'jobs that were never submitted',
    },
  },
};

/** Breaches in which two responses contradict each other. */
const despiteByKind: Readonly<Record<string, Pick<PropertyViolation, 'despite'>>> = {
  changed: { despite: 'earlier-writes' },
  forgotten: { despite: 'earlier-writes' },
};

/**
 * Checks that distributed word-count jobs produce the sequential result, with every task counted exactly once.
 *
 * `submit-job` has the job as its key and the `texts` in its value; words are separated by whitespace. `job-result` returns
 * null if there is no such job, `running`, or the `words` with their counts. The optional `paid` is the number of words
 * paid for: an external side effect that must happen once, however often a task is executed. No other field may change
 * either.
 *
 * A job may be re-executed as long as that is unobservable. Violations: a result with wrong counts; a result that changes
 * after a client saw it; an accepted job that is later unknown; a job whose last response, in an operation marked as final
 * (`phase`), is `running`. A job whose result was not read after its last submission prevents a pass.
 *
 * Does not detect: payments that the system does not report.
 *
 * Runs in linear time.
 *
 * @example
 * import { jobs, readHistory } from 'faultline/checkers';
 *
 * const read = readHistory(`
 * {"process":0,"type":"invoke","f":"submit-job","key":"j","value":{"texts":["to be or","not to be"]}}
 * {"process":0,"type":"ok","f":"submit-job","key":"j"}
 * {"process":0,"type":"invoke","f":"job-result","key":"j"}
 * {"process":0,"type":"ok","f":"job-result","key":"j","value":{"words":{"to":2,"be":1,"or":1,"not":1}}}
 * `);
 * const limits = { timeMs: 1000, memoryBytes: 2 ** 30, now: () => performance.now() };
 * if (read.kind === 'history') console.log(jobs().check(read.history, limits).verdict.kind); // violation
 */
export const jobs = (...none: []): Checker =>
  property(withoutOptions(spec, none), (history, budget, { violations, skipped }) => {
    const notes = reviewOperations(history, spec, skipped);
    const parsed = parseJobsHistory(history, budget, skipped, notes);
    const add = (kind: string, why: string, ...operations: readonly number[]): void =>
      violations.add(kind, operations.at(-1)!, () => ({ why, operations, ...despiteByKind[kind] }));
    let finished = 0;
    for (const [id, jobResponses] of parsed.responses) {
      budget.step();
      const results = jobResponses.filter(hasResult);
      if (results.length > 0) finished++;
      const job = parsed.jobs.get(id);
      if (job === undefined || job.isRefused) {
        const existing = jobResponses.find(({ result }) => result !== null);
        const why = job === undefined ? 'it was never submitted' : 'every attempt to submit it failed';
        if (existing !== undefined) add('phantom', `job ${id} existed, but ${why}`, existing.op);
        continue;
      }
      checkResults(job, results, add);
      checkLifecycle(job, jobResponses, history, add);
      const last = jobResponses.at(-1)!;
      const mayHaveFinished = results.length > 0 || parsed.partlyRead.has(id);
      if (!mayHaveFinished && last.result === 'running' && history.phase(last.op) === 'final')
        add('unfinished', `job ${id} never finished`, job.op, last.op);
    }
    const details = { jobs: parsed.jobs.size, finished, ...notes.details(), ...violations.details(history) };
    if (violations.any) return { verdict: violations.verdict(history), details };
    if (finished === 0) return { verdict: undecided('no client read the result of a job'), details };
    const unread = [...parsed.jobs.values()].find((job) => isUnread(job, parsed));
    if (unread !== undefined) return { verdict: undecided(`the result of job ${unread.id} was never read`), details };
    for (const { id, lastRetry } of parsed.jobs.values()) {
      const results = parsed.responses.get(id)?.filter(hasResult) ?? [];
      if (lastRetry === undefined || results.length === 0) continue;
      if (results.some(({ op }) => isReadAfter(history, lastRetry, op))) continue;
      const why = `the result of job ${id} was not read after its submission at index ${history.index(lastRetry)}`;
      return { verdict: undecided(why), details };
    }
    return { verdict: pass, details };
  });

/** A submission that timed out needs no result if the job turned out not to exist. */
function isUnread({ id, op, accepted, isRefused }: Job, { responses }: JobsHistory): boolean {
  const jobResponses = responses.get(id) ?? [];
  if (isRefused || jobResponses.some(hasResult)) return false;
  if (accepted !== ABSENT || jobResponses.some(({ result }) => result !== null)) return true;
  return !jobResponses.some((response) => response.op > op);
}

/** Records a violation. The last operation is the one that exposes it. */
type AddViolation = (kind: string, why: string, ...operations: readonly number[]) => void;

type ResultResponse = JobResponse & { readonly result: JobResult };

const hasResult = (response: JobResponse): response is ResultResponse =>
  response.result !== null && response.result !== 'running';

/** Checks that all results are correct and identical. */
function checkResults(job: Job, results: readonly ResultResponse[], add: AddViolation): void {
  if (job.words !== undefined) checkCounts(job, job.words, results, add);
  const other = results.find(({ result }) => result.value !== results[0]!.result.value);
  if (other !== undefined) add('changed', `the result of job ${job.id} changed`, results[0]!.op, other.op);
}

function checkCounts(
  { id, op }: Job,
  words: JobResult['words'],
  results: readonly ResultResponse[],
  add: AddViolation,
): void {
  const wrong = results.find(({ result }) => describeMiscount(id, words, result) !== undefined);
  if (wrong !== undefined) add('wrong-result', describeMiscount(id, words, wrong.result)!, op, wrong.op);
  const total = [...words.values()].reduce((sum, count) => sum + count, 0);
  const mispaid = results.find(({ result: { paid } }) => paid !== undefined && paid !== total);
  if (mispaid !== undefined)
    add('wrong-payment', `job ${id} has ${total} words, but ${mispaid.result.paid} were paid for`, op, mispaid.op);
}

/** Checks that the responses are linearizable with respect to the lifecycle: absent, then running, then finished. */
function checkLifecycle(
  { id, op, accepted }: Job,
  jobResponses: readonly JobResponse[],
  history: History,
  add: AddViolation,
): void {
  const known = jobResponses.find(({ result }) => result !== null);
  if (known !== undefined && history.precedes(known.op, op))
    add('phantom', `job ${id} existed before it was submitted`, op, known.op);
  const since = [accepted, known?.op ?? ABSENT].filter((known) => known !== ABSENT);
  const lost = jobResponses.find(({ result, op }) => result === null && since.some((one) => history.precedes(one, op)));
  if (lost !== undefined) {
    const before = since.find((one) => history.precedes(one, lost.op))!;
    add('forgotten', `job ${id} existed, but was later reported as unknown`, before, lost.op);
  }
  const ended = jobResponses.find(hasResult);
  const again = jobResponses.find(({ result, op }) => result === 'running' && ended && history.precedes(ended.op, op));
  if (again !== undefined)
    add('changed', `job ${id} had finished, but was later reported as running`, ended!.op, again.op);
}

/** Describes the first wrong count, if any. */
function describeMiscount(id: string, words: JobResult['words'], result: JobResult): string | undefined {
  for (const word of new Set([...words.keys(), ...result.words.keys()])) {
    const expected = words.get(word) ?? 0;
    const counted = result.words.get(word) ?? 0;
    if (expected === counted) continue;
    return `job ${id} counted ${JSON.stringify(word)} ${times(counted)}, but its texts contain it ${times(expected)}`;
  }
  return undefined;
}

const times = (count: number): string => (count === 1 ? 'once' : `${count} times`);
