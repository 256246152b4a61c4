import { seconds } from '../../../support/format.ts';
import type { FaultRow } from './fault-rows.ts';
import { linkToTime } from './link.ts';

/** A text alternative to the fault rows, for screen readers. Each entry links to its interval on the timeline. */
export function FaultsAsText({ faultRows }: { readonly faultRows: readonly FaultRow[] }) {
  const entries = faultRows
    .map((row) => ({ name: row.name, lines: linesOf(row) }))
    .filter(({ lines }) => lines.length > 0);
  if (entries.length === 0) return null;
  return (
    <details>
      <summary>Faults and leaders as text</summary>
      <ul>
        {entries.map(({ name, lines }) => (
          <li key={name}>
            {name}
            <ul>
              {lines.map(({ fromNs, toNs, text }, at) => (
                <li key={at}>
                  <a href={linkToTime(fromNs, toNs)}>
                    {seconds(fromNs)} to {seconds(toNs)}
                  </a>{' '}
                  {text}
                </li>
              ))}
            </ul>
          </li>
        ))}
      </ul>
    </details>
  );
}

const linesOf = ({ bars, leaderIntervals }: FaultRow) =>
  [...bars, ...leaderIntervals].sort((a, b) => a.fromNs - b.fromNs);
