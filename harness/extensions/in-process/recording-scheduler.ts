import type { Scheduler } from 'fast-check';
import { type CallOutcome, callText, returned, type Span, threw } from './call.ts';

/** Records the start of a span and returns a callback for its outcome. */
export type StartSpan = (span: Pick<Span, 'text'>) => (answer: CallOutcome) => void;

/** Wraps a scheduler to record the tasks that an object awaits through it. */
export function recordingScheduler(scheduler: Scheduler, begin: StartSpan): Scheduler {
  function watch<T>(text: string, promise: Promise<T>): Promise<T> {
    const end = begin({ text });
    promise.then(
      (value) => end(returned(value)),
      (error: unknown) => end(threw(error)),
    );
    return promise;
  }
  const schedule: Scheduler['schedule'] = (task, label, ...rest) =>
    watch(label ?? 'a promise', scheduler.schedule(task, label, ...rest));
  const scheduleFunction: Scheduler['scheduleFunction'] = (run, act) => {
    const scheduled = scheduler.scheduleFunction(run, act);
    const text = (args: readonly unknown[]) => callText({ name: run.name || 'a function', arguments: args });
    const recorded: typeof scheduled = (...args) => watch(text(args), scheduled(...args));
    // Memoizers read `length` to decide how many arguments form the key.
    return Object.defineProperty(recorded, 'length', { value: run.length });
  };
  return Object.create(scheduler, { schedule: { value: schedule }, scheduleFunction: { value: scheduleFunction } });
}
