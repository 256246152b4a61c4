import parseDuration from 'parse-duration';
import { UsageError } from './errors.ts';

const sizeUnits = { '': 1, k: 2 ** 10, m: 2 ** 20, g: 2 ** 30 } as const;

/** parse-duration skips what it does not know, so it would read `1,5s` as 15 seconds and `1m 5x` as a minute. */
const durationSyntax = /^(\d+(\.\d+)?\s*(ms|s|m|h|d|(millisecond|sec|second|min|minute|hr|hour|day)s?)\s*)+$/i;

export const lacksUnit = (duration: string): boolean => /^\d+(\.\d+)?$/.test(duration.trim());

/** Parses `250ms`, `20s`, `1.5m`, `1m30s` or `30 sec` into milliseconds. A bare number means seconds. */
export function durationMs(text: string, what: string): number {
  const withUnit = lacksUnit(text) ? `${text.trim()}s` : text.trim();
  if (durationSyntax.test(withUnit)) return positive(parseDuration(withUnit)!, text, what);
  throw new UsageError(`${what}: '${text}' is not a duration: write it like 250ms, 20s or 1m30s`);
}

/** No process can run in less memory. */
const minBytes = 2 ** 20;

/** `200M`, `4G`, `1.5GiB` to bytes; a bare number is bytes. */
export function sizeBytes(text: string, what: string): number {
  const match = /^(\d+(?:\.\d+)?)\s*([kmg]?)(?:i?b)?$/i.exec(text.trim());
  if (match === null) throw new UsageError(`${what}: '${text}' is not a size: write it like 200M or 4G`);
  const unit = match[2]!.toLowerCase() as keyof typeof sizeUnits;
  const bytes = positive(Math.round(Number(match[1]) * sizeUnits[unit]), text, what);
  if (bytes >= minBytes) return bytes;
  const meant = unit === '' ? `${match[1]}M` : '200M';
  throw new UsageError(`${what}: '${text}' means ${bytes} bytes, which is too little: add a unit, as in ${meant}`);
}

export const maxClients = 1000;

/** `12`, or `3n` for three per node. */
export function concurrency(text: string, nodes: number, what: string): number {
  const match = /^(\d+)\s*(n?)$/i.exec(text.trim());
  if (match === null)
    throw new UsageError(`${what}: '${text}' is not a number of clients: write it like 10, or 2n for two per node`);
  const count = Number(match[1]) * (match[2] === '' ? 1 : nodes);
  if (count >= 1 && count <= maxClients) return count;
  throw new UsageError(`${what}: '${text}' means ${count} clients; expected 1 to ${maxClients} (the client limit)`);
}

function positive(value: number, text: string, what: string): number {
  if (value > 0 && Number.isFinite(value)) return value;
  throw new UsageError(`${what}: '${text}' must be greater than 0`);
}

/** Parses `5%` or `0.05`. @throws UsageError */
export function shareOf(text: string, option: string): number {
  const [, number, percent] = /^(\d*\.?\d+) ?(%?)$/.exec(text.trim()) ?? [];
  const share = Number(number) / (percent ? 100 : 1);
  if (share < 1) return share;
  throw new UsageError(`${option}: expected a share below 100%, such as 5% or 0.05, found '${text}'`);
}

/** @throws UsageError */
export function atLeastOne(value: number, what: string): number {
  if (Number.isInteger(value) && value >= 1) return value;
  throw new UsageError(`${what}: expected an integer of at least 1, got ${value}`);
}
