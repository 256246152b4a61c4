/** A pass on weak evidence is still a pass, but is reported as weak. */

import { type CoverageCheck, type OutcomeCounts, rateCheck } from '../../store/run-record.ts';
import { count } from '../../support/format.ts';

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

/** Operations that a healthy system executes in any state. It may reject others, such as acquiring a held lock. */
const unconditional = ['read', 'write', 'add', 'enqueue', 'generate', 'txn'];

const minSuccessShare = 1 / 10;
const maxIndeterminateShare = 2 / 3;
/** Users request very high rates to get maximum throughput, so this rate is sufficient regardless of the request. */
const enoughPerSecond = 100;

/** The ways in which a run provides less evidence than its duration suggests. */
export function weaknesses({
  counts,
  requestedRate = 0,
  opsPerSecond,
  indeterminateShare,
  overload,
}: LoadStats): CoverageCheck[] {
  const weak = overload === undefined ? [] : [overload];
  const add = (name: string, what: string): void => void weak.push({ name, ok: true, weak: true, what });
  for (const [f, { ok, failed, unknown }] of Object.entries(counts)) {
    const tried = ok + failed + unknown;
    if (unconditional.includes(f) && ok < tried * minSuccessShare)
      add(`most ${f}`, `${count(ok)} of ${count(tried)} ${f} operations succeeded`);
  }
  if (indeterminateShare > maxIndeterminateShare)
    add(
      'answers',
      `clients spent ${Math.floor(indeterminateShare * 100)}% of their time in operations with an unknown outcome`,
    );
  if (overload === undefined && opsPerSecond < Math.min(requestedRate / 10, enoughPerSecond)) {
    const done = count(Math.round(opsPerSecond));
    add(rateCheck, `achieved ${done} of the requested ${count(requestedRate)} operations per second`);
  }
  return weak;
}
