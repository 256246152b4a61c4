import type { Argv } from 'yargs';
import type { Value } from '../../../checkers/history/operation.ts';
import type { PropertyOptions } from '../../../checkers/properties/catalogue.ts';
import { UsageError } from '../../support/errors.ts';
import { type Args, logToStderr, text } from '../command.ts';

/** The command-line flag for each option. */
const flags = {
  initial: '--initial',
  accounts: '--accounts',
  negativeBalances: '--negative-balances',
  linearizable: '--linearizable',
} as const satisfies Record<keyof PropertyOptions, string>;

export const propertyOptions = (argv: Argv): Argv =>
  argv
    .option('initial', { type: 'string', describe: 'initial value, as JSON; for a bank, the total' })
    .option('accounts', { type: 'string', describe: 'bank: all accounts, such as 0,1,2' })
    .option('negative-balances', {
      type: 'boolean',
      describe: 'bank: allow negative balances; --no-negative-balances forbids them',
    })
    .option('linearizable', {
      type: 'boolean',
      describe: 'set-full: an element that appears late is a violation',
    });

/** @throws UsageError */
export function propertyOptionsOf(args: Args): PropertyOptions {
  const initial = initialOf(args);
  const accounts = accountsOf(args);
  const negativeBalances = optionalFlag(args, 'negative-balances');
  const linearizable = optionalFlag(args, 'linearizable');
  return {
    ...(initial === undefined ? {} : { initial }),
    ...(accounts === undefined ? {} : { accounts }),
    ...(negativeBalances === undefined ? {} : { negativeBalances }),
    ...(linearizable === undefined ? {} : { linearizable }),
  };
}

/** Scripts may pass these options for every model, so they cause only a warning where they do not apply. */
const ignorable: readonly string[] = ['initial', 'failed-cas', 'consistency'];

/** Handles an option that does not apply to `what`: warns if it is ignorable, and throws a UsageError otherwise. */
export function reportInapplicable(option: string, what: string, why: string): void {
  if (!ignorable.includes(option)) throw new UsageError(why);
  logToStderr(`faultline: warning: --${option} does not apply to ${what}, and is ignored`);
}

/** Rejects, or warns about, options that the property does not accept. @throws UsageError */
export function rejectOtherOptions(
  given: PropertyOptions,
  taken: readonly (keyof PropertyOptions)[],
  model: string,
): void {
  for (const name of Object.keys(given) as (keyof PropertyOptions)[]) {
    if (taken.includes(name)) continue;
    const own = taken.map((other) => flags[other]).join(', ');
    reportInapplicable(
      name,
      model,
      `${flags[name]}: ${model} has no such option${own === '' ? '' : `; it has ${own}`}`,
    );
  }
}

function initialOf(args: Args): Value | undefined {
  const given = text(args, 'initial');
  if (given === undefined) return undefined;
  try {
    return JSON.parse(given) as Value;
  } catch (error) {
    throw new UsageError(`--initial: '${given}' is not JSON; expected a value such as 0, null or '"text"'`, {
      cause: error,
    });
  }
}

/** Parses comma-separated names or a JSON array. */
function accountsOf(args: Args): readonly Value[] | undefined {
  const given = text(args, 'accounts')?.trim();
  if (given === undefined) return undefined;
  const accounts = given.startsWith('[') ? jsonList(given) : given.split(',').map((name) => name.trim());
  // Quotes and braces indicate JSON that is not an array.
  const isNamed = (account: Value) => account !== '' && (given.startsWith('[') || !/["{}\]]/.test(String(account)));
  if (accounts.length > 0 && accounts.every(isNamed)) return accounts;
  throw new UsageError(`--accounts: expected a list such as 0,1,2 or '["a","b"]', got '${given}'`);
}

function jsonList(given: string): readonly Value[] {
  try {
    return JSON.parse(given) as readonly Value[];
  } catch (error) {
    throw new UsageError(`--accounts: '${given}' is not JSON; expected a list such as 0,1,2 or '["a","b"]'`, {
      cause: error,
    });
  }
}

/** As with all options, the last occurrence wins. */
function optionalFlag(args: Args, name: string): boolean | undefined {
  const given = args[name];
  const last: unknown = Array.isArray(given) ? given.at(-1) : given;
  return typeof last === 'boolean' ? last : undefined;
}
