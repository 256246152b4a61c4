import type { System } from '../../../../system-under-test/contract/system.ts';
import { roleOf } from '../../../../system-under-test/contract/topology.ts';
import type { RunRequest } from '../../../config/request.ts';
import { environmentNamed } from '../../../environments/catalogue.ts';
import { defined } from '../../../support/defined.ts';
import { UsageError, unknownName } from '../../../support/errors.ts';
import { randomPatternsIn } from '../file-names.ts';
import { adminActionOf, type CrashPlan, lateMinority, parseCrashPlan } from '../point-syntax.ts';

/** The nodes that run the same program as this one, including itself. */
export const replicasOf = ({ topology }: System, nodes: readonly string[], node: string): readonly string[] =>
  roleOf(topology, node)?.nodes ?? nodes;

/** The nodes that can catch up from a replica. */
export const replicatedNodes = (system: System, nodes: readonly string[]): string[] =>
  nodes.filter((node) => replicasOf(system, nodes, node).length > 1);

export const pointOf = ({ at }: RunRequest): string => defined(at, 'a run with crash points has a value for --at');

/** @throws UsageError */
export function crashPlanOf(request: RunRequest, system: System, nodes: readonly string[]): CrashPlan {
  if (environmentNamed(request.environment).nodes !== 'processes')
    throw new UsageError(`--environment: crash points need local processes, found '${request.environment}'`);
  if (system.stdio !== undefined)
    throw new UsageError(
      `${system.stdio.protocol} nodes have no crash points: test the program as a server, with a system file`,
    );
  const crash = parseCrashPlan(request.nemesis, pointOf(request));
  const actions = Object.keys(system.admin ?? {});
  for (const { phase, on } of crash.targets) {
    const known = phase === 'start' || phase === 'recovery' ? nodes : ['leader', 'follower', ...nodes];
    if (on !== undefined && !known.includes(on)) throw unknownName(`node for '${phase}' in --at`, on, known);
    const action = adminActionOf(phase);
    if (action !== undefined && !actions.includes(action)) throw unknownName('admin action in --at', action, actions);
  }
  const [first] = crash.targets;
  const catchesUp = first === undefined ? request.nemesis === 'kill' : first.phase === 'catch-up';
  if (catchesUp && replicatedNodes(system, nodes).length === 0)
    throw new UsageError('--at: a catch-up needs two or more nodes of one role');
  if (crash.hasLateMinority && !nodes.some((node) => replicasOf(system, nodes, node).length > 2))
    throw new UsageError(`--at: '${lateMinority}' needs three or more nodes of one role`);
  return { ...crash, randomPatterns: randomPatternsIn(pointOf(request)) };
}
