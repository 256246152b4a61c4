import { ofKey } from '../../framework/keyed.ts';
import type { Notes } from '../../framework/notes.ts';
import type { Evidence } from '../../framework/property.ts';
import type { PropertyViolation } from '../../framework/violations.ts';
import { ABSENT, type History } from '../../history/history.ts';
import { field } from '../common/operation-fields.ts';
import { type FencedAccess, type FencedResource, withHighestPredecessor } from './fenced-resource.ts';
import type { Token } from './lock-operations.ts';

/**
 * Lost updates of a counter behind fencing tokens. Writers read `{"n": n, ...}` (null counts as
 * n = 0) and write n + 1, both under their token.
 *
 * The check relies on a token being *chained*: all its accesses come from one process, none follows an indeterminate one,
 * and every write that may have taken effect writes n + 1, where n is what that process last read or wrote under the token.
 * With correct fencing nothing can intervene between that read and that write: a larger token would have fenced off the
 * write, smaller ones are fenced off, and the token's own accesses are sequential. Over any range of chained tokens, n
 * therefore grows by one with every effective write, and it is a violation if
 *
 * - two accepted writes, under tokens in such a range, have the same n;
 * - an accepted read returns a smaller n than an accepted access that completed before it started.
 *
 * Ranges with an unchained token (a client that shared its token, or wrote without reading) are not checked. Returns the
 * number of chained tokens.
 */
export function reportLostUpdates(
  history: History,
  resource: FencedResource,
  { violations, skippedWrites }: Evidence,
  notes: Notes,
): number {
  const report = (why: string, first: FencedAccess, second: FencedAccess): void => {
    const breach: PropertyViolation = { why, operations: [first.op, second.op], despite: 'earlier-writes' };
    if (!resource.unfenced.explain(breach)) violations.add('lost-update', second.op, () => breach);
  };
  const mayHaveOtherSource = ({ op }: FencedAccess): boolean =>
    [resource.unfenced, skippedWrites].some((writes) => writes.explain({ operations: [op] }));
  const chains = new Chains(history, resource);
  const where = `the resource${ofKey(history, resource.key)}`;
  const counted = resource.accesses.filter(
    (access) => access.status === 'accepted' && countOf(resource, access) !== undefined,
  );
  const count = (access: FencedAccess): number => countOf(resource, access)!;

  const writes = [...counted.filter(({ isWrite }) => isWrite), ...seenUnknownWrites(resource, mayHaveOtherSource)];
  writes.sort((a, b) => count(a) - count(b) || (a.token < b.token ? -1 : a.token > b.token ? 1 : a.op - b.op));
  for (let i = 1; i < writes.length; i++) {
    const first = writes[i - 1]!;
    const second = writes[i]!;
    if (count(first) !== count(second) || !chains.areChained(first.token, second.token)) continue;
    const why = `${where} lost an update: two accepted writes, under tokens ${first.token} and ${second.token}, both wrote n = ${count(first)}`;
    report(why, first, second);
  }

  for (const { earlier, later } of withHighestPredecessor(history, counted, count)) {
    if (later.isWrite || count(earlier) <= count(later) || !chains.areChained(earlier.token, later.token)) continue;
    const why = `${where} lost an update: n was ${count(earlier)}, but a later accepted read returned ${count(later)}`;
    report(why, earlier, later);
  }
  const unchained = resource.accesses.find(({ token }) => !chains.areChained(token, token));
  if (unchained !== undefined) {
    const what = `the accesses under token ${unchained.token} are not one client's read of {"n": n} and write of n + 1`;
    notes.add('unchained', () => [`${what}, so lost updates were not checked there`, unchained.op]);
  }
  return chains.count;
}

/** The n of what an access wrote or saw, if its value is of that form. */
function countOf(resource: FencedResource, { value }: FencedAccess): number | undefined {
  if (value === ABSENT) return undefined;
  const content = resource.values.get(value);
  const n = content === null ? 0 : field(content, 'n');
  return typeof n === 'number' && Number.isSafeInteger(n) ? n : undefined;
}

/** Indeterminate writes whose value was read and has no other possible writer. They must have been accepted. */
function seenUnknownWrites(
  resource: FencedResource,
  mayHaveOtherSource: (read: FencedAccess) => boolean,
): FencedAccess[] {
  const writersOf = new Map<number, number>();
  const seen = new Set<number>();
  for (const access of resource.accesses) {
    const { isWrite, status, value } = access;
    if (value === ABSENT) continue;
    if (isWrite && status !== 'refused') writersOf.set(value, (writersOf.get(value) ?? 0) + 1);
    else if (!isWrite && !mayHaveOtherSource(access)) seen.add(value);
  }
  return resource.accesses.filter(
    (access) =>
      access.isWrite &&
      access.status === 'unknown' &&
      seen.has(access.value) &&
      writersOf.get(access.value) === 1 &&
      countOf(resource, access) !== undefined,
  );
}

/** The state of the accesses under one token so far. */
interface Chain {
  readonly process: number;
  /** The n that the process last read or wrote under this token. */
  n: number | undefined;
  hasUnknown: boolean;
  isBroken: boolean;
}

/** Which tokens of a resource are chained. */
class Chains {
  private readonly rank = new Map<Token, number>();
  /** How many of the tokens below each rank are not chained. */
  private readonly brokenBelow: number[] = [0];

  constructor(history: History, resource: FencedResource) {
    const chains = new Map<Token, Chain>();
    for (const access of resource.accesses) {
      const process = history.process[access.op]!;
      const chain = chains.get(access.token) ?? { process, n: undefined, hasUnknown: false, isBroken: false };
      chains.set(access.token, chain);
      if (chain.process !== process || chain.hasUnknown) chain.isBroken = true;
      follow(chain, access, countOf(resource, access));
    }
    const tokens = [...chains.keys()].sort((a, b) => (a < b ? -1 : a > b ? 1 : 0));
    for (const [rank, token] of tokens.entries()) {
      this.rank.set(token, rank);
      this.brokenBelow.push(this.brokenBelow[rank]! + (chains.get(token)!.isBroken ? 1 : 0));
    }
  }

  get count(): number {
    return this.rank.size - this.brokenBelow.at(-1)!;
  }

  /** Whether every token in [`from`, `to`] is chained. */
  areChained(from: Token, to: Token): boolean {
    if (from > to) return false;
    return this.brokenBelow[this.rank.get(to)! + 1]! === this.brokenBelow[this.rank.get(from)!]!;
  }
}

function follow(chain: Chain, { isWrite, status }: FencedAccess, n: number | undefined): void {
  if (status === 'unknown') chain.hasUnknown = true;
  if (status === 'refused') return;
  if (isWrite && (n === undefined || chain.n === undefined || n !== chain.n + 1)) chain.isBroken = true;
  if (isWrite || status === 'accepted') chain.n = n;
}
