/** Differences from a serial order that most applications have, and that rarely do harm. They are guessed from names. */
import type { Fields, Outcome, RowChange } from './outcome.ts';

const timeOfChange = /^_?(date_?|last_?)?(updated|modified)_?(at|on|date|time|unix)?$/i;

const withoutTimes = (row: Fields): Fields =>
  Object.fromEntries(Object.entries(row).filter(([column]) => !timeOfChange.test(column)));

/** Without the new rows of logs, the content of sessions, and the times at which rows last changed. */
export const withoutBookkeeping = (outcome: Outcome): Outcome => ({
  ...outcome,
  changes: outcome.changes
    .filter((change) => !isLogEntry(change) && !isSessionUpdate(change))
    .map(({ before, after, ...rest }) => ({
      ...rest,
      ...(before && { before: withoutTimes(before) }),
      ...(after && { after: withoutTimes(after) }),
    })),
});

const isLogEntry = ({ table = '', before }: RowChange): boolean =>
  before === undefined &&
  /(^|[_.])(logs?|audits?|history|activit(y|ies))($|_)|(?<!b|cata)logentr/i.test(
    table.replaceAll(/(?<=[a-z])(?=[A-Z])/g, '_'),
  );

/** Frameworks load and save a session whole, so concurrent requests overwrite each other's flash messages. */
const isSessionUpdate = ({ table = '', before, after }: RowChange): boolean =>
  before !== undefined &&
  /^(\w+\.)?((django|user)_)?sessions?$/i.test(table) &&
  ['sess', 'data', 'payload', 'session_data'].some((column) => after?.[column] !== undefined);

/** It succeeded, where in `serial` it no longer finds what another request has removed. */
export function isRepeatedRemoval({ responses, changes }: Outcome, serial: Outcome, request: number): boolean {
  const expected = serial.responses[request];
  if (responses[request]!.kind !== 'ok' || !expected) return false;
  return expected.status === 404 || expected.status === 410 || changes.some(({ after }) => after === undefined);
}
