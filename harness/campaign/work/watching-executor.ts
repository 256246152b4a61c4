import type { Notify } from '../../environments/cluster/descriptor.ts';
import { forQueue } from '../../extensions/fleets/fleet-code.ts';
import { counted } from '../../support/format.ts';
import { oneLine } from '../../support/terminal.ts';
import { type CodeWatch, describeFiles } from './code-watch.ts';
import { forwarding } from './forwarding.ts';
import type { Executor, WorkUnit } from '../../run/jobs/job.ts';

/** Reports a change of the code when it is noticed, and again at the end, below the summary. */
export function watchingLocally(inner: Executor, watch: CodeWatch, notify: Notify): Executor {
  let unaffected = 0;
  let affected = 0;
  const warn = (consequence: string): void =>
    notify(oneLine(`warning: ${describeFiles(watch.changed)} changed while this command was running; ${consequence}`));
  async function watched<Result>({ request }: WorkUnit, work: () => Promise<Result>): Promise<Result> {
    const result = await watch.during(request, work);
    if (watch.changed.length === 0) unaffected++;
    else if (affected++ === 0) warn('results from now on may be about other code');
    return result;
  }
  return forwarding(inner, {
    simulate: (unit, signal) => watched(unit, () => inner.simulate(unit, signal)),
    run: (unit, signal) => watched(unit, () => inner.run(unit, signal)),
    [Symbol.asyncDispose]() {
      if (affected > 0)
        warn(
          `${affected} of ${counted(unaffected + affected, 'job')} may have tested other code, so repeat the command`,
        );
      return inner[Symbol.asyncDispose]();
    },
  });
}

/** Asks the workers for the programs as they were at the start, whatever happens to them on this machine. */
export function watchingQueue(inner: Executor, watch: CodeWatch, notify: Notify): Executor {
  const queued = forQueue(watch);
  return forwarding(inner, {
    simulate: async (unit, signal) => inner.simulate(await queued(unit), signal),
    run: async (unit, signal) => inner.run(await queued(unit), signal),
    [Symbol.asyncDispose]() {
      watch.check(true);
      const names = describeFiles(watch.changed);
      if (names !== '')
        notify(
          oneLine(`warning: ${names} changed while this command was running; the workers tested the earlier code`),
        );
      return inner[Symbol.asyncDispose]();
    },
  });
}
