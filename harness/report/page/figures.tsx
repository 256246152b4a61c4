import { count } from '../../support/format.ts';
import type { Report } from '../data/report.ts';

const quantiles = [
  ['0', 'min'],
  ['0.5', 'median'],
  ['0.95', 'p95'],
  ['0.99', 'p99'],
  ['1', 'max'],
] as const;

/** Availability, message counts and stable latencies of a run with Maelstrom nodes. */
export function Figures({ report: { verdict, run } }: { readonly report: Report }) {
  const { availability, messagesPerOp: perOp, stableLatenciesMs: stable } = verdict?.figures ?? {};
  const traffic = (kind: 'clients' | 'servers'): string | undefined =>
    run?.messages && `${count(run.messages[kind].sent)} sent, ${count(run.messages[kind].received)} received`;
  const rows = Object.entries({
    // Rounded down, so that 100 % means every operation.
    availability: availability === undefined ? undefined : `${Math.floor(1000 * availability + 1e-9) / 10} %`,
    'messages per operation': perOp && `${perOp.servers.toFixed(2)} between servers, ${perOp.all.toFixed(2)} in all`,
    'stable latency': stable && quantiles.map(([at, name]) => `${name} ${count(stable[at])} ms`).join(', '),
    'server messages': traffic('servers'),
    'client messages': traffic('clients'),
  }).filter(([, text]) => text !== undefined);
  if (rows.length === 0) return null;
  return (
    <section aria-labelledby="figures">
      <h2 id="figures">Availability and traffic</h2>
      <dl>{rows.map(([name, text]) => [<dt key={`${name}?`}>{name}</dt>, <dd key={name}>{text}</dd>])}</dl>
    </section>
  );
}
