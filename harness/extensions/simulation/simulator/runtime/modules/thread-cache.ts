import { outsideSimulation } from '../current.ts';

type Outcome<T> = { readonly value: T } | { readonly error: Error };

/**
 * Remembers results that depend only on the real disk, for all processes of this thread. Failures are remembered too,
 * since programs probe for optional packages at each start.
 */
export class ThreadCache<T> {
  readonly #outcomes = new Map<string, Outcome<T>>();

  get(key: string, compute: (key: string) => T): T {
    let outcome = this.#outcomes.get(key);
    if (outcome === undefined) {
      try {
        outcome = { value: outsideSimulation(() => compute(key)) };
      } catch (error) {
        outcome = { error: copyOf(error as Error) };
        // Until it is read, the stack retains the functions of the calling process.
        outcome.error.stack = outcome.error.message;
      }
      this.#outcomes.set(key, outcome);
    }
    if ('error' in outcome) throw copyOf(outcome.error);
    return outcome.value;
  }
}

/** Each process gets its own error, with its own stack. */
function copyOf(error: NodeJS.ErrnoException): Error {
  const Type = [SyntaxError, TypeError].find((type) => error instanceof type) ?? Error;
  return Object.assign(new Type(error.message), error.code === undefined ? {} : { code: error.code });
}

export const codedError = (code: string, message: string, Type: ErrorConstructor = Error): Error =>
  Object.assign(new Type(message), { code });
