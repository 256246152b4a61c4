import type { NodeName } from '../cluster.ts';
import type { Fault } from '../fault.ts';
import type { TargetSet } from './targets.ts';

export type NodeSetTarget = { readonly targetSet: TargetSet; readonly nodes: readonly NodeName[] };

/** Restricts a fault to the nodes that currently have this role. `make` creates the fault for a target set. */
export function atRole(make: (only: TargetSet) => Fault<NodeSetTarget>, role: string): Fault {
  const fault = make('all');
  return {
    ...fault,
    role,
    aim(context) {
      const { cluster, running, inRole } = context;
      const isIn = (node: NodeName): boolean => inRole.includes(node);
      const candidates = { cluster: { ...cluster, nodes: inRole }, running: running.filter(isIn) };
      const target = inRole.length === 0 ? undefined : fault.aim({ ...context, ...candidates });
      return target && { ...target, targetSet: role };
    },
  } as Fault;
}
