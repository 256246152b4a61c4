/**
 * Client libraries throw in their own callbacks and emit `error` without a listener, which would crash the harness.
 * Such an error is instead attributed to the call in whose asynchronous context it occurred.
 */
import { AsyncLocalStorage } from 'node:async_hooks';

type ErrorHandler = (error: Error) => void;

const calls = new AsyncLocalStorage<ErrorHandler>();

/** Runs user code and passes its uncaught errors to `onError`. */
export function guarded<T>(onError: ErrorHandler, work: () => T): T {
  if (!process.hasUncaughtExceptionCaptureCallback()) process.setUncaughtExceptionCaptureCallback(uncaught);
  return calls.run(onError, work);
}

/** Runs user code. Uncaught errors of its client libraries reject the call instead of ending the harness. */
export const userCall = <T>(work: () => T | PromiseLike<T>): Promise<T> =>
  new Promise((resolve, reject) => void guarded(reject, async () => work()).then(resolve, reject));

/** Passes an error to the call in whose context it occurred. Returns false if there is none. */
export function attributeToCall(error: Error): boolean {
  const onError = calls.getStore();
  onError?.(error);
  return onError !== undefined;
}

function uncaught(error: Error): void {
  if (attributeToCall(error)) return;
  // Not from user code: apply Node's default behaviour.
  if (!(process as NodeJS.EventEmitter).emit('uncaughtException', error, 'uncaughtException')) {
    process.stderr.write(`${error?.stack ?? error}\n`);
    process.exit(1);
  }
}
