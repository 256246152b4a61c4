import type { Fault } from './fault.ts';

const units = { ms: 1, s: 1000, m: 60_000 } as const;
const length = /^(\d+(?:\.\d+)?)(ms|s|m)$/;

/** The fault that `pause:leader=10s` is about, without variant and length. */
export const faultNameIn = (text: string): string => text.trim().split(/[:=]/)[0]!.trim();

/** `pause:leader=10s` is the fault and its length. */
export function withoutLength(text: string): { readonly name: string; readonly length?: string } {
  const at = text.indexOf('=');
  return at === -1 ? { name: text } : { name: text.slice(0, at).trim(), length: text.slice(at + 1).trim() };
}

/**
 * The same fault held for so long each time: `10s`, or `5s..20s` for any time between. The rest before each time may follow,
 * as in `10s+30s`. Undefined if that is no length.
 */
export function held<Kind extends Pick<Fault, 'rhythm'>>(fault: Kind, text: string): Kind | undefined {
  const [hold = '', rest, ...more] = text.split('+');
  const holdMs = rangeOf(hold);
  const gapMs = rest === undefined ? fault.rhythm.gapMs : rangeOf(rest);
  if (holdMs === undefined || gapMs === undefined || more.length > 0) return undefined;
  return { ...fault, rhythm: { ...fault.rhythm, holdMs, gapMs, rigid: true } };
}

function rangeOf(text: string): readonly [leastMs: number, mostMs: number] | undefined {
  const ends = text.split('..').map((end) => {
    const [, number, unit] = length.exec(end.trim()) ?? [];
    return number === undefined ? Number.NaN : Number(number) * units[unit as keyof typeof units];
  });
  const [leastMs = Number.NaN, mostMs = leastMs] = ends;
  return ends.length <= 2 && leastMs > 0 && mostMs >= leastMs ? [leastMs, mostMs] : undefined;
}
