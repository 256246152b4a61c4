/** Describes the operations of a change feed's watchers. */
import type { Operation } from '../../checkers/history/history.ts';
import type { Value } from '../../checkers/history/operation.ts';
import { isList } from '../../checkers/history/tables/values.ts';
import { field } from '../../checkers/properties/common/operation-fields.ts';
import { formatKey, plainText } from './describe-value.ts';

const maxListed = 4;

/** `watcher 3 subscribes to w/ after 41 at n1`. Undefined for other operations. `answer` replaces the messages. */
export function describeWatcher(operation: Operation, answer: string | undefined): string | undefined {
  const { f, key, input = null, result = null, node, outcome } = operation;
  const watcher = field(input, 'watcher');
  if (typeof watcher !== 'number' || outcome !== 'ok') return undefined;
  const where = node === undefined ? '' : ` at ${node}`;
  if (f === 'watch' && isList(result)) {
    const messages = result.length === 0 ? 'nothing' : abridged(result.map(describeMessage), '; ');
    return `watcher ${watcher} receives${where}: ${answer ?? messages}`;
  }
  const after = field(result, 'after');
  if (f !== 'subscribe' || after === undefined) return undefined;
  const start = after === null ? 'from now on' : `after ${plainText(after)}`;
  return `watcher ${watcher} subscribes to ${formatKey(key)} ${start}${where}`;
}

/** `events 42, 43` */
export function describeMessage(message: Value): string {
  const events = field(message, 'events');
  if (isList(events)) {
    const positions = [...new Set(events.map((event) => plainText(field(event, 'position'))))];
    return events.length === 0 ? 'no events' : `event${events.length === 1 ? '' : 's'} ${abridged(positions, ', ')}`;
  }
  if (field(message, 'created') === true) return 'created';
  if (field(message, 'progress') !== undefined) return `progress ${plainText(field(message, 'progress'))}`;
  const end = ['cancelled', 'ended'].find((name) => field(message, name) !== undefined);
  return end === undefined ? plainText(message) : `${end} (${plainText(field(message, end))})`;
}

/** `puts 7 to w/a1, deletes w/a2`. Undefined if the value is not a list of changes. */
export function describeBatch(value: Value | undefined): string | undefined {
  if (!isList(value) || value.length === 0 || !value.every((pair) => isList(pair) && pair.length === 2))
    return undefined;
  return (value as readonly (readonly [Value, Value])[])
    .map(([key, put]) => (put === null ? `deletes ${formatKey(key)}` : `puts ${plainText(put)} to ${formatKey(key)}`))
    .join(', ');
}

const abridged = (items: readonly string[], separator: string): string =>
  (items.length <= maxListed ? items : [...items.slice(0, maxListed - 1), '…', items.at(-1)]).join(separator);
