import { invalidField, type RecordError } from './record-error.ts';

const NS_PER_MS = 1_000_000n;

/**
 * A date with the time of day, as in ISO 8601 (2026-01-31T12:00:00.123456789Z) or as SQL databases and Go print it
 * (2026-01-31 12:00:00.5+01, 2026-01-31 12:00:00 +0100 CET). Without a zone it is UTC.
 */
const date =
  /^(\d{4})[-/](\d\d)[-/](\d\d)[T ](\d\d?:\d\d:\d\d)(?:[.,](\d{1,9})\d*)? ?(?:(Z|UTC|GMT)|([+-]\d\d)(?::?(\d\d))?(?: [A-Z]{3,5})?)?$/i;

/**
 * Parses an event's time as nanoseconds since an arbitrary epoch, as a bigint if it is not a safe integer. Returns
 * `undefined` for a missing time, which some tools write as -1, and an error for an invalid one.
 */
export function timeOf(content: unknown): number | bigint | undefined | RecordError {
  if (content === null || content === -1) return undefined;
  if (typeof content === 'number' && Number.isFinite(content)) {
    return Math.abs(content) <= Number.MAX_SAFE_INTEGER ? content : BigInt(content);
  }
  if (typeof content === 'bigint') return toNumberIfSafe(content);
  if (typeof content === 'string') {
    if (/^-?\d+$/.test(content)) return toNumberIfSafe(BigInt(content));
    const parsed = parseDate(content);
    if (parsed !== undefined) return parsed.nanoseconds;
  }
  return invalidField('time', content, 'expected nanoseconds, or a date such as 2026-01-31T12:00:00.5Z');
}

/** Nanoseconds since 1970; `undefined` if the text is not a date with a time of day. */
export function parseDate(text: string): { readonly nanoseconds: bigint; readonly hasZone: boolean } | undefined {
  const [, year, month, day, time, fraction = '', utc, hours, minutes = '00'] = date.exec(text) ?? [];
  if (time === undefined) return undefined;
  const zone = hours === undefined ? 'Z' : `${hours}:${minutes}`;
  const milliseconds = Date.parse(`${year}-${month}-${day}T${time.padStart(8, '0')}${zone}`);
  if (Number.isNaN(milliseconds)) return undefined;
  const nanoseconds = BigInt(milliseconds) * NS_PER_MS + BigInt(fraction.padEnd(9, '0'));
  return { nanoseconds, hasZone: utc !== undefined || hours !== undefined };
}

const toNumberIfSafe = (time: bigint): number | bigint =>
  time <= BigInt(Number.MAX_SAFE_INTEGER) && time >= -BigInt(Number.MAX_SAFE_INTEGER) ? Number(time) : time;

/** Passes times through until one is not a safe integer. From then on, times are nanoseconds relative to that one. */
export class TimeOrigin {
  private first: bigint | undefined;
  private firstInParts: readonly [seconds: number, ns: number] | undefined;

  /** True once times are relative to an origin. */
  get isRelative(): boolean {
    return this.first !== undefined;
  }

  /** `read` without a bigint. Returns `NaN` if there is no origin yet, or if the result would not be exact. */
  readParts(seconds: number, ns: number): number {
    if (this.first === undefined) return Number.NaN;
    this.firstInParts ??= [Number(this.first / 1_000_000_000n), Number(this.first % 1_000_000_000n)];
    const since = (seconds - this.firstInParts[0]) * 1e9 + (ns - this.firstInParts[1]);
    return Number.isSafeInteger(2 * since) ? since : Number.NaN;
  }

  read(time: number | bigint): number {
    if (typeof time === 'number' && this.first === undefined) return time;
    const exact = typeof time === 'number' ? BigInt(Math.round(time)) : time;
    this.first ??= exact;
    return Number(exact - this.first);
  }
}
