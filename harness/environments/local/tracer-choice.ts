/** Finds the tracer for local processes, and explains the faults that are missing without it. */

import type { NodeName } from '../../../nemesis/cluster.ts';
import { faultKinds } from '../../../nemesis/faults/catalogue.ts';
import type { System } from '../../../system-under-test/contract/system.ts';
import { mockRoles, type Role, serviceRoles } from '../../../system-under-test/contract/topology.ts';
import type { Network } from '../../config/request.ts';
import { linksNeedTracer, mayUseLinks } from '../../config/traced-calls.ts';
import { EnvironmentError, UsageError } from '../../support/errors.ts';
import { givenSetting, setting } from '../../support/settings.ts';
import type { DoctorCheck } from '../cluster/descriptor.ts';
import type { ClusterPlan } from '../cluster/environment.ts';
import { notInAll, type SkipReason, withoutFastClocks } from '../cluster/tracing.ts';
import { imageOf } from '../services/server-command.ts';
import { buildTracer, platformObstacle } from '../tracer/build.ts';
import type { OperatedPlan } from './disk-operator.ts';

export interface TracerChoice {
  /** Absent if the nodes are not traced. */
  readonly program?: string;
  /** The reason that they cannot be. */
  readonly obstacle?: string | undefined;
}

const tracedFaults = faultKinds.filter(({ traces }) => traces !== undefined).map(({ name }) => name);
const alternative = (): string => `use ${setting('environment', 'docker')}`;

const containedRoles = ({ topology }: System): Role[] =>
  serviceRoles(topology).filter(({ service }) => imageOf(service!) !== undefined);

function containerObstacle(system: System): string | undefined {
  const [role] = containedRoles(system);
  return role && `role '${role.name}' runs in a container`;
}

/** A mock is part of the harness, and a container is out of the tracer's reach. */
export function traceableNodes({ system, nodes }: ClusterPlan): NodeName[] {
  const others = [...containedRoles(system), ...mockRoles(system.topology)].flatMap((role) => role.nodes);
  return nodes.filter((node) => !others.includes(node));
}

const tryBuild = (): Promise<TracerChoice> =>
  buildTracer().then(
    (program) => ({ program }),
    (error: unknown) => {
      if (error instanceof EnvironmentError) return { obstacle: error.message };
      throw error;
    },
  );

/** @throws UsageError if the run needs the tracer and cannot have it */
export async function tracerFor(plan: ClusterPlan & OperatedPlan): Promise<TracerChoice> {
  const { traced, system } = plan;
  if (!traced?.clock && !traced?.storage && !traced?.network && !traced?.fileUses)
    return { obstacle: platformObstacle() };
  const needsAllNodes = traced.storage || traced.fast !== undefined || traceableNodes(plan).length === 0;
  const obstacle = needsAllNodes ? containerObstacle(system) : undefined;
  const choice = obstacle === undefined ? await tryBuild() : { obstacle };
  if (choice.obstacle === undefined || traced.isOptional) return choice;
  if (traced.fast !== undefined) throw withoutFastClocks(choice.obstacle);
  if (plan.diskOperator) throw new UsageError(`${plan.diskOperator.purpose} need the tracer, but ${choice.obstacle}`);
  throw new UsageError(
    `${givenSetting('nemesis')}: on local processes, this fault needs the tracer, but ${choice.obstacle}; ${alternative()}`,
  );
}

export function whySkipped(
  fault: string,
  system: System,
  choice: TracerChoice,
  network: Network = 'proxies',
): SkipReason | undefined {
  if (network === 'direct' && mayUseLinks(fault))
    return { reason: 'a direct network has no faults', remedy: `omit ${setting('network')}` };
  const isOnLinks = network === 'proxies' && mayUseLinks(fault) && linksNeedTracer(system);
  if (!isOnLinks && !tracedFaults.includes(fault)) return undefined;
  const obstacle = choice.obstacle ?? (fault === 'clock' || isOnLinks ? undefined : containerObstacle(system));
  if (obstacle === undefined) return notInAll();
  const remedy =
    obstacle === containerObstacle(system) ? 'use a server that is installed on this machine' : alternative();
  return { reason: `it needs the tracer, but ${obstacle}`, remedy };
}

export async function checkTracer(): Promise<DoctorCheck> {
  const { obstacle } = await tryBuild();
  const faults = `${tracedFaults.join(', ')} in your own programs`;
  return obstacle === undefined
    ? { what: 'tracer', state: `shifted the clock of a process; enables ${faults}`, ok: true }
    : { what: 'tracer', state: `${obstacle}; for ${faults}, ${alternative()}`, ok: undefined };
}
