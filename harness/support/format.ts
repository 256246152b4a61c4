import { splitFaults, walkIn } from '../../nemesis/fault-list.ts';

/** Seconds with three decimals, the format of all run timestamps in the report. */
export const seconds = (ns: number): string => `${(ns / 1e9).toFixed(3)} s`;

/** Formats a duration in the unit that keeps it short. */
export function duration(ns: number): string {
  if (ns < 1e3) return `${ns} ns`;
  if (ns < 1e6) return `${trimmed(ns / 1e3)} µs`;
  if (ns < 1e9) return `${trimmed(ns / 1e6)} ms`;
  if (ns < 120e9) return `${trimmed(ns / 1e9)} s`;
  return `${Math.floor(ns / 60e9)} min ${Math.round((ns % 60e9) / 1e9)} s`;
}

const trimmed = (value: number): string => (value >= 100 ? value.toFixed(0) : value.toPrecision(3));

/** The first `toLocaleString` of a process loads locale data, which most counts do not need. */
export const count = (value: number): string =>
  Number.isSafeInteger(value) ? String(value).replaceAll(/\B(?=(\d{3})+$)/g, ',') : value.toLocaleString('en');

/** `1 operation`, `2 operations`. */
export const counted = (value: number, noun: string): string => `${count(value)} ${noun}${value === 1 ? '' : 's'}`;

/** The arguments as one line that a POSIX shell reads back as the same arguments. */
export const shellCommand = (command: readonly string[]): string => command.map(shellWord).join(' ');

export const shellWord = (word: string): string =>
  /^[A-Za-z0-9_./:=@%+,-]+$/.test(word) ? word : `'${word.replaceAll("'", "'\\''")}'`;

/**
 * The name under which runs are grouped. The order of faults is irrelevant, so `partition, kill` becomes `kill,partition`.
 * Random walks form one group, because a search gives each other faults.
 */
export const normalizeNemesis = (nemesis: string): string =>
  walkIn(nemesis) ??
  splitFaults(nemesis)
    .map((fault) => fault.trim())
    .sort()
    .join();

const mainFaults = ['partition', 'clock', 'kill'];

/** A walk is named by its main faults, as in `partition, clock, kill and 5 more`. */
export function describeNemesis(nemesis: string): string {
  const faults = splitFaults(nemesis).filter((fault) => walkIn(fault) === undefined);
  if (walkIn(nemesis) === undefined || faults.length === 0) return nemesis;
  const ordered = [...new Set([...mainFaults.filter((fault) => faults.includes(fault)), ...faults])];
  const more = ordered.length - mainFaults.length;
  return more <= 1 ? ordered.join(', ') : `${ordered.slice(0, mainFaults.length).join(', ')} and ${more} more`;
}
