import { jobs as countOnce } from '../../checkers/properties/applications/jobs.ts';
import { integer, type Random } from '../support/random.ts';
import { onEveryNode } from './final-reads.ts';
import { insist } from './generator/combinators.ts';
import type { ClientOperation, Generator } from './generator/generator.ts';
import type { Workload } from './workload.ts';

const words = ['the', 'quick', 'brown', 'fox', 'jumps', 'over', 'lazy', 'dog'];
const maxTexts = 4;
const maxWords = 5;
/** Result queries target one of this many most recent jobs. */
const recentWindow = 10;

/** Clients query results repeatedly, because a result must not change even if a slow worker reports late. */
export const jobsWorkload: Workload = {
  name: 'jobs',
  summary: 'submit jobs that count words, and query their results; each is correct and never changes',
  operations: ['submit-job', 'job-result'],
  clients: 'in-process',
  sessions: false,
  attempts: 2,
  timeoutMs: 1500,
  load: (series = '') => submitting(`j${series}`, 0),
  final: (nodes, keys) =>
    insist(
      onEveryNode(
        nodes,
        keys.map((key) => ({ f: 'job-result', key })),
      ),
      {
        attempts: 30,
        restMs: 100,
        enough: ({ value }) => value !== 'running',
      },
    ),
  checkers: () => [countOnce()],
};

/** `submitted` counts the jobs so far, and numbers the next one. */
const submitting = (series: string, submitted: number): Generator => ({
  next({ free, random }) {
    const isSubmission = submitted === 0 || random() < 0.1;
    const operation: ClientOperation = isSubmission
      ? { f: 'submit-job', key: `${series}${submitted}`, value: { texts: randomTexts(random) } }
      : { f: 'job-result', key: `${series}${integer(random, Math.max(0, submitted - recentWindow), submitted)}` };
    return {
      kind: 'operation',
      worker: free[0]!,
      operation,
      rest: submitting(series, isSubmission ? submitted + 1 : submitted),
    };
  },
  update() {
    return this;
  },
});

const randomTexts = (random: Random): readonly string[] =>
  Array.from({ length: integer(random, 1, maxTexts + 1) }, () =>
    Array.from({ length: integer(random, 1, maxWords + 1) }, () => words[integer(random, 0, words.length)]!).join(' '),
  );
