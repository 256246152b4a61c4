import type { Budget } from '../../framework/budget.ts';
import type { Notes } from '../../framework/notes.ts';
import type { Skipped } from '../../framework/skipped.ts';
import { type History, OK } from '../../history/history.ts';
import type { Value } from '../../history/operation.ts';
import { isList } from '../../history/tables/values.ts';
import { checkFieldNames } from '../common/field-names.ts';
import { field, inputOf, keyNameOf, malformed } from '../common/operation-fields.ts';
import { requestField } from '../locks/lock-operations.ts';
import { type Submission, submissionsIn } from './submissions.ts';
import { nullableOutputOf } from './unread-input.ts';

export interface Job extends Submission {
  /** The expected count of each word; `undefined` if the texts could not be parsed. */
  readonly words: ReadonlyMap<string, number> | undefined;
}

/** A `job-result` response. A null result means that the job does not exist. */
export interface JobResponse {
  readonly op: number;
  readonly result: JobResult | 'running' | null;
}

export interface JobResult {
  readonly words: ReadonlyMap<string, number>;
  /** The number of words paid for; `undefined` if the system does not report it. */
  readonly paid: number | undefined;
  /** The id of the interned value; equal values have equal ids. */
  readonly value: number;
}

export interface JobsHistory {
  readonly jobs: ReadonlyMap<string, Job>;
  /** The responses for each job, in completion order. */
  readonly responses: ReadonlyMap<string, readonly JobResponse[]>;
  /** The jobs with a response that was skipped, and may have been their result. */
  readonly partlyRead: ReadonlySet<string>;
}

export function parseJobsHistory(history: History, budget: Budget, skipped: Skipped, notes: Notes): JobsHistory {
  const [submit, result] = ['submit-job', 'job-result'].map((f) => history.names.find(f));
  const submissions: number[] = [];
  const responseOps: number[] = [];
  for (let op = 0; op < history.length; op++) {
    budget.step();
    if (history.f[op] === submit) submissions.push(op);
    else if (history.f[op] === result && history.outcome[op] === OK) responseOps.push(op);
  }
  const { byId, unreadable } = submissionsIn(history, submissions, skipped, (op) => parseTexts(history, op, notes));
  const jobs = new Map<string, Job>();
  for (const [id, job] of byId) jobs.set(id, { ...job, words: countsOf(job.texts) });
  for (const [id, job] of unreadable) jobs.set(id, { ...job, words: undefined });
  const responses = new Map<string, JobResponse[]>();
  const partlyRead = new Set<string>();
  let hasKeylessResponse = false;
  for (const op of responseOps.sort((a, b) => history.completedAt[a]! - history.completedAt[b]!)) {
    const id = skipped.operation(op, () => keyNameOf(history, op));
    if (id === undefined) {
      hasKeylessResponse = true;
      continue;
    }
    const result = skipped.operation(op, () => parseResult(history, op, notes));
    if (result === undefined) partlyRead.add(id);
    else if (responses.has(id)) responses.get(id)!.push({ op, result });
    else responses.set(id, [{ op, result }]);
  }
  return { jobs, responses, partlyRead: hasKeylessResponse ? new Set(jobs.keys()) : partlyRead };
}

function parseTexts(history: History, op: number, notes: Notes): { readonly texts: readonly string[] } {
  checkFieldNames(history, op, inputOf(history, op), ['texts'], notes);
  const texts = requestField(history, op, 'texts');
  if (isList(texts) && texts.every((text) => typeof text === 'string')) return { texts };
  throw malformed(history, op, '"texts" as a list of strings', texts);
}

function countsOf(texts: readonly string[]): ReadonlyMap<string, number> {
  const counts = new Map<string, number>();
  for (const word of texts.flatMap((text) => text.split(/\s+/))) {
    if (word !== '') counts.set(word, (counts.get(word) ?? 0) + 1);
  }
  return counts;
}

function parseResult(history: History, op: number, notes: Notes): JobResponse['result'] {
  const value = nullableOutputOf(history, op);
  if (value === null || value === 'running') return value;
  const words = field(value, 'words');
  const paid = field(value, 'paid');
  const counts = typeof words === 'object' && words !== null && !isList(words) ? Object.entries(words) : undefined;
  if (!counts?.every(isCount))
    throw malformed(history, op, 'null, "running", or "words" with an integer count for each', value);
  if (paid !== undefined && !Number.isSafeInteger(paid)) throw malformed(history, op, 'an integer as "paid"', paid);
  if (paid === undefined) notes.add('paid', () => ['job-result has no "paid", so side effects were not checked', op]);
  return { words: new Map(counts), paid: paid as number | undefined, value: history.output[op]! };
}

const isCount = (entry: readonly [string, Value]): entry is [string, number] => Number.isSafeInteger(entry[1]);
