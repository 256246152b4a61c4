import { ABSENT } from '../absent.ts';
import type { LooseEvent } from '../event.ts';
import type { EventType, Value } from '../operation.ts';
import { ERROR, KEY, RESULT, VALUE } from '../tables/cells.ts';
import type { EventScan } from './event-scan.ts';

/** Indexed by `EventScan.type`. */
const types: readonly EventType[] = ['invoke', 'ok', 'fail', 'info'];

/** Converts a scanned event to the object that `JSON.parse` would return for its line. */
export function scannedEvent(scan: EventScan): LooseEvent {
  const { cells, strings } = scan;
  const event: { -readonly [Field in keyof LooseEvent]: LooseEvent[Field] } = {
    index: scan.index,
    time: scan.time,
    process: scan.process,
    type: types[scan.type]!,
    f: strings.text(scan.f),
  };
  if (!scan.isRegular) {
    if (scan.index === ABSENT) delete event.index;
    if (scan.time === ABSENT) delete event.time;
    else if (scan.seconds > 0) event.time = BigInt(scan.seconds) * 1_000_000_000n + BigInt(scan.time);
  }
  const key = cells.field(KEY);
  const value = cells.field(VALUE);
  const result = cells.field(RESULT);
  const error: Value | undefined = cells.field(ERROR);
  if (key !== undefined) event.key = key;
  if (value !== undefined) event.value = value;
  if (result !== undefined) event.result = result;
  if (scan.node !== ABSENT) event.node = strings.text(scan.node);
  if (error !== undefined) event.error = error;
  if (scan.phase !== ABSENT) event.phase = strings.text(scan.phase);
  return event;
}
