/** Adapts the built-in workloads to a system whose reads may be stale. */

import type { Checker } from '../../checkers/checker.ts';
import { causalReverse } from '../../checkers/properties/sessions/causal-reverse.ts';
import { monotonicReads, readYourWrites } from '../../checkers/properties/sessions/session-guarantees.ts';
import { orderedReads, writtenValues } from '../../checkers/properties/sessions/stale-registers.ts';
import { setFull } from '../../checkers/properties/sets/set-full.ts';
import { areConvergent, type ReadGuarantee, type System } from '../../system-under-test/contract/system.ts';
import { withLoadReadsFailed } from './load-reads.ts';
import { convergenceMs } from './lost-keys.ts';
import type { WeakReads, Workload } from './workload.ts';

export const areWeak = (reads: ReadGuarantee | undefined): reads is WeakReads =>
  reads !== undefined && reads !== 'linearizable';

export const finalReadCheckers = (workload: Workload, reads: WeakReads): Checker[] =>
  workload.checkers().map((checker) => withoutLoadReads(checker, reads));

export const weakRegisterCheckers = (workload: Workload, reads: WeakReads): Checker[] => [
  ...finalReadCheckers(workload, reads),
  writtenValues(),
  ...(reads === 'sequential' ? [orderedReads()] : []),
];

export const weakSetCheckers = (_: Workload, reads: WeakReads): Checker[] => [
  allowingStaleReads(setFull({ linearizable: false })),
  ...(reads === 'sequential' ? [readYourWrites(), monotonicReads(), causalReverse()] : []),
];

const weakReadCheckersOf = ({ isOwn, protocol, traits }: Workload) =>
  isOwn || protocol !== undefined ? undefined : traits?.weakReadCheckers;

/** Whether `atReads` replaces the workload's checkers. */
export const hasWeakChecks = (workload: Workload, reads: ReadGuarantee | undefined): boolean =>
  areWeak(reads) && weakReadCheckersOf(workload) !== undefined;

/** Why the workload cannot test a system with these reads and writes; undefined if it can. */
export function whyUnsuitable(
  { name, isOwn, traits, object, fromSystem }: Workload,
  { reads, writes, operations }: Pick<System, 'reads' | 'writes' | 'operations'>,
): string | undefined {
  const isUsers = isOwn || fromSystem !== undefined;
  if (areConvergent(writes) && !isUsers && traits?.convergentChecks === undefined)
    return `workload '${name}' needs stronger writes than the system's 'writes: ${writes}'`;
  // Locks without a protected resource are tested without any read.
  const hasReads = object !== 'lease' || Object.hasOwn(operations, 'lease-read');
  return areWeak(reads) && hasReads && !isOwn && traits?.unsuitableReads?.includes(reads)
    ? `workload '${name}' needs stronger reads than the system's 'reads: ${reads}'`
    : undefined;
}

/**
 * The workload with the checkers that hold for these reads. The replicas get `boundMs` to converge before the final
 * reads, which must be current, but at least the workload's own time.
 */
export function atReads(workload: Workload, reads: ReadGuarantee | undefined, boundMs?: number): Workload {
  const weakReadCheckers = weakReadCheckersOf(workload);
  if (!areWeak(reads) || weakReadCheckers === undefined) return workload;
  return {
    ...workload,
    settleMs: Math.max(boundMs ?? workload.settleMs ?? convergenceMs, workload.settleMs ?? 0),
    alwaysSettles: true,
    checkers: () => weakReadCheckers(workload, reads),
  };
}

/** Notes on the guarantees that a passing run has not checked. */
export const weakReadNotes = (workload: Workload, reads: ReadGuarantee | undefined): string[] =>
  reads === 'sequential' && weakReadCheckersOf(workload) !== undefined
    ? [
        "'reads: sequential' was checked only in part: clients may have seen concurrent writes, or writes to different keys, in different orders",
      ]
    : [];

/** A read under load may be stale, so the diagnosis must cite a final read as proof of a loss. */
const allowingStaleReads = (checker: Checker): Checker => ({
  ...checker,
  check(history, limits) {
    const finding = checker.check(history, limits);
    return { ...finding, details: { ...finding.details, allowsStaleReads: true } };
  },
});

function withoutLoadReads(checker: Checker, reads: WeakReads): Checker {
  const notes = [`this check covers only writes and final reads, because the system has 'reads: ${reads}'`];
  return {
    name: checker.name,
    // It is built in, but none of the traits of the whole check holds for it.
    traits: { promise: 'writes take effect in one order' },
    check(history, limits) {
      const finding = checker.check(withLoadReadsFailed(history), limits);
      return { ...finding, details: { ...finding.details, notes, ignoresLoadReads: true } };
    },
  };
}
