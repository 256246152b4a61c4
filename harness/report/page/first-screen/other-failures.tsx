import { formatTime } from '../../../diagnosis/grammar.ts';
import type { Diagnosis } from '../../../store/diagnosis.ts';

/** The other kinds of violation in the run, each with its story. */
export function OtherFailures({ diagnosis: { otherFailures = [] } }: { readonly diagnosis: Diagnosis }) {
  if (otherFailures.length === 0) return null;
  return (
    <section class="card" aria-labelledby="also">
      <h2 id="also">Also in this run</h2>
      {otherFailures.map(({ kind, headline, story = [], isRestatement }) => (
        <details key={kind}>
          <summary>
            {headline}
            {isRestatement && ' (the same operations)'}
          </summary>
          <pre class="crash-trace">
            {story.map(({ atNs, text }) => `${formatTime(atNs)}  ${text}`).join('\n') || kind}
          </pre>
        </details>
      ))}
    </section>
  );
}
