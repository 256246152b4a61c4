/** Finds the exits that followed a SIGTERM of the harness. The environments report those as expected. */
import type { ExitUnderFault } from '../../store/observations.ts';
import { nsPerMs } from '../../support/time.ts';
import { phaseOf, type RecordedRun } from './recorded-run.ts';

/** Shells report a signal as 128 plus its number. SIGKILL ends the grace period. */
const usualExit = /^(SIGTERM|SIGKILL|exit code (0|143|137))$/;

export function failedShutdowns({ run, schedule, observations }: RecordedRun): ExitUnderFault[] {
  const beganNs = phaseOf(run, 'load')?.fromNs ?? 0;
  const signals = (schedule?.actions ?? []).flatMap((action) => {
    if (action.kind === 'upgrade') return [action.atMs, action.untilMs].map((atMs) => ({ node: action.node, atMs }));
    return action.kind === 'kill' && action.graceMs !== undefined ? action : [];
  });
  const events = signals.flatMap(
    ({ node, atMs }) =>
      observations.processes.find((one) => one.node === node && one.atNs >= beganNs + atMs * nsPerMs) ?? [],
  );
  const unexpected = [
    ...observations.crashes,
    ...observations.exitsUnderFaults.filter(({ child }) => child === undefined),
  ];
  return [...new Set(events)].flatMap(({ node, atNs, event, how }) => {
    if (event !== 'exit' || how === undefined || usualExit.test(how)) return [];
    const isReported = unexpected.some((one) => one.node === node && Math.abs(one.atNs - atNs) < sameExitNs);
    return isReported ? [] : { node, atNs, how, logTail: '', faults: [{ kind: 'shutdown' }] };
  });
}

/** An environment records an exit as an event, and then as a crash. */
const sameExitNs = 100 * nsPerMs;
