import { OperationError, type Perform } from '../contract/operation.ts';
import { watchMessageForms } from '../contract/watch.ts';
import { type ClientSlot, connectTimeoutMs, noop } from './client-slot.ts';
import { type AnyCall, callContext, formatValue, isJson, type Setting } from './defined-operation.ts';
import { argumentsOf } from './operation-forms.ts';
import { scoped, unscopedMessage } from './scoped.ts';

interface Reader {
  next(): Promise<{ readonly done?: boolean; readonly value?: unknown }>;
  close(): unknown;
}

/** Adapts a user's `feed-watch`, which returns an async iterable. Requests a message only when the watcher wants one. */
export const adaptWatch = <Client>(call: AnyCall<Client>, { options, scope }: Setting): Perform<ClientSlot<Client>> =>
  async function perform(operation, context) {
    const { emit, signal } = context;
    if (emit === undefined) throw new TypeError("operation 'feed-watch' can only be performed by a watcher");
    const aborted = new Promise((resolve) => signal.addEventListener('abort', resolve));
    const slot = await context.connection();
    // A subscription has no deadline, and each one needs a new connection.
    const client = await slot.client(connectTimeoutMs);
    if (signal.aborted) return {};
    // The user's abort listeners may throw, so they get a signal that is aborted within a guarded call.
    const own = new AbortController();
    let reader: Reader | undefined;

    const read = async (): Promise<void> => {
      const args = argumentsOf(scoped(operation, scope));
      reader = readerOf(await call(client, args as never, { ...callContext(context), signal: own.signal, options }));
      if (own.signal.aborted) await reader.close();
      while (!signal.aborted && !own.signal.aborted) {
        const { done, value } = await reader.next();
        if (done || own.signal.aborted) return;
        if (!isJson(value))
          throw new OperationError(
            `operation 'feed-watch' yielded ${formatValue(value)}; expected ${watchMessageForms}`,
          );
        await emit(unscopedMessage(value, scope));
      }
    };

    try {
      await slot.call(() => Promise.race([read(), aborted]));
      return {};
    } finally {
      // Not awaited, because a generator that ignores its signal never finishes.
      slot
        .call(() => {
          own.abort();
          return reader?.close();
        })
        .catch(noop);
    }
  };

/** The iterators of Node's streams and of web streams cannot be closed while they wait, unlike the streams themselves. */
function readerOf(source: unknown): Reader {
  const stream = source as Partial<AsyncIterable<unknown> & Pick<ReadableStream, 'getReader'> & { destroy(): void }>;
  if (typeof stream?.getReader === 'function') {
    const reader = stream.getReader();
    return { next: () => reader.read(), close: () => reader.cancel() };
  }
  const iterator = stream?.[Symbol.asyncIterator]?.();
  if (iterator === undefined)
    throw new OperationError(
      `operation 'feed-watch' returned ${formatValue(source)}; it must return an async iterable`,
    );
  return {
    next: () => iterator.next(),
    close() {
      stream.destroy?.();
      return iterator.return?.();
    },
  };
}
