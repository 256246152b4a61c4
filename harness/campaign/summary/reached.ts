/** What the runs of a campaign reached together, and what none of them did. */
import type { Reached } from '../../store/reached.ts';
import { count } from '../../support/format.ts';
import type { CampaignRecord } from '../record/record.ts';
import { stepLinesOf } from './explored.ts';

interface Total {
  readonly name: string;
  readonly total: number;
  /** The setting that would reach it. */
  readonly advice: string;
}

/** One line for each group of counts. */
export const reachedInCampaign = (record: CampaignRecord): string[] => [
  ...totalsOf(record)
    .map((group) => group.filter(({ total }) => total > 0).map(({ name, total }) => `${name}: ${count(total)}`))
    .filter((group) => group.length > 0)
    .map((group) => group.join('; ')),
  ...stepLinesOf(record),
];

export const unreachedIn = (record: CampaignRecord): { what: string; how: string }[] =>
  totalsOf(record)
    .flat()
    .filter(({ total }) => total === 0)
    .map(({ name, advice }) => ({ what: name, how: advice }));

function totalsOf({ runs }: CampaignRecord): Total[][] {
  const all = runs.flatMap(({ reached }) => reached ?? []);
  if (all.length === 0) return [];
  const sum = (of: (one: Reached) => number | undefined): number =>
    all.reduce((total, one) => total + (of(one) ?? 0), 0);
  const named = (field: 'situations' | 'logEvents', advice: string) =>
    [...new Set(all.flatMap((one) => Object.keys(one[field])))].map((name) => ({
      name,
      total: sum((one) => one[field][name]),
      advice,
    }));
  const leaderAdvice = all.some(({ leaderChanges }) => leaderChanges !== undefined)
    ? 'use three or more nodes, and a --time-limit of many failovers'
    : "if the system has a leader, report it in 'status'";
  const leaderChanges = { name: 'leader changes', total: sum((one) => one.leaderChanges), advice: leaderAdvice };
  const hasCluster = runs.some(({ reached, nodes }) => reached !== undefined && nodes !== 1);
  return [
    [
      ...(hasCluster ? [leaderChanges] : []),
      {
        name: 'restarts',
        total: sum((one) => one.restarts),
        advice: "add kill to --nemesis, or remove it from 'excludeFaults'",
      },
      {
        name: 'seconds with overlapping faults',
        total: Math.ceil(sum((one) => one.overlapMs) / 1000),
        advice: 'list several faults in one --nemesis',
      },
    ],
    named('logEvents', "check the pattern in 'logEvents', or list an option's value that causes it in 'worthTrying'"),
    named('situations', 'raise --time-limit or --concurrency'),
  ];
}
