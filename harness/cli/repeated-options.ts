import { faultNameIn } from '../../nemesis/fault-length.ts';
import { splitFaults } from '../../nemesis/fault-list.ts';
import { extensions } from '../extensions/index.ts';
import { UsageError } from '../support/errors.ts';
import { type Args, texts } from './command.ts';

/** Positionals and options that accumulate when repeated. For all others, the last value wins. */
const accumulating: readonly string[] = ['_', 'file', 'what', 'name', 'stores', 'bug', 'option', 'accept', 'map-error'];
/** Those that accumulate only in one command. */
const accumulatingIn: Readonly<Record<string, readonly string[]>> = {
  race: ['ignore', 'disable'],
  campaign: ['workload', 'nemesis'],
};

const isAddress = (name: string): boolean => extensions.some(({ executor }) => executor?.addressFlag === name);

/**
 * Reduces each repeated option to its last value, and calls `warn` if that discards a different value. `given` is the
 * raw argument list.
 *
 * @throws UsageError for an option without a value, which an unset shell variable often causes
 */
export function resolveRepeatedOptions(args: Args, given: readonly string[], warn: (line: string) => void): Args {
  for (const name of namesIn(given)) {
    const values = [args[name]].flat();
    if (!isAddress(name) && Object.hasOwn(args, name) && values.some((value) => value === undefined || value === ''))
      throw emptyOption(name);
  }
  const assignments = new Set(texts(args, 'option'));
  for (const [name, values] of Map.groupBy(assignments, (one) => one.split('=')[0]))
    if (values.length > 1) warn(`warning: --option ${name} was given different values; using the last one`);
  const kept = [...accumulating, ...(accumulatingIn[String([args._].flat()[0])] ?? [])];
  return Object.fromEntries(
    Object.entries(args).map(([name, parsed]) => {
      const value = typeof parsed === 'number' ? numbersTyped(name, given, parsed) : parsed;
      if (!Array.isArray(value) || kept.includes(name)) return [name, value];
      const last: unknown = value.at(-1);
      if (value.some((other) => other !== last)) warn(repeatedOptionWarning(name, value.map(String)));
      return [name, last];
    }),
  );
}

/** The names of the options that were given. */
function namesIn(given: readonly string[]): string[] {
  return given.flatMap((argument, at) => {
    const [, name, value] = /^--([\w-]+)(=.*)?$/s.exec(argument) ?? [];
    if (name === undefined) return [];
    // The parser would read an empty numeric value as 0.
    if (value === '=' || (value === undefined && given[at + 1] === '')) throw emptyOption(name);
    return [name];
  });
}

/** Re-reads a repeated numeric option, because the parser treats a later value of 1 as an increment. */
function numbersTyped(name: string, given: readonly string[], parsed: number): number | number[] {
  const typed = given.flatMap((argument, at) => {
    if (argument === `--${name}`) return [Number(given[at + 1])];
    return argument.startsWith(`--${name}=`) ? [Number(argument.slice(name.length + 3))] : [];
  });
  return typed.length > 1 ? typed : parsed;
}

const emptyOption = (name: string): UsageError =>
  new UsageError(`--${name} has no value: pass one, or omit the option (is a variable unset?)`);

function repeatedOptionWarning(name: string, values: readonly string[]): string {
  const list = name === 'nemesis' ? combinedFaults(values) : undefined;
  const both = list === undefined ? '' : `; to combine them, use --nemesis ${list}`;
  return `warning: --${name} was given ${values.length} times; using the last value${isAddress(name) ? '' : `: ${values.at(-1)}`}${both}`;
}

/**
 * Joins the faults into one list. Undefined if that list would be invalid: a fault may appear only once, and `none` and
 * `all` cannot be combined.
 */
function combinedFaults(values: readonly string[]): string | undefined {
  const faults = [...new Set(values.flatMap((value) => splitFaults(value)))];
  const kinds = new Set(faults.map(faultNameIn));
  return kinds.size < faults.length || kinds.has('none') || kinds.has('all') ? undefined : faults.join(',');
}
