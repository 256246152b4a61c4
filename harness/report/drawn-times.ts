import { Columns } from '../../checkers/history/columns.ts';
import { type History, UNKNOWN } from '../../checkers/history/history.ts';

const stepNs = 1e6;

export const untimedNote = 'this history has missing or non-monotonic times: its events are drawn in order, 1 ms apart';

/** The history with the times at which a page shows its events. Made-up times leave `timed` false, so no check uses them. */
export function withDrawnTimes(history: History): History {
  if (history.timed) return history;
  const { invokedAt, completedAt, outcome, givenUp, named } = history;
  const times = {
    invokedNs: Float64Array.from(invokedAt, (at) => at * stepNs),
    completedNs: Float64Array.from(completedAt, (at, op) => (outcome[op] === UNKNOWN ? Infinity : at * stepNs)),
    givenUp: { ...givenUp, ns: Float64Array.from(givenUp.at, (at) => at * stepNs) },
    named: named.map((event) => ({ ...event, time: event.position * stepNs })),
  };
  return history instanceof Columns ? history.with(times) : { ...history, ...times };
}
