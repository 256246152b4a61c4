/**
 * Sends the numbers of a register workload as long strings, and converts them back, so that its history stays small. A
 * string is a function of its key and number, so a client can check every byte that it reads.
 */
import type { Value } from '../../checkers/history/operation.ts';
import { crypto } from '../support/builtins.ts';
import type { ClientOperation } from '../workloads/generator/generator.ts';
import { minValueBytes } from '../workloads/value-bytes.ts';

/** Large values are rare, so that they do not become the whole load. Each band is drawn log-uniformly. */
const bands = [
  { below: 0.75, minBytes: minValueBytes / 2, maxBytes: 64 },
  { below: 0.94, minBytes: 64, maxBytes: 4096 },
  { below: 1, minBytes: 4096, maxBytes: Number.POSITIVE_INFINITY },
] as const;

const digestOf = (text: string, outputLength: number): Buffer =>
  crypto().createHash('shake256', { outputLength }).update(text).digest();

/** Only letters and digits, which need no escaping in a path, a query or JSON. */
export function paddedTo(bytes: number, key: Value | undefined, number: number): string {
  const prefix = `v${number}x`;
  const length = Math.max(0, bytes - prefix.length);
  return (
    prefix +
    digestOf(`${key} ${number}`, Math.ceil(length / 2))
      .toString('hex')
      .slice(0, length)
  );
}

/** The values of this key all have this size, in any run, so that a replay of a trial sends them too. */
export const keyOfSize = (bytes: number): string => `probe${bytes}bytes`;

export function sizeOfKey(key: Value | undefined): number | undefined {
  const digits = typeof key === 'string' ? /^probe(\d{1,6})bytes$/.exec(key)?.[1] : undefined;
  return digits === undefined ? undefined : Number(digits);
}

export function padded(maxBytes: number, key: Value | undefined, number: number): string {
  if (sizeOfKey(key) !== undefined) return paddedTo(maxBytes, key, number);
  const draws = digestOf(`size of ${key} ${number}`, 4);
  const roll = draws.readUInt16BE(0) / 2 ** 16;
  const position = draws.readUInt16BE(2) / 2 ** 16;
  const band = bands.find(({ below }) => roll < below) ?? bands[0];
  const low = Math.min(band.minBytes, maxBytes);
  const high = Math.min(band.maxBytes, maxBytes);
  return paddedTo(Math.round(low * (high / low) ** position), key, number);
}

export function withPaddedValues(operation: ClientOperation, maxBytes: number): ClientOperation {
  const { key, value } = operation;
  const pad = (one: Value): Value => (typeof one === 'number' ? padded(maxBytes, key, one) : one);
  if (value === undefined) return operation;
  return { ...operation, value: Array.isArray(value) ? value.map(pad) : pad(value) };
}

const quotedLength = 24;

/** A damaged value becomes a description, which no client has written. */
export function unpadded(read: Value, key: Value | undefined, maxBytes: number): Value {
  if (read === null) return read;
  if (Array.isArray(read) && read.length > 1) return read.map((sibling) => unpadded(sibling, key, maxBytes));
  const text = typeof read === 'string' ? read : JSON.stringify(read);
  const number = Number(/^v(\d{1,15})x/.exec(text)?.[1]);
  if (Number.isNaN(number))
    return `a damaged value of ${text.length} bytes, starting with ${text.slice(0, quotedLength)}`;
  const expected = padded(maxBytes, key, number);
  if (read === expected) return number;
  let at = 0;
  while (at < expected.length && text[at] === expected[at]) at++;
  return `a damaged copy of ${number}: ${text.length} of ${expected.length} bytes, wrong from byte ${at}`;
}
