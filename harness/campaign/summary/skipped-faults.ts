import { faultNameIn } from '../../../nemesis/fault-length.ts';
import { splitFaults } from '../../../nemesis/fault-list.ts';
import type { SkippedFault } from '../../store/run-record.ts';
import { defined } from '../../support/defined.ts';
import type { CampaignRun } from '../record/record.ts';

/**
 * The faults that runs skipped, unless another run of the same system and workload had them. If that holds only for part
 * of the campaign, the name says for which.
 */
export function skippedInCampaign(runs: readonly CampaignRun[]): SkippedFault[] {
  const hasOneSystem = runs.every(({ system }) => system === runs[0]?.system);
  const parts = Map.groupBy(runs, ({ system, workload }) => (hasOneSystem ? workload : `${system} ${workload}`));
  const skips = [...parts].flatMap(([part, own]) => {
    const byName = new Map(own.flatMap(({ skippedFaults = [] }) => skippedFaults).map((fault) => [fault.name, fault]));
    return [...byName.values()]
      .filter(({ name }) => !own.some((run) => injects(run, name)))
      .map((fault) => ({ part, fault }));
  });
  const partsWithSkips = [...parts.values()].filter((own) => own.some(({ skippedFaults }) => skippedFaults)).length;
  return [...Map.groupBy(skips, ({ fault }) => `${fault.name} ${fault.reason}`).values()].map((same) => {
    const { fault } = defined(same[0], 'no group is empty');
    if (same.length === partsWithSkips && !runs.some((run) => injects(run, fault.name))) return fault;
    return { ...fault, name: `${fault.name} (with ${same.map(({ part }) => part).join(', ')})` };
  });
}

/** A run of `all` that lists no skipped faults did not get as far as its load. */
export function injects({ nemesis, skippedFaults }: CampaignRun, fault: string): boolean {
  if (skippedFaults?.some(({ name }) => name === fault)) return false;
  const names = splitFaults(nemesis).map(faultNameIn);
  return names.includes(fault) || (names.includes('all') && skippedFaults !== undefined);
}
