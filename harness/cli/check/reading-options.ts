import type { Argv } from 'yargs';
import { type Format, formats } from '../../../checkers/history/format.ts';
import type { ReadOptions } from '../../../checkers/history/read-options.ts';
import { type ErrorMeaning, errorMeanings } from '../../../checkers/history/unclear-errors.ts';
import { UsageError } from '../../support/errors.ts';
import { type Args, text } from '../command.ts';
import { modelOf } from './ignored-flags.ts';
import type { PropertyCheck } from './property-check.ts';
import type { ReadSettings } from './read.ts';

/** Joins repeated options into one comma-separated list. */
const joined = (values: string | string[]): string => [values].flat().join(',');

/** The options that adapt the operations of a history. */
export const renamingOptions = (argv: Argv): Argv =>
  argv
    .option('rename', {
      type: 'string',
      coerce: joined,
      describe: 'read an operation under another name: OLD=NEW; repeatable, or a comma-separated list',
    })
    .option('ignore', {
      type: 'string',
      coerce: joined,
      describe: 'leave out the operations with this name; repeatable, or a comma-separated list',
    });

/** The options that control how a file is parsed. */
export const readingOptions = (argv: Argv): Argv =>
  renamingOptions(
    argv
      .option('format', { choices: formats, describe: 'format of the history; default: detected from the content' })
      .option('map-error', {
        type: 'string',
        coerce: (values: string | string[]) => [values].flat(),
        describe:
          "the meaning of an unread field (OP.FIELD if false, or OP.FIELD=VALUE), or of an error in a file of Porcupine's: TEXT=absent, ok, fail or info; repeatable",
      })
      .option('keyed', {
        type: 'boolean',
        describe: 'values are [key, value] pairs, as in Jepsen; --no-keyed: they are not; default: detected',
      }),
  );

/** The read settings for the check that `--model` specifies, or for a stored run without it. @throws UsageError */
export function readingOf(args: Args, property: PropertyCheck | undefined): ReadSettings {
  const format = text(args, 'format') as Format | undefined;
  const keyed = [args.keyed].flat().at(-1);
  const given = {
    ...(format === undefined ? {} : { format }),
    ...(typeof keyed === 'boolean' ? { keyed } : {}),
    ...renamingOf(args),
    ...errorsOf(args),
  };
  if (text(args, 'workload') !== undefined) return { ...given, plainNames: false };
  // A stored run is read exactly as the run itself read it.
  if (property === undefined) return given;
  // A user-defined model (a file) may have its own get and put operations.
  const isUserModel = /[./\\]/.test(text(args, 'model') ?? '');
  const operations = operationsOf(property);
  return {
    ...given,
    ...(isUserModel ? {} : { plainNames: true }),
    ...(operations === undefined ? {} : { operations }),
    ...(modelOf(property)?.rawPayloads === true && { rawPayloads: true }),
    reuse: dependsOnSessions(property) ? 'refuse' : 'accept',
  };
}

/** `--rename` and `--ignore`. @throws UsageError */
export function renamingOf(args: Args): Pick<ReadOptions, 'rename' | 'ignore'> {
  const ignore = entriesOf(args, 'ignore').map(bareName);
  if (ignore.includes('')) throw new UsageError(`--ignore: expected names of operations, got '${args.ignore}'`);
  const rename = new Map<string, string>();
  for (const entry of entriesOf(args, 'rename')) {
    const [from, to, ...more] = entry.split('=').map(bareName);
    if (!from || !to || more.length > 0)
      throw new UsageError(`--rename: expected OLD=NEW, such as fetch=read, got '${entry}'`);
    if ((rename.get(from) ?? to) !== to)
      throw new UsageError(`--rename: '${from}' is renamed to both '${rename.get(from)}' and '${to}'`);
    if (ignore.includes(from)) throw new UsageError(`'${from}' is given to both --rename and --ignore`);
    rename.set(from, to);
  }
  return { rename: Object.fromEntries(rename), ignore };
}

/** `--map-error`. The text of an error may contain commas and equals signs. @throws UsageError */
function errorsOf(args: Args): Pick<ReadOptions, 'errors'> {
  const errors = new Map<string, ErrorMeaning>();
  for (const entry of [args['map-error'] ?? []].flat().map(String)) {
    const at = entry.lastIndexOf('=');
    const error = entry.slice(0, at);
    const meaning = errorMeanings.find((known) => known === entry.slice(at + 1));
    if (at < 1 || meaning === undefined)
      throw new UsageError(`--map-error: expected TEXT=absent, ok, fail or info, got '${entry}'`);
    if ((errors.get(error) ?? meaning) !== meaning)
      throw new UsageError(`--map-error: '${error}' is mapped to both ${errors.get(error)} and ${meaning}`);
    errors.set(error, meaning);
  }
  return errors.size === 0 ? {} : { errors: Object.fromEntries(errors) };
}

const entriesOf = (args: Args, option: string): string[] => text(args, option)?.split(',') ?? [];

/** Names may be written as EDN keywords. */
const bareName = (name: string): string => name.trim().replace(/^:/, '');

/** The names of the operations that the model or property understands, if it lists them. */
function operationsOf(property: PropertyCheck): readonly string[] | undefined {
  if (property.kind === 'run') return undefined;
  if (property.kind === 'isolated') return ['txn'];
  if (property.kind === 'other') return property.checker.operations;
  const { operations } = property.kind === 'sequential' ? property.model : property.checker.asks.model;
  // A user-defined model is not type-checked.
  return Array.isArray(operations) ? operations.map(String) : undefined;
}

/**
 * Whether the verdict depends on where a session ends, which is unclear if a process continues after an unknown outcome.
 * Isolation levels are safe: their process order starts only from committed transactions.
 */
const dependsOnSessions = (property: PropertyCheck): boolean =>
  property.kind === 'sequential' || (property.kind === 'other' && property.checker.traits?.perSession === true);
