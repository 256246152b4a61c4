/** Chooses the recorded reads that can judge the outcomes of a race. */

import { isSafeMethod } from '../record/recording.ts';
import type { SurveyedRequest } from '../replay/survey.ts';
import type { Candidate } from './candidates.ts';

const maxReads = 6;

/** The nearest different reads of what the race writes, among those that can be sent from its state. */
export function laterReadsOf(script: readonly SurveyedRequest[], { requests, position, early }: Candidate): number[] {
  const writingRoutes = new Set(script.filter(({ writes }) => writes).map(({ route }) => route));
  const sentBy = (at: number): string => JSON.stringify({ ...script[at]!.entry, name: undefined });
  const usable = [...script.keys()].filter((at) => {
    const { kind, entry, route, needs, footprint, start, isPreparation } = script[at]!;
    return (
      kind === 'ok' &&
      !isPreparation &&
      (start === undefined || (start.at === at && start.state.epoch === script[position]!.start!.state.epoch)) &&
      (isSafeMethod(entry.method) || !writingRoutes.has(route)) &&
      needs.every((needed) => needed < position || early.includes(needed)) &&
      requests.some((racing) => script[racing]!.footprint.conflictsWith(footprint))
    );
  });
  usable.sort((a, b) => Math.abs(a - position) - Math.abs(b - position));
  const distinct = Map.groupBy(usable, sentBy);
  // These are sent again anyway.
  for (const at of requests) if (isSafeMethod(script[at]!.entry.method)) distinct.delete(sentBy(at));
  return Array.from(distinct.values(), ([first]) => first!).slice(0, maxReads);
}
