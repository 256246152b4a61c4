import type { Time } from '../support/time.ts';
import type { RunHistory, RunOptions } from './run-state.ts';

/**
 * While users' programs are simulated, all code that an event runs gets virtual timers and sockets. This keeps the run's
 * output on real ones, and lets interrupts enter as events, so that no client continues on real sockets.
 * `finished` releases the signals, which would otherwise keep the whole simulation in memory.
 */
export function separateFromHost(options: RunOptions, finished: AbortSignal): RunOptions {
  const { plan, environment, history, companionHistories, signal, stopEarly, onPhase, onEvent } = options;
  const { outside } = environment;
  if (outside === undefined || plan.system.simulation !== undefined) return options;
  const onHost = (own: RunHistory): RunHistory => ({
    append: (line) => outside(() => own.append(line)),
    close: () => outside(() => own.close()),
    readBack: () => own.readBack(),
  });
  return {
    ...options,
    signal: asEvent(signal, environment.time, finished),
    ...(stopEarly && { stopEarly: asEvent(stopEarly, environment.time, finished) }),
    history: onHost(history),
    companionHistories:
      companionHistories && new Map([...companionHistories].map(([name, own]) => [name, onHost(own)])),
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
