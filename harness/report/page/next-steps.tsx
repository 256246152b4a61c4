import { counted } from '../../support/format.ts';
import { commandsOf } from '../data/commands.ts';
import type { Report } from '../data/report.ts';
import { Command } from './command.tsx';

/** Follow-up commands and similar failures. */
export function NextSteps({ report }: { readonly report: Report }) {
  const commands = commandsOf(report);
  const { similar } = report;
  if (commands.length + similar.length === 0) return null;
  return (
    <section aria-labelledby="next">
      <h2 id="next">Next steps</h2>
      {commands.map((suggestion) => (
        <Command key={suggestion.what} {...suggestion} />
      ))}
      {similar.length > 0 && (
        <details>
          <summary>{counted(similar.length, 'similar failure')} in the store</summary>
          <ul>
            {similar.map(({ href, name, headline }) => (
              <li key={href}>
                <a href={href}>{name}</a> {headline}
              </li>
            ))}
          </ul>
        </details>
      )}
    </section>
  );
}
