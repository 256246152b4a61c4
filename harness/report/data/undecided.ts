import { fieldsOf } from '../../diagnosis/failures/fields.ts';
import type { Availability } from '../../store/availability.ts';
import type { ConditionKind, CoverageCheck } from '../../store/conditions.ts';
import type { CrashRecord } from '../../store/crash-record.ts';
import type { Finding } from '../../store/run-record.ts';
import { setting } from '../../support/settings.ts';
import { keysNotPassed } from './explanation.ts';
import type { Report } from './report.ts';

/** What each class of doubt means. */
export const doubtMeanings = {
  suspect: 'the system looked wrong, but the run has no proof',
  blind: 'a fault or a check missed the system',
  thin: 'the run tested too little',
} as const;

/** The evidence that a run lacks, and how to get it. */
export interface UndecidedReasons {
  readonly missing: readonly string[];
  readonly advice: readonly string[];
}

/** Explains an undecided run: first the unmet coverage checks, then the undecided checkers. */
export function undecidedReasonsOf({ verdict }: Pick<Report, 'verdict'>, crash?: CrashRecord): UndecidedReasons {
  const unmet = (verdict?.coverage ?? []).filter(({ ok }) => !ok);
  const undecided = (verdict?.findings ?? []).filter((finding) => finding.verdict === 'undecided');
  // A run stops when it misses its crash point, and the miss has its own remedy.
  const withoutRemedy = unmet.filter(({ cause }) => cause !== 'missed' && !crash?.isMissed);
  const availability = verdict?.availability;
  const advice = new Set([
    ...withoutRemedy.map((check) => adviceFor(check, availability)),
    ...undecided.flatMap(adviceForChecker),
  ]);
  // More load helps neither a run that did not get that far, nor operations that keep failing.
  if (unmet.some(({ kind, cause }) => cause === 'errors' || cause === 'no effect' || blocking.includes(kind)))
    advice.delete(longer());
  if (verdict?.coverage.some(({ kind, declared }) => kind === 'recovered' && declared) && advice.delete(longer()))
    advice.add("The system stopped before the run had tested enough. List the fault that stops it in 'excludeFaults'.");
  if (unmet.some(({ kind }) => kind === 'progress')) advice.delete(outageAdvice(availability));
  return {
    missing: [...unmet.map(({ what }) => what), ...undecided.map(({ checker, why }) => `${checker}: ${why}`)],
    advice: [...advice],
  };
}

const blocking: readonly ConditionKind[] = ['completed', 'ready', 'understood'];

const ofSetup: readonly ConditionKind[] = ['fault-trigger', 'understood', 'mock-calls'];

/** Whether the check points to a mistake in the system file or the command, which no longer run or idle machine mends. */
export const isSetupMistake = ({ ok, kind, cause, doubt }: CoverageCheck): boolean =>
  !ok && (ofSetup.includes(kind) || cause === 'unused service' || doubt === 'outside-server');

const longer = (): string =>
  `Run longer, or with more load: ${setting('time-limit')}, ${setting('rate')}, ${setting('concurrency')}.`;

const minHoldSeconds = 30;

/** The suggested fault lasts at least twice as long as any outage that its end cut short. */
export function failoverAdvice(runs: readonly Availability[]): string {
  const faults = runs.flatMap((run) => run.faults);
  const open = faults.flatMap(({ outages }) => Object.values(outages)).filter(({ isOpen }) => isOpen);
  const longestSeconds = open.reduce((longest, { fromNs, toNs }) => Math.max(longest, (toNs - fromNs) / 1e9), 0);
  const seconds = Math.max(minHoldSeconds, 10 * Math.ceil(longestSeconds / 5));
  const target = faults.some(({ leaderChanges }) => leaderChanges !== undefined) ? 'leader' : 'one';
  return `To see whether the system fails over at all, hold the fault longer, as in ${setting('nemesis', `kill:${target}=${seconds}s`)} ${setting('time-limit', `${seconds + 5}s`)}.`;
}

const outageAdvice = (availability: Availability | undefined): string =>
  `${failoverAdvice(availability ? [availability] : [])} With a bound such as ${setting('progress-within', '10s')}, a longer outage is a violation.`;

function adviceFor({ kind, cause, doubt, timedOut }: CoverageCheck, availability: Availability | undefined): string {
  if (doubt === 'needs-restart')
    return "See the node's log. If it is meant to wait for an operator, add 'allowDoubts: [needs-restart]' to the system.";
  if (doubt === 'failed-repair')
    return "Correct the system's 'repair', or see the node's log. If that response is normal, accept it with 'succeeds'.";
  if (doubt === 'no-convergence') return 'The node logs may show why the replicas stopped exchanging these keys.';
  if (doubt === 'outside-server')
    return "Start that server as a node or a role. If faults need not reach it, add 'allowDoubts: [outside-server]' to the system.";
  if (kind === 'mock-calls') return 'Add or correct that route of the mock.';
  if (kind === 'assertions') return 'A failed assertion may have gone unnoticed.';
  if (doubt === 'missed-role') return 'Replay it again, since another node may win the election then.';
  if (kind === 'available' && cause !== 'busy')
    return `See the node logs. With a bound such as ${setting('progress-within', '2s')}, the outage is a violation.`;
  if (cause === 'outage') return outageAdvice(availability);
  if (cause === 'no effect')
    return 'This fault did not reach the nodes. See the notes and its measurement; faultline doctor shows which faults work on this host.';
  if (cause === 'busy') return 'Repeat the run on an idle machine.';
  if (cause === 'unproven')
    return `The node logs may explain the outage. To prove a missed bound, use one long fault at a time, and more attempts: ${setting('rate')}, ${setting('concurrency')}.`;
  if (cause === 'no bound')
    return `If the service grants longer leases than requested, declare 'leases.min'. Otherwise, ${setting('progress-within')} makes this a violation.`;
  if (kind === 'situation') return `Run longer (${setting('time-limit')}), and check the errors of those operations.`;
  if (kind === 'success-share' && doubt === 'few-operations')
    return 'Add a request that creates data, or create more of it in the setup.';
  if (cause === 'unused service') return "Correct the role's environment.";
  if (cause === 'failing request') return "Correct the request's path, body or login; the node logs may show more.";
  if (timedOut)
    return 'Requests timed out. If the system is only slow, raise --request-timeout; otherwise see the node logs.';
  if (kind === 'final-requests') return 'The application did not recover from the faults; see the node logs.';
  if (cause === 'errors')
    return 'Most of these operations ended with an error. Fix its cause in the workload, the client or the system; the node logs may show more.';
  if (cause === 'never invoked')
    return "Check that the workload's load generates each of its 'operations'. A rare one needs a longer run.";
  if (kind === 'fault-effect')
    return `Run longer (${setting('time-limit')}); faultline doctor shows which faults work on this host.`;
  if (kind === 'completed') return 'Repeat the run and let it finish.';
  if (kind === 'ready' || kind === 'recovered') return 'See the node logs for the cause.';
  if (kind === 'understood')
    return "Correct the system definition; faultline system check finds most mistakes. If such a response leaves the outcome open, add an 'unknown' rule with a condition.";
  if (kind === 'response-size') return 'Request less data at a time, or shorten the run.';
  if (kind === 'invariant-checks') return 'Fix the cause of that error in the invariant or the application.';
  return longer();
}

function adviceForChecker({ details }: Finding): string[] {
  const { cause, isolation, isOwnWorkload } = fieldsOf(details);
  if (cause === 'final operation')
    return [
      isOwnWorkload === true
        ? 'Fix the cause of that error. If it is temporary, retry the operation with generators.insist.'
        : 'Fix the cause of that error in the system or its definition; the node logs may show more.',
    ];
  if (cause === 'invalid checker')
    return ['Fix the checker; faultline check RUN then checks the stored history again.'];
  const searches = keysNotPassed(details) > 0 || isolation !== undefined;
  return searches
    ? ['If the checker ran out of time or memory, faultline check has --time-limit and --memory-limit.']
    : [];
}
