/** Splits a value of `--nemesis`. The pattern of a trigger, as in `kill@/term \d{1,3}: lost/`, may contain any separator. */
import { defined } from './defined.ts';

/** As in JavaScript, a pattern ends at the first slash that is neither escaped nor in a character class. */
const trigger = /@\s*(\/(?:\\.|\[(?:\\.|[^\\\]])*\]|[^\\/[])*\/[a-z]*)/;
/** A malformed trigger takes the rest of the list, so that its commas do not produce errors about other faults. */
const item = new RegExp(`(?:^|,)((?:${trigger.source}|@.*|[^,])*)`, 'gs');

/** Like `split(',')`, but ignores the commas in patterns. */
export const splitFaults = (nemesis: string): string[] =>
  nemesis.includes('@')
    ? Array.from(nemesis.matchAll(item), ([, fault]) => defined(fault, 'the pattern captures the fault'))
    : nemesis.split(',');

/** Splits `pause=3s@/snapshot/` into `pause=3s` and `/snapshot/`. The duration may also follow the trigger. */
export function splitTrigger(text: string): { readonly fault: string; readonly pattern?: string } {
  const at = text.indexOf('@');
  if (at === -1) return { fault: text };
  const [, pattern, duration = ''] = new RegExp(`^${trigger.source}\\s*(=[^/]*)?$`).exec(text.slice(at)) ?? [];
  return { fault: text.slice(0, at).trim() + duration, pattern: pattern ?? text.slice(at + 1) };
}

/** Compiles `/snapshot/` or `/snapshot/i`. Returns a description of the problem if it is invalid. */
export function compilePattern(pattern: string): RegExp | string {
  if (!new RegExp(`^${trigger.source}$`).test(`@${pattern}`) || !/\/i?$/.test(pattern))
    return String.raw`expected a regular expression between slashes, such as /sending snapshot/ or /snapshot/i; write \/ for a slash and \[ for a bracket`;
  const end = pattern.lastIndexOf('/');
  if (end === 1) return 'the pattern is empty; enter a part of the log line';
  try {
    return new RegExp(pattern.slice(1, end), pattern.slice(end + 1));
  } catch (error) {
    return `${defined((error as Error).message.split(': ').at(-1), 'a split has a last part').toLowerCase()}; put a backslash before a special character to match it literally`;
  }
}

export const walkName = 'random-walk';

export const preferVariant = 'prefer';

/** The entry of a list that asks for a random walk, with the kind of its variant. Preferred steps make no other kind. */
export const walkIn = (nemesis: string): string | undefined =>
  splitFaults(nemesis)
    .map((fault) => fault.trim().split(':', 2))
    .find(([name]) => name === walkName)
    ?.filter((part) => part !== preferVariant)
    .join(':');

/** An entry of a list that faultline builds itself. */
export interface FaultSpec {
  readonly name: string;
  readonly variant?: string | undefined;
  readonly seconds?: number;
}

const formatFault = ({ name, variant, seconds }: FaultSpec): string =>
  name + (variant === undefined ? '' : `:${variant}`) + (seconds === undefined ? '' : `=${seconds}s`);

export const formatFaults = (faults: readonly FaultSpec[]): string => faults.map(formatFault).join(',') || 'none';

/** A walk needs at least one of these. */
export const walkBaseFaults = ['partition', 'kill', 'pause'];
