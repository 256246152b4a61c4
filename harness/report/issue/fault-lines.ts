import { describeFault, describeFaultEnd, scenarioSuffix } from '../../diagnosis/describe-fault.ts';
import { triggerSuffix } from '../../diagnosis/describe-trigger.ts';
import { faultEpisodesOf, hasEffect, isPowerLoss, unrecordedOf } from '../../diagnosis/fault-episodes.ts';
import type { RunFacts } from '../../diagnosis/run-facts.ts';
import type { StoryLine } from '../../store/diagnosis.ts';
import { seconds } from '../../support/format.ts';
import { nsPerMs } from '../../support/time.ts';
import type { IssueFacts } from '../data/issue-facts.ts';

/** The start and the end of each fault. */
function faultEventsOf(facts: RunFacts): StoryLine[] {
  const episodes = faultEpisodesOf(facts);
  return [
    ...episodes.flatMap((episode) => {
      const end = describeFaultEnd(episode, facts.nodes);
      const origin = hasEffect(episode) ? scenarioSuffix(episode) + triggerSuffix(episode, facts) : '';
      const text = describeFault(episode, facts.nodes) + origin;
      const start = { atNs: episode.fromNs, text };
      return end === undefined ? [start] : [start, { atNs: episode.lastNs, text: end }];
    }),
    ...unrecordedOf(facts, episodes).flatMap(({ fault, target, fromNs, toNs }) => [
      { atNs: fromNs, text: `${fault} starts${target === undefined ? '' : `: ${JSON.stringify(target)}`}` },
      ...(toNs === undefined ? [] : [{ atNs: toNs, text: `${fault} ends` }]),
    ]),
  ];
}

/** The starts and ends of a run's faults, with the changes of leader between them. */
export function faultFactsOf(facts: RunFacts): Pick<IssueFacts, 'faults' | 'hadPowerLoss'> {
  if (facts.faultsUnknown) return { hadPowerLoss: false };
  const episodes = faultEpisodesOf(facts);
  const faults = faultEventsOf(facts);
  const leaders = (facts.schedule?.leaders ?? []).map(({ atMs, node }) => ({
    atNs: facts.beganNs + atMs * nsPerMs,
    text: `(${node} is seen to lead)`,
  }));
  const events = faults.length === 0 ? [] : [...leaders, ...faults].sort((a, b) => a.atNs - b.atNs);
  return {
    faults: events.map(({ atNs, text }) => `${seconds(atNs).padStart(9)}  ${text}`),
    hadPowerLoss: episodes.some(isPowerLoss),
  };
}
