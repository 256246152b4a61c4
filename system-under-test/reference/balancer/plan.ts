import type { NodeId } from '../../contract/world.ts';

/** The set of backends in service. Every change increments the epoch. */
export interface Plan {
  readonly epoch: number;
  /** The backend that an operator has taken out of service. */
  readonly drained: NodeId | null;
  /** Backends that missed heartbeats for too long or reported themselves unhealthy. */
  readonly silent: readonly NodeId[];
}

export const initialPlan: Plan = { epoch: 0, drained: null, silent: [] };

/** An operation in the replicated log. */
export type PlanOperation =
  /** Takes this backend out of service and returns the previously drained one to service. */
  | { readonly op: 'drain'; readonly node: NodeId | null }
  | { readonly op: 'eject'; readonly node: NodeId }
  | { readonly op: 'restore'; readonly node: NodeId };

export const inService = ({ drained, silent }: Plan, members: readonly NodeId[]): readonly NodeId[] =>
  members.filter((member) => member !== drained && !silent.includes(member));

/** Returns the same plan if the operation changes nothing or would leave too few backends in service. */
export function applyToPlan(
  plan: Plan,
  operation: PlanOperation,
  { members, mayEject }: { readonly members: readonly NodeId[]; mayEject(silent: number, members: number): boolean },
): Plan {
  const next = { ...plan, ...change(plan, operation), epoch: plan.epoch + 1 };
  const isSame = next.drained === plan.drained && next.silent.length === plan.silent.length;
  const isAllowed =
    operation.op === 'eject' ? mayEject(next.silent.length, members.length) : inService(next, members).length > 0;
  return isSame || !isAllowed ? plan : next;
}

function change({ silent }: Plan, { op, node }: PlanOperation): Partial<Plan> {
  if (op === 'drain') return { drained: node };
  const others = silent.filter((one) => one !== node);
  return { silent: op === 'eject' ? [...others, node] : others };
}
