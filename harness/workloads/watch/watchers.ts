import type { Subscribe, WatcherMessage, WatchGuarantees } from '../../../system-under-test/contract/watch.ts';
import type { ClientOperation, Completed } from '../generator/generator.ts';

/** The watchers of the load are numbered from 0. */
export const watcherCount = 6;

export const keys = ['w/a1', 'w/a2', 'w/a3', 'w/b1', 'w/b2', 'w/b3'] as const;
/** Every watcher gets the changes of the first key. */
export const prefixes = ['w/', 'w/a'] as const;

export function subscription(
  { after, ...request }: Omit<Subscribe, 'guarantees'>,
  guarantees: WatchGuarantees,
  prefix: string,
): ClientOperation {
  const value: Subscribe = {
    ...request,
    after: guarantees.resumable === false ? null : after,
    ...(Object.keys(guarantees).length > 0 && { guarantees }),
  };
  return { f: 'subscribe', key: prefix, value };
}

export const messagesOf = ({ operation, type, result }: Completed): readonly WatcherMessage[] =>
  operation.f === 'watch' && type === 'ok' ? (result as readonly WatcherMessage[]) : [];

export const isLastMessage = (message: WatcherMessage): boolean => 'ended' in message || 'cancelled' in message;
