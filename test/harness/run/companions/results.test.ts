import { expect, test } from 'vitest';
import { hasOwnProblem } from '../../../../harness/run/companions/results.ts';
import { crashChecker, progressChecker } from '../../../../harness/run/verdict/witnesses.ts';
import { type DoubtKind, doubt } from '../../../../harness/store/doubts.ts';
import type { VerdictRecord } from '../../../../harness/store/run-record.ts';

const verdictWith = (violated: readonly string[], doubts: readonly DoubtKind[] = []): VerdictRecord => ({
  version: 2,
  verdict: violated.length > 0 ? 'violation' : doubts.length > 0 ? 'undecided' : 'pass',
  why: '',
  doubts: doubts.map((kind) => doubt(kind, kind)),
  findings: violated.map((checker) => ({ checker, verdict: 'violation', why: checker, operations: [] })),
  coverage: [],
  checkMs: 0,
});

const pass = verdictWith([]);
const crash = verdictWith([crashChecker]);

test.each([
  ['a violation in its history, even by the same checker', verdictWith(['set-full']), verdictWith(['set-full']), true],
  ['such a violation beside a crash', verdictWith(['set-full', crashChecker]), crash, true],
  ['a missed bound of its own', verdictWith([progressChecker]), pass, true],
  ['an outage of its own', verdictWith([], ['outage']), pass, true],
  ['responses that only it misreads', verdictWith([], ['misread']), crash, true],
  ['the crash, and the outage that follows', verdictWith([crashChecker], ['no-recovery']), crash, false],
  ['an outage of everything', verdictWith([], ['outage']), verdictWith([], ['no-recovery']), false],
  ['a fault that missed the system', verdictWith([], ['missed-fault']), verdictWith([], ['missed-fault']), false],
  ['an early end', verdictWith([], ['incomplete', 'unchecked']), verdictWith([], ['incomplete']), false],
  ['too few operations', verdictWith([], ['few-operations']), pass, false],
])('whether a companion reports %s', (_, companion, main, isOwn) => {
  expect(hasOwnProblem(companion, [main])).toBe(isOwn);
});
