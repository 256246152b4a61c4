import type { Finding } from '../../store/run-record.ts';
import { counted, seconds } from '../../support/format.ts';
import { type Explanation, explanationsOf, keysNotPassed } from '../data/explanation.ts';
import { formatOperation } from '../data/format.ts';
import { none, type Operations, rowOf, rowOfIndex } from '../data/operations.ts';
import type { Report } from '../data/report.ts';
import { barsAsText } from './first-screen/bars.ts';
import { Scroll } from './scroll.tsx';
import { linkTo } from './timeline/link.ts';

/** Lists every finding that is not a pass, with one expandable line per key. */
export function Findings({ report }: { readonly report: Report }) {
  const findings = (report.verdict?.findings ?? []).filter(({ verdict }) => verdict !== 'pass');
  if (findings.length === 0) return null;
  return (
    <section aria-labelledby="findings">
      <h2 id="findings">Checker findings</h2>
      {findings.map((finding, i) => (
        <FindingLines key={i} finding={finding} operations={report.operations} />
      ))}
    </section>
  );
}

function FindingLines({ finding, operations }: { readonly finding: Finding; readonly operations: Operations }) {
  const explanations = explanationsOf(finding.details, operations);
  const more = explanations.length === 0 ? 0 : keysNotPassed(finding.details) - explanations.length;
  const rows = finding.operations.map((index) => rowOfIndex(operations, index)).filter((row) => row !== none);
  return (
    <div class="finding">
      <h3>
        {finding.checker} <span class={`verdict-word ${finding.verdict}`}>{finding.verdict}</span>
      </h3>
      {explanations.length === 0 ? (
        <details>
          <summary>{finding.why}</summary>
          <Bars rows={rows} operations={operations} />
        </details>
      ) : (
        explanations.map((explanation) => <Key key={explanation.key} {...{ explanation, operations }} />)
      )}
      {more > 0 && <p class="muted">{`and ${counted(more, 'more key')}; faultline check --per-key lists all`}</p>}
    </div>
  );
}

/** The counterexample of one key, including the operation that cannot be linearized. */
function Key({ explanation, operations }: { readonly explanation: Explanation; readonly operations: Operations }) {
  const { key, paragraph, core, involved, blocked, misreported } = explanation;
  const decisive = new Set([...(core ?? involved), ...misreported, ...(blocked === none ? [] : [blocked])]);
  const rows = [...decisive].sort((a, b) => a - b);
  return (
    <details>
      <summary class="one-line">
        {key !== undefined && <strong>{key}</strong>} {whyOf(explanation, operations)}
      </summary>
      {paragraph !== '' && <p class="prose">{paragraph}</p>}
      <Bars rows={rows} operations={operations} />
    </details>
  );
}

/**
 * Describes the operation that cannot be linearized and why. Falls back to the checker's message if it cites no
 * operation.
 */
function whyOf({ blocked, refusals, why }: Explanation, operations: Operations): string {
  if (blocked === none) return why;
  const row = rowOf(operations, blocked);
  const when = row.completedNs ?? row.invokedNs;
  return `${seconds(when)} client ${row.processName} ${formatOperation(row)}: ${refusals.join(', or ') || 'no order of the operations explains it'}`;
}

/** Draws operations as text bars in real-time order, with links into the timeline. */
function Bars({ rows, operations }: { readonly rows: readonly number[]; readonly operations: Operations }) {
  if (rows.length === 0) return null;
  const selected = rows.map((row) => rowOf(operations, row));
  return (
    <>
      <Scroll label="Operations as bars">
        <pre>{barsAsText(selected, formatOperation)}</pre>
      </Scroll>
      <p>
        On the timeline:{' '}
        {selected.map((row, at) => (
          <span key={row.index}>
            {at > 0 && ' · '}
            <a href={linkTo(row.index)}>{formatOperation(row)}</a>
          </span>
        ))}
      </p>
    </>
  );
}
