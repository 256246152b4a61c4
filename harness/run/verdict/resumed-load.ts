/** Judges the load that a run resumes after its faults. It lasts until the system serves steadily, or the run gives up. */
import { nsPerSecond } from '../../support/time.ts';
import { abortedOnPurpose } from '../../workloads/aborts.ts';
import type { Attempts } from '../availability/attempts.ts';
import { Failures } from '../availability/failures.ts';
import { minAttempts, unexplainedNs } from '../availability/outages.ts';
import { lengthOf } from '../availability/periods.ts';
import { spanOf } from '../availability/persistent-failures.ts';
import { describeServices, expectationOf, ServiceLog, toDoubt } from '../availability/service-log.ts';
import { isOverloaded } from './overload.ts';
import { phaseOf, type RecordedRun } from './recorded-run.ts';

export interface StillFailing {
  readonly what: string;
  /** Only timeouts kept returning, and the machine was overloaded. */
  readonly isBusy: boolean;
}

export function stillFailingIn(recorded: RecordedRun, attempts: Attempts): StillFailing | undefined {
  const { history, run, observations, workload } = recorded;
  const { needs, allowDoubts, operations } = observations.guarantees;
  const recover = phaseOf(run, 'recover');
  const resumed = recover === undefined ? [] : [...attempts.invokedIn(recover)];
  const span = resumed.length === 0 ? undefined : spanOf(resumed, attempts);
  if (recover === undefined || span === undefined || lengthOf(span) <= unexplainedNs) return undefined;

  const failures = new Failures(attempts, workload);
  const log = new ServiceLog(
    expectationOf({
      isOneServer: attempts.seeksServer,
      needsLeader: needs.quorum === 'leader',
      hasWatchers: workload.object === 'feed',
      allowDoubts,
      hasOwnConditions: run.minCounts !== undefined,
    }),
  );
  log.explainUntil(span.fromNs);
  const all = [...attempts.invokedIn({ fromNs: 0, toNs: recover.toNs })];
  for (const op of all.sort((a, b) => attempts.endedNs(a) - attempts.endedNs(b))) {
    if (history.error(op) === abortedOnPurpose) continue;
    const outcome = attempts.isServed(op) ? 'served' : failures.counts(op) ? 'failed' : 'refused';
    log.record({ f: attempts.nameOf(op), node: attempts.chosenNode(op), invokedNs: attempts.invokedNs(op), outcome });
  }
  const failing = log.services.filter((one) => {
    const tried = resumed.filter(
      (op) => attempts.nameOf(op) === one.f && (one.node === undefined || attempts.chosenNode(op) === one.node),
    );
    const isOut = one.isOut && span.toNs - one.unservedSinceNs > unexplainedNs && tried.length >= minAttempts;
    return operations.includes(one.f) && (isOut || one.keepsRelapsing(toDoubt));
  });
  if (failing.length === 0) return undefined;
  const hasErrors = resumed.some((op) => !attempts.isServed(op) && failures.counts(op) && !failures.isTimeout(op));
  const seconds = Math.round((span.toNs - recover.fromNs) / nsPerSecond);
  return {
    what: `after the faults ended, ${describeServices(failing)} kept failing for ${seconds} s, although the nodes were ready`,
    isBusy: !hasErrors && !failing.some(({ isOut }) => isOut) && isOverloaded(recorded),
  };
}
