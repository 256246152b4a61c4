import { Story } from './story.tsx';
import type { ViolationProps } from './violation.tsx';

/** The other kinds of violation in the run, each with its story. */
export function OtherFailures({ report, diagnosis: { otherFailures = [] } }: ViolationProps) {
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
          {story.length === 0 ? <p>{kind}</p> : <Story lines={story} progressTestNs={report.progressTestNs} />}
        </details>
      ))}
    </section>
  );
}
