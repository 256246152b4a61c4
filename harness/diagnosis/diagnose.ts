/** A diagnosis explains a violation: what went wrong, when, on which nodes, and under which faults. */

import type { History } from '../../checkers/history/history.ts';
import { invariantsChecker } from '../../checkers/properties/applications/invariants.ts';
import { type Association, type Diagnosis, diagnosisRevision, type OtherFailure } from '../store/diagnosis.ts';
import type { Finding } from '../store/run-record.ts';
import { describeDifferingReplica } from './differing-replica.ts';
import type { Failure, Proof } from './failure.ts';
import { fallbackDiagnosis } from './fallback.ts';
import type { FaultEpisode } from './fault-episodes.ts';
import { faultEpisodesOf, hasEffect } from './fault-episodes.ts';
import { type FoundFailure, firstFailureOf } from './found-failures.ts';
import { diagnoseInvariant } from './invariant.ts';
import { nearbyFaults, untilCause } from './nearby-faults.ts';
import { opAt } from './operation-index.ts';
import type { RunFacts } from './run-facts.ts';
import { progressSentence, sentenceOf } from './sentence.ts';
import { withStoredStatements } from './statements.ts';
import { storyOf } from './story.ts';
import { histogramOf, windowOf } from './window.ts';

export interface FailedRun {
  readonly history: History;
  /** In their stored form. */
  readonly findings: readonly Finding[];
  readonly facts: RunFacts;
}

/** Diagnoses a run's first failure (see `firstFailure`). Undefined if there is no violation. */
export function diagnose(failed: FailedRun): Diagnosis | undefined {
  try {
    return diagnoseOrThrow(failed);
  } catch (error) {
    return fallbackDiagnosis(failed.findings, failed.facts.endNs, error);
  }
}

export function diagnoseOrThrow({ history, findings, facts }: FailedRun): Diagnosis | undefined {
  const first = firstFailureOf(findings, history);
  if (first === undefined) return undefined;
  const { failure, finding, others } = first;
  const ofInvariant = finding.checker === invariantsChecker && !finding.own && diagnoseInvariant(history, facts);
  const otherFailures = others.map((other): OtherFailure => {
    const { kind, headline, story, proof, messages } = diagnoseFailure(other, history, facts);
    return {
      kind,
      headline,
      checker: other.finding.checker,
      story,
      ...(proof && { proof }),
      ...(messages && { messages }),
      ...(other.isRestatement && { isRestatement: true }),
    };
  });
  const diagnosis = {
    ...(ofInvariant || diagnoseFailure(first, history, facts)),
    ...(otherFailures.length > 0 && { otherFailures }),
  };
  return facts.explain?.(diagnosis, failure, history) ?? diagnosis;
}

function diagnoseFailure({ failure, finding }: FoundFailure, history: History, facts: RunFacts): Diagnosis {
  const { kind, headline, what, affected, operations, proof, remarks = [], messages = [] } = failure;
  const all = faultEpisodesOf(facts).filter(hasEffect);
  const testFaults = all.filter(({ isProgressTest }) => isProgressTest);
  const ofProgress = proof === undefined ? progressSentence(kind, testFaults, facts) : undefined;
  const cause = untilCause(proof ?? endOfRun(facts));
  const episodes = ofProgress === undefined ? nearbyFaults(cause, all, facts.nodes.length) : testFaults;
  const precedesFaults = proof !== undefined && all.every(({ firstNs }) => firstNs > cause.toNs);
  const story = storyOf({ failure, episodes, all: precedesFaults ? [] : all }, history, facts);
  const when = proof ? sentenceOf(proof, all, story, facts) : 'The failure was detected at the end of the run.';
  const anchorNs = proof?.toNs ?? story.faults[0]?.fromNs ?? facts.endNs;
  const cited = story.events.filter(({ role }) => role !== undefined).map(({ atNs }) => atNs);
  const required = [anchorNs, ...cited, ...(proof === undefined ? [] : [proof.fromNs])];
  const window = windowOf(
    story.events.map(({ atNs }) => atNs),
    facts.endNs,
    required,
  );
  const times = affected.map(({ atNs }) => atNs);
  const association = associationOf(failure, all);
  return {
    revision: diagnosisRevision,
    checker: finding.checker,
    kind,
    headline,
    sentence: [failure.sentence ?? ofProgress ?? when, describeDifferingReplica(failure, history) ?? [], remarks]
      .flat()
      .join(' '),
    ...(association && { association }),
    ...(messages.length > 0 && { messages: [...messages] }),
    story: story.lines,
    operations: operations.map(({ operation, role }) => ({ operation, role })),
    affected: { what, count: affected.length, histogram: histogramOf(times, window) },
    ...(proof && { proof: { fromNs: proof.fromNs, toNs: proof.toNs } }),
    window,
  };
}

const endOfRun = ({ nodes, endNs }: RunFacts): Proof => ({ fromNs: endNs, toNs: endNs, nodes });

function associationOf({ proof, affected }: Failure, episodes: readonly FaultEpisode[]): Association | undefined {
  if (proof === undefined || proof.nodes.length === 0 || affected.length === 0) return undefined;
  const requested = episodes.filter(({ isProgressTest }) => !isProgressTest);
  // A conflict of writes would otherwise be grouped by whichever faults its run happened to have.
  const isConflict = proof.causedByNs !== undefined;
  const fault = isConflict ? undefined : requested.find(({ firstNs }) => firstNs <= proof.toNs)?.fault;
  return {
    ...(fault !== undefined && requested.every((episode) => episode.fault === fault) && { fault }),
    nodes: proof.nodes.toSorted(),
    fitting: affected.filter(({ node }) => node !== undefined && proof.nodes.includes(node)).length,
    affected: affected.length,
  };
}

/** Returns the stored diagnosis, unless it is missing, outdated or a fallback, and can be derived again from the history. */
export function currentDiagnosis(stored: Diagnosis | undefined, failed: FailedRun): Diagnosis | undefined {
  if (stored === undefined) return diagnose(failed);
  if ((stored.revision ?? 1) >= diagnosisRevision && !stored.isFallback) return stored;
  const isComplete = stored.operations.every(({ operation }) => opAt(failed.history, operation) >= 0);
  const derived = isComplete ? diagnose(failed) : undefined;
  return derived === undefined
    ? stored
    : { ...withStoredStatements(derived, stored), ...(stored.expected && { expected: stored.expected }) };
}
