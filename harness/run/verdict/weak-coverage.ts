/** A run with weak coverage still passes, and is reported as a pass "on weak evidence". */

import type { History } from '../../../checkers/history/history.ts';
import { cellOf } from '../../diagnosis/history-columns.ts';
import type { CoverageCheck } from '../../store/conditions.ts';
import { condition } from '../../store/conditions.ts';
import type { OutcomeCounts } from '../../store/run-record.ts';
import { count } from '../../support/format.ts';
import { lengthOf } from '../availability/periods.ts';
import { defaults } from '../plan.ts';
import { hostLoadIn, overloadCheck } from './overload.ts';
import { phaseOf, type RecordedRun } from './recorded-run.ts';

export interface LoadStats {
  /** By kind of operation. */
  readonly counts: Readonly<Record<string, OutcomeCounts>>;
  /** The rate that the user requested, in operations per second. Absent for the default rate. */
  readonly requestedRate?: number | undefined;
  readonly opsPerSecond: number;
  /** The share of client time, from 0 to 1, spent in operations with an unknown outcome. */
  readonly indeterminateShare: number;
  /** See `overloadCheck`. */
  readonly overload?: CoverageCheck | undefined;
}

/** `checks` are the run's other conditions. */
export function loadStatsOf({ run, history, observations }: RecordedRun, checks: readonly CoverageCheck[]): LoadStats {
  const { rate = 0, concurrency, opsPerSecond } = run;
  const load = phaseOf(run, 'load');
  const host = load && observations.host && hostLoadIn(observations.host, load);
  const lacksCoverage = checks.some(({ ok }) => !ok);
  const measured = host && { host, rate, concurrency, opsPerSecond, hasFaults: run.faults.length > 0, lacksCoverage };
  const isKnown = checks.some(({ cause }) => cause === 'overload');
  return {
    overload: measured && !isKnown ? overloadCheck(measured) : undefined,
    counts: run.operations.load ?? {},
    requestedRate: rate === defaults.rate ? undefined : rate,
    opsPerSecond,
    indeterminateShare: load === undefined ? 0 : indeterminateNs(history) / Math.max(1, lengthOf(load) * concurrency),
  };
}

function indeterminateNs(history: History): number {
  const { givenUp, invokedNs } = history;
  return givenUp.op.reduce(
    (sum, op, row) => (history.phase(op) === 'load' ? sum + cellOf(givenUp.ns, row) - cellOf(invokedNs, op) : sum),
    0,
  );
}

/** Operations that a healthy system executes in any state. It may reject others, such as acquiring a held lock. */
const unconditional = ['read', 'write', 'add', 'enqueue', 'generate', 'txn'];

const minSuccessShare = 1 / 10;
const maxIndeterminateShare = 2 / 3;
/** Users request very high rates to get maximum throughput, so this rate is sufficient regardless of the request. */
const enoughPerSecond = 100;

/** The ways in which a run provides less coverage than its duration suggests. */
export function weakCoverage({
  counts,
  requestedRate = 0,
  opsPerSecond,
  indeterminateShare,
  overload,
}: LoadStats): CoverageCheck[] {
  const weak = overload === undefined ? [] : [overload];
  const add = (about: ReturnType<typeof condition>, what: string): void =>
    void weak.push({ ...about, ok: true, weak: true, what });
  for (const [f, { ok, failed, unknown }] of Object.entries(counts)) {
    const tried = ok + failed + unknown;
    if (unconditional.includes(f) && ok < tried * minSuccessShare)
      add(condition('success-share', f), `${count(ok)} of ${count(tried)} ${f} operations succeeded`);
  }
  if (indeterminateShare > maxIndeterminateShare)
    add(
      condition('known-outcomes'),
      `clients spent ${Math.floor(indeterminateShare * 100)}% of their time in operations with an unknown outcome`,
    );
  if (overload === undefined && opsPerSecond < Math.min(requestedRate / 10, enoughPerSecond)) {
    const done = count(Math.round(opsPerSecond));
    add(condition('rate'), `achieved ${done} of the requested ${count(requestedRate)} operations per second`);
  }
  return weak;
}
