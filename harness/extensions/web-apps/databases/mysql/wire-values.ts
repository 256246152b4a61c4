/** Values in MySQL's text and binary protocols. */
import type { Json } from '../../../../../system-under-test/contract/json.ts';
import type { Fields } from '../statements/byte-queue.ts';
import type { Row } from '../statements/exchange.ts';
import { floatOf, integerOf, textOrHex } from '../statements/summary.ts';

export interface Column {
  readonly name: string;
  /** As for a parameter: an `enum_field_types`, with `unsigned` added. */
  readonly type: number;
}

const unsigned = 0x8000;
const types = { float: 4, double: 5, null: 6, timestamp: 7, longLong: 8, date: 10, time: 11, dateTime: 12 };
const integerSizes: Readonly<Record<number, number>> = { 1: 1, 2: 2, 3: 4, 9: 4, 13: 2 };

export const hasBit = (bitmap: Buffer, at: number): boolean => ((bitmap[at >> 3]! >> (at & 7)) & 1) === 1;

/** A length-encoded integer, or -1 for NULL. */
export function readLength(fields: Fields): number {
  const first = fields.littleEndian(1);
  return first < 0xfb ? first : first === 0xfb ? -1 : fields.littleEndian([2, 3][first - 0xfc] ?? 8);
}

export function readText(fields: Fields): string | null {
  const length = readLength(fields);
  return length < 0 ? null : textOrHex(fields.bytes(length));
}

export function readColumn(fields: Fields): Column {
  const name = fields.list(5, () => fields.bytes(readLength(fields)))[4]!.toString();
  // MariaDB may insert extended metadata before the fixed fields.
  const fixed = fields.bytes().subarray(-6);
  return { name, type: fixed[0]! | (fixed[1]! & 0x20 ? unsigned : 0) };
}

export function readRow(fields: Fields, columns: readonly Column[], isBinary: boolean): Row {
  if (!isBinary) return columns.map(({ name }) => [name, readText(fields)]);
  const nulls = fields.bytes(1 + ((columns.length + 9) >> 3)).subarray(1);
  return columns.map(({ name, type }, at) => [name, hasBit(nulls, at + 2) ? null : readBinary(fields, type)]);
}

export function readBinary(fields: Fields, flaggedType: number): Json {
  const type = flaggedType & 0xff;
  const isSigned = (flaggedType & unsigned) === 0;
  const size = integerSizes[type];
  if (size !== undefined) return isSigned ? fields.bytes(size).readIntLE(0, size) : fields.littleEndian(size);
  if (type === types.longLong) return integerOf(fields.bytes(8)[isSigned ? 'readBigInt64LE' : 'readBigUInt64LE']());
  if (type === types.float) return floatOf(Number(fields.bytes(4).readFloatLE().toPrecision(7)));
  if (type === types.double) return floatOf(fields.bytes(8).readDoubleLE());
  if (type === types.null) return null;
  if (![types.timestamp, types.date, types.time, types.dateTime].includes(type)) return readText(fields);
  // Trailing fields that are zero are left out.
  const bytes = Buffer.concat([fields.bytes(readLength(fields))], 12);
  if (type === types.time) return (bytes[0] ? '-' : '') + timeOf(bytes.subarray(5), bytes.readUInt32LE(1));
  const date = `${padded(bytes.readUInt16LE(), 4)}-${padded(bytes[2]!)}-${padded(bytes[3]!)}`;
  return type === types.date ? date : `${date} ${timeOf(bytes.subarray(4), 0)}`;
}

const padded = (value: number, length = 2): string => String(value).padStart(length, '0');

function timeOf(bytes: Buffer, days: number): string {
  const fraction = bytes.readUInt32LE(3) === 0 ? '' : `.${padded(bytes.readUInt32LE(3), 6)}`;
  return `${padded(24 * days + bytes[0]!)}:${padded(bytes[1]!)}:${padded(bytes[2]!)}${fraction}`;
}
