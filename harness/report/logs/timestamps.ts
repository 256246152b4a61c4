/** The timestamp in a log line. */
export interface LogTimestamp {
  /** Unix time in milliseconds, assuming UTC if the line has no zone. */
  readonly atMs: number;
  /** Whether the line names its time zone. */
  readonly zoned: boolean;
  /** The line may have been written up to a second later. */
  readonly isInSeconds: boolean;
}

/** `2026-12-22T14:39:01.111Z`, `2026-12-22 14:39:01,111`, `2026/12/22 14:39:01`. */
const iso = /(\d{4})[-/](\d\d)[-/](\d\d)[T ](\d\d:\d\d:\d\d)(?:[.,](\d{1,9}))?\s?(Z|[+-]\d\d:?\d\d\b)?/;
/** `22 Dec 2026 14:39:01.111`. */
const redisFormat = /\b(\d{1,2}) ([A-Z][a-z]{2}) (\d{4}) (\d\d:\d\d:\d\d)(?:\.(\d{1,9}))?/;
/** Unix time in seconds or milliseconds, as in structured logs: `"ts":1798036741.111`. */
const epoch = /"(?:ts|time|timestamp)":\s*"?(\d{10})(\d{3})?(\.\d+)?\b/;

/** Only the start of a line is searched, because the message may contain other times. */
const headLength = 200;

export function parseLogTimestamp(line: string): LogTimestamp | undefined {
  const head = line.slice(0, headLength);
  const dated = iso.exec(head);
  if (dated !== null) {
    const [, year, month, day, time, fraction = '', zone] = dated;
    return stamp(`${year}-${month}-${day}T${time}${zone ?? 'Z'}`, fraction, zone !== undefined);
  }
  const redisMatch = redisFormat.exec(head);
  if (redisMatch !== null) {
    const [, day, month, year, time, fraction = ''] = redisMatch;
    return stamp(`${day} ${month} ${year} ${time} UTC`, fraction, false);
  }
  const epochMatch = epoch.exec(head);
  if (epochMatch === null) return undefined;
  const [, wholeSeconds, ms, fraction = ''] = epochMatch;
  return {
    atMs: Number(wholeSeconds) * 1000 + Number(ms ?? Math.round(Number(fraction) * 1000)),
    zoned: true,
    isInSeconds: ms === undefined && fraction === '',
  };
}

function stamp(text: string, fraction: string, zoned: boolean): LogTimestamp | undefined {
  const atMs = Date.parse(text) + Number(fraction.slice(0, 3).padEnd(3, '0'));
  return Number.isNaN(atMs) ? undefined : { atMs, zoned, isInSeconds: fraction === '' };
}

const quarterHourMs = 15 * 60_000;

/** Infers the UTC offset of a log without zones from its first line. Zone offsets are multiples of 15 minutes. */
export const zoneOffsetOf = (aheadMs: number): number => Math.round(aheadMs / quarterHourMs) * quarterHourMs;
