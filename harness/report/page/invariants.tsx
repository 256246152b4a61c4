import type { ViolatedInvariant } from '../../store/diagnosis.ts';
import { invariantsIn } from '../../store/invariants.ts';
import { describeInvariant, describeRows, numberedRows } from '../data/invariants.ts';
import type { Report } from '../data/report.ts';
import { Scroll } from './scroll.tsx';

/** The source of a violated invariant, and its offending rows. */
export function OffendingRows({ invariant }: { readonly invariant: ViolatedInvariant }) {
  const { source } = invariant;
  const { columns, rows } = numberedRows(invariant);
  return (
    <div class="offending">
      {source !== undefined && <pre>{source.trim()}</pre>}
      {rows.length > 0 && (
        <>
          <h2>{describeRows(invariant, rows.length)}</h2>
          <Scroll label="Offending rows">
            <table>
              <thead>
                <tr>
                  {columns.map((column, at) => (
                    <th key={at}>{column}</th>
                  ))}
                </tr>
              </thead>
              <tbody>
                {rows.map((row, at) => (
                  <tr key={at}>
                    {row.map((cell, at) => (
                      <td key={at}>{cell}</td>
                    ))}
                  </tr>
                ))}
              </tbody>
            </table>
          </Scroll>
        </>
      )}
    </div>
  );
}

/** The result of each invariant, and how often it was checked. */
export function Invariants({ report }: { readonly report: Report }) {
  const summaries = invariantsIn(report.verdict?.findings ?? []);
  if (summaries.length === 0) return null;
  return (
    <section aria-labelledby="invariants">
      <h2 id="invariants">Invariants</h2>
      <Scroll label="Results of the invariants">
        <table>
          <thead>
            <tr>
              <th>invariant</th>
              <th>verdict</th>
              <th>checks</th>
            </tr>
          </thead>
          <tbody>
            {summaries.map((summary) => (
              <tr key={summary.name}>
                <td class="prose">{summary.name}</td>
                <td>
                  <span class={`verdict-word ${summary.verdict}`}>{summary.verdict}</span>
                </td>
                <td class="prose">{describeInvariant(summary)}</td>
              </tr>
            ))}
          </tbody>
        </table>
      </Scroll>
    </section>
  );
}
