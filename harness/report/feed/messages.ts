import type { Value } from '../../../checkers/history/operation.ts';
import { fieldsIn, isList } from '../../../system-under-test/contract/json.ts';
import type { WatchEvent, WatcherMessage } from '../../../system-under-test/contract/watch.ts';
import { counted } from '../../support/format.ts';
import { textOf } from '../data/operations.ts';

const maxTextLength = 80;

/** The messages in the result of a `watch`. Undefined if it has another form, as it may in an imported history. */
export function messagesIn(result: Value): readonly WatcherMessage[] | undefined {
  return isList(result) && result.every(isMessage) ? (result as readonly WatcherMessage[]) : undefined;
}

function isMessage(given: Value): boolean {
  const { events, progress, created, cancelled, ended } = fieldsIn(given);
  if (events !== undefined) return isList(events) && events.every(isEvent);
  if (progress !== undefined) return typeof progress === 'number';
  return created === true || typeof (cancelled ?? ended) === 'string';
}

const isEvent = (given: Value): boolean =>
  typeof fieldsIn(given).position === 'number' && typeof fieldsIn(given).key === 'string';

export const describeChange = ({ key, value = null }: Pick<WatchEvent, 'key' | 'value'>): string =>
  value === null
    ? `delete ${textOf(key, maxTextLength)}`
    : `put ${textOf(key, maxTextLength)} ${textOf(value, maxTextLength)}`;

export function describeNotice(message: Exclude<WatcherMessage, { events: unknown }>): string {
  if ('progress' in message) return `progress up to ${message.progress}`;
  if ('cancelled' in message) return `cancelled: ${textOf(message.cancelled, maxTextLength)}`;
  return 'ended' in message ? `ended: ${textOf(message.ended, maxTextLength)}` : 'created';
}

/** One line for each message, up to about `maxLength` characters: `5: put w/a1 3, 6: delete w/a2`. */
export function describeMessages(messages: readonly WatcherMessage[], maxLength: number): string {
  let text = '';
  let omitted = 0;
  for (const message of messages) {
    const separator = text === '' ? '' : '\n';
    if (!('events' in message)) {
      // How a subscription ended matters more than its last events.
      if (text.length < maxLength || !('progress' in message)) text += separator + describeNotice(message);
      continue;
    }
    for (const [at, event] of message.events.entries()) {
      if (text.length >= maxLength) omitted++;
      else text += `${at === 0 ? separator : ', '}${event.position}: ${describeChange(event)}`;
    }
  }
  return omitted > 0 ? `${text}\n(${counted(omitted, 'event')} not shown)` : text || 'nothing';
}
