import type { ConditionKind, CoverageCheck } from '../../store/conditions.ts';
import { describeProgressTest, describeProof } from '../data/faults.ts';
import type { Report } from '../data/report.ts';
import { Evidence } from './evidence.tsx';

/** Shows the run's coverage: a one-line summary and the checks behind it. */
export function FairTest({ report }: { readonly report: Report }) {
  const checks = report.verdict?.coverage ?? [];
  if (checks.length === 0) return null;
  const missing = checks.filter(({ ok }) => !ok);
  const shortfalls = [...missing, ...checks.filter(({ declared }) => declared)];
  const summary =
    shortfalls.length === 0
      ? `Yes: ${describeProof(report)}, and operations of every kind succeeded.`
      : `${missing.length === 0 ? 'Yes, with declared behavior' : 'Not entirely'}: ${shortfalls.map(({ what }) => what).join('; ')}.`;
  return (
    <section aria-labelledby="fair">
      <h2 id="fair">Was this a fair test?</h2>
      <p class={shortfalls.length === 0 ? '' : 'unproven'}>{summary}</p>
      {report.progressTestNs !== undefined && <p>{describeProgressTest(report.progressTestNs)}</p>}
      <details open={shortfalls.length > 0}>
        <summary>Checks and measurements</summary>
        <ul class="checks">
          {checks.map((check) => (
            <li key={check.name}>
              <span class={markOf(check) === 'met' ? 'proven' : 'unproven'}>{markOf(check)}</span> {check.what}
            </li>
          ))}
        </ul>
        {report.run?.faults.map((fault) => (
          <Evidence key={fault.name} fault={fault} />
        ))}
      </details>
    </section>
  );
}

/** These are recorded only if something fell short. */
const warnings: readonly ConditionKind[] = ['rate', 'response-size', 'answered-requests', 'invariant-checks'];

/** `ok` says only that a check does not prevent a pass. */
function markOf({ ok, declared, kind, count, cause }: CoverageCheck): string {
  if (!ok) return 'not met';
  if (declared) return 'declared';
  if (count === 0 || kind === 'skipped-faults') return 'not tested';
  return cause !== undefined || warnings.includes(kind) ? 'warning' : 'met';
}
