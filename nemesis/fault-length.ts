import type { Fault } from './fault.ts';
import { splitFaults, splitTrigger } from './fault-list.ts';

const units = { ms: 1, s: 1000, m: 60_000 } as const;
const length = /^(\d+(?:\.\d+)?)(ms|s|m)$/;

/** Extracts the fault name from a spec such as `pause:leader=10s`, without variant, duration and trigger. */
export const faultNameIn = (text: string): string => text.replace(/[:=@].*/s, '').trim();

/** Splits `pause:leader=10s` into the fault and its duration, and drops its trigger. */
export function splitDuration(spec: string): { readonly name: string; readonly length?: string } {
  const text = splitTrigger(spec).fault;
  const at = text.indexOf('=');
  return at === -1 ? { name: text } : { name: text.slice(0, at).trim(), length: text.slice(at + 1).trim() };
}

/** Turns `pause:leader=10s,kill` into `pause:leader,kill`. */
export const withoutDurations = (nemesis: string): string =>
  splitFaults(nemesis)
    .map((fault) => {
      const { pattern } = splitTrigger(fault);
      return splitDuration(fault).name + (pattern === undefined ? '' : `@${pattern}`);
    })
    .join(',');

/**
 * Returns the fault with a fixed duration (`10s`) or a range (`5s..20s`), optionally followed by the gap before each
 * injection (`10s+30s`). Returns undefined if `text` is not a valid duration.
 */
export function withDuration<Kind extends Pick<Fault, 'timing'>>(fault: Kind, text: string): Kind | undefined {
  const [hold = '', rest, ...more] = text.split('+');
  const holdMs = rangeOf(hold);
  const gapMs = rest === undefined ? fault.timing.gapMs : rangeOf(rest);
  if (holdMs === undefined || gapMs === undefined || more.length > 0) return undefined;
  return { ...fault, timing: { ...fault.timing, holdMs, gapMs, rigid: true } };
}

function rangeOf(text: string): readonly [minMs: number, maxMs: number] | undefined {
  const ends = text.split('..').map((end) => {
    const [, number, unit] = length.exec(end.trim()) ?? [];
    return number === undefined ? Number.NaN : Number(number) * units[unit as keyof typeof units];
  });
  const [leastMs = Number.NaN, mostMs = leastMs] = ends;
  return ends.length <= 2 && leastMs > 0 && mostMs >= leastMs ? [leastMs, mostMs] : undefined;
}
