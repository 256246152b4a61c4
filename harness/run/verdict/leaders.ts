/**
 * Election safety: a group has at most one leader in each term (Raft, section 5.2).
 *
 * A status may pair a role with an outdated term. etcd, for one, reports the term of its last applied entry, so a new
 * leader claims the term of its predecessor until it commits. One that is cut off first never corrects it, so
 * statuses alone prove nothing.
 */
import type { Checker } from '../../../checkers/checker.ts';
import type { History } from '../../../checkers/history/history.ts';
import { pass } from '../../../checkers/verdict.ts';
import type { StatusSample } from '../../store/observations.ts';
import { seconds } from '../../support/format.ts';
import { inGroup } from './replicas.ts';
import { firstWriteNs, isKnownWrite, mayWrite } from './service.ts';
import { doubtfulWitness, leadersChecker, witness } from './witnesses.ts';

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
  const proof = rivals.find((pair) => isProof(pair, history, isKnownWrite));
  const uncorrected = rivals.filter(([, later]) => !hasCorrectedTerm(later));
  const example = proof ?? uncorrected[0];
  if (example !== undefined && new Set(atStart.map(({ node }) => node)).size > 1)
    return suspect(
      `${describe(example)}; several nodes led from the start: if they lead different groups, add 'group' to the status`,
    );
  if (proof !== undefined) {
    const claims = proof.map(({ first, last }) => ({ ...first, toNs: last.toNs }));
    return [witness(leadersChecker, describe(proof), { nodes: claims.map(({ node }) => node), samples: claims })];
  }
  const unproven = rivals.find((pair) => isProof(pair, history, mayWrite));
  if (unproven !== undefined)
    return suspect(
      `${describe(unproven)}, but the operations that succeeded meanwhile are not known to be writes; repeat the run with a workload such as 'register'`,
    );
  const lasting = uncorrected.find((pair) => outlastsWrite(pair, history, samples));
  if (lasting !== undefined)
    return suspect(`${describe(lasting)}, while other nodes acknowledged writes; no write at these two confirms it`);
  if (example === undefined) return [witness(leadersChecker, undefined, {})];
  const note = `${describe(example)}; that is no proof, because a status may have an outdated term, and no write confirms it`;
  return [
    { name: leadersChecker, check: () => ({ checker: leadersChecker, verdict: pass, details: { notes: [note] } }) },
  ];
}

const suspect = (why: string): Checker[] => [doubtfulWitness(leadersChecker, why)];

/** A leader may commit this long before a sample shows its term. */
const samplingNs = 1500e6;

/**
 * Clients may reach the rivals only through other nodes. If no newer term had begun, one of the two committed such a write,
 * as in `isProof`, unless the write did not need their group.
 */
function outlastsWrite([earlier, later]: Rivals, history: History, samples: readonly StatusSample[]): boolean {
  if (earlier.count < 2 || later.count < 2) return false;
  const { group, term = 0 } = later.first;
  const newer = samples.find((one) => one.group === group && (one.term ?? 0) > term);
  const toNs = Math.min(confirmedNs(later) - statusDelayNs, (newer?.fromNs ?? Infinity) - samplingNs);
  return firstWriteNs(history, undefined, { fromNs: seenNs(later), toNs }) !== undefined;
}

const hasCorrectedTerm = ({ next }: Claim): boolean => next?.leads === true;

/**
 * A leader that has committed a write knows its term. And had the later node won a newer term, the earlier one could not
 * have committed a write after that.
 */
function isProof([earlier, later]: Rivals, history: History, isWrite: (f: string) => boolean): boolean {
  if (earlier.count < 2 || later.count < 2) return false;
  const hasWritten = (claim: Claim, marginNs: number): boolean => {
    const interval = { fromNs: seenNs(later), toNs: confirmedNs(claim) - marginNs };
    return firstWriteNs(history, claim.first.node, interval, isWrite) !== undefined;
  };
  const isSimultaneous = earlier.last.toNs - later.first.fromNs >= statusDelayNs && lengthOf(later) >= statusDelayNs;
  if (isSimultaneous && !hasCorrectedTerm(later)) return hasWritten(later, 0) || hasWritten(earlier, 0);
  return hasWritten(later, statusDelayNs);
}

/** A status may lag behind the node's state. */
const statusDelayNs = 400e6;

const lengthOf = ({ first, last }: Claim): number => last.toNs - first.fromNs;

/** The claim had begun by this time, however slow its first status was. */
const seenNs = ({ first }: Claim): number => first.firstResponseNs ?? first.toNs;

/** The claim lasted at least until this time. */
const confirmedNs = ({ last }: Claim): number => last.lastRequestNs ?? last.fromNs;

function describe([earlier, later]: Rivals): string {
  const during = ({ first, last }: Claim): string =>
    `${first.node} (${seconds(first.fromNs)} to ${seconds(last.toNs)})`;
  return `${inGroup(later.first)}${during(earlier)} and ${during(later)} both claimed to lead term ${later.first.term}`;
}
