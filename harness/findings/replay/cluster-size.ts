import { renameNodes } from '../../../nemesis/actions/action.ts';
import { stdioSystemsOf } from '../../config/stdio-systems.ts';
import { simulatedSecret, systemNamed } from '../../config/systems.ts';
import { hasVirtualTime, outlivesRun } from '../../environments/catalogue.ts';
import { plan } from '../../run/plan.ts';
import type { Schedule } from '../../store/schedule/schedule.ts';
import { defined } from '../../support/defined.ts';
import { exclusionOf } from '../../workloads/exclusions.ts';

/** False if the system or the environment decides which nodes there are. */
export function hasNumberedNodes({ request }: Schedule): boolean {
  const { system, nodes } = plan(request);
  return system.topology === undefined && !outlivesRun(request.environment) && nodes.length === request.nodes;
}

/** Removes nodes. Operations that were sent to a removed node go to a remaining one. */
export function fewerNodes(schedule: Schedule, from: number, count: number): Schedule | undefined {
  const { request, leaders, elections, actions, operations } = schedule;
  const all = stdioSystemsOf(request.system)
    ? plan(request).nodes
    : Array.from({ length: request.nodes }, (_, at) => `n${at + 1}`);
  const remaining = all.toSpliced(from, count);
  const [first] = leaders;
  if (remaining.length === 0 || (first !== undefined && !remaining.includes(first.node))) return undefined;
  const system = systemNamed(request.system, hasVirtualTime(request.environment) ? simulatedSecret : undefined);
  if (exclusionOf({ kind: 'size', nodes: remaining.length }, { system }) !== undefined) return undefined;
  // Renumber without gaps: n1, n2, n4 become n1, n2, n3.
  const name = (node: string): string => defined(all[remaining.indexOf(node)], 'only remaining nodes are renamed');
  const stays = (node: string): boolean => remaining.includes(node);
  const fewer = actions
    .map((action) =>
      'links' in action ? { ...action, links: action.links.filter((ends) => ends.every(stays)) } : action,
    )
    .filter((action) => !('links' in action) || action.links.length > 0)
    .flatMap(({ leader, ...rest }) => {
      const action = leader !== undefined && stays(leader) ? { ...rest, leader } : rest;
      const nodes = all.filter((node) => JSON.stringify(action).includes(`"${node}"`));
      return nodes.every(stays) ? [renameNodes(action, (text) => (nodes.includes(text) ? name(text) : text))] : [];
    });
  return {
    ...schedule,
    request: { ...request, nodes: remaining.length },
    leaders: leaders
      .filter(({ node }) => stays(node))
      .map((leadership) => ({ ...leadership, node: name(leadership.node) })),
    ...(elections && {
      elections: elections
        .filter(({ leader }) => stays(leader))
        .map((one) => ({ ...one, leader: name(one.leader), candidates: one.candidates.filter(stays).map(name) })),
    }),
    actions: fewer,
    operations: operations.map((operation, at) => ({
      ...operation,
      node: name(
        stays(operation.node) ? operation.node : defined(remaining[at % remaining.length], 'some nodes remain'),
      ),
    })),
  };
}

/** Removes clients and reassigns their operations to a remaining one. */
export function fewerClients(schedule: Schedule, from: number, count: number): Schedule | undefined {
  const size = Number(schedule.request.concurrency);
  const remaining = size - count;
  if (remaining === 0) return undefined;
  const slot = (client: number): number =>
    client < from ? client : client < from + count ? from % remaining : client - count;
  return {
    ...schedule,
    request: { ...schedule.request, concurrency: String(remaining) },
    actions: schedule.actions.map((action) =>
      action.kind === 'pause-client'
        ? { ...action, client: `c${slot(Number(action.client.slice(1)) - 1) + 1}` }
        : action,
    ),
    operations: schedule.operations.map((operation) => ({ ...operation, client: slot(operation.client) })),
  };
}
