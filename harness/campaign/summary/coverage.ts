/** The table of workloads against kinds of fault on a campaign's page. */

import { faultNameIn } from '../../../nemesis/fault-length.ts';
import { splitFaults } from '../../../nemesis/fault-list.ts';
import { faultKinds } from '../../../nemesis/faults/catalogue.ts';
import type { CoverageCell, CoverageTable } from '../../report/overview/updates.ts';
import type { CampaignRecord, CampaignRun, CampaignScope } from '../record/record.ts';
import { judgedWorkloads } from '../record/workloads.ts';
import { isDecided } from './totals.ts';

/** These have a column even if no run had them. */
const usualFaults = ['partition', 'clock', 'kill', 'pause'];
const noFault = 'none';
/** Further runs of a cell are only counted. */
const maxLinkedRuns = 8;

/** One table for each system. */
export const coverageOf = ({ runs, scope }: CampaignRecord): CoverageTable[] =>
  [...Map.groupBy(judgedWorkloads({ runs }), ({ system }) => system)].map(([system, own]) =>
    tableOf(system, own, scope),
  );

/** The faults that the run injected. For a run without counts, those that it was to inject. */
export function faultsOf({ reached, nemesis, skippedFaults = [] }: CampaignRun): string[] {
  const requested = splitFaults(nemesis).map(faultNameIn);
  const isSkipped = (fault: string): boolean => skippedFaults.some(({ name }) => name === fault);
  const injected = Object.keys(reached?.faults ?? {});
  return injected.length > 0 ? injected : requested.filter((fault) => !isSkipped(fault));
}

function tableOf(system: string, runs: readonly CampaignRun[], scope: CampaignScope | undefined): CoverageTable {
  const known = faultKinds.map(({ name }) => name);
  const hasCluster = runs.some(({ nodes }) => nodes !== 1);
  const usual = usualFaults.filter(
    (fault) => runs.some(({ races }) => !races) && (hasCluster || fault !== 'partition'),
  );
  const skipped = runs.flatMap(({ skippedFaults = [] }) => skippedFaults.map(({ name }) => name));
  const used = runs.flatMap(faultsOf);
  const others = [
    ...Object.values(scope?.allowed ?? {}).flat(),
    ...used,
    ...skipped.filter((name) => known.includes(name)),
  ];
  const faults = [...new Set([...(used.includes(noFault) ? [noFault] : []), ...usual, ...others.sort()])];
  const workloads = [...new Set([...runs.map(({ workload }) => workload), ...Object.keys(scope?.allowed ?? {})])];
  const rows = workloads.map((workload) => {
    const own = runs.filter((run) => run.workload === workload);
    return { workload, cells: faults.map((fault) => cellOf(own, fault, scope?.allowed[workload])) };
  });
  return { system, faults, rows };
}

function cellOf(all: readonly CampaignRun[], fault: string, allowed: readonly string[] | undefined): CoverageCell {
  const runs = all.filter((run) => faultsOf(run).includes(fault));
  const decided = runs.filter(isDecided);
  const linked = [
    ...runs.filter(({ verdict }) => verdict !== 'pass'),
    ...runs.filter(({ verdict }) => verdict === 'pass'),
  ];
  const counts = {
    runs: runs.length,
    injections: decided.reduce((sum, { reached }) => sum + (reached?.faults?.[fault] ?? 0), 0),
    ids: linked.slice(0, maxLinkedRuns).map(({ id }) => id),
  };
  if (runs.some(({ verdict }) => verdict === 'violation' || verdict === 'error')) return { state: 'failed', ...counts };
  if (runs.length > 0) return { state: decided.length > 0 ? 'passed' : 'undecided', ...counts };
  const skipped = all.flatMap(({ skippedFaults = [] }) => skippedFaults).find(({ name }) => name === fault);
  if (skipped !== undefined) return { state: 'skipped', why: skipped.reason, ...counts };
  return { state: allowed === undefined || allowed.includes(fault) ? 'not tested' : 'not searched', ...counts };
}
