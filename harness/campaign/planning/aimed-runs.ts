/** The runs of a search for the faults that cannot be part of a walk, because they need a cluster to themselves. */
import { faultKindNamed } from '../../../nemesis/faults/catalogue.ts';
import { resizeName } from '../../../nemesis/faults/resize.ts';
import { lingeringLeader } from '../../../nemesis/scenarios/lingering-leader.ts';
import { hasStockPorts } from '../../config/networks.ts';
import { declaredSystem } from '../../config/systems.ts';
import { hasVirtualTime } from '../../environments/catalogue.ts';
import { defaults } from '../../run/plan.ts';
import { workloadNamed } from '../../workloads/catalogue.ts';
import { allowsFault } from '../../workloads/exclusions.ts';
import { hasLeaderAndFollowers } from '../../workloads/fault-obstacles.ts';
import type { CampaignOverrides } from './campaign-file.ts';
import { type DefaultRun, matrixRuns, matrixWorkloads, setupOf } from './default-matrix.ts';
import { contextOf } from './drawn-run.ts';
import { searchedWorkloads } from './searched-workloads.ts';
import { searchedSizes } from './sizes.ts';

export function aimedRuns(overrides: CampaignOverrides): DefaultRun[] {
  const workloads = searchedWorkloads(overrides);
  const sizes = searchedSizes(declaredSystem(overrides.system ?? defaults.system));
  const basic = workloads.find((name) => workloadNamed(name).traits?.isBasic) ?? workloads[0];
  return [
    ...leaderRuns(overrides, workloads, Math.min(...sizes.filter((size) => size >= 3))),
    ...(basic === undefined ? [] : resizeRuns(overrides, basic, Math.max(...sizes))),
    ...(workloads.includes('set') ? slowClockRuns(overrides) : []),
  ];
}

/** The runs of the matrix that keep a leader away for longer than a walk does. */
function leaderRuns(overrides: CampaignOverrides, searched: readonly string[], nodes: number): DefaultRun[] {
  const usual = matrixWorkloads(overrides);
  const workloads = searched.filter((name) => usual.includes(name) || workloadNamed(name).traits?.exposesStaleLeader);
  const widened = { ...overrides, settings: { ...overrides.settings, workloads } };
  return matrixRuns(widened, nodes).flatMap((run) => {
    const [limit] = run.faults.flatMap(({ name }) => faultKindNamed(name)?.searchTimeLimit ?? []);
    if (limit !== undefined) return { ...run, load: { ...run.load, 'time-limit': limit } };
    return run.isFailover ? run : [];
  });
}

/** Empty if the cluster cannot change its size. The run has the most nodes, so that it has the most sizes. */
function resizeRuns(overrides: CampaignOverrides, workload: string, nodes: number): DefaultRun[] {
  const setup = { ...setupOf(overrides, workload, nodes), canSkipFaults: true };
  if (!allowsFault(resizeName, contextOf(setup))) return [];
  // In real time, it goes on until it has been through its sizes. A simulation ends at its limit.
  const limit = hasVirtualTime(setup.environment) ? '40s' : '15s';
  return [{ ...setup, faults: [{ name: resizeName }], load: { concurrency: '3n', rate: 75, 'time-limit': limit } }];
}

/**
 * A slow clock voids a leader's lease, so this run reads only after its faults. It needs proxies, because in a namespace
 * no connection opens over a link that works in one direction.
 */
function slowClockRuns(overrides: CampaignOverrides): DefaultRun[] {
  if (workloadNamed('set').isOwn) return [];
  const setup = { ...setupOf(overrides, 'set', 3), canSkipFaults: true };
  const { system, nodes, options } = setup;
  const context = contextOf(setup);
  const hasProxies = context.cluster.hosting === 'processes' && !system.processes?.direct && !hasStockPorts(system);
  const isOwnCluster = system.simulation === undefined && system.topology === undefined;
  const isPossible = hasProxies && isOwnCluster && lingeringLeader.sizes.includes(nodes);
  if (!isPossible || !hasLeaderAndFollowers(system, nodes) || !allowsFault(lingeringLeader.name, context)) return [];
  if ((overrides.settings?.network ?? 'proxies') !== 'proxies') return [];
  return [
    {
      ...setup,
      options: { ...options, 'read-percent': '0' },
      faults: [{ name: lingeringLeader.name }],
      // Some clients must still be idle, and know only the old leader, when its successor is elected.
      load: { concurrency: '75', rate: 15, 'time-limit': '90s', network: 'proxies' },
    },
  ];
}
