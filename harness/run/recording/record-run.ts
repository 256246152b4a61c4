import { relative, resolve } from 'node:path';
import type { FaultReport, NemesisReport } from '../../../nemesis/nemesis.ts';
import { servingRole, unmanagedNodes } from '../../../system-under-test/contract/topology.ts';
import { withoutSecrets } from '../../config/secret-options.ts';
import type { ChangedFile } from '../../environments/cluster/environment.ts';
import type { FaultRecord, Phase, RunRecord, ScheduleStep, SkippedFault } from '../../store/run-record.ts';
import { isModulePath } from '../../support/module-file.ts';
import { nsPerMs, nsPerSecond } from '../../support/time.ts';
import { toleratesAnyMinority } from '../availability/needs.ts';
import { inapplicableFaults } from '../drivers/select-faults.ts';
import { commandOf } from '../plan.ts';
import type { RunState } from '../run-state.ts';
import { minCountsOf } from '../verdict/min-counts.ts';

/** Builds the run record (`run.json`). May be called at any point in the run. */
export function recordOf(state: RunState): RunRecord {
  const { plan, driver, runDirectory, origin, loopLag } = state.options;
  const { startedAt, faultline, commit, campaign, command } = origin;
  const { workload } = plan.request;
  const { servedBy, progress } = plan.system.health;
  const { topology } = plan.system;
  const clientsUse = servingRole(topology);
  const skippedFaults = skippedFaultsIn(state);
  const lag = loopLag();
  const minCounts = driver.minCounts ?? minCountsOf(plan);
  const tested = [...(state.options.programs?.() ?? []), ...state.tested];
  return {
    version: 2,
    faultline,
    ...(commit === undefined ? {} : { commit }),
    system: plan.system.name,
    ...(tested.length > 0 && { tested }),
    ...(servedBy === undefined ? {} : { servedBy }),
    ...(progress?.needs !== undefined && !toleratesAnyMinority(plan.system) && { mayNeedAnyNode: true as const }),
    ...(clientsUse === undefined ? {} : { clientsUse }),
    workload: plan.workload.name,
    ...(isModulePath(workload) ? { workloadFile: relative(runDirectory, resolve(workload)) } : {}),
    nemesis: plan.nemesis,
    environment: plan.environment,
    ...(state.network && { network: state.network.name }),
    ...(state.changedFiles.length > 0 && { changedFiles: listed(state.changedFiles) }),
    nodes: [...plan.nodes, ...unmanagedNodes(topology)],
    concurrency: plan.concurrency,
    rate: plan.rate,
    timeLimitMs: plan.timeLimitMs,
    requestTimeoutMs: plan.workload.timeoutMs,
    ...(state.isCompanion && { isCompanion: true as const }),
    ...(plan.failoverMs !== undefined && { failoverMs: plan.failoverMs }),
    ...(plan.system.speed !== undefined && { speed: plan.system.speed }),
    seed: plan.seed,
    bugs: [...plan.bugs],
    options: withoutSecrets({ ...plan.options, ...plan.workloadOptions }),
    ...(plan.isolation === undefined ? {} : { isolation: plan.isolation }),
    ...(plan.system.reads && { reads: plan.system.reads }),
    ...(plan.system.writes && { writes: plan.system.writes }),
    startedAt: startedAt.toISOString(),
    ...(campaign === undefined ? {} : { campaign }),
    command: [...(command ?? commandOf(plan))],
    ...(state.messages && { messages: state.messages }),
    ...(minCounts && { minCounts }),
    phases: state.phases.map((phase): Phase => ({ ...phase })),
    operations: state.clients?.counts ?? {},
    opsPerSecond: opsPerSecond(state),
    faults: faultsIn(state),
    ...(skippedFaults.length > 0 && { skippedFaults }),
    ...(state.crashPoint && { crash: state.crashPoint }),
    schedule: state.nemesis === undefined ? [...state.plannedFaults.steps] : stepsOf(state.nemesis),
    ...(lag === undefined ? {} : { loopLag: lag }),
    clocks: state.clocks,
    nodeInfo: Object.fromEntries(state.statuses),
  };
}

/** Every planned fault with its measurements. */
export function faultsIn({ nemesis, plannedFaults }: RunState): FaultRecord[] {
  const reports = new Map(nemesis?.faults.map((report) => [report.name, report]));
  return plannedFaults.names.map((name) => {
    const report = reports.get(name);
    return report === undefined ? { name, injections: 0, proven: 0, evidence: [] } : faultRecord(report);
  });
}

const skippedFaultsIn = ({ faults, options, nemesis }: RunState): SkippedFault[] => [
  ...faults.skipped,
  ...inapplicableFaults(options.plan, nemesis),
];

const faultRecord = ({ name, injections, proven, unmeasurable, evidence }: FaultReport): FaultRecord => ({
  name,
  injections,
  proven,
  unmeasurable,
  evidence: evidence.map(({ startedAtMs, target, inject }) => ({
    atNs: Math.round(startedAtMs * nsPerMs),
    target,
    what: inject.what,
    proven: inject.proven,
    ...(inject.unmeasurable && { unmeasurable: true as const }),
    ...(inject.miss && { remedy: inject.miss.remedy, miss: inject.miss.kind }),
    measured: JSON.stringify(inject.measured),
  })),
});

/** The injections and heals that were performed, in time order. */
const stepsOf = ({ faults }: NemesisReport): ScheduleStep[] =>
  faults
    .flatMap(({ name, evidence }) =>
      evidence.flatMap(({ startedAtMs, endedAtMs, target }): ScheduleStep[] => [
        { atNs: Math.round(startedAtMs * nsPerMs), fault: name, action: 'inject', target },
        { atNs: Math.round(endedAtMs * nsPerMs), fault: name, action: 'heal', target },
      ]),
    )
    .sort((a, b) => a.atNs - b.atNs);

/** Completed operations per second of the load. */
function opsPerSecond({ phases, clients }: Pick<RunState, 'phases' | 'clients'>): number {
  const load = phases.find(({ name }) => name === 'load');
  if (load?.endNs === undefined) return 0;
  const counts = Object.values(clients?.counts.load ?? {});
  const completed = counts.reduce((sum, { ok, failed, unknown }) => sum + ok + failed + unknown, 0);
  return Math.round((completed * nsPerSecond * 10) / Math.max(1, load.endNs - load.startNs)) / 10;
}

const maxListedFiles = 100;

/** The latest changes come first, since those of the start are mostly caches. */
const listed = (files: readonly ChangedFile[]): NonNullable<RunRecord['changedFiles']> => ({
  count: files.length,
  paths: files
    .toSorted((a, b) => b.changedMs - a.changedMs)
    .slice(0, maxListedFiles)
    .map(({ path }) => path),
});
