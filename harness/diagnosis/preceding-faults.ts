import type { Note } from '../schedule/notes.ts';
import {
  describeActiveFault,
  describeFault,
  describeFaultEnd,
  describeNodes,
  scenarioSuffix,
} from './describe-fault.ts';
import type { Failure } from './failure.ts';
import { type FaultEpisode, unrecordedOf } from './fault-episodes.ts';
import { formatList, formatTime } from './grammar.ts';

/** The faults that explain a failure, and the sentence that describes them. */
export interface FaultContext {
  readonly episodes: readonly FaultEpisode[];
  readonly sentence: string;
}

export interface UntimedFailure {
  readonly failure: Pick<Failure, 'kind' | 'seen'>;
  /** The finding's reason, which is searched for node names. */
  readonly why: string;
  readonly episodes: readonly FaultEpisode[];
  readonly nodes: readonly string[];
  readonly notes: readonly Note[];
  /** See `RunFacts`. */
  readonly faultsUnknown?: true | undefined;
}

/**
 * Describes the faults before a failure that has no affected operations, such as a lack of progress. No association can
 * be measured, so this only reports the last fault of each node that the finding names.
 */
export function precedingFaultsOf({
  failure,
  why,
  episodes,
  nodes,
  notes,
  faultsUnknown,
}: UntimedFailure): FaultContext {
  const outages = episodes.filter(({ isLivenessTest }) => isLivenessTest);
  const [first] = outages;
  if (failure.kind === 'no progress' && first !== undefined) {
    const without = formatList(outages.map((episode) => describeActiveFault(episode, nodes)));
    return {
      episodes: outages,
      sentence: `There was no progress while ${without}, from ${formatTime(outages.at(-1)!.fromNs)} on.`,
    };
  }
  if (failure.kind === 'needless election' && first !== undefined) {
    const returned = formatList(outages.flatMap((episode) => describeFaultEnd(episode, nodes, 'then') ?? []));
    return {
      episodes: outages,
      sentence: `The election happened when ${returned} at ${formatTime(Math.max(...outages.map(({ lastNs }) => lastNs)))}.`,
    };
  }
  if (failure.kind === 'malformed answer') return { episodes: [], sentence: 'The time was not recorded.' };
  const { seen } = failure;
  const detected = `The failure was detected at ${seen ? formatTime(seen.atNs) : 'the end of the run'}`;
  if (faultsUnknown || (episodes.length === 0 && unrecordedOf({ notes }, episodes).length > 0))
    return { episodes: [], sentence: `${detected}.` };
  if (episodes.length === 0) return { episodes: [], sentence: 'No fault was active in this run.' };
  const named = seen?.nodes ?? nodes.filter((node) => new RegExp(`\\b${node}\\b`).test(why));
  const before = episodes
    .filter(({ fromNs }) => seen === undefined || fromNs <= seen.atNs)
    .filter(
      (episode) =>
        !episode.isLivenessTest && (named.length === 0 || episode.nodes.some((node) => named.includes(node))),
    );
  const subjects = named.length === 0 ? nodes : named;
  const last = new Set(subjects.map((node) => before.findLast((episode) => episode.nodes.includes(node))));
  const lastFaults = before.filter((episode) => last.has(episode));
  if ((failure.kind !== 'no recovery' && seen === undefined) || lastFaults.length === 0)
    return { episodes: [], sentence: `${detected}; no fault stands out.` };
  const descriptions = lastFaults.map(
    (episode) => `${describeFault(episode, nodes, 'then')} at ${formatTime(episode.fromNs)}${scenarioSuffix(episode)}`,
  );
  return {
    episodes: lastFaults,
    sentence: `The last faults of ${describeNodes(subjects, nodes)}: ${formatList(descriptions)}.`,
  };
}
