import type { Health, NodeStatus, Statuses } from '../../contract/health.ts';
import { commitHealth } from '../../kit/atomic-commit/health.ts';
import { notCaughtUp, withoutLeader } from '../../kit/client/consensus-health.ts';

/** Includes the status of the decision group, if there is one. */
type TwoPhaseStatus = NodeStatus & { readonly decisions?: NodeStatus };

/** Returns undefined if each coordinator keeps its own decisions. */
function checkDecisionGroup(statuses: Statuses, describe: (of: Statuses) => string | undefined): string | undefined {
  const entries = [...statuses].map(
    ([node, status]) => [node, (status as TwoPhaseStatus | undefined)?.decisions] as const,
  );
  if (entries.every(([, decisions]) => decisions === undefined)) return undefined;
  const problem = describe(new Map(entries));
  return problem && `in the decision group, ${problem}`;
}

export const health: Health = {
  ...commitHealth,
  unready: (statuses) => checkDecisionGroup(statuses, withoutLeader),
  unrecovered: (statuses) => checkDecisionGroup(statuses, notCaughtUp) ?? commitHealth.unrecovered(statuses),
  replicas: ({ decisions }: TwoPhaseStatus) => (decisions ? [{ ...decisions, group: 'the decision group' }] : []),
};
