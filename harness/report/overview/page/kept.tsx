import type { RunDot } from '../overview.ts';
import { summarizeAccepted } from '../summaries.ts';
import type { KeptRow } from '../updates.ts';
import { RunLink } from './run-link.tsx';

/** The tests of kept findings, and the runs that showed accepted ones. */
export function Kept({
  rows = [],
  runs,
}: {
  readonly rows: readonly KeptRow[] | undefined;
  readonly runs: readonly RunDot[];
}) {
  const accepted = summarizeAccepted(runs);
  if (rows.length + accepted.length === 0) return null;
  return (
    <section aria-labelledby="kept">
      <h2 id="kept">Kept findings</h2>
      <ul class="kept">
        {rows.map((row) => (
          <li key={row.text}>
            <span class={`run-dot ${row.verdict}`} /> {row.label}: <RunLink run={row}>{row.text}</RunLink>
          </li>
        ))}
      </ul>
      {accepted.length > 0 && <p>Accepted in the search: {accepted.join('; ')}.</p>}
    </section>
  );
}
