import { definitionOf } from '../../nemesis/actions/action.ts';
import type { StatusSample } from '../store/observations.ts';
import { defined } from '../support/defined.ts';
import { nsPerMs } from '../support/time.ts';
import { describeNodeState, labelOf } from './describe-fault.ts';
import { faultEpisodesOf } from './fault-episodes.ts';
import type { NodeSpan, NodeState } from './node-span.ts';
import { maxSampleGapNs } from './node-span.ts';
import type { RunFacts } from './run-facts.ts';

export type { NodeSpan, NodeState };

/** The fault, repair and leadership intervals of all nodes, in time order. */
export function nodeSpans(facts: RunFacts): NodeSpan[] {
  const affected = faultEpisodesOf(facts).flatMap((episode) => {
    const { state } = definitionOf(defined(episode.actions[0], 'an episode has an action').kind).wording;
    if (state === undefined) return [];
    const { fromNs, toNs, fault } = episode;
    return episode.nodes.map((node): NodeSpan => {
      const label = labelOf(episode, node) ?? state;
      return {
        node,
        state,
        fromNs,
        toNs,
        text: describeNodeState(episode, node),
        ...(label !== state && { label }),
        fault,
      };
    });
  });
  const leading = leaderships(facts).map(({ node, fromNs, toNs, term }): NodeSpan => {
    return { node, state: 'leader', fromNs, toNs, text: term === undefined ? 'leader' : `leader, term ${term}` };
  });
  const repaired = (facts.repairs ?? []).flat().map(({ node, fromNs, toNs, succeeded }): NodeSpan => {
    return { node, state: 'repair', fromNs, toNs, text: succeeded ? 'repair' : 'repair, without success' };
  });
  return [...affected, ...repaired, ...leading].sort((a, b) => a.fromNs - b.fromNs);
}

/** The times at which a node was seen to lead. Sightings are joined if they are close, and the node ran in between. */
export function leaderships({ statuses = [], schedule, beganNs }: RunFacts): StatusSample[] {
  const nsOf = (ms: number): number => Math.round(beganNs + ms * nsPerMs);
  const sampled = statuses.flatMap(observedParts);
  // Faults ask for the leader too, which matters where the statuses have gaps.
  const asked = (schedule?.leaders ?? []).flatMap(({ node, atMs, untilMs }) =>
    [atMs, untilMs].map((ms): StatusSample => ({ node, fromNs: nsOf(ms), toNs: nsOf(ms), count: 1, leads: true })),
  );
  const stops = (schedule?.actions ?? []).flatMap((one) => (one.kind === 'kill' || one.kind === 'pause' ? [one] : []));
  const spans: StatusSample[] = [];
  for (const own of Map.groupBy([...sampled, ...asked], ({ node, group }) => `${node} ${group}`).values()) {
    const joined: StatusSample[] = [];
    for (const sample of own.sort((a, b) => a.fromNs - b.fromNs)) {
      const last = joined.at(-1);
      const continues =
        last?.leads &&
        sample.leads &&
        (last.term ?? sample.term) === (sample.term ?? last.term) &&
        sample.fromNs - last.toNs <= maxSampleGapNs &&
        !stops.some(({ node, atMs }) => node === sample.node && nsOf(atMs) >= last.toNs && nsOf(atMs) < sample.fromNs);
      if (continues) Object.assign(last, { toNs: Math.max(last.toNs, sample.toNs), term: last.term ?? sample.term });
      else joined.push({ ...sample });
    }
    spans.push(...joined.filter(({ leads }) => leads));
  }
  return spans.sort((a, b) => a.fromNs - b.fromNs);
}

/** Equal statuses are stored as one sample, however far apart. Then only its ends are known. */
export function observedParts(sample: StatusSample): StatusSample[] {
  const { fromNs, toNs, count } = sample;
  if (count === 1 && !sample.isSilent) return [{ ...sample, fromNs: toNs }];
  if (toNs - fromNs <= count * maxSampleGapNs) return [sample];
  return [fromNs, toNs].map((ns) => ({ ...sample, fromNs: ns, toNs: ns }));
}
