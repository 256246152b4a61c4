import type { History } from '../../checkers/history/history.ts';
import type { OtherFailure, StoryLine } from '../store/diagnosis.ts';
import type { Doubt } from '../store/doubts.ts';
import type { Finding } from '../store/run-record.ts';
import { nsPerMs } from '../support/time.ts';
import { diagnose } from './diagnose.ts';
import { endOfService } from './end-of-service.ts';
import { faultEpisodesOf, hasEffect } from './fault-episodes.ts';
import { nearbyFaults } from './nearby-faults.ts';
import type { RunFacts } from './run-facts.ts';
import { storyOf } from './story.ts';

const maxLines = 8;
/** An operation may begin just before the fault that makes it fail. */
const slackNs = 200 * nsPerMs;

type SuspectStory = Pick<OtherFailure, 'proof'> & { readonly story: StoryLine[] };

/** What led up to a suspect. `unexcused` are the findings of the workload's checkers, before any excuse. */
export function suspectStory(
  suspect: Doubt,
  unexcused: readonly Finding[],
  history: History,
  facts: RunFacts,
): SuspectStory {
  const findings = unexcused.filter(
    ({ checker }) =>
      suspect.kind === 'no-convergence' || (suspect.kind === 'unproven-violation' && checker === suspect.subject),
  );
  const diagnosis = diagnose({ history, findings, facts });
  if (diagnosis !== undefined)
    return { story: shortened(diagnosis.story), ...(diagnosis.proof && { proof: diagnosis.proof }) };

  const { nodes: named = [] } = suspect;
  const all = faultEpisodesOf(facts).filter(hasEffect);
  const firstFaultNs = Math.min(...all.map(({ firstNs }) => firstNs));
  const stopNs = suspect.kind === 'no-recovery' ? endOfService(history, named, firstFaultNs - slackNs) : undefined;
  const beganNs = suspect.atNs ?? stopNs;
  const atNs = Math.min(facts.endNs, (beganNs ?? facts.endNs) + (stopNs === undefined ? 0 : slackNs));
  const nodes = named.length > 0 ? named : facts.nodes;
  const episodes = nearbyFaults({ fromNs: atNs, toNs: atNs, nodes }, all, facts.nodes.length);
  if (episodes.length === 0) return { story: [] };
  const end = { atNs: facts.endNs, text: beganNs === undefined ? 'the run ends' : 'the run ends, without a recovery' };
  const begin = { atNs: beganNs ?? 0, text: 'the outage begins' };
  const events = beganNs === undefined ? [end] : stopNs === undefined ? [begin] : [begin, end];
  const proof = { fromNs: atNs, toNs: stopNs === undefined ? atNs : facts.endNs, nodes };
  const { lines, events: ownLines } = storyOf(
    { failure: { operations: [], events, proof }, episodes: episodes.slice(0, maxEpisodes), all },
    history,
    facts,
  );
  return {
    story: shortened(lines.length > maxLines ? ownLines : lines),
    ...(beganNs !== undefined && { proof: { fromNs: beganNs, toNs: atNs } }),
  };
}

const maxEpisodes = 3;

/** Keeps the operations that show the problem, and the latest of the other lines. */
function shortened(story: readonly StoryLine[]): StoryLine[] {
  const others = story.filter(({ role }) => role === undefined);
  const dropped = others.slice(0, Math.max(0, story.length - maxLines));
  return story.filter((line) => !dropped.includes(line));
}
