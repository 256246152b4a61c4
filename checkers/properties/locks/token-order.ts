import type { Checker } from '../../checker.ts';
import type { Budget } from '../../framework/budget.ts';
import { ofKey } from '../../framework/keyed.ts';
import { Notes } from '../../framework/notes.ts';
import { checkNoOptions } from '../../framework/options.ts';
import { type Evidence, type PropertySpec, property } from '../../framework/property.ts';
import { ABSENT, type History, OK } from '../../history/history.ts';
import { NO_OPERATION, timeline } from '../../history/timeline.ts';
import { pass, undecided } from '../../verdict.ts';
import { malformed } from '../common/operation-fields.ts';
import {
  checkLockOperation,
  lockOperations,
  ownerOf,
  requestField,
  resultOf,
  type Token,
  tokenOf,
} from './lock-operations.ts';

const spec: PropertySpec = {
  name: 'token-order',
  writes: [...lockOperations, 'fenced-write'],
  reads: ['fenced-read'],
  others: 'ignored',
  summary: 'acquire: the fencing tokens of a lock increase with every grant',
  promise: 'former holders are fenced off',
  prefixClosed: true,
  perKey: true,
  violations: {
    'token-back': {
      kind: 'fencing token out of order',
      headline: 'Fencing tokens[ of {key}] went backwards',
      what: 'grants with an older token',
    },
    'token-twice': {
      kind: 'fencing token out of order',
      headline: 'Two grants[ of {key}] carry the same fencing token',
      what: 'grants with a reused token',
    },
  },
};

/**
 * Checks that the fencing tokens of a lock increase with every grant.
 *
 * A grant that starts after another completed must have a larger token, and no two grants may share a token.
 *
 * Two acquires with the same token are distinct grants if their owners differ, or if the owner released the token before
 * acquiring again. An owner that receives the token it still holds has a single grant, as after a retry. If the value has no
 * owner, the process is the owner.
 *
 * Does not detect wrong tokens of unacknowledged grants, or the order among concurrent acquires. Grants without a token
 * produce a note.
 *
 * Runs in linear time, with about 100 bytes per grant.
 *
 * @example
 * import { readHistory, tokenOrder } from 'faultline/checkers';
 *
 * const read = readHistory(`
 * {"process":0,"type":"invoke","f":"acquire","key":"l","value":{"owner":"a"}}
 * {"process":0,"type":"ok","f":"acquire","key":"l","value":{"owner":"a"},"result":2}
 * {"process":1,"type":"invoke","f":"acquire","key":"l","value":{"owner":"b"}}
 * {"process":1,"type":"ok","f":"acquire","key":"l","value":{"owner":"b"},"result":1}
 * `);
 * const limits = { timeMs: 1000, memoryBytes: 2 ** 30, now: () => performance.now() };
 * if (read.kind === 'history') console.log(tokenOrder().check(read.history, limits).verdict.kind); // violation
 */
export function tokenOrder(...none: []): Checker {
  checkNoOptions('tokenOrder', none);
  return property(spec, (history, budget, evidence) => {
    const { violations } = evidence;
    const locks = new Map<number, Tokens>();
    const notes = new Notes(history);
    const grants = sweep(history, budget, locks, { ...evidence, notes });
    const [first] = locks.values();
    if (first !== undefined && grants === locks.size)
      notes.add('single', () => ['no lock was granted twice, so no tokens were compared', first.highest]);
    const details = { grants, locks: locks.size, ...notes.details(), ...violations.details(history) };
    if (violations.any) return { verdict: violations.verdict(history), details };
    return { verdict: grants === 0 ? undecided('no grant carried a token') : pass, details };
  });
}

type Findings = Evidence & { readonly notes: Notes };

/** The tokens of one lock, so far. */
interface Tokens {
  /** The completed grant with the largest token, or `ABSENT`. */
  highest: number;
  highestToken: Token;
  readonly granted: Map<Token, Grants>;
}

/** The first grant of a token, and its owner's acknowledged release, if any. */
interface Grants {
  readonly first: number;
  readonly owner: string;
  releasedBy: number;
}

function sweep(history: History, budget: Budget, locks: Map<number, Tokens>, evidence: Findings): number {
  budget.claim(4 * history.eventCount + 12 * history.length);
  const acquire = history.names.find('acquire');
  const release = history.names.find('release');
  /** For each acquire, the completed grant with the largest token at the time of its invocation. */
  const before = new Int32Array(history.length).fill(ABSENT);
  let grants = 0;
  for (const event of timeline(history)) {
    budget.step();
    if (event === NO_OPERATION) continue;
    const op = event < 0 ? ~event : event;
    if (history.outcome[op] !== OK) continue;
    const f = history.f[op];
    if (f === acquire && event >= 0) before[op] = locks.get(history.key[op]!)?.highest ?? ABSENT;
    else if (f === acquire) grants += recordGrant(history, op, before[op]!, locks, evidence);
    else if (f === release && event < 0) evidence.skipped.key(() => recordRelease(history, op, locks, evidence.notes));
  }
  return grants;
}

/** Processes a completed grant. Returns 1 if it has a token, and 0 otherwise. */
function recordGrant(
  history: History,
  op: number,
  before: number,
  locks: Map<number, Tokens>,
  { violations, skipped, notes }: Findings,
): number {
  // No grant can put two others in order, so skipping a malformed token causes no false violation.
  const token = skipped.key(() => grantedToken(history, op, notes));
  if (token === undefined) return 0;
  const key = history.key[op]!;
  let tokens = locks.get(key);
  if (tokens === undefined) {
    tokens = { highest: op, highestToken: token, granted: new Map() };
    locks.set(key, tokens);
  }
  const previous = tokens.granted.get(token);
  const lock = `the lock${ofKey(history, key)}`;
  if (previous === undefined) tokens.granted.set(token, { first: op, owner: ownerOf(history, op), releasedBy: ABSENT });
  else if (isOtherGrant(history, previous, op)) {
    const why = `${lock} issued token ${token} to ${previous.owner} and again to ${ownerOf(history, op)}`;
    violations.add('token-twice', op, () => ({ why, operations: [previous.first, op], despite: 'earlier-writes' }));
  }
  const earlier = before === ABSENT ? undefined : tokenOf(resultOf(history, before));
  if (earlier !== undefined && earlier > token) {
    const why = `${lock} issued token ${token} after token ${earlier}`;
    violations.add('token-back', op, () => ({ why, operations: [before, op], despite: 'earlier-writes' }));
  }
  if (token > tokens.highestToken) {
    tokens.highest = op;
    tokens.highestToken = token;
  }
  return 1;
}

/** A non-numeric string may be a grant's name, but a number is always meant as a token. */
function grantedToken(history: History, op: number, notes: Notes): Token | undefined {
  checkLockOperation(history, op, notes);
  const result = resultOf(history, op);
  const token = tokenOf(result);
  if (token === undefined && result !== false && result !== null && typeof result !== 'number')
    notes.add('no token', () => ['a grant has no integer token as its "result", so its order was not checked', op]);
  if (token !== undefined || typeof result !== 'number') return token;
  throw malformed(history, op, 'an integer token (as a string if 2^53 or larger)', result);
}

/** A repeated token is a different grant if the owner differs, or released the token before acquiring again. */
function isOtherGrant(history: History, previous: Grants, op: number): boolean {
  if (previous.owner !== ownerOf(history, op)) return true;
  return previous.releasedBy !== ABSENT && history.precedes(previous.releasedBy, op);
}

/** Records an acknowledged release. */
function recordRelease(history: History, op: number, locks: Map<number, Tokens>, notes: Notes): void {
  checkLockOperation(history, op, notes);
  if (resultOf(history, op) === false) return;
  const token = tokenOf(requestField(history, op, 'token'));
  if (token === undefined) return;
  const previous = locks.get(history.key[op]!)?.granted.get(token);
  if (previous === undefined || previous.owner !== ownerOf(history, op) || previous.releasedBy !== ABSENT) return;
  // Only a release that started after the grant completed ends that grant.
  if (history.precedes(previous.first, op)) previous.releasedBy = op;
}
