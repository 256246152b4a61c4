/** States when and where a failure showed, and which faults were active. It names no cause. */
import { describeActiveFault, describeFaultEnd, scenarioSuffix } from './describe-fault.ts';
import type { Proof } from './failure.ts';
import { type FaultEpisode, faultKindOf, unrecordedOf } from './fault-episodes.ts';
import { formatList, formatTime } from './grammar.ts';
import { faultsDuring, untilCause } from './nearby-faults.ts';
import type { RunFacts } from './run-facts.ts';
import type { Story } from './story.ts';

export function sentenceOf(
  proof: Proof,
  episodes: readonly FaultEpisode[],
  { faults: shown, omittedLeaders }: Story,
  facts: RunFacts,
): string {
  const { fromNs, toNs, node, isFirst, causedByNs } = untilCause(proof);
  const where = node === undefined ? '' : ` on ${node}`;
  const caused = causedByNs === undefined ? '' : `. The writes that caused it had ended by ${formatTime(causedByNs)}`;
  const seen = `${isFirst ? 'First seen' : 'Seen'} at ${formatTime(proof.toNs)}${where}${caused}`;
  if (facts.faultsUnknown) return `${seen}.`;
  const unrecorded = unrecordedOf(facts, episodes);
  if (episodes.length + unrecorded.length === 0) return `${seen}. No fault was injected.`;
  const started = unrecorded.filter((one) => one.fromNs <= toNs);
  if (started.length === 0 && episodes.every(({ firstNs }) => firstNs > toNs)) return `${seen}, before any fault.`;
  const during = faultsDuring(untilCause(proof), episodes);
  const names = [
    ...Array.from(
      Map.groupBy(during, scenarioSuffix),
      ([suffix, some]) => formatList([...new Set(some.map(faultKindOf))]) + suffix,
    ),
    ...new Set(started.filter((one) => (one.toNs ?? toNs) >= fromNs).map(({ fault }) => fault)),
  ];
  const when = formatTime(fromNs) === formatTime(toNs) ? 'active then' : `between ${formatTime(fromNs)} and then`;
  const omitted = during.filter((episode) => !shown.includes(episode)).length;
  const omissions = [
    ...(omitted === 0 ? [] : [`${omitted} of these ${during.length} faults`]),
    ...(omittedLeaders === 0 ? [] : [`${omittedLeaders} of the changes of leader`]),
  ];
  const rest = omissions.length === 0 ? '' : ` The story omits ${omissions.join(', and ')}.`;
  return `${seen}. Faults ${when}: ${names.join('; ') || 'none'}.${rest}`;
}

/** For a failure of the progress test, whose faults are `testFaults`. Undefined for other kinds. */
export function progressSentence(
  kind: string,
  testFaults: readonly FaultEpisode[],
  { nodes }: RunFacts,
): string | undefined {
  const last = testFaults.at(-1);
  if (last === undefined) return undefined;
  if (kind === 'no progress') {
    const without = formatList(testFaults.map((episode) => describeActiveFault(episode, nodes)));
    return `There was no progress while ${without}, from ${formatTime(last.fromNs)} on.`;
  }
  if (kind !== 'needless election') return undefined;
  const returned = formatList(testFaults.flatMap((episode) => describeFaultEnd(episode, nodes, 'then') ?? []));
  return `The election happened when ${returned} at ${formatTime(Math.max(...testFaults.map(({ lastNs }) => lastNs)))}.`;
}
