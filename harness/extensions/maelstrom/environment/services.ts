/** The storage and timestamp services that Maelstrom nodes can send requests to. */

import { equalJson, isList, type Json } from '../../../../system-under-test/contract/json.ts';
import type { serviceNames } from '../../../store/message-journal.ts';
import { integer, type Random, randomFrom } from '../../../support/random.ts';
import { errorCodes } from '../workloads/protocol.ts';
import { type Body, excerpt, jsonText } from './message.ts';

/** Returns the body of the reply. */
export type Service = (request: Body, sender: string) => Body;

export const createServices = (seed: number): Record<(typeof serviceNames)[number], Service> => ({
  'lin-kv': linearizableStore(),
  'seq-kv': sequentialStore(randomFrom(seed, 'seq-kv')),
  'lww-kv': lastWriteWinsStore(randomFrom(seed, 'lww-kv')),
  'lin-tso': timestampOracle(),
});

const error = (name: keyof typeof errorCodes, text: string): Body => ({ type: 'error', code: errorCodes[name], text });

const unsupported = ({ type = null }: Body, expected: string): Body =>
  error('not-supported', `expected a request of type ${expected}, found ${jsonText(type)}`);

/** Any JSON value can be a key. The order of an object's fields does not matter. */
const keyOf = ({ key = null }: Body): string =>
  JSON.stringify(key, (_, value: Json) =>
    typeof value !== 'object' || value === null || isList(value)
      ? value
      : Object.fromEntries(Object.entries(value).sort(([a], [b]) => (a < b ? -1 : 1))),
  );

/** Applies a request to a key's value, which is undefined if the key does not exist. */
function apply(request: Body, current: Json | undefined): { readonly reply: Body; readonly written?: Json } {
  const { type, value = null, from = null, to = null } = request;
  if (type === 'write') return { reply: { type: 'write_ok' }, written: value };
  if (type !== 'read' && type !== 'cas') return { reply: unsupported(request, 'read, write or cas') };
  // Only null and false are false in Clojure.
  const creates = type === 'cas' && current === undefined && (request.create_if_not_exists ?? false) !== false;
  if (current === undefined && !creates) return { reply: error('key-does-not-exist', 'key does not exist') };
  if (type === 'read') return { reply: { type: 'read_ok', value: current } };
  if (creates || equalJson(from, current!)) return { reply: { type: 'cas_ok' }, written: to };
  const text = `current value ${excerpt(jsonText(current))} is not ${excerpt(jsonText(from))}`;
  return { reply: error('precondition-failed', text) };
}

function linearizableStore(): Service {
  const values = new Map<string, Json>();
  return (request) => {
    const key = keyOf(request);
    const { reply, written } = apply(request, values.get(key));
    if (written !== undefined) values.set(key, written);
    return reply;
  };
}

const keptStates = 32;

/**
 * The store passes through numbered states. A request is tried on a random state between the last one that its sender
 * saw and the newest. If it changes nothing there, that state answers. Otherwise it runs on the newest state.
 */
function sequentialStore(random: Random): Service {
  const versions = new Map<string, { readonly since: number; readonly value: Json }[]>();
  const positions = new Map<string, number>();
  let newest = 0;
  return (request, sender) => {
    const key = keyOf(request);
    const ofKey = versions.get(key) ?? [];
    const state = integer(random, Math.max(positions.get(sender) ?? 0, newest - keptStates + 1), newest + 1);
    const old = ofKey.findLast(({ since }) => since <= state)?.value;
    const tried = apply(request, old);
    if (tried.written === undefined || (old !== undefined && equalJson(old, tried.written))) {
      positions.set(sender, state);
      return tried.reply;
    }
    const { reply, written } = apply(request, ofKey.at(-1)?.value);
    positions.set(sender, ++newest);
    if (written !== undefined) versions.set(key, [...ofKey.slice(-keptStates), { since: newest, value: written }]);
    return reply;
  };
}

/** The probability that the replicas exchange their writes before a request. */
const mergeProbability = 0.2;

/** Each request goes to one of two replicas. A merge keeps the latest write of each key. */
function lastWriteWinsStore(random: Random): Service {
  const merged = new Map<string, Json>();
  const unmerged = [new Map<string, Json>(), new Map<string, Json>()] as const;
  const latest = new Map<string, Json>();
  return (request) => {
    if (random() < mergeProbability) {
      for (const [key, value] of latest) merged.set(key, value);
      for (const writes of [latest, ...unmerged]) writes.clear();
    }
    const key = keyOf(request);
    const replica = unmerged[random() < 0.5 ? 0 : 1];
    const { reply, written } = apply(request, replica.has(key) ? replica.get(key) : merged.get(key));
    if (written !== undefined) for (const writes of [replica, latest]) writes.set(key, written);
    return reply;
  };
}

function timestampOracle(): Service {
  let next = 0;
  return (request) => (request.type === 'ts' ? { type: 'ts_ok', ts: next++ } : unsupported(request, 'ts'));
}
