import { brief, fieldsIn, isList } from '../../contract/json.ts';
import { type Operation, type OperationContext, OperationError, type Seen } from '../../contract/operation.ts';
import { callApi } from './api-client.ts';
import { requestOf } from './operations.ts';

/** Creates a watcher on the context's node and long-polls it. A failed poll ends the stream: it may have had events. */
export async function watchFeed(operation: Operation, context: OperationContext): Promise<Seen> {
  const { emit, signal } = context;
  if (emit === undefined) throw new TypeError('feed-watch needs a context with emit');
  const watcher = await callApi(context, ...requestOf(operation));
  await emit({ created: true });
  while (!signal.aborted) {
    const messages = await callApi(context, 'feed-poll', { watcher });
    if (!isList(messages))
      throw new OperationError(`expected a list of messages, got ${brief(messages)}`, { brokenContract: true });
    for (const message of messages) await emit(message);
    if (messages.some((message) => fieldsIn(message).cancelled !== undefined)) break;
  }
  return {};
}
