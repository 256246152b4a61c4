/** Holds a declared bound against the operations after the load, which go on in real time until it has passed. */
import { incidentIn } from '../../store/observations.ts';
import { nsPerMs, nsPerSecond } from '../../support/time.ts';
import { lastingFailure } from '../availability/lasting-failure.ts';
import { noFault } from '../availability/measure.ts';
import { outagesAtEnd } from '../availability/outage-at-end.ts';
import { describeOutage, minAttempts } from '../availability/outages.ts';
import { lengthOf, type Period } from '../availability/periods.ts';
import { phaseOf, type RecordedRun } from './recorded-run.ts';
import { overloadDuring, type Suspicion } from './suspicion.ts';

/** `last` is the last period of the load. */
export function boundAfterLoad(recordedRun: RecordedRun, last: Period | undefined): Suspicion[] {
  const { guarantees, isVirtualTime, recoveredNs, crashes } = recordedRun.observations;
  const { withinMs, isDeclared } = guarantees.progress ?? {};
  const hasRecovered = recoveredNs !== undefined && crashes.length === 0;
  if (withinMs === undefined || last === undefined || !isDeclared || isVirtualTime || !hasRecovered) return [];
  return [...stillFailing(recordedRun, withinMs), ...continuedOutages(recordedRun, withinMs, last, recoveredNs)];
}

/** Why failed attempts prove nothing in this run. */
function whyNoProof({ run, observations, workload }: RecordedRun): string | undefined {
  if (observations.guarantees.progress?.hasShortTimeout) return 'the request timeout is short';
  if (run.servedBy !== undefined) return 'clients may have been looking for the node that serves them';
  return workload.isOwn || workload.object === 'request' ? 'these operations may fail by design' : undefined;
}

const inSeconds = (ns: number): string => `${(ns / nsPerSecond).toFixed(1)} s`;

function stillFailing(recordedRun: RecordedRun, withinMs: number): Suspicion[] {
  const { history, run, observations, schedule } = recordedRun;
  const healedNs = phaseOf(run, 'recover')?.fromNs;
  if (healedNs === undefined || !schedule?.actions.length || whyNoProof(recordedRun) !== undefined) return [];
  // The retries that were still to come might have succeeded.
  if (incidentIn(observations, 'interrupted') !== undefined) return [];
  const { subject, attempts = [] } = lastingFailure(history, healedNs, withinMs * nsPerMs) ?? {};
  const last = attempts.at(-1);
  if (last === undefined) return [];
  const outage = { fromNs: healedNs, toNs: history.invokedNs[last] ?? healedNs };
  const why = `${subject} still failed ${inSeconds(lengthOf(outage))} after the faults ended; the bound is ${withinMs / 1000} s`;
  const operations = attempts.slice(-minAttempts).map((op) => history.index(op));
  return [
    { failure: { problem: 'no recovery', why, operations }, doubt: overloadDuring(outage, run.nodes, observations) },
  ];
}

/** A shorter wait for the nodes' statuses does not show that they were still down. */
const minStatusWaitNs = nsPerSecond;

function continuedOutages(recordedRun: RecordedRun, withinMs: number, last: Period, recoveredNs: number): Suspicion[] {
  const { history, run, observations } = recordedRun;
  const boundNs = withinMs * nsPerMs;
  const isCalm = last.faults.length === 0 && last.healthy.length > 0;
  const { serving } = observations.guarantees.needs;
  return outagesAtEnd(history, isCalm ? last.fromNs : last.toNs, last.toNs).flatMap((outage): Suspicion[] => {
    const { kind, fromNs, attempts, longestPauseNs } = outage;
    // No client tries while the run waits for the statuses.
    const hasWaited = fromNs < last.toNs && recoveredNs - last.toNs > minStatusWaitNs;
    const toNs = Math.max(outage.toNs, hasWaited ? recoveredNs : 0);
    // The periods of the load have judged an outage that ended with it.
    if (toNs - fromNs <= boundNs || toNs <= last.toNs || attempts.length < minAttempts) return [];
    const late = attempts.filter((op) => (history.invokedNs[op] ?? 0) > fromNs + boundNs);
    const isTried = late.length >= minAttempts && 2 * longestPauseNs < boundNs;
    const what = whyNoProof(recordedRun) ?? (isTried ? undefined : 'clients did not try throughout that time');
    const missed = {
      kind,
      fault: noFault,
      fromNs,
      toNs,
      healthy: [...serving],
      nodes: serving.length,
      unsuccessful: attempts.length,
    };
    const failure = {
      problem: 'no progress',
      why: `${describeOutage(missed)}; the bound is ${withinMs / 1000} s`,
      missed: { ...missed, withinMs },
      operations: late.slice(-minAttempts).map((op) => history.index(op)),
    } as const;
    const overload = overloadDuring({ fromNs, toNs }, run.nodes, observations);
    return [{ failure, doubt: overload ?? (what === undefined ? undefined : { cause: 'unproven', what }) }];
  });
}
