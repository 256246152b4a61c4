import { useColours } from '../colours.ts';
import type { FaultRow } from '../timeline/fault-rows.ts';

export function Legend({ faultRows }: { readonly faultRows: readonly FaultRow[] }) {
  const colours = useColours();
  const kinds = new Set(faultRows.flatMap(({ bars }) => bars.map(({ what }) => what)));
  return (
    <ul class="legend" aria-label="Colours of messages">
      <li>
        <span class="dot line ok" /> delivered (dashed: a reply)
      </li>
      <li>
        <span class="dot line violation" /> dropped at ×
      </li>
      <li>
        <span class="dot line unknown" /> in flight at the end
      </li>
      {[...kinds].map((what) => (
        <li key={what}>
          <span class="dot" style={{ background: colours.fault(what) }} /> {what === 'cut off' ? 'partitioned' : what}
        </li>
      ))}
    </ul>
  );
}
