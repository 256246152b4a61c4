import { count } from '../../../support/format.ts';
import type { CampaignNote } from '../updates.ts';
import { RunLink } from './run-link.tsx';

export function Notes({ notes }: { readonly notes: readonly CampaignNote[] | undefined }) {
  if (notes === undefined) return null;
  return (
    <section aria-labelledby="notes">
      <h2 id="notes">Notes</h2>
      <ul class="notes">
        {notes.map(({ text, runs, otherRuns }) => (
          <li key={text}>
            {text}
            <small>
              {runs.map((run, at) => [
                at > 0 && '; ',
                <RunLink key={at} run={run}>
                  {run.name}
                </RunLink>,
              ])}
              {otherRuns > 0 && `; and ${count(otherRuns)} more`}
            </small>
          </li>
        ))}
      </ul>
    </section>
  );
}
