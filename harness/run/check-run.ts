/** Runs the checkers on a finished run, and adds explanations to its verdict. */

import { type Checker, judge } from '../../checkers/checker.ts';
import { readOwnHistory } from '../../checkers/history/chunk-reader.ts';
import { diagnose } from '../diagnosis/diagnose.ts';
import { factsOf } from '../diagnosis/run-facts.ts';
import type { RecordedStatement } from '../diagnosis/statements.ts';
import { formatStory } from '../diagnosis/story.ts';
import { suspectStory } from '../diagnosis/suspect-story.ts';
import type { Crash } from '../environments/cluster/environment.ts';
import type { Diagnosis } from '../store/diagnosis.ts';
import { type Doubt, doubtRules, isSuspect } from '../store/doubts.ts';
import type { Observations } from '../store/observations.ts';
import { type Finding, findingRecord, type RunRecord, type VerdictRecord } from '../store/run-record.ts';
import { injectionsOf } from '../store/schedule/notes.ts';
import type { Schedule } from '../store/schedule/schedule.ts';
import { describeCaughtError } from '../support/terminal.ts';
import { exceededLimit } from '../workloads/known-limits.ts';
import { isOwnChecker } from '../workloads/own-checkers.ts';
import { withNetwork } from './planning/network.ts';
import { faultsIn, recordOf } from './recording/record-run.ts';
import type { RunState } from './run-state.ts';
import { crashesIn, infrastructureErrorIn } from './verdict/crashes.ts';
import { evidenceOf } from './verdict/finding-kinds.ts';
import { latenciesOf } from './verdict/latencies.ts';
import { withPromises } from './verdict/promises.ts';
import type { RecordedRun } from './verdict/recorded-run.ts';
import { verdictOf } from './verdict/verdict.ts';

/** A run's history is short, so a checker that exceeds these limits is stuck. */
export const checkLimits = { timeMs: 60_000, memoryBytes: 2 * 2 ** 30 };
const interruptedCheckMs = 2000;

export interface RunOutcome {
  readonly record: RunRecord;
  readonly verdict: VerdictRecord;
  /** The recorded schedule. Undefined if the load never started. */
  readonly schedule: Schedule | undefined;
  readonly observations: Observations;
  readonly crashes: readonly Crash[];
  /** A failure of the environment or host, not of the system under test. */
  readonly infrastructureError?: string;
}

/** A run whose nodes have stopped. Nothing in it is redacted yet. */
export interface UncheckedRun extends Pick<RunOutcome, 'observations'> {
  readonly state: RunState;
  readonly statements: readonly RecordedStatement[] | undefined;
  /** Empty if they were only background load. */
  readonly companions: readonly UncheckedRun[];
}

export function outcomeOf({ state, observations: observed, statements }: UncheckedRun): RunOutcome {
  const { recording, tested, redactor, interrupted } = state;
  const servers = state.isVirtualTime && tested.length > 0 && { servers: tested };
  const security = state.options.driver.replayed?.bypassesRowSecurity && { bypassesRowSecurity: true as const };
  const recorded = state.isCompanion ? recording?.scheduleOf(state.options.plan) : recording?.schedule;
  const schedule = recorded && { ...withNetwork(recorded, state), ...servers, ...security };
  // An interrupt may also arrive during an earlier attempt at this check.
  const interrupt = interrupted === undefined ? [] : [{ kind: 'interrupted' as const, what: interrupted }];
  const observations = redactor.record({ ...observed, incidents: [...observed.incidents, ...interrupt] });
  const record = redactor.record(recordOf(state), 'own');
  // It also quotes values from the history.
  const verdict = redactor.record(checkRun(state, { run: record, observations, schedule }, statements), 'own');
  const outcome = { record, verdict, schedule, observations, crashes: crashesIn(observations) };
  const infrastructureError = infrastructureErrorIn(observations);
  return infrastructureError === undefined ? outcome : { ...outcome, infrastructureError };
}

/** The history is read back from its file, so that `faultline check` later sees the same evidence. */
function checkRun(
  state: RunState,
  records: Omit<RecordedRun, 'history' | 'workload'>,
  statements: readonly RecordedStatement[] | undefined,
): VerdictRecord {
  const { history: file, plan, signal, nowMs, verdictOnly } = state.options;
  const read = readOwnHistory(file.readBack());
  if (read.kind !== 'history') throw new Error(`the recorded history is malformed: ${read.problems[0]?.what}`);
  const recordedRun = { ...records, history: read.history, workload: plan.workload };
  const limits = { ...checkLimits, ...(signal.aborted && { timeMs: interruptedCheckMs }), now: nowMs };
  const startMs = nowMs();
  const checkerOf = new Map<string, Checker>();
  const findings = plan.workload.checkers().flatMap((checker) =>
    judge([checker], read.history, limits).map((finding): Finding => {
      checkerOf.set(finding.checker, checker);
      return { ...findingRecord(finding), ...(isOwnChecker(checker) && { own: true }) };
    }),
  );
  const checkMs = Math.round((nowMs() - startMs) * 1000) / 1000;
  const record = withPromises(verdictOf(recordedRun, findings), checkerOf);
  const { version, verdict, why, ...rest } = record;
  const { notes, doubts, ...analysis } = verdictOnly
    ? {}
    : analysisOf(state, recordedRun, record, findings, statements);
  // Put the fields that listings need before the findings, which may be long, so that a listing can stop reading there.
  return { version, verdict, why, ...analysis, ...rest, ...(notes && { notes }), ...(doubts && { doubts }), checkMs };
}

/**
 * The diagnosis of a failure or the story of a suspect, the responses that may have been misinterpreted, and the
 * latencies. After an error, only the diagnosis, and the verdict's notes with one about the error.
 */
function analysisOf(
  state: RunState,
  recordedRun: RecordedRun,
  { verdict, findings, notes = [], doubts: [first, ...others] }: VerdictRecord,
  unexcused: readonly Finding[],
  all: readonly RecordedStatement[] | undefined,
): Partial<Pick<VerdictRecord, 'diagnosis' | 'latencies' | 'unusualAnswers' | 'notes' | 'doubts' | 'suspect'>> {
  const { history } = recordedRun;
  const facts = factsOf(history, recordedRun);
  const redactor = state.options.plan.system.application?.redactor;
  const statements = redactor && all && { all, redactor };
  const found = diagnose({ history, findings, facts: { ...facts, statements, explain: state.options.driver.explain } });
  try {
    const expected = expectation(state, findings);
    const diagnosis = found && { ...found, ...(expected && { expected }) };
    const violated = findings.filter(({ verdict }) => verdict === 'violation').flatMap(({ operations }) => operations);
    const unusualAnswers = state.clients?.understood.unusualAmong(new Set(violated)) ?? [];
    const disturbed = injectionsOf(facts.notes).map(({ fromNs, toNs }) => ({ fromNs, toNs: toNs ?? facts.endNs }));
    const isSuspectRun = verdict === 'undecided' && first !== undefined && isSuspect(first);
    return {
      ...(isSuspectRun && explainSuspect(state, [first, ...others], suspectStory(first, unexcused, history, facts))),
      ...(diagnosis && { diagnosis }),
      ...(unusualAnswers.length > 0 && { unusualAnswers }),
      latencies: latenciesOf(history, disturbed),
    };
  } catch (error) {
    return {
      ...(found && { diagnosis: found }),
      notes: [...notes, describeCaughtError('the analysis of the run failed', error)],
    };
  }
}

/** Also reports what a power loss just before it has discarded, if the defaults of ext4 would have kept that. */
function explainSuspect(
  { options, isVirtualTime, extensibleTimeout }: RunState,
  [first, ...others]: readonly [Doubt, ...Doubt[]],
  { story: events, proof }: ReturnType<typeof suspectStory>,
): Pick<VerdictRecord, 'doubts' | 'suspect'> {
  const losses = (options.violationRecorder?.powerLosses ?? []).filter(({ atNs }) => atNs <= (proof?.toNs ?? 0));
  const loss = losses.findLast(({ weakerThanExt4 }) => weakerThanExt4 !== undefined);
  const ofLoss = loss && { atNs: loss.atNs, text: `${loss.node} loses ${loss.weakerThanExt4}` };
  const story = [...events, ...(ofLoss ? [ofLoss] : [])].sort((a, b) => a.atNs - b.atNs);
  const { kind, what: headline } = first;
  const isReplayable = doubtRules[kind].isLasting && !isVirtualTime;
  const bound = isReplayable &&
    extensibleTimeout && { boundSeconds: Math.ceil(extensibleTimeout.generousBoundMs / 1000) };
  return {
    doubts: [{ ...first, ...(story.length > 0 && { story: formatStory(story) }), ...bound }, ...others],
    ...(isReplayable && { suspect: { kind, headline, story, messages: [headline], ...(proof && { proof }) } }),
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
