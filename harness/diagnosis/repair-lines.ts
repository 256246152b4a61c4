import type { StoryLine } from '../store/diagnosis.ts';
import { formatList } from './grammar.ts';
import type { RunFacts } from './run-facts.ts';

/** The first and the last time that the system's `repair` ran in an interval. */
export function repairLines(fromNs: number, toNs: number, { repairs = [] }: RunFacts): StoryLine[] {
  const lines = repairs.flatMap((all) => {
    const atNs = all[0]?.fromNs;
    if (atNs === undefined || atNs > toNs || all.every((one) => one.toNs < fromNs)) return [];
    const failed = all.filter(({ succeeded }) => !succeeded).map(({ node }) => node);
    const outcome = failed.length === 0 ? '' : `, without success on ${formatList(failed)}`;
    return [{ atNs, text: `the repair step runs on ${formatList(all.map(({ node }) => node))}${outcome}` }];
  });
  return lines.filter((_, at) => at === 0 || at === lines.length - 1);
}
