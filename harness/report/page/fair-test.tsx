import { counted } from '../../support/format.ts';
import type { Report } from '../data/report.ts';
import { Evidence } from './evidence.tsx';

/** Shows the run's coverage: a one-line summary and the checks behind it. */
export function FairTest({ report }: { readonly report: Report }) {
  const checks = report.verdict?.coverage ?? [];
  if (checks.length === 0) return null;
  const missing = checks.filter(({ ok }) => !ok);
  const shortfalls = [...missing, ...checks.filter(({ declared }) => declared)];
  const faults = report.run?.faults ?? [];
  const injections = faults.reduce((sum, fault) => sum + fault.injections, 0);
  const proven = faults.reduce((sum, fault) => sum + fault.proven, 0);
  const summary =
    shortfalls.length === 0
      ? `Yes: ${injections === 0 ? 'no faults were requested' : `${proven} of ${counted(injections, 'fault')} proven to have taken effect`}, and operations of every kind succeeded.`
      : `${missing.length === 0 ? 'Yes, with declared behavior' : 'Not entirely'}: ${shortfalls.map(({ what }) => what).join('; ')}.`;
  return (
    <section aria-labelledby="fair">
      <h2 id="fair">Was this a fair test?</h2>
      <p class={shortfalls.length === 0 ? '' : 'unproven'}>{summary}</p>
      <details open={shortfalls.length > 0}>
        <summary>Checks and measurements</summary>
        <ul class="checks">
          {checks.map(({ name, ok, declared, what }) => (
            <li key={name}>
              <span class={ok && !declared ? 'proven' : 'unproven'}>
                {!ok ? 'not met' : declared ? 'declared' : 'met'}
              </span>{' '}
              {what}
            </li>
          ))}
        </ul>
        {faults.map((fault) => (
          <Evidence key={fault.name} fault={fault} />
        ))}
      </details>
    </section>
  );
}
