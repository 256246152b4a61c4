/**
 * Election safety: a group has at most one leader in each term (Raft, section 5.2).
 *
 * A status may pair a role with an outdated term. etcd, for one, reports the term of its last applied entry, so a new
 * leader claims the term of its predecessor until it commits. A single sample therefore proves nothing.
 */
import type { Checker } from '../../../checkers/checker.ts';
import { type History, OK } from '../../../checkers/history/history.ts';
import { pass } from '../../../checkers/verdict.ts';
import type { StatusSample } from '../../store/observations.ts';
import { seconds } from '../../support/format.ts';
import { isRead, valueAt } from '../../workloads/effects.ts';
import { inGroup } from './replicas.ts';
import { leadersChecker, witness } from './witnesses.ts';

/** The samples in which one node led one term. */
interface Claim {
  readonly first: StatusSample;
  last: StatusSample;
  count: number;
  /** The node's next status. */
  next?: StatusSample;
}

type Rivals = readonly [earlier: Claim, later: Claim];

function claimsIn(samples: readonly StatusSample[]): Claim[] {
  const claims: Claim[] = [];
  const open = new Map<string, Claim>();
  for (const sample of samples.filter(({ isSilent }) => !isSilent)) {
    const replica = `${sample.node} ${sample.group}`;
    const claim = open.get(replica);
    if (claim !== undefined && sample.leads && sample.term === claim.first.term) {
      claim.last = sample;
      claim.count += sample.count;
      continue;
    }
    if (claim !== undefined) claim.next = sample;
    open.delete(replica);
    if (!sample.leads || sample.term === undefined) continue;
    const begun = { first: sample, last: sample, count: sample.count };
    open.set(replica, begun);
    claims.push(begun);
  }
  return claims;
}

/** For each claim, the latest earlier claim of each other node to the same term. */
export function rivalClaimsIn(samples: readonly StatusSample[]): Rivals[] {
  const byTerm = Map.groupBy(claimsIn(samples), ({ first }) => `${first.term} ${first.group}`);
  return [...byTerm.values()].flatMap((claims) => {
    const latest = new Map<string, Claim>();
    return claims.flatMap((claim) => {
      latest.set(claim.first.node, claim);
      return [...latest.values()].filter((other) => other !== claim).map((other): Rivals => [other, claim]);
    });
  });
}

/** Empty if no leader reported a term. `loadNs` is the start of the load. */
export function leaderCheckers(samples: readonly StatusSample[], history: History, loadNs: number): Checker[] {
  if (!samples.some(({ leads, term }) => leads && term !== undefined)) return [];
  const atStart = samples.filter(({ leads, group, fromNs }) => leads && group === undefined && fromNs <= loadNs);
  const rivals = rivalClaimsIn(samples);
  const [example] = rivals;
  if (example !== undefined && atStart.length > 1)
    return [
      passWith(
        `${describe(example)}; several nodes led from the start, so they may lead different groups: to check that, add 'group' to the status`,
      ),
    ];
  const proof = rivals.find((pair) => isProof(pair, history));
  if (proof !== undefined) {
    const claims = proof.map(({ first, last }) => ({ ...first, toNs: last.toNs }));
    return [witness(leadersChecker, describe(proof), { nodes: claims.map(({ node }) => node), samples: claims })];
  }
  const doubt = rivals.find(([, later]) => !hasCorrectedTerm(later));
  if (doubt === undefined) return [witness(leadersChecker, undefined, {})];
  return [passWith(`${describe(doubt)}; that is no proof, because a status may have an outdated term`)];
}

const passWith = (note: string): Checker => ({
  name: leadersChecker,
  check: () => ({ checker: leadersChecker, verdict: pass, details: { notes: [note] } }),
});

const hasCorrectedTerm = ({ next }: Claim): boolean => next?.leads === true;

function isProof([earlier, later]: Rivals, history: History): boolean {
  if (earlier.count < 2 || later.count < 2) return false;
  const isSimultaneous = earlier.last.toNs - later.first.fromNs >= minOverlapNs && lengthOf(later) >= minOverlapNs;
  return (isSimultaneous && !hasCorrectedTerm(later)) || hasWritten(later, history);
}

/** Longer than it takes for a status to arrive, and for a healthy leader to commit its first entry. */
const minOverlapNs = 400e6;

const lengthOf = ({ first, last }: Claim): number => last.toNs - first.fromNs;

/** A node that has completed a write as the leader knows its term. */
function hasWritten({ first, last }: Claim, history: History): boolean {
  const fromNs = first.fromNs + minOverlapNs;
  const toNs = last.toNs - minOverlapNs;
  return history.f.some(
    (f, op) =>
      history.outcome[op] === OK &&
      (history.invokedNs[op] ?? 0) > fromNs &&
      (history.completedNs[op] ?? 0) < toNs &&
      history.node(op) === first.node &&
      !isRead(history.names.get(f), valueAt(history, history.input[op])),
  );
}

function describe([earlier, later]: Rivals): string {
  const during = ({ first, last }: Claim): string =>
    `${first.node} (${seconds(first.fromNs)} to ${seconds(last.toNs)})`;
  return `${inGroup(later.first)}${during(earlier)} and ${during(later)} both claimed to lead term ${later.first.term}`;
}
