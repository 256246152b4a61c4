import { virtualEnvironment } from '../../../store/virtual-time.ts';
import { duration, seconds } from '../../../support/format.ts';
import { formatOperation } from '../../data/format.ts';
import type { Inspection } from '../../data/inspection.ts';
import type { Row } from '../../data/operations.ts';
import type { Report } from '../../data/report.ts';
import { goTo, useTimelineState } from './state.ts';

interface DetailsProps {
  readonly row: Row;
  readonly report: Report;
  readonly inspection: Inspection;
}

/** All recorded fields of one operation. */
export function Details({ row, report: { run, verdict }, inspection }: DetailsProps) {
  const key = useTimelineState((place) => place.key);
  const startMs = run === undefined || run.environment === virtualEnvironment ? Number.NaN : Date.parse(run.startedAt);
  const showLog = (): void => {
    goTo({ log: row.node });
    document.getElementById('moment')?.scrollIntoView({ block: 'nearest' });
  };
  const fields: readonly (readonly [string, string | undefined])[] = [
    ['request', row.label === undefined ? undefined : row.f],
    ['client', row.processName],
    ['node', row.node],
    ['phase', row.phase],
    ['key', row.key],
    ['input', row.input],
    ['output', row.label === undefined ? row.output : undefined],
    ['result', row.result],
    ['error', row.error === 'no-address' ? 'not sent, because the node was down' : row.error],
    ['invoked', `${seconds(row.invokedNs)} (event ${row.index})`],
    ['completed', describeCompletion(row)],
    ['wall time', Number.isNaN(startMs) ? undefined : new Date(startMs + row.invokedNs / 1e6).toISOString()],
  ];
  return (
    <>
      <h3>
        <span class={`dot ${row.outcome}`} /> {shortened(formatOperation(row))} <small>{row.outcome}</small>
      </h3>
      {inspection.affected.includes(row.index) && <p class="counted">One of the {verdict?.diagnosis?.affected.what}</p>}
      <dl>
        {fields.map(
          ([name, text]) => text !== undefined && [<dt key={`${name}?`}>{name}</dt>, <dd key={name}>{text}</dd>],
        )}
      </dl>
      {row.key !== undefined && (
        <button type="button" onClick={() => goTo({ key: key === row.key ? undefined : row.key })}>
          {key === row.key ? 'all keys' : 'only this key'}
        </button>
      )}{' '}
      {inspection.logs.some(({ node }) => node === row.node) && (
        <button type="button" onClick={showLog}>
          log of {row.node}
        </button>
      )}
    </>
  );
}

/** The fields below the title show the full values. */
const maxTitleLength = 70;
const shortened = (text: string): string =>
  text.length <= maxTitleLength ? text : `${text.slice(0, maxTitleLength)}…`;

function describeCompletion(row: Row): string {
  if (row.completedNs === undefined) return 'never: no completion was recorded';
  const after = `${seconds(row.completedNs)} (event ${row.completionIndex}), after ${duration(row.completedNs - row.invokedNs)}`;
  return row.outcome === 'unknown' ? `the client gave up at ${after}` : after;
}
