import type { History } from '../../checkers/history/history.ts';
import { invariantsChecker } from '../../checkers/properties/applications/invariants.ts';
import { type Diagnosis, diagnosisRevision } from '../store/diagnosis.ts';
import type { Finding } from '../store/run-record.ts';
import { anchorOf, type Correlation, correlateWithFaults } from './correlate.ts';
import { afterCrashPoint } from './crash-point.ts';
import { differingReplicaOf } from './differing-replica.ts';
import type { Failure } from './failure.ts';
import { failureOf } from './failures/failure-of.ts';
import { faultEpisodesOf } from './fault-episodes.ts';
import { diagnoseInvariant } from './invariant.ts';
import { opAt } from './operation-index.ts';
import { type FaultContext, precedingFaultsOf } from './preceding-faults.ts';
import type { RunFacts } from './run-facts.ts';
import { withStoredStatements } from './statements.ts';
import { storyOf } from './story.ts';
import { histogramOf, windowOf } from './window.ts';

export interface FailedRun {
  readonly history: History;
  /** In their stored form. */
  readonly findings: readonly Finding[];
  readonly facts: RunFacts;
}

/** Diagnoses a run's most severe failure (see `Failure.rank`). Undefined if there is no violation. */
export function diagnose({ history, findings, facts }: FailedRun): Diagnosis | undefined {
  const mostSevere = mostSevereOf(findings, history);
  if (mostSevere === undefined) return undefined;
  const { failure, finding } = mostSevere;
  const ofInvariant = finding.checker === invariantsChecker && !finding.own && diagnoseInvariant(history, facts);
  const diagnosis = ofInvariant || diagnoseFailure(mostSevere, history, facts);
  return facts.crashed === undefined ? diagnosis : afterCrashPoint(diagnosis, failure, facts.crashed, history);
}

function diagnoseFailure({ failure, finding }: RankedFailure, history: History, facts: RunFacts): Diagnosis {
  const { kind, headline, what, affected } = failure;
  const episodes = faultEpisodesOf(facts);
  const context: FaultContext & Partial<Correlation> =
    affected.length === 0
      ? precedingFaultsOf({ failure, why: finding.why, episodes, ...facts })
      : (differingReplicaOf(failure, episodes, history, facts) ??
        correlateWithFaults(episodes, failure, { history, facts }));
  const { sentence, association, operations = failure.operations } = context;
  const reported = { ...failure, operations };
  const story = storyOf({ failure: reported, episodes: context.episodes, all: episodes }, history, facts);
  const moments = [
    anchorOf(reported, history) ?? context.episodes[0]?.fromNs ?? facts.endNs,
    ...context.episodes.flatMap(({ fromNs, toNs }) => [fromNs, toNs]),
    ...story.slice(1).map(({ atNs }) => atNs),
  ];
  const window = windowOf(moments, facts.endNs);
  const times = affected.map(({ atNs }) => atNs);
  return {
    revision: diagnosisRevision,
    kind,
    headline,
    sentence: failure.sentence ?? sentence,
    ...(association && { association }),
    story: [...story],
    operations: operations.map(({ operation, role }) => ({ operation, role })),
    affected: { what, count: affected.length, histogram: histogramOf(times, window) },
    window,
  };
}

/** Returns the stored diagnosis, unless it is missing or outdated and can be derived again from the history. */
export function currentDiagnosis(stored: Diagnosis | undefined, failed: FailedRun): Diagnosis | undefined {
  if (stored === undefined) return diagnose(failed);
  if ((stored.revision ?? 1) >= diagnosisRevision) return stored;
  const isComplete = stored.operations.every(({ operation }) => opAt(failed.history, operation) >= 0);
  const derived = isComplete ? diagnose(failed) : undefined;
  return derived === undefined
    ? stored
    : { ...withStoredStatements(derived, stored), ...(stored.expected && { expected: stored.expected }) };
}

interface RankedFailure {
  readonly failure: Failure;
  readonly finding: Finding;
}

function mostSevereOf(findings: readonly Finding[], history: History): RankedFailure | undefined {
  const failures = findings.flatMap((finding) => {
    const failure = failureOf(finding, history);
    return failure === undefined ? [] : [{ failure, finding }];
  });
  return failures.reduce<RankedFailure | undefined>(
    (mostSevere, one) => (mostSevere === undefined || one.failure.rank < mostSevere.failure.rank ? one : mostSevere),
    undefined,
  );
}
