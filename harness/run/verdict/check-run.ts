import { type Checker, type Finding, judge, type Limits } from '../../../checkers/checker.ts';
import { readHistory } from '../../../checkers/history/format.ts';
import type { History } from '../../../checkers/history/history.ts';
import { graver, pass, undecided, type Verdict } from '../../../checkers/verdict.ts';
import { unmanagedNodes } from '../../../system-under-test/contract/topology.ts';
import { diagnose } from '../../diagnosis/diagnose.ts';
import { factsOf, type RunFacts } from '../../diagnosis/run-facts.ts';
import { hasComparableReplicas } from '../../report/data/header.ts';
import { injectionsOf } from '../../schedule/notes.ts';
import type { Diagnosis } from '../../store/diagnosis.ts';
import { type CoverageCheck, findingRecord, type VerdictRecord } from '../../store/run-record.ts';
import { exceededLimit } from '../../workloads/known-limits.ts';
import { isOwnChecker } from '../../workloads/own-checkers.ts';
import { weakReadNotes } from '../../workloads/weak-reads.ts';
import { unconfirmedLoop } from '../endless-loop.ts';
import { defaults } from '../plan.ts';
import { faultsIn, opsPerSecond, recordOf, skippedFaultsIn } from '../record-run.ts';
import type { RunState } from '../run-state.ts';
import { clockSkewNotes } from '../tracing.ts';
import { assertionCheckers, assertionsChecker } from './assertions.ts';
import { claimsOf } from './claimed-faults.ts';
import { coverageChecks, describeMiss, mayFailIn, skippedCheck, vulnerablePartOf } from './coverage.ts';
import { excusing } from './distortion.ts';
import { figuresOf, limitsChecker, withinLimits } from './figures.ts';
import { failedFinalOperations, finalChecker, finalCheckers } from './final-operations.ts';
import { frequentErrors, listedErrors } from './frequent-errors.ts';
import { latenciesOf } from './latencies.ts';
import { logCheckers, logNotes, logsChecker } from './logs.ts';
import { minCountsOf } from './min-counts.ts';
import { overloadCheck } from './overload.ts';
import { checkProgress } from './progress.ts';
import { requestCoverage } from './request-coverage.ts';
import { checksNamingTimeout, namingTimeout, timeoutNotes } from './timeouts.ts';
import { type LoadStats, weaknesses } from './weak-evidence.ts';
import {
  crashChecker,
  livenessChecker,
  makesProgress,
  mayHaveLooped,
  replicasAgree,
  replicasChecker,
  stayedUp,
  uncomparedReplicas,
  wellFormed,
  wellFormedChecker,
} from './witnesses.ts';

export { crashChecker, livenessChecker };

const stateCheckers = [replicasChecker, crashChecker, assertionsChecker, logsChecker];

/** True if the checker's finding comes from the harness's own observations instead of the history. */
export const isWitness = (checker: string): boolean =>
  [livenessChecker, ...stateCheckers, wellFormedChecker, limitsChecker, finalChecker].includes(checker);

/** The kind of evidence behind a checker's finding: the client history, node state (white-box), or lack of progress. */
export function evidenceOf(checker: string): 'history' | 'state' | 'liveness' {
  if (checker === livenessChecker) return 'liveness';
  return stateCheckers.includes(checker) ? 'state' : 'history';
}

/** A run's history is short, so a checker that exceeds these limits is stuck. */
const checkLimits = { timeMs: 60_000, memoryBytes: 2 * 2 ** 30 };
const interruptedCheckMs = 2000;

/** Checks a run. The history is read back from its file, so that `faultline check` later sees the same evidence. */
export function checkRun(state: RunState): VerdictRecord {
  const { options, interrupted } = state;
  const read = readHistory(options.history.readBack(), { format: 'jsonl' });
  if (read.kind !== 'history') throw new Error(`the recorded history is malformed: ${read.problems[0]?.what}`);
  const { history } = read;
  const { plan } = options;
  const loop = unconfirmedLoop(state.crashes, options.earlierLoop);
  // The node was killed in the middle of a callback, which could explain any other violation.
  if (loop !== undefined) return conclude(history, [mayHaveLooped(loop)], [], { ...checkLimits, now: options.nowMs });
  const endedEarly = state.infrastructureError ?? interrupted ?? state.stoppedEarly;
  const requested = {
    nemesis: plan.nemesis,
    nodes: [...plan.nodes, ...unmanagedNodes(plan.system.topology)],
    faults: faultsIn(state),
    skippedFaults: skippedFaultsIn(state),
  };
  const { notRecovered } = state;
  const run = recordOf(state);
  const facts = factsOf(history, { run, schedule: state.recording?.schedule });
  const claims = claimsOf(requested, history.named, options.environment.time.nowNs());
  const progress = checkProgress(state, history, facts, claims.windows);
  const { availability } = progress;
  const errors = frequentErrors(history);
  const failedFinal =
    endedEarly === undefined ? failedFinalOperations(history, plan.workload, state.clients?.finalTargets) : undefined;
  const checks = [
    ...progress.checks,
    ...coverageChecks({
      ...claims,
      availability,
      history,
      errors,
      operations: plan.workload.operations,
      mayFail: mayFailIn(plan.workload),
      servedBy: vulnerablePartOf(run),
      minCounts: minCountsOf(plan),
      missedReplay: state.nemesis?.miss && describeMiss('a replayed fault', state.nemesis.miss),
      notReady: state.notReady,
      notRecovered: notRecovered && failedFinal ? `${notRecovered}; ${failedFinal}` : notRecovered,
      unrecognisedResponses: state.clients?.unrecognisedResponses,
      interrupted: endedEarly,
    }),
    ...(plan.workload.object === 'request' ? requestCoverage(history, plan.workload.operations) : []),
  ];
  checks.push(...weaknesses(loadOf(state, checks)));
  const { timeoutMs } = plan.workload;
  const coverage = checksNamingTimeout(checks, errors, timeoutMs);
  const whyFinalFailed = failedFinal && namingTimeout(failedFinal, errors, timeoutMs);
  const protocolErrors = [
    ...state.protocolErrors.map((error) => ({ error })),
    ...(state.clients?.protocolErrors ?? []),
  ];
  const ofWorkload = plan.workload.checkers();
  const checkers = [
    // This comes first, because it usually explains why a checker could not decide.
    ...finalCheckers(
      notRecovered === undefined && progress.failure === undefined ? whyFinalFailed : undefined,
      plan.workload,
    ),
    ...ofWorkload,
    ...assertionCheckers(state.assertions?.results ?? []),
    ...(state.divergence !== undefined || hasComparableReplicas([...state.statuses.values()])
      ? [replicasAgree(state.divergence, state.statuses)]
      : []),
    ...progress.checkers,
    ...(state.crash?.failure === undefined || state.crashes.length > 0
      ? []
      : [makesProgress({ problem: 'no recovery', why: state.crash.failure.why })]),
    stayedUp(state.crashes),
    ...logCheckers(state),
    wellFormed(protocolErrors, { quotesNode: plan.system.maelstrom !== undefined }),
  ];
  const timeMs = interrupted === undefined ? checkLimits.timeMs : interruptedCheckMs;
  const limits = plan.system.maelstrom?.settings.limits;
  const verdict = conclude(
    history,
    excusing(checkers, state.distortion),
    coverage,
    { ...checkLimits, timeMs, now: options.nowMs },
    (findings) =>
      limits ? withinLimits(limits, figuresOf(history, state.messages, findings), endedEarly === undefined) : [],
  );
  for (const checker of ofWorkload.filter(isOwnChecker)) verdict.findings[checkers.indexOf(checker)]!.own = true;
  const figures = limits && { figures: figuresOf(history, state.messages, verdict.findings) };
  if (options.verdictOnly) return { ...verdict, ...figures };
  // Put the fields that listings need before the findings, which may be long, so that a listing can stop reading there.
  const { version, verdict: kind, why, ...rest } = verdict;
  const listed = errors.length > 0 && { errors: listedErrors(errors) };
  const ofClocks = kind === 'violation' ? clockSkewNotes(state) : [];
  const ofPass =
    kind === 'pass' ? [...uncomparedReplicas(state.statuses), ...weakReadNotes(plan.workload, plan.system.reads)] : [];
  const lines = [
    ...(kind === 'pass' || state.startNote === undefined ? [] : [state.startNote]),
    ...ofClocks,
    ...state.environmentNotes,
    ...timeoutNotes(verdict, errors, plan),
    ...logNotes(state),
    ...(kind === 'pass' || progress.failure !== undefined ? progress.notes : []),
    ...ofPass,
  ];
  const notes = lines.length > 0 && { notes: lines };
  const analysis = { ...analysisOf(state, history, facts, verdict), ...(availability && { availability }) };
  return { version, verdict: kind, why, ...analysis, ...figures, ...listed, ...notes, ...rest };
}

function loadOf(state: RunState, checks: readonly CoverageCheck[]): LoadStats {
  const { clients, phases, options } = state;
  const { startNs = 0, endNs = 0 } = phases.find(({ name }) => name === 'load') ?? {};
  const { rate, concurrency } = options.plan;
  const hasFaults = state.plannedFaults.names.length > 0;
  const lacksEvidence = checks.some(({ ok }) => !ok);
  const isKnown = checks.some(({ cause }) => cause === 'overload');
  const load = { rate, concurrency, hasFaults, lacksEvidence, opsPerSecond: opsPerSecond(state) };
  return {
    overload: isKnown ? undefined : state.hostLoad && overloadCheck({ ...load, host: state.hostLoad }),
    counts: clients?.counts.load ?? {},
    requestedRate: options.plan.rate === defaults.rate ? undefined : options.plan.rate,
    opsPerSecond: opsPerSecond(state),
    indeterminateShare:
      (clients?.indeterminateNs.load ?? 0) / Math.max(1, (endNs - startNs) * options.plan.concurrency),
  };
}

/** The diagnosis of a failure, the responses that may have been misinterpreted, and the latencies. */
function analysisOf(
  state: RunState,
  history: History,
  facts: RunFacts,
  { findings }: VerdictRecord,
): Pick<VerdictRecord, 'diagnosis' | 'latencies' | 'unusualAnswers'> {
  const redactor = state.options.plan.system.application?.redactor;
  const statements = redactor && state.statements && { all: state.statements, redactor };
  const found = diagnose({ history, findings, facts: { ...facts, statements } });
  const expected = expectation(state, findings);
  const diagnosis = found && { ...found, ...(expected && { expected }) };
  const violated = findings.filter(({ verdict }) => verdict === 'violation').flatMap(({ operations }) => operations);
  const unusualAnswers = state.clients?.understood.unusualAmong(new Set(violated)) ?? [];
  const disturbed = injectionsOf(facts.notes).map(({ fromNs, toNs }) => ({ fromNs, toNs: toNs ?? facts.endNs }));
  return {
    ...(diagnosis && { diagnosis }),
    ...(unusualAnswers.length > 0 && { unusualAnswers }),
    latencies: latenciesOf(history, disturbed),
  };
}

/**
 * The documented limit that explains the violation, if any. No limit excuses a crash, diverged replicas or a failure to
 * recover.
 */
function expectation(state: RunState, findings: VerdictRecord['findings']): Diagnosis['expected'] {
  const violated = findings.filter(({ verdict }) => verdict === 'violation');
  if (violated.some(({ checker }) => evidenceOf(checker) !== 'history')) return undefined;
  const { system, workload, options, bugs } = state.options.plan;
  const faults = faultsIn(state).flatMap(({ name, injections }) => (injections > 0 ? [name] : []));
  const isPlanted = system.bugs.some(({ name, isDocumented }) => bugs.includes(name) && !isDocumented);
  const limit = isPlanted ? undefined : exceededLimit(system, { workload: workload.name, options, faults });
  return limit && { why: limit.why, source: limit.source };
}

/**
 * Combines the checkers' findings and the coverage checks into a verdict. A violation needs no coverage; a pass needs
 * all of it. `followUp` returns the checkers that depend on the findings of the others.
 */
export function conclude(
  history: History,
  checkers: readonly Checker[],
  coverage: readonly CoverageCheck[],
  limits: Limits,
  followUp: (findings: readonly Finding[]) => readonly Checker[] = () => [],
): VerdictRecord {
  const startMs = limits.now();
  const findings = judge(checkers, history, limits);
  findings.push(...judge(followUp(findings), history, limits));
  const missing = missingCoverage(coverage);
  // Missing coverage comes first: it usually explains why a checker could not decide.
  const verdict = [
    missing === undefined ? pass : undecided(missing),
    ...findings.map((finding) => finding.verdict),
  ].reduce(graver, pass as Verdict);
  return {
    version: 1,
    verdict: verdict.kind,
    why: verdict.kind === 'pass' ? whyPassed(coverage) : verdict.why,
    findings: findings.map(findingRecord),
    vacuity: [...coverage],
    checkMs: Math.round((limits.now() - startMs) * 1000) / 1000,
  };
}

function whyPassed(coverage: readonly CoverageCheck[]): string {
  const weak = coverage.filter((check) => check.weak);
  if (weak.length > 0) return `no violation, but on weak evidence: ${reasons(weak)}`;
  const skipped = coverage.find(({ name }) => name === skippedCheck);
  if (skipped !== undefined) return `no violation, and enough operations succeeded; ${skipped.what}`;
  return coverage.some(({ name }) => name.endsWith(' took hold'))
    ? 'no violation; every kind of fault took effect, and enough operations succeeded'
    : 'no violation, and enough operations succeeded';
}

/** Describes the coverage that is missing for a pass. Undefined if none is. */
export function missingCoverage(coverage: readonly CoverageCheck[]): string | undefined {
  // A failed recovery usually explains why too few operations succeeded, so it is listed before those.
  const rank = ({ name }: CoverageCheck): number =>
    Number(!['completed', 'understood', 'progress', 'recovered'].includes(name));
  const missing = coverage.filter(({ ok }) => !ok).sort((a, b) => rank(a) - rank(b));
  // A missed bound already states the outage or the failed recovery.
  const isRepetition = ({ name, cause }: CoverageCheck): boolean => name === 'recovered' || cause === 'outage';
  const hasMissedBound = missing.some(({ name }) => name === 'progress');
  return missing.length === 0
    ? undefined
    : reasons(missing.filter((check) => !(hasMissedBound && isRepetition(check))));
}

/** Lists only the first two reasons. The coverage table shows all of them. */
function reasons(missing: readonly CoverageCheck[]): string {
  const text = missing
    .slice(0, 2)
    .map(({ what }) => what)
    .join('; ');
  return missing.length > 2 ? `${text}; and ${missing.length - 2} more reason${missing.length === 3 ? '' : 's'}` : text;
}
