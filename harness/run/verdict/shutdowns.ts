/** An exit after SIGTERM is expected, and many correct programs then report a failure. A pass still names such an exit. */
import { nsPerMs } from '../../support/time.ts';
import { phaseOf, type RecordedRun } from './recorded-run.ts';

/** Shells report a signal as 128 plus its number. SIGKILL ends the grace period. */
const usualExit = /^(SIGTERM|SIGKILL|exit code (0|143|137))$/;

export function shutdownNotes({ run, schedule, observations }: RecordedRun): string[] {
  const beganNs = phaseOf(run, 'load')?.fromNs ?? 0;
  const notes = (schedule?.actions ?? []).flatMap((action) => {
    if (action.kind !== 'kill' || action.graceMs === undefined) return [];
    const stoppedNs = beganNs + action.atMs * nsPerMs;
    const { event, how } =
      observations.processes.find(({ node, atNs }) => node === action.node && atNs >= stoppedNs) ?? {};
    if (event !== 'exit' || how === undefined || usualExit.test(how)) return [];
    return `${action.node} terminated with ${how} after SIGTERM, which does not count as a crash; see its log`;
  });
  return [...new Set(notes)];
}
