import { Command } from '../../page/command.tsx';
import type { CrashFinding, CrashSearchResult } from '../crash-search.ts';
import type { RunDot } from '../overview.ts';
import { Dot, RunLink } from './run-link.tsx';

/** The findings of `faultline crash`, and every point with its runs. */
export function CrashSearch({
  result,
  runs,
}: {
  readonly result: CrashSearchResult;
  readonly runs: readonly RunDot[];
}) {
  const byId = new Map(runs.map((run) => [run.id, run]));
  return (
    <>
      {result.findings.map((finding) => (
        <Finding key={finding.title} finding={finding} />
      ))}
      <section aria-labelledby="points">
        <h2 id="points">Crash points</h2>
        {result.notes.map((note) => (
          <p key={note} class="muted">
            Note: {note}
          </p>
        ))}
        <table class="crash-points">
          <thead>
            <tr>
              <th>Point</th>
              <th>Result</th>
              <th>Crashes</th>
              <th>Runs</th>
            </tr>
          </thead>
          <tbody>
            {result.points.map(({ name, status, effects, runs: ids }) => (
              <tr key={name}>
                <td>{name}</td>
                <td>{status}</td>
                <td>{effects.join(', ')}</td>
                <td>{ids.map((id) => byId.has(id) && <Dot key={id} run={byId.get(id)!} />)}</td>
              </tr>
            ))}
          </tbody>
        </table>
      </section>
    </>
  );
}

function Finding({ finding: { title, status, explanation, points, example } }: { readonly finding: CrashFinding }) {
  return (
    <section aria-label={title}>
      <h2>
        <RunLink run={example}>{title}</RunLink>
        {status !== 'violation' && ` (${status})`}
      </h2>
      <pre class="crash-trace">{explanation.join('\n')}</pre>
      {points.length > 1 && (
        <details>
          <summary>Its {points.length} points</summary>
          <pre class="crash-trace">{points.join('\n')}</pre>
        </details>
      )}
      <Command what="Repeat the crash:" command={example.command} />
    </section>
  );
}
