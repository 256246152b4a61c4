import type { Scheduler } from 'fast-check';
import type { AnyModel } from '../../../checkers/index.ts';
import { countRepeatedFailures, type Failure, isCertain, repetitions, simplestInterleaving } from './attempt.ts';
import { checkerForModel, checkerForSpecification } from './call-checker.ts';
import { describeFailure } from './describe-failure.ts';
import { type ObjectSearchResult, type SearchOptions, search } from './explore.ts';
import { IdleWait } from './idle-wait.ts';
import type { MethodOf, Operations, Sequential } from './operations.ts';
import { Specification } from './specification.ts';

/** Options of `checkObject`. */
export interface ObjectOptions<Target extends object, Name extends MethodOf<Target>> {
  /**
   * Returns a new object for each run. Promises that the object awaits through fast-check's scheduler, as in `new
   * Cache(scheduler.scheduleFunction(load))`, settle in a random order that the seed determines.
   */
  readonly create: (scheduler: Scheduler) => Target | Promise<Target>;
  /** The methods to call, each with fast-check arbitraries for its arguments: `{ get: [key], clear: [] }`. */
  readonly operations: Operations<Target, Name>;
  /**
   * The correct behaviour: a class with the same methods, a function that returns such an object, or a faultline model.
   * Default: the object's own behaviour when its methods are called sequentially.
   */
  readonly model?: (new () => Sequential<Target, Name>) | (() => Sequential<Target, Name>) | AnyModel;
  /** Number of concurrent clients. Default: 3. */
  readonly clients?: number;
  /** Maximum number of calls in one run. Default: 10. */
  readonly callsPerRun?: number;
  /** Number of runs, each with a new object. Default: 500. */
  readonly runs?: number;
  /** Reproduces a failure. The failure message includes the seed. */
  readonly seed?: number;
  /** A call that takes longer than this many milliseconds counts as never returning. Default: 1000. */
  readonly timeoutMs?: number;
}

/** Statistics of a `checkObject` call that found no failure. */
export type ObjectChecked = Pick<ObjectSearchResult, 'runs' | 'calls' | 'seed'>;

/**
 * Calls the methods of an object from several concurrent clients, and rejects if the results are not linearizable.
 *
 * A failure is shrunk to as few calls as possible.
 *
 * @example
 * import { checkObject } from 'faultline';
 *
 * class Counter {
 *   #total = 0;
 *
 *   async add(): Promise<number> {
 *     this.#total++;
 *     return this.#total;
 *   }
 * }
 *
 * const { runs } = await checkObject({ create: () => new Counter(), operations: { add: [] }, runs: 50 });
 * console.log(runs); // 50
 */
export async function checkObject<Target extends object, Name extends MethodOf<Target>>(
  options: ObjectOptions<Target, Name>,
): Promise<ObjectChecked> {
  const found = (await find(options, false)) ?? (await find(options, true))!;
  if (typeof found !== 'string') return found;
  const error = new Error(found);
  Error.captureStackTrace(error, checkObject);
  throw error;
}

/**
 * Returns statistics on success, or a failure message. Returns `undefined` if the failure occurred only because a timer
 * was not awaited, in which case the caller must search again with the full timeout.
 */
async function find<Target extends object, Name extends MethodOf<Target>>(
  options: ObjectOptions<Target, Name>,
  useFullTimeout: boolean,
): Promise<ObjectChecked | string | undefined> {
  const { create, operations, model, clients = 3, callsPerRun = 10, runs = 500, seed, timeoutMs = 1000 } = options;
  let name = 'The object';
  const named = async (scheduler: Scheduler) => {
    const object = await create(scheduler);
    if (object.constructor !== Object) name = object.constructor.name;
    return object;
  };
  const waiting = (idleWait: IdleWait) => ({ create: named, idleWait, checker: checkerFor(create, model, idleWait) });
  const attemptOptions = waiting(new IdleWait(timeoutMs, useFullTimeout));
  const drawn = operations as unknown as SearchOptions['operations'];
  const found = await search({ ...attemptOptions, operations: drawn, clients, callsPerRun, runs, seed });
  if (found.failure === undefined) return passed(found);
  if (!useFullTimeout && !(await isCertain(found.failure, waiting(new IdleWait(timeoutMs, true))))) return undefined;
  const failure = await simplestInterleaving(found.failure, attemptOptions);
  return `${await describeFailure(failure, attemptOptions.checker, name)}\n\n${origin(found, failure, await countRepeatedFailures(failure, attemptOptions), timeoutMs)}`;
}

/** Rejects a vacuous pass: runs that could not have failed prove nothing. */
function passed({ runs, calls, overlapping, informative, seed }: ObjectSearchResult): ObjectChecked {
  if (informative === 0) throw new Error(`none of ${calls} calls returned anything: add an operation that reads`);
  if (overlapping === 0) {
    throw new Error(
      `no two of ${calls} calls overlapped: let the object await something, through the scheduler of \`create\``,
    );
  }
  return { runs, calls, seed };
}

/** Describes how the failure was found and how to reproduce it. */
function origin(
  { runs, callsAtFirst, seed }: ObjectSearchResult,
  { planned, hangs }: Failure,
  again: number,
  timeoutMs: number,
): string {
  const shrunk = callsAtFirst > planned.length ? `, shrunk from ${callsAtFirst} calls to ${planned.length}` : '';
  const howOften =
    again === repetitions
      ? ''
      : `\nThe same calls failed ${again} of ${repetitions} times: the object awaits something outside the scheduler's control, so reproducing it may take a few tries.`;
  const howLong = hangs
    ? `\nA call that takes longer than ${timeoutMs} ms counts as never returning: see timeoutMs.`
    : '';
  return `Found in run ${runs}${shrunk}. Repeat it with seed: ${seed}${howOften}${howLong}`;
}

function checkerFor(create: (scheduler: Scheduler) => unknown, model: unknown, idleWait: IdleWait) {
  if (model === undefined) return checkerForSpecification(new Specification(create, false, idleWait));
  if (typeof model === 'object') return checkerForModel(model as AnyModel);
  // Arrow functions and methods have no prototype.
  const make = model as { new (): unknown; (): unknown };
  return checkerForSpecification(
    new Specification(() => (make.prototype === undefined ? make() : new make()), true, idleWait),
  );
}
