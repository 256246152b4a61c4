import { useState } from 'preact/hooks';
import { count, seconds } from '../../support/format.ts';
import type { KeyOrder, Report } from '../data/report.ts';
import { Scroll } from './scroll.tsx';
import { linkTo } from './timeline/link.ts';
import { useTimelineState } from './timeline/state.ts';

/** Shows the linearization of the timeline's key if there is one, and otherwise of the key selected here. */
export function Linearization({ report: { orders } }: { readonly report: Report }) {
  const timelineKey = useTimelineState(({ key }) => key);
  const [chosen, choose] = useState(0);
  if (orders.length === 0) return null;
  const timelineIndex = orders.findIndex(({ key }) => key !== undefined && key === timelineKey);
  const at = timelineIndex === -1 ? chosen : timelineIndex;
  const order = orders[at]!;
  return (
    <section aria-labelledby="order">
      <h2 id="order">Linearization order</h2>
      <p class="muted">An order in which the operations could have taken effect, one at a time.</p>
      {orders.length > 1 && (
        <label>
          key{' '}
          <select
            value={at}
            disabled={timelineIndex !== -1}
            onChange={(event) => choose(Number(event.currentTarget.value))}
          >
            {orders.map(({ key, legal }, i) => (
              <option key={key} value={i}>
                {key} {legal ? '' : '(not linearizable)'}
              </option>
            ))}
          </select>
        </label>
      )}
      <Steps order={order} />
    </section>
  );
}

function Steps({
  order: { key = 'operations', legal, omitted, initial, steps, refused },
}: {
  readonly order: KeyOrder;
}) {
  return (
    <Scroll label={`Order of ${key}`}>
      <table class="order">
        <thead>
          <tr>
            <th class="number">at</th>
            <th>operation</th>
            <th>resulting state</th>
          </tr>
        </thead>
        <tbody>
          <tr>
            <td />
            <td class="muted">{omitted === 0 ? 'initial state' : `after ${count(omitted)} operations`}</td>
            <td>{initial}</td>
          </tr>
          {steps.map(({ operation, text, atNs, state }) => (
            <tr key={operation}>
              <td class="number">{seconds(atNs)}</td>
              <td>
                <a href={linkTo(operation)}>{text}</a>
              </td>
              <td>{state}</td>
            </tr>
          ))}
          {!legal &&
            refused.map(({ operation, text, why }) => (
              <tr key={operation} class={why === undefined ? '' : 'refused'}>
                <td class="number">{why === undefined ? 'possible' : 'rejected'}</td>
                <td>
                  <a href={linkTo(operation)}>{text}</a>
                </td>
                <td>{why ?? 'legal here, but leads to a dead end'}</td>
              </tr>
            ))}
        </tbody>
      </table>
    </Scroll>
  );
}
