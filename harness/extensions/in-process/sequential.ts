import { type PlannedCall, returned, stateText, threw } from './call.ts';
import { Driver } from './driver.ts';
import type { IdleWait } from './idle-wait.ts';
import type { Callable } from './operations.ts';
import { recordingScheduler } from './recording-scheduler.ts';
import { type Create, createObject, outcomeOf } from './run-calls.ts';

/**
 * Return this from a model's method if the call must block until another call unblocks it.
 *
 * @example
 * import { checkObject, waits } from 'faultline';
 *
 * class Gate {
 *   readonly #opened = Promise.withResolvers<string>();
 *   readonly open = () => this.#opened.resolve('open');
 *   readonly pass = () => this.#opened.promise;
 * }
 *
 * const model = () => {
 *   let isOpen = false;
 *   return {
 *     open: () => {
 *       isOpen = true;
 *     },
 *     pass: () => (isOpen ? 'open' : waits),
 *   };
 * };
 *
 * await checkObject({ create: () => new Gate(), operations: { open: [], pass: [] }, model, runs: 50 });
 */
export const waits: unique symbol = Symbol('waits');

/** The result of executing calls sequentially. */
export interface SequentialResult {
  /** `undefined` for a call that blocks. */
  readonly answers: readonly (string | undefined)[];
  /** The object's state after the calls. */
  readonly state: string;
}

/** Executes calls sequentially on a new object. Returns `undefined` if the object is asynchronous. */
export function runSequentially(make: () => unknown, calls: readonly PlannedCall[]): SequentialResult | undefined {
  const object = make() as Callable;
  if (isPromise(object)) return undefined;
  const answers: (string | undefined)[] = [];
  for (const { name, arguments: args } of calls) {
    try {
      const value = object[name]!(...args);
      if (isPromise(value)) return undefined;
      answers.push(value === waits ? undefined : returned(value).answer);
    } catch (error) {
      answers.push(threw(error).answer);
    }
  }
  return { answers, state: stateText(object) };
}

/** Like `runSequentially`, for an asynchronous object. A call that never settles counts as blocked. */
export async function runSequentiallyAsync(
  create: Create,
  calls: readonly PlannedCall[],
  idleWait: IdleWait,
): Promise<SequentialResult> {
  const driver = new Driver(0, idleWait);
  const object = await createObject(() => create(recordingScheduler(driver.scheduler, unseen)), driver);
  const answers: (string | undefined)[] = [];
  for (const { name, arguments: args } of calls) {
    let answer: string | undefined;
    let isWaiting = false;
    void outcomeOf(async () => {
      const value = await object[name]!(...args);
      isWaiting = value === waits;
      return value;
    }).then((given) => {
      answer = given.answer;
    });
    const done = () => answer !== undefined;
    while (!(await driver.run(done)) && (await driver.wait(done)));
    answers.push(isWaiting ? undefined : answer);
  }
  return { answers, state: stateText(object) };
}

const unseen = () => () => undefined;

const isPromise = (value: unknown): value is PromiseLike<unknown> =>
  typeof value === 'object' && value !== null && 'then' in value && typeof value.then === 'function';
