import { Fragment } from 'preact';
import { useState } from 'preact/hooks';
import { count, seconds } from '../../support/format.ts';
import type { FeedDelivery, FeedRow, FeedView, FeedWrite } from '../data/feed.ts';
import { linkTo } from './timeline/link.ts';

/** Shows the writes around one anomaly of a change feed, beside what the subscription delivered. */
export function Feed({ views }: { readonly views: readonly FeedView[] }) {
  const [chosen, choose] = useState(0);
  const view = views[chosen];
  if (view === undefined) return null;
  const { why, watcher, prefix, watch, rows, unplaced } = view;
  return (
    <section class="feed" aria-labelledby="feed">
      <h2 id="feed">Writes and the feed</h2>
      {views.length > 1 && (
        <label>
          anomaly{' '}
          <select value={chosen} onChange={(event) => choose(Number(event.currentTarget.value))}>
            {views.map(({ title }, at) => (
              <option key={at} value={at}>
                {title}
              </option>
            ))}
          </select>
        </label>
      )}
      <p>
        {why} <a href={linkTo(watch)}>(on the timeline)</a>
      </p>
      <table>
        <thead>
          <tr>
            <th class="number">position</th>
            <th>written</th>
            <th>
              delivered to watcher {watcher}, prefix <code>{prefix}</code>
            </th>
          </tr>
        </thead>
        <tbody>
          {rows.map((row, at) => (
            <Fragment key={at}>
              {row.followsGap && <Divider text="⋮ rows left out" />}
              <Row row={row} previous={row.followsGap ? undefined : rows[at - 1]} />
            </Fragment>
          ))}
          {unplaced.length > 0 && <Divider text="Writes from the same period whose position is unknown" />}
          {unplaced.map((row, at) => (
            <Row key={at} row={row} previous={undefined} />
          ))}
        </tbody>
      </table>
      <p class="hint">
        Messages are numbered in the order of arrival, with the time at which the watcher read them.
        {rows.some(({ isInferred }) => isInferred) && ' * The position is that of an event; the response had none.'}
      </p>
    </section>
  );
}

const Divider = ({ text }: { readonly text: string }) => (
  <tr>
    <td />
    <td class="muted" colSpan={2}>
      {text}
    </td>
  </tr>
);

function Row({ row, previous }: { readonly row: FeedRow; readonly previous: FeedRow | undefined }) {
  const { position, isInferred, isOutside, change, write, deliveries, omittedDeliveries, mark, witnesses = [] } = row;
  const message = deliveries[0]?.message;
  const continues = message !== undefined && message === previous?.deliveries.at(-1)?.message;
  const isAbsent = deliveries.length === 0;
  return (
    <tr class={mark !== undefined ? 'refused' : isOutside && isAbsent ? 'muted' : ''}>
      <td class="number">
        {position}
        {isInferred && '*'}
      </td>
      <td>
        {write !== undefined && <Write change={change} write={write} />}
        {write === undefined && change !== undefined && (
          <span class="muted">{isAbsent && `${change}: `}no write is known to match</span>
        )}
      </td>
      <td class={message === undefined ? '' : continues ? 'message continued' : 'message'}>
        {mark !== undefined && <strong class="mark">✗ {mark}</strong>}
        {deliveries.map((delivery, at) => (
          <Delivery key={at} delivery={delivery} />
        ))}
        {omittedDeliveries !== undefined && <div class="muted">and {count(omittedDeliveries)} more</div>}
        {row.isSkipped && mark === undefined && 'not delivered'}
        {row.mayBeVoid && !isOutside && mark === undefined && (
          <span class="muted">no event; the key may not have existed</span>
        )}
        {isAbsent && isOutside && 'outside the prefix'}
        {isAbsent &&
          witnesses.map(({ watcher, operation, node, atNs }) => (
            <div key={watcher}>
              another subscription received it: <a href={linkTo(operation)}>watcher {watcher}</a>
              {atNode(node)}, {seconds(atNs)}
            </div>
          ))}
      </td>
    </tr>
  );
}

const atNode = (node: string | undefined): string => (node === undefined ? '' : ` at ${node}`);

const outcomeWords = { ok: 'ok', failed: 'failed', unknown: 'outcome unknown' };

function Write({ change, write }: { readonly change: string | undefined; readonly write: FeedWrite }) {
  const { operation, client, node, atNs, outcome } = write;
  return (
    <>
      <a href={linkTo(operation)}>{change}</a>{' '}
      <span class="about">
        client {client}
        {atNode(node)}, {seconds(atNs)}, {outcomeWords[outcome]}
      </span>
    </>
  );
}

function Delivery({ delivery }: { readonly delivery: FeedDelivery }) {
  const { operation, text, message, part, node, atNs, reveals, isContradicted } = delivery;
  return (
    <div class={reveals || isContradicted ? 'reveals' : ''}>
      <a href={linkTo(operation)}>{text}</a>{' '}
      <span class="about">
        {message === undefined ? atNode(node) && `at ${node}, ` : `message ${message}`}
        {part !== undefined && ` (event ${part[0]} of ${part[1]})`}
        {message !== undefined && ', '}
        {seconds(atNs)}
      </span>
    </div>
  );
}
