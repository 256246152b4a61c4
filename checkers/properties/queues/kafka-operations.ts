import { CannotCheck } from '../../framework/budget.ts';
import { ABSENT, type History, OK } from '../../history/history.ts';
import { consumerResults } from '../../history/kafka-fields.ts';
import type { Value } from '../../history/operation.ts';
import { canonical, isList } from '../../history/tables/values.ts';
import { isOffset, isRecord, type RecordObservation } from './log-records.ts';

/** `offset` is known only if the operation succeeded, and not always then. */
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

/** The keys in a poll's result are map keys, and therefore strings, so 3 and "3" are one key. */
const keyOf = (key: Value): string => (typeof key === 'string' ? key : canonical(key));

export const valueAt = ({ values }: History, id: number): Value => (id === ABSENT ? null : values.get(id));

const malformed = (history: History, op: number, expected: string, found: Value): CannotCheck =>
  new CannotCheck(`expected ${expected}, found ${canonical(found).slice(0, 80)} at index ${history.index(op)}`);

/** A successful `assign`. */
export interface Assignment {
  readonly keys: readonly string[];
  /** The offsets at which the next poll starts, where they are known. */
  readonly positions: ReadonlyMap<string, number>;
  /** The committed offsets that the system returned. */
  readonly committed: ReadonlyMap<string, number>;
}

const isMap = (value: Value | undefined): value is Readonly<Record<string, Value>> =>
  typeof value === 'object' && value !== null && !isList(value);

const offsetsIn = (value: Value | undefined): Map<string, number> =>
  new Map(Object.entries(isMap(value) ? value : {}).filter((entry): entry is [string, number] => isOffset(entry[1])));

/** @throws CannotCheck */
export function parseAssignment(history: History, op: number): Assignment {
  const [value, result] = [valueAt(history, history.input[op]!) ?? [], valueAt(history, history.result[op]!)];
  if (isMap(value) && Object.values(value).every(isOffset))
    return { keys: Object.keys(value), positions: offsetsIn(value), committed: new Map() };
  if (!isList(value)) throw malformed(history, op, 'a list of keys', value);
  const keys = value.map(keyOf);
  const { positions, committed } = isMap(result) ? result : {};
  return {
    keys,
    positions: result === consumerResults.seek ? new Map(keys.map((key) => [key, 0])) : offsetsIn(positions),
    committed: offsetsIn(committed),
  };
}

/** The micro-operations of a `send`, `poll` or `txn`, in order. @throws CannotCheck */
export function parseSteps(history: History, op: number): (Send | Poll)[] {
  const requests = valueAt(history, history.input[op]!);
  if (!isList(requests) || !requests.every(isRequest))
    throw malformed(history, op, 'a list of ["send", key, element] and ["poll"]', requests);
  if (history.outcome[op] !== OK) return requests.filter(([kind]) => kind === 'send').map(sendOf);
  const replies = valueAt(history, history.output[op]!);
  if (!isList(replies) || replies.length !== requests.length)
    throw malformed(history, op, 'one result for each micro-operation', replies);
  return requests.flatMap((request, at): (Send | Poll)[] =>
    request[0] === 'send' ? [parseSend(history, op, request, replies[at]!)] : parsePoll(history, op, replies[at]!),
  );
}

const isRequest = (step: Value): step is readonly Value[] =>
  isList(step) && (step[0] === 'poll' || (step[0] === 'send' && step.length === 3));

const sendOf = ([, key, element]: readonly Value[]): Send => ({
  kind: 'send',
  key: keyOf(key!),
  element: canonical(element!),
});

function parseSend(history: History, op: number, request: readonly Value[], reply: Value): Send {
  const send = sendOf(request);
  if (isRequest(reply) && reply[0] === 'send' && keyOf(reply[1]!) === send.key) {
    const result = reply[2]!;
    if (isList(result) && result.length === 2 && canonical(result[1]!) === send.element) {
      if (isOffset(result[0])) return { ...send, offset: result[0] };
      if (result[0] === null) return send;
    } else if (canonical(result) === send.element) return send;
  }
  throw malformed(history, op, `["send", ${canonical(request[1]!)}, [offset, ${send.element}]]`, reply);
}

function parsePoll(history: History, op: number, reply: Value): Poll[] {
  const error = () => malformed(history, op, '["poll", {key: [[offset, element], ...]}]', reply);
  const byKey = isList(reply) && reply[0] === 'poll' ? (reply[1] ?? {}) : false;
  if (typeof byKey !== 'object' || isList(byKey)) throw error();
  return Object.entries(byKey).flatMap(([key, pairs]): Poll[] => {
    if (!isList(pairs) || !pairs.every(isRecord)) throw error();
    const records = pairs.map(([offset, element]) => ({ offset, element: canonical(element), op }));
    return records.length === 0 ? [] : [{ kind: 'poll', key, records }];
  });
}
