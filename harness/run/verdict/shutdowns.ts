/** Finds the exits that followed a SIGTERM of the harness. The environments report those as expected. */
import type { ExitUnderFault } from '../../store/observations.ts';
import { nsPerMs } from '../../support/time.ts';
import { type RecordedRun, timedActions } from './recorded-run.ts';

/** Shells report a signal as 128 plus its number. SIGKILL ends the grace period. */
const usualExit = /^(SIGTERM|SIGKILL|exit code (0|143|137))$/;

export function failedShutdowns(run: RecordedRun): ExitUnderFault[] {
  const { observations } = run;
  const events = timedActions(run).flatMap((action) => {
    if (action.kind !== 'upgrade' && (action.kind !== 'kill' || action.graceMs === undefined)) return [];
    const signalsNs = action.kind === 'upgrade' ? [action.fromNs, action.toNs] : [action.fromNs];
    return signalsNs.flatMap(
      (ns) => observations.processes.find((one) => one.node === action.node && one.atNs >= ns) ?? [],
    );
  });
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
