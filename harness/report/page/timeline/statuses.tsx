import { useMemo } from 'preact/hooks';
import { maxSampleGapNs, type NodeSpan } from '../../../diagnosis/node-span.ts';
import type { StatusSample } from '../../../store/observations.ts';
import { seconds } from '../../../support/format.ts';
import { Scroll } from '../scroll.tsx';

interface StatusesProps {
  readonly statuses: readonly StatusSample[];
  readonly spans: readonly NodeSpan[];
  readonly atNs: number;
}

/** The last status of each node before a moment, unless it is too old or the node was killed since. */
export function Statuses({ statuses, spans, atNs }: StatusesProps) {
  const byNode = useMemo(() => {
    const nodes = [...new Set(statuses.map(({ node }) => node))].sort();
    return nodes.map((node) => ({ node, samples: statuses.filter((sample) => sample.node === node) }));
  }, [statuses]);
  if (!statuses.some(({ leads, term, applied }) => (leads ?? term ?? applied) !== undefined)) return null;
  const rows = byNode.flatMap(({ node, samples }) => {
    const faults = spans.filter((span) => span.node === node && span.state !== 'leader' && span.fromNs <= atNs);
    const knownFromNs = Math.max(
      atNs - maxSampleGapNs,
      faults.findLast(({ state }) => state === 'killed')?.fromNs ?? 0,
    );
    const recent = samples.filter(({ fromNs, toNs }) => fromNs <= atNs && toNs >= knownFromNs);
    const last = recent.slice(-1);
    const latest = last[0]?.isSilent
      ? last
      : [...new Map(recent.filter(({ isSilent }) => !isSilent).map((one) => [one.group, one])).values()];
    const active = faults
      .filter(({ toNs }) => toNs >= atNs)
      .map(({ text }) => text)
      .join('; ');
    if (latest.length === 0) return [[node, 'unknown', '', '', '', active]];
    return latest.map(({ group, isSilent, leads, term, applied, toNs }) => [
      group ? `${node} ${group}` : node,
      isSilent ? 'no response' : leads ? 'leader' : 'up',
      term,
      applied,
      toNs > atNs ? 'before and after' : seconds(toNs),
      active,
    ]);
  });
  return (
    <div class="statuses">
      <h3>Nodes at {seconds(atNs)}</h3>
      <Scroll label="Nodes at the selected moment">
        <table>
          <thead>
            <tr>
              {['node', 'status', 'term', 'applied', 'observed', 'faults'].map((name) => (
                <th key={name}>{name}</th>
              ))}
            </tr>
          </thead>
          <tbody>
            {rows.map((cells) => (
              <tr key={cells[0]}>
                {cells.map((cell, at) => (
                  <td key={at}>{cell}</td>
                ))}
              </tr>
            ))}
          </tbody>
        </table>
      </Scroll>
    </div>
  );
}
