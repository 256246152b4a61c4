/**
 * Each `fs` function is written once, as a generator that validates its arguments and then yields before every request
 * to the thread pool. The synchronous form runs it to its end; the other forms let the event loop run in between.
 */
import type { SimulatedProcess } from '../simulated-process.ts';
import { Errno, systemError } from './errors.ts';

/** Yields the milliseconds that the disk needs before the next step. */
export type Steps<T = void> = Generator<number, T, void>;

/** One system call, which reports its failure as Node does. */
export function* request<T>(syscall: string, work: () => T, path?: string, dest?: string): Steps<T> {
  yield 0;
  try {
    return work();
  } catch (error) {
    throw error instanceof Errno ? systemError(error.code, syscall, path, dest) : error;
  }
}

/**
 * A sync in here takes effect at once, although the simulation's time has not reached its end. So do the program's next
 * calls, and a power loss must not see those without it.
 */
export function runNow<T>(process: SimulatedProcess, steps: Steps<T>): T {
  if (!process.isAlive) throw systemError('EIO', 'access');
  for (;;) {
    const step = steps.next();
    if (step.done) return step.value;
    if (step.value > 0) process.loop.block(step.value);
  }
}

/** Throws for invalid arguments. Anything later goes to `done`. */
export function runLater<T>(
  process: SimulatedProcess,
  steps: Steps<T>,
  done: (error: Error | null, result?: T) => void,
): void {
  if (!process.isAlive) return;
  const resume = (): void => {
    let step: IteratorResult<number, T>;
    try {
      step = steps.next();
    } catch (error) {
      done(error as Error);
      return;
    }
    if (step.done) done(null, step.value);
    else process.request(resume, step.value);
  };
  const first = steps.next();
  if (first.done) process.request(() => done(null, first.value));
  else process.request(resume, first.value);
}

export const runAsPromise = <T>(process: SimulatedProcess, steps: Steps<T>): Promise<T> =>
  new Promise((resolve, reject) =>
    runLater(process, steps, (error, result) => (error === null ? resolve(result as T) : reject(error))),
  );
