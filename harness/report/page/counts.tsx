import type { FrequentError } from '../../store/run-record.ts';
import { count, counted, seconds } from '../../support/format.ts';
import { outcomes } from '../data/operations.ts';
import type { Report } from '../data/report.ts';
import { Scroll } from './scroll.tsx';

/** Operation counts by phase, function and outcome. */
export function Counts({ report }: { readonly report: Report }) {
  const rows = Object.entries(report.counts).flatMap(([phase, kinds]) =>
    Object.entries(kinds).map(([f, counts], i) => ({ phase: i === 0 ? phase : '', f, counts })),
  );
  const phased = rows.some((row) => row.phase !== '');
  return (
    <details>
      <summary>Operations</summary>
      <p>
        {counted(report.total, 'operation')} in {seconds(report.endNs)}
        {report.run !== undefined && `, ${report.run.opsPerSecond.toFixed(1)} per second under load`}.
      </p>
      <Scroll label="Operations">
        <table>
          <thead>
            <tr>
              {phased && <th>phase</th>}
              <th>operation</th>
              {outcomes.map((outcome) => (
                <th key={outcome} class="number">
                  <span class={`dot ${outcome}`} /> {outcome}
                </th>
              ))}
              <th class="number">success rate</th>
            </tr>
          </thead>
          <tbody>
            {rows.map(({ phase, f, counts }, i) => {
              const all = counts.ok + counts.failed + counts.unknown;
              return (
                <tr key={i}>
                  {phased && <td>{phase}</td>}
                  <td>{f}</td>
                  {outcomes.map((outcome) => (
                    <td key={outcome} class={`number ${counts[outcome] === 0 ? 'muted' : ''}`}>
                      {count(counts[outcome])}
                    </td>
                  ))}
                  <td class="number">{all === 0 ? '–' : `${((100 * counts.ok) / all).toFixed(1)} %`}</td>
                </tr>
              );
            })}
          </tbody>
        </table>
      </Scroll>
      <Errors errors={report.verdict?.errors ?? []} />
    </details>
  );
}

function Errors({ errors }: { readonly errors: readonly FrequentError[] }) {
  if (errors.length === 0) return null;
  return (
    <Scroll label="Most frequent errors">
      <table>
        <thead>
          <tr>
            <th>operation</th>
            <th>outcome</th>
            <th class="number">count</th>
            <th>most frequent errors</th>
          </tr>
        </thead>
        <tbody>
          {errors.map((error, i) => (
            <tr key={i}>
              <td>{error.f}</td>
              <td>{error.outcome}</td>
              <td class="number">{count(error.count)}</td>
              <td class="prose">{error.example}</td>
            </tr>
          ))}
        </tbody>
      </table>
    </Scroll>
  );
}
