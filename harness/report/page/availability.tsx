import type { AvailabilityTable } from '../data/availability.ts';
import { Scroll } from './scroll.tsx';

/** The longest outages of one run, or of all runs of a campaign. */
export function Availability({ table }: { readonly table: AvailabilityTable | undefined }) {
  if (table === undefined) return null;
  const { header, rows, remarks } = table;
  return (
    <section aria-labelledby="availability">
      <h2 id="availability">Availability</h2>
      <p class="muted">The longest times without a success while enough nodes were healthy and connected.</p>
      <Scroll label="Availability by fault">
        <table>
          <thead>
            <tr>
              <th>fault</th>
              {header.slice(1).map((name) => (
                <th key={name} class="number">
                  {name}
                </th>
              ))}
            </tr>
          </thead>
          <tbody>
            {rows.map(([fault, ...cells]) => (
              <tr key={fault}>
                <td>{fault}</td>
                {cells.map((cell, at) => (
                  <td key={at} class="number">
                    {cell}
                  </td>
                ))}
              </tr>
            ))}
          </tbody>
        </table>
      </Scroll>
      {remarks.length > 0 && <p class="muted">{remarks.join(' ')}</p>}
    </section>
  );
}
