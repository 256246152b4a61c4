import type { History } from '../../checkers/history/history.ts';
import type { Doubt } from '../store/doubts.ts';
import type { Finding } from '../store/run-record.ts';
import { diagnose } from './diagnose.ts';
import { faultEpisodesOf, hasEffect } from './fault-episodes.ts';
import { nearbyFaults } from './nearby-faults.ts';
import type { RunFacts } from './run-facts.ts';
import { formatStory, storyOf } from './story.ts';

const maxLines = 8;

/** What led up to a suspect. `unexcused` are the findings of the workload's checkers, before any excuse. */
export function suspectStory(
  suspect: Doubt,
  unexcused: readonly Finding[],
  history: History,
  facts: RunFacts,
): string[] {
  const findings = unexcused.filter(({ checker }) => checker === suspect.subject);
  const diagnosis = suspect.kind === 'unproven-violation' ? diagnose({ history, findings, facts }) : undefined;
  if (diagnosis !== undefined) return formatStory(diagnosis.story).slice(-maxLines);
  const { atNs = facts.endNs, what } = suspect;
  const words = new Set(what.split(/[^\w-]+/));
  const named = facts.nodes.filter((node) => words.has(node));
  const proof = { fromNs: atNs, toNs: atNs, nodes: named.length > 0 ? named : facts.nodes };
  const all = faultEpisodesOf(facts).filter(hasEffect);
  const events = [{ atNs, text: suspect.atNs === undefined ? 'the run ends' : 'the outage begins' }];
  const episodes = nearbyFaults(proof, all, facts.nodes.length);
  if (episodes.length === 0) return [];
  return formatStory(
    storyOf({ failure: { operations: [], events, proof }, episodes, all }, history, facts).lines,
  ).slice(-maxLines);
}
