/** The verdict of a run, for every command. It is a pure function of what the run stores. */

import { type Checker, judge } from '../../../checkers/checker.ts';
import { factsOf } from '../../diagnosis/run-facts.ts';
import { latenessNotes } from '../../store/availability.ts';
import { type CoverageCheck, condition } from '../../store/conditions.ts';
import { incidentIn } from '../../store/observations.ts';
import { type Finding, findingRecord, type VerdictRecord } from '../../store/run-record.ts';
import { weakReadNotes } from '../../workloads/weak-reads.ts';
import { usualOutageMsOf } from '../availability/outages.ts';
import { assertionCheckers } from './assertions.ts';
import { unlessAssumed } from './assumptions.ts';
import { claimsOf } from './claimed-faults.ts';
import { conclude, lostHistory } from './conclude.ts';
import { coverageChecks, mayFailIn, vulnerablePartOf } from './coverage.ts';
import { crashesIn, infrastructureErrorIn, memoryChecks } from './crashes.ts';
import { mayNeedOperator, withDeclarations } from './declared.ts';
import { exitChecks, type JudgedExit, judgeExits } from './exit-excuses.ts';
import { figuresOf, withinLimits } from './figures.ts';
import { failedFinalIn, finalCheckers, unreadKeyChecks } from './final-operations.ts';
import { frequentErrors, listedErrors } from './frequent-errors.ts';
import { incidentChecks } from './incident-checks.ts';
import { instrumentNotes, namingObstruction, unlessFromInstrument } from './instruments.ts';
import { leaderCheckers } from './leaders.ts';
import { logCheckers, panicChecks } from './logs.ts';
import { isOverloaded, rateFigures } from './overload.ts';
import { checkProgress } from './progress.ts';
import { reachedIn } from './reached.ts';
import { phaseOf, type RecordedRun, requestTimeoutOf, whyNotRecovered } from './recorded-run.ts';
import { judgeRepeats } from './repeated-requests.ts';
import { comparisonChecks, divergenceNotes, replicaCheckers } from './replicas.ts';
import { resizeCoverage } from './resize-coverage.ts';
import { situationChecks, situationNotes } from './situations.ts';
import { checksNamingTimeout, namingTimeout, timeoutNotes } from './timeouts.ts';
import { unlessUnconverged } from './unconverged.ts';
import { walkCoverage, walkNotes } from './walk-coverage.ts';
import { crashChecker, doubtfulWitness, stayedUp, wellFormed } from './witnesses.ts';

/** The checks of observations do no search. */
const noLimits = { timeMs: Number.POSITIVE_INFINITY, memoryBytes: Number.POSITIVE_INFINITY, now: () => 0 };

/** `ofWorkload` are the findings of the workload's checkers, which the caller runs within its own limits. */
export function verdictOf(recordedRun: RecordedRun, ofWorkload: readonly Finding[]): VerdictRecord {
  const { history, run, observations, workload } = recordedRun;
  const { operations, limits } = observations.guarantees;
  const findingsOf = (checkers: readonly Checker[]): Finding[] => judge(checkers, history, noLimits).map(findingRecord);
  const loop = incidentIn(observations, 'unconfirmed-loop');
  // The node was killed in the middle of a callback, which could explain any other violation.
  if (loop !== undefined) return conclude(findingsOf([doubtfulWitness(crashChecker, loop.what)]), []);

  const facts = factsOf(history, recordedRun);
  const claims = claimsOf(run, history.named, facts.endNs);
  const exits = judgeExits(recordedRun);
  const progress = checkProgress(recordedRun, facts, claims.windows);
  const { availability, stillFailing } = progress;
  const errors = frequentErrors(history);
  const timeoutMs = requestTimeoutOf(recordedRun);
  const earlyEnd = earlyEndOf(recordedRun);
  const failedFinal = earlyEnd ? undefined : failedFinalIn(recordedRun);
  const isOperatorDue = mayNeedOperator(observations);
  const notRecovered =
    whyNotRecovered(observations) ?? stillFailing?.what ?? (isOperatorDue ? failedFinal?.what : undefined);

  const measured = [
    ...progress.checks,
    ...coverageChecks({
      ...claims,
      availability,
      history,
      errors,
      operations,
      mayFail: mayFailIn(workload),
      // A user's workload may list operations that are meant to fail.
      rare: workload.isOwn ? undefined : workload.occasional,
      servedBy: vulnerablePartOf(run),
      minCounts: run.minCounts,
      usualOutageMs: usualOutageMsOf(run, observations),
      isVirtualTime: observations.isVirtualTime,
      isReplay: observations.isReplay,
      isRecoveryDelayed:
        progress.isRecoveryDelayed === true || (stillFailing?.isBusy === true && notRecovered === stillFailing.what),
      notReady: incidentIn(observations, 'not-ready')?.what,
      notRecovered,
      unrecovered: incidentIn(observations, 'slow-recovery')?.nodes,
      failedFinal: notRecovered === failedFinal?.what ? undefined : failedFinal,
      unrecognisedResponses: incidentIn(observations, 'unrecognised-responses')?.what,
      earlyEnd,
    }),
    ...incidentChecks(observations),
    ...exitChecks(exits),
    ...panicChecks(recordedRun, exits),
    ...memoryChecks(observations),
    ...comparisonChecks(recordedRun),
    ...unreadKeyChecks(recordedRun),
    ...(workload.traits?.coverage?.(history, operations, isOverloaded(recordedRun)) ?? []),
    ...(earlyEnd === undefined ? walkCoverage(history.named, availability?.leaderChanges) : []),
    ...(earlyEnd === undefined ? resizeCoverage(history.named) : []),
    ...(earlyEnd === undefined ? situationChecks(recordedRun) : []),
  ];
  measured.push(...rateFigures(recordedRun, withDeclarations(measured, observations)));

  const isFinalExplained = (notRecovered ?? progress.failure) !== undefined;
  const whyFinalFailed = failedFinal && !isFinalExplained ? namingTimeout(failedFinal, timeoutMs) : undefined;
  const repeats = judgeRepeats(recordedRun, unlessAssumed(recordedRun, ofWorkload));
  if (earlyEnd === undefined) measured.push(...repeats.checks);
  const converged = unlessUnconverged(recordedRun, repeats.findings, stillFailing !== undefined);
  // A checker cannot decide without the final state, which such a system need not serve.
  const { unread = [], checked = [] } = Object.groupBy(converged, (finding) =>
    isOperatorDue && failedFinal !== undefined && isUnchecked(finding) ? 'unread' : 'checked',
  );
  measured.push(...unread.map(({ why: what }) => ({ ...condition('recovered'), ok: false, what })));
  const checks = withDeclarations(measured, observations);
  const findings = [
    // This comes first, because it usually explains why a checker could not decide.
    ...findingsOf(finalCheckers(whyFinalFailed, workload)),
    ...checked,
    ...findingsOf(repeats.checkers),
    ...findingsOf(nodeCheckers(recordedRun, exits, progress.checkers)),
  ];
  const figures = limits && figuresOf(history, run.messages, findings);
  if (limits && figures) findings.push(...findingsOf(withinLimits(limits, figures, earlyEnd === undefined)));

  const proven = unlessFromInstrument(recordedRun, findings);
  const verdict = namingObstruction(recordedRun, conclude(proven, checksNamingTimeout(checks, errors, timeoutMs)));
  const notes = [
    ...latenessNotes(observations),
    ...instrumentNotes(recordedRun, verdict),
    ...notesOf(recordedRun, verdict),
    ...new Set(exits.map(({ note }) => note)),
    ...(verdict.verdict === 'pass' ? [...situationNotes(checks), ...walkNotes(history.named)] : []),
    ...repeats.notes,
    ...(failedFinal?.timedOut ? [] : timeoutNotes(verdict, errors, { nemesis: run.nemesis, timeoutMs })),
    ...(verdict.verdict === 'pass' || progress.failure !== undefined ? progress.notes : []),
  ];
  return {
    ...(availability && { availability, reached: reachedIn(recordedRun, availability, checks) }),
    ...(figures && { figures }),
    ...(errors.length > 0 && { errors: listedErrors(errors) }),
    ...(notes.length > 0 && { notes }),
    ...verdict,
  };
}

const isUnchecked = ({ verdict, excuse }: Finding): boolean => verdict === 'undecided' && excuse === undefined;

function earlyEndOf({ run, history, observations }: RecordedRun): Pick<CoverageCheck, 'what' | 'cause'> | undefined {
  const interrupt = incidentIn(observations, 'interrupted');
  const what = infrastructureErrorIn(observations) ?? interrupt?.what ?? lostHistory(run, history);
  if (what !== undefined) return { what, ...(interrupt && { cause: 'interrupted' }) };
  const stop = incidentIn(observations, 'stopped-early');
  return stop && { what: `stopped early: ${stop.what}`, ...(stop.cause && { cause: stop.cause }) };
}

function nodeCheckers(
  recordedRun: RecordedRun,
  exits: readonly JudgedExit[],
  ofProgress: readonly Checker[],
): Checker[] {
  const { history, run, observations } = recordedRun;
  const { assertions, statuses, hasLoadSamples, protocolErrors, guarantees } = observations;
  const crashes = [...crashesIn(observations), ...exits.filter(({ outcome }) => outcome === 'crash')];
  return [
    ...assertionCheckers(assertions),
    ...replicaCheckers(statuses),
    ...(hasLoadSamples ? leaderCheckers(statuses, history, phaseOf(run, 'load')?.fromNs ?? 0) : []),
    ...ofProgress,
    stayedUp(crashes.sort((a, b) => a.atNs - b.atNs)),
    ...logCheckers(recordedRun, exits),
    wellFormed(protocolErrors, { quotesNode: guarantees.limits !== undefined }),
  ];
}

const repairedNote = "the system was repaired by its 'repair' step, so this does not show that it recovers by itself";

function notesOf({ run, observations, workload }: RecordedRun, { verdict }: VerdictRecord): string[] {
  const { notes, incidents, statuses } = observations;
  return [
    ...(verdict === 'pass' && observations.repairs?.length ? [repairedNote] : []),
    ...notes.filter(({ showWith }) => showWith?.includes(verdict) ?? true).map(({ text }) => text),
    ...incidents.filter(({ kind }) => kind === 'old-data').map(({ what }) => what),
    ...(observations.hasLoadSamples ? divergenceNotes(statuses) : []),
    ...(verdict === 'pass' ? weakReadNotes(workload, run.reads) : []),
    ...(verdict === 'pass' && workload.unchecked !== undefined ? [workload.unchecked] : []),
  ];
}
