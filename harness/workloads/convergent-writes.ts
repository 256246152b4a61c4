/** Adapts the built-in workloads to a system that accepts conflicting writes and resolves them later. */

import { byKey } from '../../checkers/framework/keyed.ts';
import { Skipped } from '../../checkers/framework/skipped.ts';
import type { History } from '../../checkers/history/history.ts';
import { convergent } from '../../checkers/properties/registers/convergent.ts';
import {
  knownReplicasIn,
  parseAccess,
  ReplicatedKey,
  replicasIn,
} from '../../checkers/properties/registers/replicated-key.ts';
import { areConvergent, type WriteGuarantee } from '../../system-under-test/contract/system.ts';
import type { Situation } from './situations/situation.ts';
import type { ConvergentChecks, Workload } from './workload.ts';

/**
 * The workload with the checks that hold for these writes. It follows `atReads`, since such reads are always weak.
 * `clientsUse` is the role that clients use, if there are others, which may have the data.
 */
export const atWrites = (
  workload: Workload,
  writes: WriteGuarantee | undefined,
  clientsUse: string | undefined,
): Workload =>
  areConvergent(writes)
    ? { ...workload, writesMayConflict: true, ...workload.traits?.convergentChecks?.(writes, clientsUse !== undefined) }
    : workload;

/** For a workload in which no two writes compete for one value. */
export const sameChecks: ConvergentChecks = () => ({});

/** The run checks that every node was read, and counts the conflicts as a situation. */
export const registerChecks: ConvergentChecks = (writes, isProxied) => ({
  checkers: () => [convergent({ siblings: writes === 'siblings', proxied: isProxied, vacuous: 'pass' })],
});

export const contestedRegisterChecks: ConvergentChecks = (writes, isProxied) => ({
  ...registerChecks(writes, isProxied),
  situations: [conflicts, writes === 'siblings' ? siblings : successions(isProxied)],
});

export const timestampReason = 'a store that resolves conflicts may order its writes by their timestamps';

/** For a workload that checks which write wins. */
export const winnerAssumptions: NonNullable<Workload['assumptions']> = ({ writes }) =>
  writes === 'convergent' ? { absentFaults: { clock: timestampReason } } : {};

const conflicts: Situation = {
  name: 'conflicting writes that both took effect',
  isMain: true,
  needsTwoClients: true,
  count: (history) => keysIn(history).filter(({ hasConflict }) => hasConflict).length,
  whyImpossible: (history) => (replicasIn(history).size === 1 ? 'one node served all requests' : undefined),
};

/** A store that keeps only the last writer's value loses no write provably, so a pass needs siblings. */
const siblings: Situation = {
  name: 'keys with siblings',
  isMain: true,
  needsTwoClients: true,
  remedy: "if the store keeps only one of several concurrent writes, declare 'writes: convergent'",
  count: (history) => keysIn(history).filter(({ hasSiblings }) => hasSiblings).length,
  whyImpossible: (history) =>
    conflicts.whyImpossible?.(history, []) ?? (conflicts.count(history, []) === 0 ? 'no writes conflicted' : undefined),
};

const successions = (isProxied: boolean): Situation => ({
  name: 'writes that provably followed another',
  count(history) {
    const replicas = knownReplicasIn(history, isProxied);
    return keysIn(history).filter((key) => key.hasSuccession(replicas)).length;
  },
});

/** The checker reports what cannot be parsed. */
function keysIn(history: History): ReplicatedKey[] {
  const skipped = new Skipped(history, { writes: [], reads: [] });
  const accessOf = (op: number) => skipped.operation(op, () => parseAccess(history, op, true)) ?? [];
  return [...byKey(history)].flatMap(
    ({ operations }) => skipped.key(() => new ReplicatedKey(history, Array.from(operations).flatMap(accessOf))) ?? [],
  );
}
