/** Which promises a checker tests, and what the findings of one run show about them. Pure. */

import type { Checker } from '../../../checkers/checker.ts';
import { invariantsChecker } from '../../../checkers/properties/applications/invariants.ts';
import { onlyWritten } from '../../../checkers/traits.ts';
import { fieldsOf, recordsIn } from '../../diagnosis/failures/fields.ts';
import { failuresIn } from '../../store/diagnosis.ts';
import { type DoubtKind, isSuspect } from '../../store/doubts.ts';
import type { Checked, Finding, VerdictRecord } from '../../store/run-record.ts';
import { assertionsChecker } from './assertions.ts';
import { limitsChecker } from './figures.ts';
import { finalChecker } from './final-operations.ts';
import { logsChecker } from './logs.ts';
import {
  crashChecker,
  leadersChecker,
  progressChecker,
  repeatsChecker,
  replicasChecker,
  wellFormedChecker,
} from './witnesses.ts';

export const clusterPromises = {
  crash: 'nodes do not crash',
  progress: 'the system recovers in time',
  replicas: 'replicas agree',
  leaders: 'a term has one leader',
  logs: 'the logs are clean',
  repeats: 'a retry gets the same response',
} as const;

const convergence = 'replicas converge';

/** For the built-in checkers that have no traits. */
const byName: ReadonlyMap<string, string> = new Map([
  [crashChecker, clusterPromises.crash],
  [progressChecker, clusterPromises.progress],
  [finalChecker, clusterPromises.progress],
  [replicasChecker, clusterPromises.replicas],
  [leadersChecker, clusterPromises.leaders],
  [logsChecker, clusterPromises.logs],
  [repeatsChecker, clusterPromises.repeats],
  [assertionsChecker, "the nodes' assertions hold"],
  [limitsChecker, 'the run stays within its limits'],
  [wellFormedChecker, 'responses are well-formed'],
  ['written values', onlyWritten],
  ['ordered reads', 'a client never reads older data'],
]);

/** A user's checker is its own promise. */
export const promiseNamed = (checker: string): string => byName.get(checker) ?? checker;

const distinct = (promises: readonly string[]): string[] => [...new Set(promises)];

function promiseOfKind({ name, traits = {} }: Checker, kind: string): string {
  const declared = traits.violations?.[kind];
  return traits.promiseByKind?.[kind] ?? traits.promise ?? (declared ? `no ${declared.kind}` : promiseNamed(name));
}

/** A checker that declares no promise has one for each of its kinds of violation, or else its name. */
export function promisesOfChecker(checker: Checker): string[] {
  const { promise, promiseByKind, violations, onlyNotes } = checker.traits ?? {};
  if (onlyNotes) return [];
  const kinds = Object.keys({ ...violations, ...promiseByKind });
  const all = [...(promise === undefined ? [] : [promise]), ...kinds.map((kind) => promiseOfKind(checker, kind))];
  return all.length === 0 ? [promiseNamed(checker.name)] : distinct(all);
}

/** Names the promises in the findings of a workload. `checkerOf` has its checkers, by the names in their findings. */
export const withPromises = (record: VerdictRecord, checkerOf: ReadonlyMap<string, Checker>): VerdictRecord => ({
  ...record,
  findings: record.findings.map((finding) => {
    const checker = checkerOf.get(finding.checker);
    return checker === undefined ? finding : { ...finding, promises: promisesOfFinding(finding, checker) };
  }),
});

function promisesOfFinding({ verdict, details }: Finding, checker: Checker): string[] {
  const fields = fieldsOf(details);
  const { violations, invariants } = fields;
  const isViolation = verdict === 'violation';
  const specific =
    checker.name === invariantsChecker
      ? recordsIn(invariants).flatMap((one) => (!isViolation || one.verdict === 'violation' ? String(one.name) : []))
      : Object.keys(isViolation ? fieldsOf(violations) : {}).map((kind) => promiseOfKind(checker, kind));
  const promises = specific.length > 0 ? specific : promisesOfChecker(checker);
  const isCounted = (count: string): boolean => Number(fields[count]) > 0;
  const hasEvidence = (promise: string): boolean => {
    const count = checker.traits?.evidenceByPromise?.[promise];
    return count === undefined || isCounted(count);
  };
  if (verdict === 'pass') return distinct(promises.filter(hasEvidence));
  return distinct(isViolation && isCounted('diverged') ? [...promises, convergence] : promises);
}

/** A failure that is diagnosed as one of these kinds also breaks this promise, whichever checker found it. */
const ofFailures: ReadonlyMap<string, string> = new Map([
  ['lost write', 'acknowledged writes survive'],
  ['phantom value', onlyWritten],
]);

/** The suspects that have no finding. */
const ofSuspects: Partial<Record<DoubtKind, string>> = {
  'unexplained-exit': clusterPromises.crash,
  'logged-panic': clusterPromises.crash,
  'no-recovery': clusterPromises.progress,
  outage: clusterPromises.progress,
  'needs-restart': clusterPromises.progress,
  'no-convergence': convergence,
};

/** These check the test as much as the system, so their pass is no news. */
const onlyIfViolated = [wellFormedChecker, finalChecker];

const isEvidence = ({ checker, verdict }: Finding): boolean => verdict === 'pass' && !onlyIfViolated.includes(checker);

/** `operations` is the number of those that succeeded. */
export function checkedIn(
  { findings, doubts, diagnosis }: Pick<VerdictRecord, 'findings' | 'doubts' | 'diagnosis'>,
  operations: number,
): Checked {
  const promisesWhere = (test: (finding: Finding) => boolean): string[] =>
    distinct(findings.filter(test).flatMap(({ checker, promises }) => promises ?? promiseNamed(checker)));
  const suspects = doubts.filter(isSuspect);
  const broken = distinct([
    ...promisesWhere(({ verdict }) => verdict === 'violation'),
    ...failuresIn(diagnosis).flatMap(({ kind }) => ofFailures.get(kind) ?? []),
  ]);
  const doubted = distinct([
    ...promisesWhere(({ checker, excuse }) => excuse !== undefined || suspects.some((one) => one.subject === checker)),
    ...suspects.flatMap(({ kind }) => ofSuspects[kind] ?? []),
  ]);
  const guarantees = promisesWhere(isEvidence).filter((one) => !broken.includes(one) && !doubted.includes(one));
  return { guarantees, broken, doubted, operations };
}
