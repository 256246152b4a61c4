const signals = ['SIGINT', 'SIGTERM', 'SIGHUP', 'SIGQUIT'] as const;

/** One for each `onInterrupt` that is not done yet. */
const listeners = new Set<AbortController>();
let isHungUp = false;

function onSignal(name: NodeJS.Signals): void {
  isHungUp ||= name === 'SIGHUP';
  interruptAll(`stopped by ${name}`);
}

/**
 * Turns signals and uncaught errors into a request for an orderly shutdown. A second signal changes nothing: `npx` and
 * terminals often deliver one twice.
 */
export function onInterrupt(): { readonly signal: AbortSignal; done(): void } {
  const controller = new AbortController();
  if (listeners.size === 0) for (const name of signals) process.on(name, onSignal);
  listeners.add(controller);
  return {
    signal: controller.signal,
    done() {
      listeners.delete(controller);
      if (listeners.size === 0) for (const name of signals) process.off(name, onSignal);
    },
  };
}

export const uncaughtErrorReason = 'stopped by an uncaught error';

/** Returns false if no command is listening. */
export function interruptAll(reason: string): boolean {
  for (const controller of listeners) controller.abort(reason);
  return listeners.size > 0;
}

export const isInterruptSignal = (name: string): boolean => signals.some((signal) => signal === name);

export const wasHungUp = (): boolean => isHungUp;

export const isInterruptible = (): boolean => listeners.size > 0;

/** Signal handlers cannot run during synchronous work, so SIGTERM and SIGHUP get their default action: the process exits. */
export function withoutSignalHandlers<Result>(work: () => Result): Result {
  for (const name of signals) process.off(name, onSignal);
  try {
    return work();
  } finally {
    if (listeners.size > 0) for (const name of signals) process.on(name, onSignal);
  }
}
