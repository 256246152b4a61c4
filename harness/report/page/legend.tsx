import { outcomes } from '../data/operations.ts';
import { useColours } from './colours.ts';
import type { FaultRow } from './timeline/fault-rows.ts';

export function Legend(props: { readonly faultRows: readonly FaultRow[]; readonly violation: boolean }) {
  const colours = useColours();
  const bars = props.faultRows.flatMap((row) => row.bars);
  const colourOf = new Map(bars.map(({ what }) => [what, colours.fault(what)]));
  // A node that is down may also have crashed, or have been stopped with SIGTERM.
  const ways = new Set(bars.flatMap(({ what, label = what }) => (what === 'killed' ? [label] : [])));
  const names: Readonly<Record<string, string>> = { 'cut off': 'partitioned', killed: [...ways].join(' or ') };
  if (props.faultRows.some(({ leaderIntervals }) => leaderIntervals.length > 0)) colourOf.set('leader', colours.leader);
  return (
    <ul class="legend" aria-label="Colours">
      {outcomes.map((outcome) => (
        <li key={outcome}>
          <span class={`dot ${outcome}`} /> {outcome === 'unknown' ? 'unknown (until its client gave up)' : outcome}
        </li>
      ))}
      {props.violation && (
        <li>
          <span class="dot violation" /> part of the violation
        </li>
      )}
      {[...colourOf].map(([what, background]) => (
        <li key={what}>
          <span class={what === 'leader' ? 'dot line' : 'dot'} style={{ background }} /> {names[what] ?? what}
        </li>
      ))}
    </ul>
  );
}
