import { type History, NEVER } from '../../checkers/history/history.ts';
import { nsPerMs } from '../support/time.ts';

/** A view with the times that a report shows: in a history without reliable times, the events are 1 ms apart. */
export function withShownTimes(history: History): History {
  if (history.timed) return history;
  const { invokedAt, completedAt, givenUp, named } = history;
  const timesOf = (positions: Int32Array): Float64Array =>
    Float64Array.from(positions, (at) => (at === NEVER ? Number.POSITIVE_INFINITY : at * nsPerMs));
  return Object.create(history, {
    invokedNs: { value: timesOf(invokedAt) },
    completedNs: { value: timesOf(completedAt) },
    givenUp: { value: { ...givenUp, ns: timesOf(givenUp.at) } },
    named: { value: named.map((event) => ({ ...event, time: event.position * nsPerMs })) },
  });
}
