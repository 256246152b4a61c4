/** Judges the requests that were sent again with their ids. */
import type { Checker } from '../../../checkers/checker.ts';
import type { History, Operation } from '../../../checkers/history/history.ts';
import { canonical } from '../../../checkers/history/tables/values.ts';
import { opAt } from '../../diagnosis/operation-index.ts';
import { type CoverageCheck, condition } from '../../store/conditions.ts';
import type { RepeatedRequest } from '../../store/observations.ts';
import type { Finding } from '../../store/run-record.ts';
import { count, seconds } from '../../support/format.ts';
import { nsPerMs } from '../../support/time.ts';
import { keysOf } from '../clients/used-keys.ts';
import { excusing } from './conclude.ts';
import type { RecordedRun } from './recorded-run.ts';
import { repeatsChecker, witness } from './witnesses.ts';

interface Repetition extends RepeatedRequest {
  readonly first: Operation;
  /** From this time on, the system may have forgotten the id. */
  readonly forgottenNs: number;
}

interface JudgedRepeats {
  readonly findings: readonly Finding[];
  readonly checkers: readonly Checker[];
  readonly checks: readonly CoverageCheck[];
  readonly notes: readonly string[];
}

export function judgeRepeats({ history, observations }: RecordedRun, given: readonly Finding[]): JudgedRepeats {
  const { requestIds } = observations.guarantees;
  if (requestIds === undefined) return { findings: given, checkers: [], checks: [], notes: [] };
  const { rememberedMs = Infinity, isAssumed } = requestIds;
  const repetitions = (observations.repeatedRequests ?? []).flatMap((repeated): Repetition[] => {
    const first = operationAt(history, repeated.index);
    return first === undefined ? [] : [{ ...repeated, first, forgottenNs: first.invokedNs + rememberedMs * nsPerMs }];
  });
  const findings = given.flatMap((finding) => {
    const late = relatedTo(history, finding, repetitions).find((one) =>
      mayHaveArrivedLate(one, endOf(history, finding)),
    );
    const cause =
      late &&
      `a copy of the request at index ${late.index} may have arrived after the system forgot its id, at ${seconds(late.forgottenNs)}`;
    return excusing(cause, [finding]);
  });
  const differing = repetitions.filter(
    ({ differs, endNs, forgottenNs }) => differs !== undefined && endNs < forgottenNs,
  );
  const isViolated =
    differing.length > 0 || findings.some((finding) => relatedTo(history, finding, repetitions).length > 0);
  const notes =
    isAssumed && isViolated
      ? [`keys were assumed to be remembered for ${rememberedMs / 1000} s; see 'requestIds.rememberedFor'`]
      : [];
  return { findings, checkers: [sameResponses(differing)], checks: coverageOf(repetitions), notes };
}

function operationAt(history: History, index: number): Operation | undefined {
  const op = opAt(history, index);
  return op === -1 ? undefined : history.operation(op);
}

/** A request without a response can be executed at any later time. */
const mayHaveArrivedLate = ({ outcome, endNs, forgottenNs }: Repetition, untilNs: number): boolean =>
  forgottenNs < untilNs && (outcome === 'retried' || outcome === 'unknown' || endNs >= forgottenNs);

const citedBy = (history: History, { operations }: Finding): Operation[] =>
  operations.flatMap((index) => operationAt(history, index) ?? []);

function endOf(history: History, finding: Finding): number {
  const times = citedBy(history, finding).map(({ invokedNs, completedNs }) =>
    completedNs === Infinity ? invokedNs : completedNs,
  );
  return times.length === 0 ? Infinity : times.reduce((latest, ns) => Math.max(latest, ns));
}

const keyNames = ({ f, key, input }: Operation): string[] =>
  keysOf({ f, ...(key !== undefined && { key }), ...(input !== undefined && { value: input }) }).map(canonical);

/** The repetitions that can have changed what a violation's operations saw, the latest first. */
function relatedTo(history: History, finding: Finding, repetitions: readonly Repetition[]): Repetition[] {
  if (finding.verdict !== 'violation') return [];
  const keys = new Set(citedBy(history, finding).flatMap(keyNames));
  const endNs = endOf(history, finding);
  const sharesKey = (own: readonly string[]): boolean =>
    keys.size === 0 || own.length === 0 || own.some((key) => keys.has(key));
  return repetitions.filter(({ first, atNs }) => atNs < endNs && sharesKey(keyNames(first))).toReversed();
}

function sameResponses(differing: readonly Repetition[]): Checker {
  const [first] = differing;
  if (first === undefined) return witness(repeatsChecker, undefined, {});
  const { index, atNs, node, differs } = first;
  const why = `the ${first.first.f} at index ${index} returned ${differs?.first}, and ${differs?.again} when it was sent again with its id, at ${seconds(atNs)}`;
  return witness(repeatsChecker, why, { count: differing.length, atNs, node, ...differs }, [index]);
}

function coverageOf(repetitions: readonly Repetition[]): CoverageCheck[] {
  const name = 'finished requests that were sent again with their ids';
  const total = repetitions.filter(({ outcome }) => outcome === 'ok' || outcome === 'failed').length;
  const what = total === 0 ? `there were no ${name}` : `${name}: ${count(total)}`;
  return [{ ...condition('situation', name), count: total, ok: true, what }];
}
