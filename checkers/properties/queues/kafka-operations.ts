import { CannotCheck } from '../../framework/budget.ts';
import { ABSENT, type History, OK } from '../../history/history.ts';
import { consumerResults, isMap, kafkaKeyOf, partialFields } from '../../history/kafka-fields.ts';
import type { Value } from '../../history/operation.ts';
import { canonical, isList } from '../../history/tables/values.ts';
import { isOffset, isRecord, type RecordObservation } from './log-records.ts';

/** Even a successful send may have no `offset`. */
export interface Send {
  readonly kind: 'send';
  readonly key: string;
  readonly element: string;
  readonly offset?: number;
}

/** The records that one poll returned for one key; never empty. */
export interface Poll {
  readonly kind: 'poll';
  readonly key: string;
  readonly records: readonly RecordObservation[];
}

/** A poll whose result is not in the history. Unlike an empty poll, it may have returned any records. */
const unrecordedPoll = { kind: 'unrecorded' } as const;

type Step = Send | Poll | typeof unrecordedPoll;

/** A `send`, `poll` or `txn`. */
export interface Transaction {
  /** The micro-operations in order, without empty polls. */
  readonly steps: readonly Step[];
  readonly hasPolls: boolean;
  /** The keys that were rebalanced while it ran. */
  readonly rebalanced: ReadonlySet<string> | 'all' | undefined;
}

/** A successful `assign`. */
export interface Assignment {
  readonly keys: readonly string[];
  /** The offsets at which the next poll starts, where the operation states them. */
  readonly positions: ReadonlyMap<string, number>;
  /** The committed offsets that the system returned. */
  readonly committed: ReadonlyMap<string, number>;
}

const valueAt = ({ values }: History, id: number): Value => (id === ABSENT ? null : values.get(id));

const malformed = (history: History, op: number, expected: string, found: Value): CannotCheck =>
  new CannotCheck(`expected ${expected}, found ${canonical(found).slice(0, 80)} at index ${history.index(op)}`);

const isOffsets = (value: Value): value is Readonly<Record<string, number>> =>
  isMap(value) && Object.values(value).every(isOffset);

const isEmptyResult = (result: Value): boolean => result === null || result === true;

/** @throws CannotCheck */
export function parseAssignment(history: History, op: number): Assignment {
  const value = valueAt(history, history.input[op]!) ?? [];
  const result = valueAt(history, history.result[op]!);
  if (!isList(value) && !isOffsets(value)) throw malformed(history, op, 'a list of keys', value);
  const keys = isList(value) ? value.map(kafkaKeyOf) : Object.keys(value);
  if (result === consumerResults.seek)
    return { keys, positions: new Map(keys.map((key) => [key, 0])), committed: new Map() };
  const { positions = {}, committed = {}, ...others } = isMap(result) ? result : {};
  const isKnown = isMap(result) ? Object.keys(others).length === 0 : isEmptyResult(result);
  if (!isKnown || !isOffsets(positions) || !isOffsets(committed))
    throw malformed(history, op, `"${consumerResults.seek}" or {positions, committed} as the result`, result);
  return {
    keys,
    positions: new Map([...(isList(value) ? [] : Object.entries(value)), ...Object.entries(positions)]),
    committed: new Map(Object.entries(committed)),
  };
}

/** @throws CannotCheck */
export function parseTransaction(history: History, op: number): Transaction {
  const requests = valueAt(history, history.input[op]!);
  if (!isList(requests) || !requests.every(isRequest))
    throw malformed(history, op, 'a list of ["send", key, element] and ["poll"]', requests);
  const [replies, result] = completionOf(history, op, requests);
  if (!isList(replies) || replies.length !== requests.length)
    throw malformed(history, op, 'one result for each micro-operation', replies);
  return {
    steps: requests.flatMap((request, at): Step[] =>
      request[0] === 'send' ? [parseSend(history, op, request, replies[at]!)] : parsePoll(history, op, replies[at]!),
    ),
    hasPolls: requests.some(([kind]) => kind === 'poll'),
    rebalanced: parseRebalance(history, op, result),
  };
}

function completionOf(history: History, op: number, requests: readonly (readonly Value[])[]): [Value, result: Value] {
  if (history.outcome[op] === OK) return [valueAt(history, history.output[op]!), valueAt(history, history.result[op]!)];
  const error = history.error(op);
  const partial = isMap(error) ? error : {};
  const unanswered = requests.map((request) => (request[0] === 'poll' ? ['poll'] : request));
  return [partial[partialFields.value] ?? unanswered, partial[partialFields.result] ?? null];
}

function parseRebalance(history: History, op: number, result: Value): Transaction['rebalanced'] {
  if (isEmptyResult(result)) return undefined;
  if (result === consumerResults.rebalance) return 'all';
  const keys = isMap(result) && Object.keys(result).length === 1 ? result[consumerResults.rebalance] : undefined;
  if (isList(keys)) return new Set(keys.map(kafkaKeyOf));
  throw malformed(history, op, 'no result, or a list of rebalances', result);
}

const isRequest = (step: Value): step is readonly Value[] =>
  isList(step) && (step[0] === 'poll' || (step[0] === 'send' && step.length === 3));

function parseSend(history: History, op: number, [, key, element]: readonly Value[], reply: Value): Send {
  const send: Send = { kind: 'send', key: kafkaKeyOf(key!), element: canonical(element!) };
  if (isRequest(reply) && reply[0] === 'send' && kafkaKeyOf(reply[1]!) === send.key) {
    const result = reply[2]!;
    if (isList(result) && result.length === 2 && canonical(result[1]!) === send.element) {
      if (isOffset(result[0])) return { ...send, offset: result[0] };
      if (result[0] === null) return send;
    } else if (canonical(result) === send.element) return send;
  }
  throw malformed(history, op, `["send", ${canonical(key!)}, [offset, ${send.element}]]`, reply);
}

function parsePoll(history: History, op: number, reply: Value): Step[] {
  const error = () => malformed(history, op, '["poll", {key: [[offset, element], ...]}]', reply);
  if (!isList(reply) || reply[0] !== 'poll' || reply.length > 2) throw error();
  const byKey = reply[1] ?? null;
  if (byKey === null) return [unrecordedPoll];
  if (!isMap(byKey)) throw error();
  return Object.entries(byKey).flatMap(([key, pairs]): Poll[] => {
    // Go encodes an empty slice as null, and Maelstrom accepts that.
    if (pairs === null) return [];
    if (!isList(pairs) || !pairs.every(isRecord)) throw error();
    const records = pairs.map(([offset, element]) => ({ offset, element: canonical(element), op }));
    return records.length === 0 ? [] : [{ kind: 'poll', key, records }];
  });
}
