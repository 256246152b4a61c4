/** Turns the findings of a run into its first failure, and one failure of each other kind. */
import type { History } from '../../checkers/history/history.ts';
import type { Finding } from '../store/run-record.ts';
import { defined } from '../support/defined.ts';
import { withLoadReadsFailed } from '../workloads/load-reads.ts';
import type { Failure } from './failure.ts';
import { failureOf } from './failures/failure-of.ts';
import { fieldsOf } from './failures/fields.ts';
import { firstFailure } from './failures/first-failure.ts';

export interface FoundFailure {
  readonly failure: Failure;
  readonly finding: Finding;
}

interface FoundOther extends FoundFailure {
  /** See `OtherFailure.isRestatement`. */
  readonly isRestatement: boolean;
}

export function firstFailureOf(
  findings: readonly Finding[],
  history: History,
): (FoundFailure & { readonly others: readonly FoundOther[] }) | undefined {
  const found = findings.flatMap((finding) => {
    const checked = fieldsOf(finding.details).ignoresLoadReads ? withLoadReadsFailed(history) : history;
    const failure = failureOf(finding, checked);
    return failure === undefined ? [] : { failure, finding };
  });
  const failure = firstFailure(found.map((one) => one.failure));
  if (failure === undefined) return undefined;
  const all = found.flatMap(({ failure, finding }) =>
    [failure, ...(failure.others ?? [])].map((one) => ({ failure: one, finding })),
  );
  const { finding } = defined(
    all.find((one) => one.failure.affected === failure.affected),
    'the first failure comes from a finding',
  );
  return { failure: withMessages(failure, all), finding, others: otherKinds(failure, all) };
}

/** Each failed assertion is a finding of its own. */
const withMessages = (failure: Failure, all: readonly FoundFailure[]): Failure => ({
  ...failure,
  messages: [...new Set(all.flatMap((one) => (one.failure.kind === failure.kind ? (one.failure.messages ?? []) : [])))],
});

/** The most severe first. */
function otherKinds(first: Failure, all: readonly FoundFailure[]): FoundOther[] {
  const bySeverity = all.toSorted((a, b) => a.failure.rank - b.failure.rank);
  const byKind = Map.groupBy(bySeverity, ({ failure }) => failure.kind);
  const told = new Map<number, number>();
  const tell = (same: readonly FoundFailure[]): void => {
    for (const { failure } of same)
      for (const operation of operationsOf(failure))
        told.set(operation, Math.min(failure.rank, told.get(operation) ?? Infinity));
  };
  tell(byKind.get(first.kind) ?? []);
  byKind.delete(first.kind);
  return [...byKind.values()].map((same) => {
    const isRestatement = same.every(({ failure }) => {
      const operations = operationsOf(failure);
      return operations.length > 0 && operations.every((one) => (told.get(one) ?? Infinity) <= failure.rank);
    });
    tell(same);
    const { failure, finding } = defined(same[0], 'no group is empty');
    return { failure: withMessages(failure, same), finding, isRestatement };
  });
}

const operationsOf = ({ affected, operations }: Failure): number[] => [
  ...affected.flatMap(({ operation }) => operation ?? []),
  ...operations.filter(({ role }) => role === 'culprit').map(({ operation }) => operation),
];
