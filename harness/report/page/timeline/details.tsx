import { duration, seconds } from '../../../support/format.ts';
import { formatOperation } from '../../data/format.ts';
import type { Row } from '../../data/operations.ts';
import { goTo, useTimelineState } from './state.ts';

/** All recorded fields of one operation. */
export function Details({ row }: { readonly row: Row }) {
  const key = useTimelineState((place) => place.key);
  const fields: readonly (readonly [string, string | undefined])[] = [
    ['request', row.label === undefined ? undefined : row.f],
    ['client', row.processName],
    ['node', row.node],
    ['phase', row.phase],
    ['key', row.key],
    ['input', row.input],
    ['output', row.label === undefined ? row.output : undefined],
    ['result', row.result],
    ['error', row.error],
    ['invoked', `${seconds(row.invokedNs)} (event ${row.index})`],
    ['completed', describeCompletion(row)],
  ];
  return (
    <>
      <h3>
        <span class={`dot ${row.outcome}`} /> {shortened(formatOperation(row))} <small>{row.outcome}</small>
      </h3>
      <dl>
        {fields.map(
          ([name, text]) => text !== undefined && [<dt key={`${name}?`}>{name}</dt>, <dd key={name}>{text}</dd>],
        )}
      </dl>
      {row.key !== undefined && key === undefined && (
        <button type="button" onClick={() => goTo({ key: row.key })}>
          only this key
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
