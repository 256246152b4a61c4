import { brief, fieldsIn, isList, type Json } from '../../contract/json.ts';
import { type Operation, operationName, type Seen } from '../../contract/operation.ts';
import { applicationCodecs } from './application-codecs.ts';
import type { Codec } from './codec.ts';
import { feedCodecs } from './feed-codecs.ts';
import { scanCodecs } from './scan-codecs.ts';

/** Keyed by `f`, or by `operationName` if an object kind needs its own codec. */
const codecs: Readonly<Record<string, Codec>> = {
  read: {
    encode: (call) => ['read', { key: keyOf(call) }],
    decode(value, { object }) {
      const current = value ?? emptyValue(object);
      if (object === 'counter' && typeof current !== 'number') return undefined;
      if ((object === 'set' || object === 'list') && !isList(current)) return undefined;
      return { value: current };
    },
  },
  write: {
    encode: (call) => ['write', { key: keyOf(call), value: argumentOf(call) }],
    decode: decodeAck,
  },
  cas: {
    encode: (call) => {
      const [from, to] = listOf(call, 2);
      return ['cas', { key: keyOf(call), from: from as Json, to: to as Json }];
    },
    decode: decodeBoolean,
  },
  delete: { encode: (call) => ['delete', { key: keyOf(call) }], decode: decodeBoolean },
  'compare-and-delete': {
    encode: (call) => ['compare-and-delete', { key: keyOf(call), from: argumentOf(call) }],
    decode: decodeBoolean,
  },
  append: { encode: (call) => ['append', { key: keyOf(call), value: argumentOf(call) }], decode: decodeAck },
  add: {
    encode: (call) => {
      const key = keyOf(call);
      const value = argumentOf(call);
      return call.object === 'set' ? ['append', { key, value }] : ['add', { key, delta: value }];
    },
    decode(value, call) {
      if (call.object === 'set') return decodeAck(value);
      return typeof value === 'number' ? { result: value } : undefined;
    },
  },
  txn: {
    encode: (call) => ['txn', { ops: listOf(call).map(toMicroOperation) }],
    decode: (value, call) => filledIn(value, listOf(call)),
  },
  'txn-abort': { encode: (call) => ['txn-abort', { ops: listOf(call).map(toMicroOperation) }], decode: decodeBoolean },
  acquire: {
    encode: (call) => ['acquire', leaseArguments(call)],
    decode(value) {
      const { token, held } = fieldsIn(value);
      const result = fencingTokenOf(token);
      if (result !== undefined) return { result };
      return held === true ? { result: false } : undefined;
    },
  },
  renew: { encode: (call) => ['renew', { lock: keyOf(call), ...fieldsOf(call) }], decode: decodeBoolean },
  release: { encode: (call) => ['release', { lock: keyOf(call), ...fieldsOf(call) }], decode: decodeBoolean },
  'fenced-read': {
    encode: (call) => ['fenced-read', { resource: keyOf(call), ...fieldsOf(call) }],
    decode(response, call) {
      const { value, stale } = fieldsIn(response);
      if (value !== undefined) return { value: { ...fieldsOf(call), value }, result: true };
      return stale === true ? { value: fieldsOf(call), result: false } : undefined;
    },
  },
  'fenced-write': {
    encode: (call) => ['fenced-write', { resource: keyOf(call), ...fieldsOf(call) }],
    decode: decodeBoolean,
  },
  'lease-acquire': {
    encode: (call) => ['lease-acquire', leaseArguments(call)],
    decode(response, call) {
      const { token, held } = fieldsIn(response);
      if (held === true) return { result: false };
      return typeof token === 'string' || isExactNumber(token) ? decodeLease(response, call, token) : undefined;
    },
  },
  'lease-renew': {
    encode: (call) => ['lease-renew', leaseArguments(call)],
    decode: (response, call) => (response === false ? { result: false } : decodeLease(response, call, true)),
  },
  'lease-release': {
    encode: (call) => ['lease-release', { lock: keyOf(call), ...fieldsOf(call) }],
    decode: decodeBoolean,
  },
};

const leaseNames = ['lease-acquire', 'lease-renew', 'lease-release', 'lease-read', 'lease-write'];

/** The operations of the key-value service, by `operationName`. */
export const operationNames: readonly string[] = [
  ...Object.keys(codecs).filter((name) => !['add', 'compare-and-delete', 'txn-abort', ...leaseNames].includes(name)),
  ...['set-add', 'set-read', 'counter-add', 'counter-read', 'list-txn', 'counter-txn'],
];

function codecOf(operation: Operation): Codec {
  const { f } = operation;
  if (Object.hasOwn(applicationCodecs, f)) return applicationCodecs[f]!;
  if (Object.hasOwn(feedCodecs, operationName(operation))) return feedCodecs[operationName(operation)]!;
  const name = [operationName(operation), f].find((known) => Object.hasOwn(codecs, known));
  const codec = name === undefined ? (Object.hasOwn(scanCodecs, f) ? scanCodecs[f] : undefined) : codecs[name];
  if (codec === undefined)
    throw new TypeError(`unknown operation "${f}"; expected one of ${[...operationNames, ...leaseNames].join(', ')}`);
  return codec;
}

/** The API operation name and arguments for an operation. */
export const requestOf = (operation: Operation): ReturnType<Codec['encode']> => codecOf(operation).encode(operation);

/** Decodes the value of a successful response for the history. Undefined if the value is invalid for the operation. */
export const decodeResponse = (operation: Operation, value: Json): Seen | undefined =>
  codecOf(operation).decode(value, operation);

/** A larger number may have been rounded. */
const isExactNumber = (value: Json | undefined): value is number =>
  typeof value === 'number' && Math.abs(value) <= Number.MAX_SAFE_INTEGER;

/** The history has a token as a number, or as a decimal string if it is beyond 2^53. */
function fencingTokenOf(given: Json | undefined): number | string | undefined {
  if (typeof given !== 'string') return isExactNumber(given) ? given : undefined;
  if (!/^-?\d+$/.test(given)) return undefined;
  return isExactNumber(Number(given)) ? Number(given) : given;
}

/** `minTtlMs` is for the checkers. */
function leaseArguments(call: Operation): Record<string, Json> {
  const { minTtlMs: _, ...fields } = fieldsOf(call);
  return { lock: keyOf(call), ...fields };
}

function decodeAck(value: Json): Seen | undefined {
  return value === null ? {} : undefined;
}

function decodeBoolean(value: Json): Seen | undefined {
  return typeof value === 'boolean' ? { result: value } : undefined;
}

/** Decodes a lease grant, which carries its validity period. */
function decodeLease(response: Json, call: Operation, result: Json): Seen | undefined {
  const { validMs } = fieldsIn(response);
  return typeof validMs === 'number' ? { value: { ...fieldsOf(call), validMs }, result } : undefined;
}

/** The initial value of an object. */
function emptyValue(object: Operation['object']): Json {
  switch (object) {
    case 'set':
    case 'list':
      return [];
    case 'counter':
      return 0;
    case 'lease':
    case 'feed':
    case 'request':
    case undefined:
      return null;
  }
}

const shortNames = { read: 'r', write: 'w' } as const;

function toMicroOperation(micro: Json): Json {
  const [kind, key, value] = isList(micro) ? micro : [];
  const short =
    typeof kind === 'string' && Object.hasOwn(shortNames, kind) ? shortNames[kind as 'read'] : (kind as Json);
  return [short, nameOf(key), value ?? null];
}

/** The transaction as invoked, with its original operation names and keys, and with the read values filled in. */
function filledIn(value: Json, invoked: readonly Json[]): Seen | undefined {
  if (!isList(value) || value.length !== invoked.length) return undefined;
  const micros = invoked.map((micro, at) => {
    const [kind, key] = micro as readonly Json[];
    const returned = value[at];
    return isList(returned) && returned.length === 3 ? [kind as Json, key as Json, returned[2] as Json] : undefined;
  });
  return micros.includes(undefined) ? undefined : { value: micros as Json };
}

/** The API's keys are strings, so other keys are encoded as JSON. A workload must not use both 1 and "1". */
function nameOf(key: Json | undefined): string {
  if (key === undefined || key === null) throw new TypeError('the operation has no key');
  return typeof key === 'string' ? key : JSON.stringify(key);
}

const keyOf = ({ key }: Operation): string => nameOf(key);

function argumentOf({ f, value }: Operation): Json {
  if (value === undefined) throw new TypeError(`${f} needs a value`);
  return value;
}

function listOf(call: Operation, length?: number): readonly Json[] {
  const value = argumentOf(call);
  if (isList(value) && (length === undefined || value.length === length)) return value;
  throw new TypeError(`${call.f} needs a list${length === undefined ? '' : ` of ${length}`}, not ${brief(value)}`);
}

function fieldsOf(call: Operation): { readonly [name: string]: Json } {
  const value = argumentOf(call);
  if (typeof value === 'object' && value !== null && !isList(value)) return value as { readonly [name: string]: Json };
  throw new TypeError(`${call.f} needs an object as its value, not ${brief(value)}`);
}
