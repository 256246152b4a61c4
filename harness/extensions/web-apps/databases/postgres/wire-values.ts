/** PostgreSQL's binary formats, by the oid in `pg_type`. pg-types lacks uuid, jsonb and date, and rounds numerics. */
import type { Json } from '../../../../../system-under-test/contract/json.ts';
import { Fields } from '../statements/byte-queue.ts';
import { floatOf, hexOf, integerOf, textOrHex } from '../statements/summary.ts';

const epochMs = Date.UTC(2000, 0);
const arrayTypes = new Set([
  199, 1000, 1001, 1005, 1007, 1009, 1015, 1016, 1021, 1022, 1115, 1182, 1185, 1231, 2951, 3807,
]);
const timestampOf = (bytes: Buffer): string => new Date(epochMs + Number(bytes.readBigInt64BE() / 1000n)).toISOString();

const readers: Readonly<Record<number, (bytes: Buffer) => Json>> = {
  16: (bytes) => bytes[0] === 1,
  17: hexOf,
  20: (bytes) => integerOf(bytes.readBigInt64BE()),
  21: (bytes) => bytes.readInt16BE(),
  23: (bytes) => bytes.readInt32BE(),
  26: (bytes) => bytes.readUInt32BE(),
  700: (bytes) => floatOf(Number(bytes.readFloatBE().toPrecision(7))),
  701: (bytes) => floatOf(bytes.readDoubleBE()),
  1082: (bytes) => new Date(epochMs + bytes.readInt32BE() * 86_400_000).toISOString().slice(0, 10),
  1083: (bytes) => timestampOf(bytes).slice(11, -1),
  1114: (bytes) => timestampOf(bytes).slice(0, -1),
  1184: timestampOf,
  1700: numericOf,
  2950: (bytes) => bytes.toString('hex').replace(/(.{8})(.{4})(.{4})(.{4})/, '$1-$2-$3-$4-'),
  3802: (bytes) => bytes.toString('utf8', 1),
};

/** Reads a value and the length before it. */
export function readValue(fields: Fields, isBinary: boolean, type = 0): Json {
  const length = fields.bigEndian(4);
  if (length === 0xffff_ffff) return null;
  const bytes = fields.bytes(length);
  if (!isBinary) return bytes.toString();
  try {
    return arrayTypes.has(type) ? arrayOf(new Fields(bytes)) : (readers[type] ?? textOrHex)(bytes);
  } catch {
    return hexOf(bytes); // an infinite date, or a value that the server will reject
  }
}

function arrayOf(fields: Fields): Json {
  const [dimensions, , type] = fields.list(3, () => fields.bigEndian(4));
  const sizes = fields.list(dimensions!, () => fields.bytes(8).readUInt32BE());
  const read = (depth: number): Json =>
    depth === dimensions ? readValue(fields, true, type) : fields.list(sizes[depth]!, () => read(depth + 1));
  return dimensions === 0 || sizes.includes(0) ? [] : read(0);
}

/** The digits are in base 10000, and `weight` is the exponent of the first. */
function numericOf(bytes: Buffer): string {
  const weight = bytes.readInt16BE(2);
  const sign = bytes[4]!;
  const scale = bytes.readUInt16BE(6);
  if (sign >= 0xc0) return sign === 0xc0 ? 'NaN' : sign === 0xd0 ? 'Infinity' : '-Infinity';
  const digit = (at: number): number => (at >= 0 && at < bytes.readUInt16BE() ? bytes.readUInt16BE(8 + 2 * at) : 0);
  const digits = (from: number, length: number): string =>
    Array.from({ length }, (_, at) => String(digit(from + at)).padStart(4, '0')).join('');
  const fraction = digits(weight + 1, Math.ceil(scale / 4)).slice(0, scale);
  return `${sign === 0 ? '' : '-'}${BigInt(digits(0, weight + 1))}${fraction && `.${fraction}`}`;
}
