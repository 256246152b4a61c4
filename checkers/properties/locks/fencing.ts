import type { Checker } from '../../checker.ts';
import { byKey, ofKey } from '../../framework/keyed.ts';
import { Notes } from '../../framework/notes.ts';
import { checkOptions, type OptionType } from '../../framework/options.ts';
import { type Evidence, type PropertySpec, property } from '../../framework/property.ts';
import { noteUnansweredFinalReads } from '../../framework/unanswered-reads.ts';
import type { Violations } from '../../framework/violations.ts';
import { ABSENT, type History, OK } from '../../history/history.ts';
import { canonical } from '../../history/tables/values.ts';
import { pass, undecided } from '../../verdict.ts';
import { type FencedAccess, type FencedResource, resourceOf, withHighestPredecessor } from './fenced-resource.ts';
import { lockOperations, ownerOf, requestField, resultOf, type Token, tokenOf } from './lock-operations.ts';
import { reportLostUpdates } from './update-chain.ts';

const spec: PropertySpec = {
  name: 'fencing',
  writes: ['fenced-write', ...lockOperations],
  reads: ['fenced-read'],
  others: 'ignored',
  summary: 'fenced-read and fenced-write: a resource never accepts a stale token, and loses no update',
  promise: 'former holders are fenced off',
  prefixClosed: true,
  violations: {
    'two-owners': {
      kind: 'lock held twice',
      headline: 'Two owners wrote under one fencing token[ of {key}]',
      what: 'writes by a second owner',
    },
    'stale-token-accepted': {
      kind: 'stale token accepted',
      headline: 'A stale fencing token was accepted[ by {key}]',
      what: 'accesses with a stale token',
    },
    'lost-update': {
      kind: 'lost update',
      headline: 'An update[ of {key}] was lost despite its lock',
      what: 'lost updates',
    },
    phantom: {
      kind: 'phantom value',
      headline: 'A read[ of {key}] returned a value that was never written',
      what: 'reads of unwritten values',
    },
    'refused-write-seen': {
      kind: 'failed write took effect',
      headline: 'A refused write[ of {key}] took effect',
      what: 'reads of refused writes',
    },
  },
};

export const fencingParts = ['order', 'owner', 'updates'] as const;
export type FencingPart = (typeof fencingParts)[number];

const someParts: OptionType = {
  expected: `a list of one or more of ${fencingParts.join(', ')}`,
  accepts: (value) => Array.isArray(value) && value.length > 0 && value.every((part) => fencingParts.includes(part)),
};

/** Options of the `fencing` checker. */
export interface FencingOptions {
  /**
   * The checks to run. `order`: tokens never decrease. `owner`: each token has one owner. `updates`: no update is lost.
   * Default: all of them.
   */
  readonly parts?: readonly FencingPart[];
}

/**
 * Checks that a resource rejects the fencing tokens of clients that have lost their lock.
 *
 * Such a resource is safe even from a holder that is unaware of the loss (Kleppmann, "How to do distributed locking", 2016).
 * It accepts a `fenced-read` or `fenced-write` unless it has already accepted a larger token.
 *
 * - `order`: accepted tokens never decrease, as far as the order is revealed by real time (one access completed before the
 *   next started) or by values (a read under a token smaller than any under which its value can have been written). Also,
 *   a refused or failed write is never read, nor an unwritten value after the first write.
 * - `owner`: under one token, only one owner's writes are accepted. The owner is the one named in the write, or else the one
 *   for which the same process was granted that token. If neither is known, the write is not checked.
 * - `updates`: no update is lost when every writer reads `{"n": n}` under its token and writes n + 1 (`update-chain.ts`).
 *
 * Indeterminate accesses neither prove nor rule out anything. Does not detect: spuriously refused accesses (availability),
 * or other violations of the resource's linearizability as a register.
 *
 * Runs in O(n log n) time, to sort accesses by token, with about 200 bytes per access.
 *
 * @example
 * import { fencing, readHistory } from 'faultline/checkers';
 *
 * const read = readHistory(`
 * {"process":0,"type":"invoke","f":"fenced-write","key":"r","value":{"token":2,"value":"a"}}
 * {"process":0,"type":"ok","f":"fenced-write","key":"r","value":{"token":2,"value":"a"},"result":true}
 * {"process":1,"type":"invoke","f":"fenced-write","key":"r","value":{"token":1,"value":"b"}}
 * {"process":1,"type":"ok","f":"fenced-write","key":"r","value":{"token":1,"value":"b"},"result":true}
 * `);
 * const limits = { timeMs: 1000, memoryBytes: 2 ** 30, now: () => performance.now() };
 * if (read.kind === 'history') console.log(fencing().check(read.history, limits).verdict.kind); // violation
 */
export function fencing(options: FencingOptions = {}): Checker {
  checkOptions('fencing', options, { parts: someParts });
  return property(spec, (history, budget, evidence) => {
    const { violations, skipped } = evidence;
    budget.claim(8 * history.length);
    const parts = new Set(options.parts ?? fencingParts);
    const notes = new Notes(history);
    const owners = grantedOwners(history);
    const tally = { resources: 0, acceptedReads: 0, acceptedWrites: 0, refused: 0, unknown: 0, chainedTokens: 0 };
    for (const { key, operations } of byKey(history)) {
      budget.step();
      const resource = resourceOf(history, key, operations, skipped, notes);
      if (resource === undefined) continue;
      tally.resources++;
      for (const { status, isWrite } of resource.accesses) {
        if (status === 'accepted') tally[isWrite ? 'acceptedWrites' : 'acceptedReads']++;
        else tally[status]++;
      }
      if (parts.has('order')) reportTokenRegressions(history, resource, evidence, notes);
      if (parts.has('owner')) reportSharedTokens(history, resource, owners, violations, notes);
      if (parts.has('updates')) tally.chainedTokens += reportLostUpdates(history, resource, evidence, notes);
    }
    noteUnansweredFinalReads(history, spec.reads, notes);
    const details = { parts: [...parts], ...tally, ...notes.details(), ...violations.details(history) };
    if (violations.any) return { verdict: violations.verdict(history), details };
    return { verdict: tally.acceptedWrites === 0 ? undecided('no fenced write was accepted') : pass, details };
  });
}

function reportTokenRegressions(history: History, resource: FencedResource, evidence: Evidence, notes: Notes): void {
  const { violations: breaches } = evidence;
  const where = `the resource${ofKey(history, resource.key)}`;
  for (const { earlier, later } of withHighestPredecessor(
    history,
    resource.accesses.filter(isAccepted),
    (access) => access.token,
  )) {
    if (earlier.token <= later.token) continue;
    const why = `${where} accepted token ${later.token} after token ${earlier.token}`;
    breaches.add('stale-token-accepted', later.op, () => ({
      why,
      operations: [earlier.op, later.op],
      despite: 'earlier-writes',
    }));
  }
  reportImpossibleSources(history, resource, evidence, notes);
}

const isAccepted = (access: FencedAccess): boolean => access.status === 'accepted';

/** The writes that may have produced a value. */
interface Sources {
  /** The write with the smallest token that was or may have been accepted. */
  lowest: FencedAccess | undefined;
  /** A write that definitely had no effect. */
  rejected: FencedAccess | undefined;
}

function reportImpossibleSources(history: History, resource: FencedResource, evidence: Evidence, notes: Notes): void {
  const { violations: breaches, skipped } = evidence;
  const where = `the resource${ofKey(history, resource.key)}`;
  const sources = new Map<number, Sources>();
  for (const write of [...resource.accesses, ...resource.failedWrites]) {
    if (!write.isWrite || write.value === ABSENT) continue;
    const candidates = sources.get(write.value) ?? { lowest: undefined, rejected: undefined };
    sources.set(write.value, candidates);
    if (write.status === 'refused') candidates.rejected = write;
    else if (candidates.lowest === undefined || write.token < candidates.lowest.token) candidates.lowest = write;
  }
  const first = resource.accesses.find((access) => access.isWrite && isAccepted(access));
  const hasUnknownValues =
    skipped.writes.length > 0 || resource.accesses.some(({ isWrite, value }) => isWrite && value === ABSENT);
  // The initial value needs no write either.
  const needsWrite = (read: number): boolean =>
    !hasUnknownValues && first !== undefined && history.precedes(first.op, read);
  for (const read of resource.accesses) {
    if (read.isWrite || read.value === ABSENT || !isAccepted(read)) continue;
    // Null is also the initial value, which needs no write.
    if (resource.values.get(read.value) === null) continue;
    const { lowest, rejected } = sources.get(read.value) ?? { lowest: undefined, rejected: undefined };
    const value = canonical(resource.values.get(read.value));
    if (lowest !== undefined && lowest.token > read.token) {
      const why = `${where} accepted token ${read.token} for a read that saw ${value}, written under token ${lowest.token}`;
      breaches.add('stale-token-accepted', read.op, () => ({ why, operations: [lowest.op, read.op] }));
    } else if (lowest === undefined && rejected !== undefined) {
      const why = `${where} returned ${value}, whose write was refused or failed`;
      breaches.add('refused-write-seen', read.op, () => ({ why, operations: [rejected.op, read.op] }));
    } else if (lowest === undefined) {
      const why = `${where} returned ${value}, which no fenced write wrote`;
      if (needsWrite(read.op)) breaches.add('phantom', read.op, () => ({ why, operations: [read.op] }));
      else notes.add('unwritten', () => [why, read.op]);
    }
  }
}

/** Marks a token that was granted to the same process for different owners. */
const AMBIGUOUS = '';

/** Maps each process and token to the owner that it was granted for. */
function grantedOwners(history: History): ReadonlyMap<string, string> {
  const acquire = history.names.find('acquire');
  const owners = new Map<string, string>();
  for (let op = 0; op < history.length; op++) {
    if (history.f[op] !== acquire || history.outcome[op] !== OK) continue;
    const token = tokenOf(resultOf(history, op));
    if (token === undefined) continue;
    const grant = `${history.process[op]}/${token}`;
    const owner = ownerOf(history, op);
    owners.set(grant, (owners.get(grant) ?? owner) === owner ? owner : AMBIGUOUS);
  }
  return owners;
}

function reportSharedTokens(
  history: History,
  resource: FencedResource,
  owners: ReadonlyMap<string, string>,
  breaches: Violations,
  notes: Notes,
): void {
  const writers = new Map<Token, { readonly owner: string; readonly op: number }>();
  for (const { op, isWrite, token, status } of resource.accesses) {
    if (!isWrite || status !== 'accepted') continue;
    const hasOwner = (requestField(history, op, 'owner') ?? null) !== null;
    const owner = hasOwner ? ownerOf(history, op) : owners.get(`${history.process[op]}/${token}`);
    if (owner === undefined || owner === AMBIGUOUS) {
      notes.add('no owner', () => ['the owner of a write is unknown, so the sharing of its token was not checked', op]);
      continue;
    }
    const first = writers.get(token);
    if (first === undefined) writers.set(token, { owner, op });
    else if (first.owner !== owner) {
      const where = `the resource${ofKey(history, resource.key)}`;
      const why = `${where} accepted writes from both ${first.owner} and ${owner} under token ${token}`;
      breaches.add('two-owners', op, () => ({ why, operations: [first.op, op], despite: 'earlier-writes' }));
    }
  }
}
