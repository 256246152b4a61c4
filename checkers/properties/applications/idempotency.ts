import type { Checker } from '../../checker.ts';
import type { Notes } from '../../framework/notes.ts';
import { withoutOptions } from '../../framework/options.ts';
import { type PropertySpec, property } from '../../framework/property.ts';
import type { Skipped } from '../../framework/skipped.ts';
import type { Violations } from '../../framework/violations.ts';
import { FAILED, type History, OK } from '../../history/history.ts';
import { canonical, isList } from '../../history/tables/values.ts';
import { pass, undecided } from '../../verdict.ts';
import { checkFieldNames } from '../common/field-names.ts';
import { isReadAfter, lastPossibleWrite } from '../common/final-reads.ts';
import { field, malformed, outputOf } from '../common/operation-fields.ts';
import { resultOf } from '../locks/lock-operations.ts';
import {
  firstCompleted,
  invokedBefore,
  type KeyOperations,
  operationsByKey,
  possibleWriteCounter,
} from './keyed-operations.ts';
import { reviewOperations } from './unread-input.ts';

const names = { write: 'idempotent-request', read: 'idempotent-effects' };
const spec: PropertySpec = {
  name: 'idempotency',
  writes: [names.write],
  reads: [names.read],
  others: 'ignored',
  summary: 'idempotent-request and idempotent-effects: each key takes effect once and always gets the same reply',
  promise: 'a request takes effect once',
  prefixClosed: true,
  counterexample: 'request',
  violations: {
    'duplicate-effect': {
      kind: 'duplicate effect',
      headline: 'Request {key} took effect {times}',
      what: 'requests that took effect more than once',
    },
    'missing-effect': {
      kind: 'lost effect',
      headline: 'Request {key} was acknowledged but has no effect',
      what: 'acknowledged requests without an effect',
      moment: 'acknowledged',
    },
    'replaced-effect': {
      kind: 'replaced effect',
      headline: 'The effect of request {key} was replaced',
      what: 'requests whose effect was replaced',
    },
    'phantom-effect': {
      kind: 'failed write took effect',
      headline: 'Request {key} failed but took effect',
      what: 'failed requests that took effect',
    },
    'different-replies': {
      kind: 'different replies',
      headline: 'Request {key} got different replies',
      what: 'requests with different replies',
    },
  },
};

/** Replies and effects are canonical JSON. */
interface KeyHistory {
  readonly key: string;
  readonly requests: readonly number[];
  readonly replies: readonly { readonly op: number; readonly reply: string }[];
  readonly reads: readonly { readonly op: number; readonly effects: readonly string[] }[];
}

/**
 * Checks that requests with the same idempotency key take effect once and get the same reply.
 *
 * `idempotent-request` has the idempotency key as its key, and `{"reply": …}` or `{"inProgress": true}` as its `result`.
 * `idempotent-effects` returns a list with one element that identifies each committed effect of the key. It must see all
 * effects that were committed before it started.
 *
 * Violations: a key with several effects; an effect that is replaced by another; no effect after a successful reply;
 * different successful replies to equal requests; an effect although every request definitely failed. A pass requires a
 * key that was sent more than once, and a read of every acknowledged key after its last request.
 *
 * Does not detect: a key that stays in progress indefinitely.
 *
 * Runs in O(n log n) time.
 *
 * @example
 * import { idempotency, readHistory } from 'faultline/checkers';
 *
 * const read = readHistory(`
 * {"process":0,"type":"invoke","f":"idempotent-request","key":"k","value":5}
 * {"process":0,"type":"info","f":"idempotent-request","key":"k"}
 * {"process":1,"type":"invoke","f":"idempotent-request","key":"k","value":5}
 * {"process":1,"type":"ok","f":"idempotent-request","key":"k","result":{"reply":"charge-2"}}
 * {"process":1,"type":"invoke","f":"idempotent-effects","key":"k"}
 * {"process":1,"type":"ok","f":"idempotent-effects","key":"k","value":["charge-1","charge-2"]}
 * `);
 * const limits = { timeMs: 1000, memoryBytes: 2 ** 30, now: () => performance.now() };
 * if (read.kind === 'history') console.log(idempotency().check(read.history, limits).verdict.kind); // violation
 */
export const idempotency = (...none: []): Checker =>
  property(withoutOptions(spec, none), (history, budget, { violations, skipped }) => {
    const notes = reviewOperations(history, spec, skipped, names.write);
    const keys = operationsByKey(history, names, budget, skipped).map((key) => parseKey(history, key, skipped, notes));
    // Each key is reported once, and the most serious kind comes first: duplicate effects also cause different replies.
    let remaining = keys;
    for (const rule of [unrequestedEffect, duplicateEffect, missingEffect, replacedEffect, differentReplies])
      remaining = remaining.filter((key) => {
        budget.step();
        return !report(rule(key, history), violations);
      });
    const acknowledged = keys.filter(({ replies }) => replies.length > 0);
    const repeated = acknowledged.filter(({ requests }) => requests.length > 1).length;
    noteUnchecked(keys, history, notes);
    const details = {
      keys: keys.length,
      acknowledged: acknowledged.length,
      repeated,
      ...notes.details(),
      ...violations.details(history),
    };
    if (violations.any) return { verdict: violations.verdict(history), details };
    if (acknowledged.length === 0) return { verdict: undecided('no request got a successful reply'), details };
    const unread = acknowledged.find((key) => readsAfterReply(key, history).length === 0);
    if (unread !== undefined)
      return { verdict: undecided(`the effects of key ${unread.key} were not read after its reply`), details };
    for (const key of acknowledged) {
      const retry = unreadRequest(key, history);
      if (retry === undefined) continue;
      const why = `the effects of key ${key.key} were not read after its request at index ${history.index(retry)}`;
      return { verdict: undecided(why), details };
    }
    return { verdict: repeated > 0 ? pass : undecided('no acknowledged key was sent more than once'), details };
  });

/** The last request that may have had an effect, if no read follows it. */
function unreadRequest({ requests, reads }: KeyHistory, history: History): number | undefined {
  const last = lastPossibleWrite(history, requests);
  return last === undefined || reads.some(({ op }) => isReadAfter(history, last, op)) ? undefined : last;
}

function noteUnchecked(keys: readonly KeyHistory[], history: History, notes: Notes): void {
  for (const parsed of keys) {
    const { key, requests, replies, reads } = parsed;
    const last = requests.at(-1);
    const isFailedAndUnread =
      last !== undefined && history.outcome[last] === FAILED && !reads.some(({ op }) => isReadAfter(history, last, op));
    const unread = isFailedAndUnread ? last : replies.length === 0 ? unreadRequest(parsed, history) : undefined;
    if (unread !== undefined)
      notes.add('unread', () => [`the effects of key ${key} were not read after a request without a reply`, unread]);
    const other = replies.find(({ op }) => history.input[op] !== history.input[replies[0]!.op]);
    if (other !== undefined)
      notes.add('payload', () => [
        `requests with key ${key} have different values, so their replies were not compared`,
        other.op,
      ]);
  }
  const first = keys.find(({ replies }) => replies.length > 0)?.replies[0];
  if (first !== undefined && keys.every(({ replies }) => replies.length < 2))
    notes.add('one reply', () => ['no key got a second reply, so no replies were compared', first.op]);
}

function parseKey(history: History, { key, writes, reads }: KeyOperations, skipped: Skipped, notes: Notes): KeyHistory {
  const parseReply = (op: number): KeyHistory['replies'] => {
    const result = resultOf(history, op);
    const reply = field(result ?? null, 'reply');
    const given = field(result ?? null, 'inProgress');
    const inProgress = given === undefined ? false : given;
    if (inProgress === (reply === undefined)) {
      checkFieldNames(history, op, result, ['reply', 'inProgress'], notes);
      return reply === undefined ? [] : [{ op, reply: canonical(reply) }];
    }
    throw malformed(history, op, 'the result {"reply": …} or {"inProgress": true}', result);
  };
  const parseRead = (op: number): KeyHistory['reads'] => {
    const effects = outputOf(history, op);
    // A join without a match yields null, and a nested list may hold any number of effects.
    if (isList(effects) && effects.every((effect) => effect !== null && !isList(effect)))
      return [{ op, effects: effects.map((effect) => canonical(effect)) }];
    throw malformed(history, op, 'a list of effects, one identifier each', effects);
  };
  const answered = writes.filter((op) => history.outcome[op] === OK);
  return {
    key,
    requests: writes,
    replies: answered.flatMap((op) => skipped.operation(op, parseReply) ?? []),
    reads: reads.flatMap((op) => skipped.operation(op, parseRead) ?? []),
  };
}

/** The last of `operations` exposes the violation. */
interface Found {
  readonly kind: string;
  readonly why: string;
  readonly operations: readonly number[];
}

function report(found: Found | undefined, violations: Violations): boolean {
  if (found !== undefined) violations.add(found.kind, found.operations.at(-1)!, () => found);
  return found !== undefined;
}

function unrequestedEffect({ key, requests, reads }: KeyHistory, history: History): Found | undefined {
  const possibleAt = possibleWriteCounter(history, requests);
  const read = reads.find(({ op, effects }) => effects.length > 0 && possibleAt(op) === 0);
  if (read === undefined) return undefined;
  const failed = invokedBefore(history, requests, read.op);
  const reason = failed.length === 0 ? 'no request had been sent' : 'all its requests had failed';
  return { kind: 'phantom-effect', why: `key ${key} had an effect, but ${reason}`, operations: [...failed, read.op] };
}

function duplicateEffect({ key, requests, reads }: KeyHistory, history: History): Found | undefined {
  const read = reads.find(({ effects }) => effects.length > 1);
  if (read === undefined) return undefined;
  const { length } = read.effects;
  return {
    kind: 'duplicate-effect',
    why: `key ${key} took effect ${length === 2 ? 'twice' : `${length} times`}: ${read.effects.join(', ')}`,
    operations: [...invokedBefore(history, requests, read.op), read.op],
  };
}

function readsAfterReply({ replies, reads }: KeyHistory, history: History): KeyHistory['reads'] {
  const first = firstCompleted(history, replies);
  return first === undefined ? [] : reads.filter(({ op }) => history.precedes(first.op, op));
}

function missingEffect(parsed: KeyHistory, history: History): Found | undefined {
  const read = readsAfterReply(parsed, history).find(({ effects }) => effects.length === 0);
  if (read === undefined) return undefined;
  return {
    kind: 'missing-effect',
    why: `a request with key ${parsed.key} was acknowledged, but a later read found no effect`,
    operations: [firstCompleted(history, parsed.replies)!.op, read.op],
  };
}

function replacedEffect({ key, reads }: KeyHistory): Found | undefined {
  const [first, ...others] = reads.filter(({ effects }) => effects.length > 0);
  const other = others.find(({ effects }) => effects[0] !== first!.effects[0]);
  if (other === undefined) return undefined;
  return {
    kind: 'replaced-effect',
    why: `key ${key} had the effect ${first!.effects[0]} in one read, and ${other.effects[0]} in another`,
    operations: [first!.op, other.op],
  };
}

function differentReplies({ key, replies }: KeyHistory, history: History): Found | undefined {
  // A system may reply differently if a key is reused with another payload.
  const firstByPayload = new Map<number, KeyHistory['replies'][number]>();
  for (const other of replies) {
    const first = firstByPayload.get(history.input[other.op]!) ?? other;
    firstByPayload.set(history.input[other.op]!, first);
    if (first.reply === other.reply) continue;
    const why = `requests with key ${key} got different replies: ${first.reply} and ${other.reply}`;
    return { kind: 'different-replies', why, operations: [first.op, other.op] };
  }
  return undefined;
}
