import type { SkippedFault } from '../../store/run-record.ts';

/** The faults that a verdict does not cover. */
export function SkippedFaults({ skipped = [] }: { readonly skipped: readonly SkippedFault[] | undefined }) {
  if (skipped.length === 0) return null;
  return (
    <section aria-labelledby="skipped">
      <h2 id="skipped">Skipped faults</h2>
      <ul>
        {skipped.map(({ name, reason, remedy }) => (
          <li key={`${name} ${reason}`}>
            <strong>{name}</strong>: {reason}. <span class="muted">Remedy: {remedy}.</span>
          </li>
        ))}
      </ul>
    </section>
  );
}
