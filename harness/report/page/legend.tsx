import { outcomes } from '../data/operations.ts';
import { useColours } from './colours.ts';
import { stateNamesOf } from './state-names.ts';
import type { FaultRow } from './timeline/fault-rows.ts';

export function Legend(props: { readonly faultRows: readonly FaultRow[]; readonly violation: boolean }) {
  const colours = useColours();
  const names = stateNamesOf(props.faultRows.flatMap((row) => row.bars));
  const hasLeader = props.faultRows.some(({ leaderIntervals }) => leaderIntervals.length > 0);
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
      {[...names].map(([what, name]) => (
        <li key={what}>
          <span class="dot" style={{ background: colours.fault(what) }} /> {name}
        </li>
      ))}
      {hasLeader && (
        <li>
          <span class="dot line" style={{ background: colours.leader }} /> leader
        </li>
      )}
    </ul>
  );
}
