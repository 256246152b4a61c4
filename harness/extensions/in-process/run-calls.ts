import type { Scheduler } from 'fast-check';
import {
  type Call,
  type CallOutcome,
  callText,
  type PlannedCall,
  type Run,
  returned,
  type Span,
  threw,
} from './call.ts';
import { Driver } from './driver.ts';
import type { IdleWait } from './idle-wait.ts';
import type { Callable } from './operations.ts';
import { recordingScheduler } from './recording-scheduler.ts';

/** Creates the object under test, which awaits its dependencies through the scheduler. */
export type Create = (scheduler: Scheduler) => unknown;

export interface RunOptions {
  readonly create: Create;
  readonly planned: readonly PlannedCall[];
  /** Determines the order in which calls start and awaited tasks settle. */
  readonly seed: number;
  readonly idleWait: IdleWait;
  /** Whether the calls that are open when progress stops may legally block forever. */
  readonly mayStayOpen: (calls: readonly Call[]) => Promise<boolean>;
}

/** Executes each client's calls in sequence, until all have returned or no progress is possible. */
export async function runCalls({ create, planned, seed, idleWait, mayStayOpen }: RunOptions): Promise<Run> {
  const driver = new Driver(seed, idleWait);
  const calls: Call[] = [];
  const awaited: Span[] = [];
  let moments = 0;

  function begin<Kind extends Span>(spans: Kind[], span: Omit<Kind, 'startedAt'>): (answer: CallOutcome) => void {
    const started = { ...span, startedAt: moments++ } as Kind;
    const at = spans.push(started) - 1;
    return (answer) => {
      spans[at] = { ...started, ...answer, endedAt: moments++ };
    };
  }

  const object = await createObject(
    () => create(recordingScheduler(driver.scheduler, (span) => begin(awaited, span))),
    driver,
  );
  let clientsLeft = 0;

  async function client(own: readonly PlannedCall[]): Promise<void> {
    clientsLeft++;
    for (const call of own) {
      await driver.scheduler.schedule(Promise.resolve(), `client ${call.client} ${call.name}`);
      const end = begin(calls, { ...call, text: callText(call) });
      end(await outcomeOf(() => object[call.name]!(...call.arguments)));
    }
    clientsLeft--;
  }

  for (const own of Map.groupBy(planned, (call) => call.client).values()) void client(own);
  while (!(await driver.run(() => clientsLeft === 0))) {
    const before = moments;
    if ((await mayStayOpen(calls)) || !(await driver.wait(() => moments > before))) break;
  }
  return { calls: [...calls], awaited: [...awaited] };
}

/** Drives the scheduler until `create` has returned the object. */
export async function createObject(create: () => unknown, driver: Driver): Promise<Callable> {
  let outcome: { readonly object: Callable } | { readonly error: unknown } | undefined;
  const ready = () => outcome !== undefined;
  const creating = async () => (await create()) as Callable;
  void creating().then(
    (object) => {
      outcome = { object };
    },
    (error: unknown) => {
      outcome = { error };
    },
  );
  while (!(await driver.run(ready))) {
    if (!(await driver.wait(ready))) throw new Error('`create` timed out before it returned an object');
  }
  if (outcome === undefined || 'error' in outcome) throw outcome?.error;
  return outcome.object;
}

/** Awaits a call and captures its result or error. */
export async function outcomeOf(call: () => unknown): Promise<CallOutcome> {
  try {
    return returned(await call());
  } catch (error) {
    return threw(error);
  }
}
