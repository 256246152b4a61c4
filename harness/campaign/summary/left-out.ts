/** The faults, workloads and situations that a campaign has left out, and how to test them. */

import { faultNameIn, withoutDurations } from '../../../nemesis/fault-length.ts';
import { splitFaults } from '../../../nemesis/fault-list.ts';
import type { SkippedFault } from '../../store/run-record.ts';
import { counted } from '../../support/format.ts';
import { isPart } from '../record/gaps.ts';
import type { CampaignRecord } from '../record/record.ts';
import { judgedWorkloads } from '../record/workloads.ts';
import { unreachedIn } from './reached.ts';
import { skippedInCampaign } from './skipped-faults.ts';
import { injectionsIn, isDecided } from './totals.ts';

export interface Omission {
  readonly what: string;
  /** For a long `what`. */
  readonly brief?: string;
  readonly why?: string;
  readonly how: string;
}

export const describeOmission = ({ what, why, how }: Omission): string =>
  `${what} (${why === undefined ? '' : `${why.replace(/\.$/, '')}; `}${how})`;

/** The most important first. */
export const leftOutOf = (record: CampaignRecord): Omission[] => [
  ...byReason(record.scope?.blind ?? []),
  ...runsWithoutTime(record),
  ...byReason(skippedInCampaign(record.runs)),
  ...unrequestedFaults(record),
  ...byReason(record.scope?.excluded ?? []),
  ...undrawnPairs(record),
  ...unreachedIn(record),
];

export function byReason(skipped: readonly SkippedFault[]): Omission[] {
  const groups = new Map<string, Omission>();
  for (const { name, reason: why, remedy: how } of skipped) {
    const earlier = groups.get(why + how);
    groups.set(why + how, { what: earlier === undefined ? name : `${earlier.what}, ${name}`, why, how });
  }
  return [...groups.values()];
}

const faultsOf = ({ nemesis }: { readonly nemesis: string }): string[] => splitFaults(nemesis).map(faultNameIn);

/** Where the user has chosen the faults. */
function unrequestedFaults(record: CampaignRecord): Omission[] {
  const runs = record.runs.filter((run) => isDecided(run) && run.reached?.faults !== undefined);
  if (record.scope !== undefined || record.crash !== undefined || isPart(record) || runs.length === 0) return [];
  const injections = injectionsIn(runs);
  const requested = record.runs.flatMap((run) => [
    ...faultsOf(run),
    ...(run.skippedFaults ?? []).map(({ name }) => name),
  ]);
  const usual = [...(runs.some(({ nodes }) => nodes !== 1) ? ['partition'] : []), 'clock', 'kill', 'pause'];
  const missing = usual.filter((fault) => !injections.has(fault) && !requested.includes(fault));
  return missing.length === 0 ? [] : [{ what: missing.join(', '), how: `add --nemesis ${missing.join(',')}` }];
}

function runsWithoutTime(record: CampaignRecord): Omission[] {
  const done = record.runs.filter(isDecided).flatMap(({ nemesis }) => splitFaults(withoutDurations(nemesis)));
  const isDone = (fault: string): boolean => done.some((one) => one === fault || faultNameIn(one) === fault);
  const missing = isPart(record) ? [] : (record.scope?.ownRuns ?? []).filter((fault) => !isDone(fault));
  return missing.length === 0 ? [] : [{ what: missing.join(', '), how: 'search longer, with --for 1h' }];
}

function undrawnPairs(record: CampaignRecord): Omission[] {
  if (isPart(record)) return [];
  const gaps = Object.entries(record.scope?.allowed ?? {}).flatMap(([workload, faults]) => {
    const own = judgedWorkloads(record).filter((run) => run.workload === workload && isDecided(run));
    const drawn = new Set(own.flatMap(faultsOf));
    const missing = faults.filter((fault) => !drawn.has(fault));
    if (own.length === 0) return { text: workload, example: workload, pairs: Math.max(1, missing.length) };
    const text = `${workload} with ${missing.join(', ')}`;
    return missing.length === 0 ? [] : { text, example: `${workload} with ${missing[0]}`, pairs: missing.length };
  });
  const [first] = gaps;
  if (first === undefined) return [];
  const pairs = gaps.reduce((sum, gap) => sum + gap.pairs, 0);
  return [
    {
      what: gaps.map(({ text }) => text).join('; '),
      brief: `${counted(pairs, 'pair')} of a workload and a fault, such as ${first.example}`,
      how: 'search longer, with --for 1h',
    },
  ];
}
