import type { CompanionResult } from '../../store/run-record.ts';
import type { CampaignRun } from './record.ts';

/**
 * One result for each workload of each run: the record's own entries, and one for each companion that has none. Several
 * of them share a cluster, so faults and elections must be counted in `record.runs`.
 */
export const judgedWorkloads = ({ runs }: { readonly runs: readonly CampaignRun[] }): CampaignRun[] =>
  runs.flatMap((run) => [run, ...(run.companions ?? []).map((companion) => entryOfCompanion(run, companion))]);

function entryOfCompanion(
  main: CampaignRun,
  { workload, verdict, why, doubts, checked }: CompanionResult,
): CampaignRun {
  const { id, system, nemesis, environment, bugs, seed, startedAt, command } = main;
  const { nodes, setup, place, reached, skippedFaults } = main;
  return {
    id,
    system,
    nemesis,
    environment,
    bugs,
    seed,
    startedAt,
    command,
    ...(nodes !== undefined && { nodes }),
    ...(setup && { setup }),
    ...(place !== undefined && { place }),
    ...(reached && { reached }),
    ...(skippedFaults && { skippedFaults }),
    isCompanion: true,
    workload,
    verdict,
    kind: '',
    headline: verdict === 'pass' ? '' : why,
    ...(verdict === 'undecided' && { doubts }),
    checked,
    operations: checked.operations,
  };
}
