import type { Time } from '../support/time.ts';
import type { RunOptions } from './run-state.ts';

/**
 * While users' programs are simulated, all code that an event runs gets virtual timers and sockets. This keeps the run's
 * output on real ones, and lets interrupts enter as events, so that no client continues on real sockets.
 * `finished` releases the signals, which would otherwise keep the whole simulation in memory.
 */
export function separateFromHost(options: RunOptions, finished: AbortSignal): RunOptions {
  const { plan, environment, history, signal, stopEarly, onPhase, onEvent } = options;
  const { outside } = environment;
  if (outside === undefined || plan.system.simulation !== undefined) return options;
  return {
    ...options,
    signal: asEvent(signal, environment.time, finished),
    ...(stopEarly && { stopEarly: asEvent(stopEarly, environment.time, finished) }),
    history: {
      append: (line) => outside(() => history.append(line)),
      close: () => outside(() => history.close()),
      readBack: () => history.readBack(),
    },
    onPhase: (name) => outside(() => onPhase(name)),
    ...(onEvent && { onEvent: (event) => outside(() => onEvent(event)) }),
  };
}

function asEvent(signal: AbortSignal, time: Time, finished: AbortSignal): AbortSignal {
  const controller = new AbortController();
  if (signal.aborted) controller.abort(signal.reason);
  const forward = (): void => void time.after(0, () => controller.abort(signal.reason));
  signal.addEventListener('abort', forward);
  finished.addEventListener('abort', () => signal.removeEventListener('abort', forward));
  return controller.signal;
}
