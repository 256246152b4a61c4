/** The campaign of `--matrix`: each usual workload with each usual fault. */
import { skewedLeaderKind } from '../../../nemesis/faults/skewed-leader.ts';
import { staleLeaderKind } from '../../../nemesis/faults/stale-leader.ts';
import { chosenSize, requestedSize } from '../../../system-under-test/contract/nodes.ts';
import { declaredSystem } from '../../config/systems.ts';
import {
  failoverSeconds,
  hasElectingRole,
  toleratesAnyMinority,
  withProgressBound,
} from '../../run/availability/needs.ts';
import { defaults } from '../../run/plan.ts';
import { durationMs } from '../../support/units.ts';
import { workloadNamesWith } from '../../workloads/catalogue.ts';
import { allowsFault } from '../../workloads/exclusions.ts';
import { hasLeaderAndFollowers } from '../../workloads/fault-obstacles.ts';
import { joinWorkloads } from '../../workloads/sharing.ts';
import {
  type CampaignOverrides,
  defaultNemeses,
  defaultWorkloads,
  type Matrix,
  withRunSettings,
} from './campaign-file.ts';
import { contextOf, type DrawnRun, nemesisOf, type RunSetup } from './drawn-run.ts';

type Load = Pick<
  Matrix,
  'concurrency' | 'rate' | 'time-limit' | 'network' | 'speed' | 'failover' | 'ready-within' | 'request-timeout'
>;

/** A run of the matrix or the search. */
export interface DefaultRun extends DrawnRun {
  /** Flags override it. */
  readonly load: Load;
  /** Its fault must fit into its time limit, and both follow from the options. Neither may change. */
  readonly isFailover?: true;
  /** In a search: an opening run without faults or with the basic ones, or a kind of walk. */
  readonly purpose?: 'calm' | 'basic' | 'steps' | 'scenarios';
  /** It makes up for a thin run. */
  readonly isRepetition?: true;
  /** See `CampaignRun.isHurried`. */
  readonly isHurried?: boolean;
  /** The other workloads on its cluster. */
  readonly companions?: readonly string[];
  /** Its values are as large as the system turns out to accept. */
  readonly padsValues?: boolean;
  /** It stays at normal speed, even if the search chooses another. */
  readonly keepsSpeed?: true;
  /** If the number of clients follows the rate. */
  readonly clientsFor?: (rate: number) => Pick<Load, 'concurrency'>;
}

export type DefaultWalk = DefaultRun & { readonly purpose: 'steps' | 'scenarios' };

export const isWalk = (run: DefaultRun): run is DefaultWalk => run.purpose === 'steps' || run.purpose === 'scenarios';

export const timeLimitMsOf = ({ load }: DefaultRun): number =>
  durationMs(load['time-limit'] ?? defaults.timeLimit, 'the time limit of a drawn run');

const usualLoad: Load = { concurrency: '2n', rate: 120 };
const singleFaultLoad: Load = { 'time-limit': '7s' };
const loads = new Map<string, Load>([
  // It first injects each fault alone.
  ['all', { 'time-limit': '36s' }],
  // A client must be waiting on the right node at the right moment.
  [staleLeaderKind.name, { concurrency: '4n', 'time-limit': '2m' }],
  // Most clients soon wait for a write that the isolated leader cannot commit.
  [skewedLeaderKind.name, { concurrency: '4n', 'time-limit': '30s' }],
]);

const staleLeaderWorkloads = workloadNamesWith('exposesStaleLeader');
/** Without a bound, a failover that takes longer than this counts as none. */
const defaultFailoverSeconds = 30;

export function defaultMatrix(overrides: CampaignOverrides = {}): readonly Matrix[] {
  const { system = defaults.system, settings = {} } = overrides;
  if (settings.nemeses === undefined) return matrixRuns(overrides).map((run) => matrixOf(run, overrides));
  const common: Matrix = { systems: [system], workloads: [...matrixWorkloads(overrides)], jobs: 'auto', ...usualLoad };
  return settings.nemeses.map((nemesis) =>
    withRunSettings({ ...common, ...loads.get(nemesis) }, { ...settings, nemeses: [nemesis] }),
  );
}

/** The entry of a campaign with just this run. */
export function matrixOf(run: DefaultRun, { system = defaults.system, settings = {} }: CampaignOverrides): Matrix {
  const { workload, companions = [], nodes, options, load, canSkipFaults, isFailover, purpose } = run;
  return {
    ...withRunSettings({ systems: [system], nodes, options, jobs: 'auto', ...load }, settings),
    workloads: [joinWorkloads([workload, ...companions])],
    nemeses: [nemesisOf(run)],
    ...(canSkipFaults && { hasDrawnFaults: true }),
    ...((isFailover || purpose === 'calm') && { 'time-limit': load['time-limit'] }),
  };
}

/** A run with the user's settings, on about `wantedNodes` nodes unless those set the size. */
export function setupOf(overrides: CampaignOverrides, workload: string, wantedNodes: number): RunSetup {
  const { system: name = defaults.system, environment, isolation, progressWithin, settings = {} } = overrides;
  const system = withProgressBound(declaredSystem(name), progressWithin);
  const nodes = requestedSize(system.processes, settings.nodes ?? chosenSize(system.processes, wantedNodes));
  return { system, environment, isolation, workload, nodes, options: settings.options ?? {}, canSkipFaults: false };
}

export const matrixWorkloads = ({ system, settings, isolation }: CampaignOverrides): readonly string[] =>
  settings?.workloads ?? defaultWorkloads(system ?? defaults.system, { options: settings?.options, isolation });

export function matrixRuns(overrides: CampaignOverrides, wantedNodes: number = defaults.nodes): DefaultRun[] {
  const setups = matrixWorkloads(overrides).map((workload) => setupOf(overrides, workload, wantedNodes));
  return [...setups.flatMap(usualRuns), ...clockRuns(setups), ...setups.flatMap(failoverRun).slice(0, 1)];
}

/** Empty if the fault is excluded. */
function runWith(name: string, setup: RunSetup): DefaultRun[] {
  if (!allowsFault(name, contextOf(setup))) return [];
  return [{ ...setup, faults: [{ name }], load: { ...usualLoad, ...(loads.get(name) ?? singleFaultLoad) } }];
}

/** The runs of `all` are the heaviest, so they are spread among the others. */
function usualRuns(setup: RunSetup): DefaultRun[] {
  const names = ['all', ...defaultNemeses(setup).filter((name) => name !== 'all')];
  const runs = names.flatMap((name) => runWith(name, setup));
  const isOmitted = staleLeaderKind.whyNotMixed?.({ pluggedIn: setup.system.simulation === undefined }) !== undefined;
  if (isOmitted || !staleLeaderWorkloads.includes(setup.workload)) return runs;
  return [...runs, ...runWith(staleLeaderKind.name, withOptionalLinks(setup))];
}

/** Only a run shows whether it can cut the links on another platform, or between nodes that connect directly. */
const withOptionalLinks = (setup: RunSetup): RunSetup => ({
  ...setup,
  canSkipFaults: process.platform !== 'linux' || setup.system.processes?.direct === true,
});

/**
 * Only a run can determine whether its host can set a program's clocks, and whether the program reads them. All shards must
 * plan the same runs, so these skip their fault if it does not apply.
 */
function clockRuns(setups: readonly RunSetup[]): DefaultRun[] {
  const runsOf = (fault: string, chosen: readonly RunSetup[]): DefaultRun[] =>
    chosen.flatMap((setup) => runWith(fault, { ...setup, canSkipFaults: true }));
  const withoutClock = setups.filter((setup) => !defaultNemeses(setup).includes('clock'));
  const partitioned = setups.filter((setup) => defaultNemeses(withOptionalLinks(setup)).includes('partition'));
  const withLeases = partitioned.filter(({ workload }) => staleLeaderWorkloads.includes(workload));
  return [
    ...runsOf(skewedLeaderKind.name, withLeases.length > 0 ? withLeases : partitioned.slice(0, 1)),
    ...runsOf('clock', withoutClock),
  ];
}

/** The leader stays down for longer than a failover may take. */
function failoverRun(setup: RunSetup): DefaultRun[] {
  const { system, nodes, options } = setup;
  const { progress } = system.health;
  // A system in TypeScript shows only in a run whether it has a leader.
  const mayFailOver = hasLeaderAndFollowers(system, nodes) || (progress?.isDeclared && nodes >= 3);
  if (!(mayFailOver && toleratesAnyMinority(system)) && !hasElectingRole(system)) return [];
  const withinMs = progress?.withinMs?.(options);
  const seconds = withinMs === undefined ? defaultFailoverSeconds : failoverSeconds(withinMs);
  return runWith('kill', { ...setup, canSkipFaults: true }).map((run) => ({
    ...run,
    faults: [{ name: 'kill', variant: 'leader', seconds }],
    load: { ...usualLoad, 'time-limit': `${seconds + 4}s` },
    isFailover: true,
    keepsSpeed: true,
  }));
}
