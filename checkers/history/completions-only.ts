import { ABSENT } from './absent.ts';
import type { Columns } from './columns.ts';
import type { EventRows } from './event-rows.ts';
import { HistoryBuilder } from './history-builder.ts';
import { isNamedEvent } from './named-events.ts';

/**
 * Builds a history from completions alone, as is common in logs of transactions. All operations are treated as invoked
 * before the first one completed.
 */
export function completionsOnly(rows: EventRows): Columns {
  const builder = new HistoryBuilder(rows.length);
  const ops = new Int32Array(rows.length).fill(ABSENT);
  for (let row = 0; row < rows.length; row++) {
    const { value, ...event } = rows.get(row);
    if (isNamedEvent(event)) continue;
    // The value of an `ok` event is the output. On other events it is the input.
    const input = event.type === 'ok' || value === undefined ? {} : { value };
    ops[row] = builder.invoke({ ...event, ...input, index: event.index ?? row, time: row });
  }
  for (let row = 0; row < rows.length; row++) {
    const event = { ...rows.get(row), index: row, time: row };
    if (ops[row] === ABSENT) builder.note(event);
    else builder.complete(ops[row]!, event);
  }
  return builder.build(false, false);
}
