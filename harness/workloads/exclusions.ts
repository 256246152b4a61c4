/**
 * Decides what faultline may test without being asked: in the search, the matrix, swarms, `all`, the progress test and
 * `system check`. They make their own draws, but have no rules. What the user names is never subject to these. Pure.
 */
import { forbids, isolationNamed, isolationNames } from '../../checkers/transactions/isolation.ts';
import { withParts } from '../../nemesis/parse-nemesis.ts';
import type { KnownLimit } from '../../system-under-test/contract/known-limit.ts';
import { clusterSizes } from '../../system-under-test/contract/nodes.ts';
import { areConvergent, type System } from '../../system-under-test/contract/system.ts';
import { setting } from '../support/settings.ts';
import { type Obstacle, obstacleTo, obstacleToFastClocks, type PlannedCluster } from './fault-obstacles.ts';
import { applicableLimits, isLimitOfFault } from './known-limits.ts';
import { whyUnsuitable } from './weak-reads.ts';
import type { Workload } from './workload.ts';

/** One thing that faultline would like to add to a run. A fault may be a scenario, and has no variant unless it is in `optInFaults`. */
export type Choice =
  | { readonly kind: 'workload'; readonly workload: Workload }
  | { readonly kind: 'fault'; readonly name: string }
  | { readonly kind: 'option'; readonly name: string; readonly value: string }
  | { readonly kind: 'size'; readonly nodes: number }
  | { readonly kind: 'fast-clocks' };

/** What is already known about that run. */
export interface RunContext {
  readonly system: System;
  readonly workload?: Workload | undefined;
  /** The other options have their defaults. */
  readonly options?: Readonly<Record<string, string>> | undefined;
  /** Replaces the level that the system declares. */
  readonly isolation?: string | undefined;
  /** Absent once the cluster is running, because it then reports which faults it supports. */
  readonly cluster?: PlannedCluster | undefined;
}

export interface Exclusion extends Omit<Obstacle, 'kind'> {
  /** `not-promised`: a correct system may fail such a test. */
  readonly kind: Obstacle['kind'] | 'not-promised';
}

/** Undefined if the choice is allowed. */
export function exclusionOf(choice: Choice, context: RunContext): Exclusion | undefined {
  switch (choice.kind) {
    case 'workload':
      return ofWorkload(choice.workload, context);
    case 'fault':
      return ofFault(choice.name, context);
    case 'option':
      return ofOption(choice.name, choice.value, context);
    case 'size':
      return ofSize(choice.nodes, context);
    case 'fast-clocks':
      return ofFastClocks(context);
    default:
      return choice satisfies never;
  }
}

export const allowsFault = (name: string, context: RunContext): boolean =>
  exclusionOf({ kind: 'fault', name }, context) === undefined;

/** The options of the context, and those of `drawn` that exclude neither the workload nor one of `faults`. */
export function allowedOptions(
  drawn: Readonly<Record<string, string>>,
  context: RunContext,
  faults: readonly string[] = [],
): Record<string, string> {
  const kept: Record<string, string> = {};
  for (const [name, value] of Object.entries(drawn)) {
    const next = { ...context, options: { ...kept, [name]: value, ...context.options } };
    const isAllowed = exclusionOf({ kind: 'option', name, value }, next) === undefined;
    if (isAllowed && faults.every((fault) => allowsFault(fault, next))) kept[name] = value;
  }
  return { ...kept, ...context.options };
}

const notPromised = (reason: string, remedy: string): Exclusion => ({ kind: 'not-promised', reason, remedy });
const documented = ({ why }: KnownLimit): string => `a documented limit: ${why}`;
const needsNoFault = ({ faults }: KnownLimit): boolean => faults.length === 0;

function ofWorkload(workload: Workload, context: RunContext): Exclusion | undefined {
  const { system } = context;
  const tooWeak = whyUnsuitable(workload, system);
  const field = areConvergent(system.writes) ? 'writes' : 'reads';
  if (tooWeak !== undefined) return notPromised(tooWeak, `remove '${field}' if they are linearizable`);
  // With default options: a user who sets one beyond a limit wants to see the anomaly.
  const limit = applicableLimits(system, workload.name, {}).find(needsNoFault);
  const reason =
    limit === undefined
      ? whyTooWeaklyIsolated(workload, context)
      : `workload '${workload.name}' exceeds ${documented(limit)}`;
  return reason === undefined ? undefined : notPromised(reason, `name it in ${setting('workload')}`);
}

function whyTooWeaklyIsolated(
  { name, assumptions }: Workload,
  { system, options = {}, isolation }: RunContext,
): string | undefined {
  const needed = assumptions?.(system).isolation;
  if (needed === undefined) return undefined;
  const declared = isolation ?? (system.configured?.(options) ?? system).isolation;
  // The plan of a run rejects an unknown level.
  const level = isolationNames.find((known) => known === declared);
  if (level === undefined || forbids(isolationNamed(level), needed.forbids)) return undefined;
  return `workload '${name}' needs ${needed.description}, which the isolation level ${level} does not guarantee`;
}

function ofFault(name: string, context: RunContext): Exclusion | undefined {
  const { system, workload, options = {}, cluster } = context;
  const [kind = name, variant] = name.split(':');
  if (variant !== undefined) {
    if (!system.includedFaults?.some((fault) => fault === name))
      return notPromised('the system does not claim to survive it', "list it in 'includeFaults'");
    const ofKind = ofFault(kind, context);
    if (ofKind !== undefined) return ofKind;
  }
  const obstacle = cluster && obstacleTo(name, { system, workload, cluster });
  if (obstacle !== undefined) return obstacle;
  const limit = applicableLimits(system, workload?.name, options).find((one) => isLimitOfFault(one, name));
  const assumedAbsent = workload?.assumptions?.(system).absentFaults ?? {};
  const [assumption] = withParts(name).flatMap((part) => assumedAbsent[part] ?? []);
  const reason = limit === undefined ? assumption : documented(limit);
  return reason === undefined ? undefined : notPromised(reason, `name it in ${setting('nemesis')}`);
}

function ofOption(name: string, value: string, context: RunContext): Exclusion | undefined {
  const { system, workload } = context;
  const options = { ...context.options, [name]: value };
  const limit = applicableLimits(system, workload?.name, options).find(
    (one) => needsNoFault(one) && one.options?.[name] !== undefined,
  );
  const reason = limit ? documented(limit) : workload && whyTooWeaklyIsolated(workload, { ...context, options });
  return reason === undefined ? undefined : notPromised(reason, `use ${setting('option', `${name}=${value}`)}`);
}

function ofSize(nodes: number, { system }: RunContext): Exclusion | undefined {
  const sizes = clusterSizes(system.processes);
  if (sizes === undefined || sizes.includes(nodes)) return undefined;
  return notPromised(
    `the system declares clusters of ${sizes.join(' or ')} nodes`,
    "list the sizes that work in 'sizes'",
  );
}

/** To a node on fast clocks, every step of its machine, its network and its disk takes longer. */
const delayingFaults = ['pause', 'link', 'slow-disk', 'slow-cpu'];

function ofFastClocks({ cluster, ...context }: RunContext): Exclusion | undefined {
  const { system, workload } = context;
  const obstacle = obstacleToFastClocks(system, cluster?.hosting);
  if (obstacle !== undefined) return { kind: 'unsupported', reason: obstacle, remedy: 'test it at normal speed' };
  const remedy = `use ${setting('speed')}`;
  const excluded = delayingFaults.find((fault) => !allowsFault(fault, context));
  if (excluded !== undefined) return notPromised(`${excluded} is excluded, and fast clocks act like it`, remedy);
  if (system.clientClock?.isRead === 'yes') return notPromised('$millis() and $now() stay on real time', remedy);
  if (workload?.isOwn) return notPromised('your workload may measure time on its own clock', remedy);
  const mayHaveSessions = system.leases?.session ?? system.leases?.mayIgnoreTtl;
  if (workload?.leaseMs !== undefined && mayHaveSessions && system.connections !== undefined)
    return notPromised("a client library's heartbeats may keep the locks, and would come too late", remedy);
  return undefined;
}
