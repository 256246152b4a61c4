/** The campaign of `--matrix`: each usual workload with each usual fault. */
import type { System } from '../../system-under-test/contract/system.ts';
import { systemNamed } from '../config/systems.ts';
import { outlivesRun } from '../environments/catalogue.ts';
import { failoverSeconds, toleratesAnyMinority, withProgressBound } from '../run/availability/needs.ts';
import { defaults } from '../run/plan.ts';
import { workloadNamesWith } from '../workloads/catalogue.ts';
import { exceededLimit } from '../workloads/known-limits.ts';
import {
  type CampaignOverrides,
  defaultNemeses,
  defaultWorkloads,
  isInContainers,
  type Matrix,
  withRunSettings,
} from './campaign-file.ts';

/** The settings that determine which runs apply. */
interface Target {
  readonly system: System;
  readonly environment: string | undefined;
  readonly workloads: readonly string[];
  readonly nodes: number;
  readonly options: Readonly<Record<string, string>>;
}

const short: Matrix = { nodes: defaults.nodes, concurrency: '2n', rate: 120, jobs: 'auto' };
/** `all` needs a longer time limit, because it first injects each fault alone. */
const allFaults: Matrix = { nemeses: ['all'], 'time-limit': '36s' };
const singleFault: Matrix = { 'time-limit': '7s' };
/** High concurrency, because a client must be waiting on the right node at the right moment. */
const staleLeader: Matrix = { nemeses: ['stale-leader'], concurrency: '4n', 'time-limit': '2m' };
/** Many clients, because most of them soon wait for a write that the isolated leader cannot commit. */
const skewedLeader: Matrix = { nemeses: ['skewed-leader'], concurrency: '4n', 'time-limit': '30s' };

const staleLeaderWorkloads = workloadNamesWith('exposesStaleLeader');
/** Without a bound, a failover that takes longer than this counts as none. */
const defaultFailoverSeconds = 30;

export function defaultMatrix(overrides: CampaignOverrides = {}): readonly Matrix[] {
  const { system: name = defaults.system, environment, progressWithin } = overrides;
  const { workloads = defaultWorkloads(name), nemeses, ...settings } = overrides.settings ?? {};
  const system = withProgressBound(systemNamed(name), progressWithin);
  const nodes = Math.min(settings.nodes ?? defaults.nodes, system.processes?.maxNodes ?? Infinity);
  const target = { system, environment, workloads, nodes, options: settings.options ?? {} };
  const complete = (matrix: Matrix): Matrix => withRunSettings({ ...short, systems: [name], ...matrix }, settings);
  if (nemeses !== undefined)
    return nemeses.map((nemesis) => complete({ ...matrixFor(nemesis), workloads: [...workloads] }));
  // Seeds count up, so new runs go at the end.
  return [
    ...workloads.flatMap((workload) => usualMatrices(target, workload)).map(complete),
    ...clockMatrices(target).map(complete),
    // Its fault must fit into its time limit.
    ...failoverMatrices(target).map((matrix) => ({ ...complete(matrix), 'time-limit': matrix['time-limit'] })),
  ];
}

const matrixFor = (nemesis: string): Matrix =>
  [allFaults, staleLeader, skewedLeader].find(({ nemeses }) => nemeses?.includes(nemesis)) ?? { nemeses: [nemesis] };

/** The runs of `all` are the heaviest, so they are spread among the others. */
function usualMatrices(target: Target, workload: string): Matrix[] {
  const single = defaultNemeses(target.system, { ...target, workload }).filter((name) => name !== 'all');
  const matrices = [allFaults, { ...singleFault, nemeses: single }];
  if (staleLeaderWorkloads.includes(workload) && needsStaleLeader(target)) matrices.push(staleLeader);
  return matrices.map((matrix) => ({ ...matrix, workloads: [workload] }));
}

/** One run in which the leader stays down for longer than a failover may take. */
function failoverMatrices(target: Target): Matrix[] {
  const { system, environment, workloads, nodes, options } = target;
  const { progress } = system.health;
  // A system in TypeScript shows only in a run whether it has a leader.
  const mayFailOver = hasLeaderAndFollowers(target) || (progress?.isDeclared && nodes >= 3);
  if (!mayFailOver || !toleratesAnyMinority(system) || outlivesRun(environment)) return [];
  const withinMs = progress?.withinMs?.(options);
  const seconds = withinMs === undefined ? defaultFailoverSeconds : failoverSeconds(withinMs);
  return workloads
    .filter((workload) => tolerates(target, workload, 'kill'))
    .slice(0, 1)
    .map((workload) => ({
      workloads: [workload],
      nemeses: [`kill:leader=${seconds}s`],
      'time-limit': `${seconds + 4}s`,
      hasDrawnFaults: true,
    }));
}

/**
 * Only a run can determine whether its host can set a program's clocks, and whether the program reads them. All shards must
 * plan the same runs, so these skip their fault if it does not apply.
 */
function clockMatrices(target: Target): Matrix[] {
  const { system, environment, workloads } = target;
  if (outlivesRun(environment)) return [];
  const has = (workload: string, fault: string): boolean =>
    defaultNemeses(system, { ...target, workload }).includes(fault);
  const matricesOf = (fault: string, chosen: readonly string[], settings: Matrix): Matrix[] =>
    chosen
      .filter((workload) => tolerates(target, workload, fault))
      .map((workload) => ({ ...settings, workloads: [workload], nemeses: [fault], hasDrawnFaults: true }));
  const withoutClock = workloads.filter((workload) => !has(workload, 'clock'));
  const partitioned = hasLeaderAndFollowers(target) ? workloads.filter((workload) => has(workload, 'partition')) : [];
  const withLeases = partitioned.filter((workload) => staleLeaderWorkloads.includes(workload));
  return [
    ...matricesOf('skewed-leader', withLeases.length > 0 ? withLeases : partitioned.slice(0, 1), skewedLeader),
    ...matricesOf('clock', withoutClock, singleFault),
  ];
}

const tolerates = ({ system, options }: Target, workload: string, fault: string): boolean =>
  exceededLimit(system, { workload, options, faults: [fault] }) === undefined;

export function hasLeaderAndFollowers({
  system: { health, simulation, processes },
  nodes,
}: Pick<Target, 'system' | 'nodes'>): boolean {
  // Every plugged-in system has the role, even if no node ever takes it.
  const hasLeader = simulation === undefined ? health.hasLeader === true : health.roles?.leader !== undefined;
  return hasLeader && processes !== undefined && nodes >= 3;
}

/** True if `stale-leader` can be injected and the system has no simulation that would cover it instead. */
function needsStaleLeader(target: Target): boolean {
  const { system, environment } = target;
  const hasProxies = system.processes?.direct === undefined && process.platform === 'linux';
  const canPartition = isInContainers(environment) || hasProxies;
  return system.simulation === undefined && hasLeaderAndFollowers(target) && !outlivesRun(environment) && canPartition;
}
