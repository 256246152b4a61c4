/** The file of a kept finding: YAML in the user's repository. */

import { existsSync, readdirSync, statSync } from 'node:fs';
import { basename, dirname, extname, join, relative, resolve } from 'node:path';
import { Document, isMap, isSeq, parseDocument, visit } from 'yaml';
import { z } from 'zod';
import { parse } from '../../../system-under-test/define/source.ts';
import { FileError, LocatedYaml } from '../../../system-under-test/define/yaml/located-yaml.ts';
import type { RunRequest } from '../../run/plan.ts';
import { writeFileAtomic } from '../../store/atomic-file.ts';
import { doubtKindSchema } from '../../store/doubt-schema.ts';
import { migrate } from '../../store/migrate.ts';
import { measuredRecipeSchema } from '../../store/recurrence.ts';
import { scheduleSchema } from '../../store/schedule/schedule.ts';
import { UsageError } from '../../support/errors.ts';
import { oneLine } from '../../support/terminal.ts';
import { readTextFile } from '../../support/text-file.ts';
import { baselineSchema } from '../replay/baseline.ts';
import { inProject } from './project-paths.ts';

export const keptDirectory = 'faultline-findings';

const ofAnyTest = {
  /** The options whose values were left out, because they are secrets or paths outside the project. */
  requiredOptions: z.array(z.string()).exactOptional(),
  checked: baselineSchema,
};

const fields = z.strictObject({
  version: z.literal(3),
  /** The system's name, as in the records of its runs. */
  system: z.string(),
  /** The kinds of violation that the finding shows, the main one first. */
  kinds: z.tuple([z.string()], z.string()),
  /** See `patternOf`. A failure that has messages must have one of these. */
  messages: z.array(z.string()).exactOptional(),
  /** The kinds of doubt that followed its crash or outage. See `doubtsCausedBy`. */
  doubts: z.array(doubtKindSchema).exactOptional(),
  /** The kinds of fault that were shown to be needed. See `requiredFaults`. */
  needs: z.array(z.string()),
  /** Absent if no replay has shown the finding. */
  replay: z
    .strictObject({
      rate: z
        .strictObject({ failed: z.int().positive(), replays: z.int().positive() })
        .refine(({ failed, replays }) => failed <= replays, 'expected no more failures than replays'),
      ...ofAnyTest,
      schedule: scheduleSchema,
    })
    .exactOptional(),
  /** Instead of `replay`, if it repeats the finding better. */
  recipe: measuredRecipeSchema.extend(ofAnyTest).exactOptional(),
});

const schema = fields.refine(({ replay, recipe }) => replay === undefined || recipe === undefined, {
  path: ['recipe'],
  error: "expected either 'replay' or 'recipe'; delete one",
});

export type KeptContent = z.output<typeof schema>;
export type KeptReplay = NonNullable<KeptContent['replay']>;

export type KeptRecipe = NonNullable<KeptContent['recipe']>;

/** Undefined if the finding has no test. */
export const requestOfKept = ({ replay, recipe }: KeptContent): RunRequest | undefined =>
  (replay?.schedule ?? recipe)?.request;

export interface KeptFinding extends KeptContent {
  /** The file's name, without its extension. */
  readonly name: string;
  readonly path: string;
}

export const nameOfKept = (path: string): string => basename(path, extname(path));

/** The paths in the schedule are those of the checkout that the file is in. @throws UsageError */
export function readKept(path: string): KeptFinding {
  try {
    const yaml = LocatedYaml.parse(readTextFile(path, 'kept finding'), path);
    const { replay, recipe, ...content } = parse(yaml, schema, migrate('kept', yaml.content, path));
    const located = replay && { ...replay, schedule: inProject(replay.schedule, projectOf(path)) };
    const test = { ...(located && { replay: located }), ...(recipe && { recipe: inProject(recipe, projectOf(path)) }) };
    return { ...content, ...test, name: nameOfKept(path), path };
  } catch (error) {
    throw error instanceof FileError ? new UsageError(error.message, { cause: error }) : error;
  }
}

export const projectOf = (path: string): string => dirname(dirname(resolve(path)));

/**
 * Each argument is a file, a directory, or the name of a finding in the default directory.
 *
 * @throws UsageError
 */
export function keptFiles(given: readonly string[] = []): string[] {
  if (given.length === 0) return existsSync(keptDirectory) ? filesIn(keptDirectory) : [];
  const all = given.flatMap((one) => {
    const path = [one, join(keptDirectory, `${one}.yaml`)].find((candidate) => existsSync(candidate));
    if (path === undefined)
      throw new UsageError(`'${one}' is not a kept finding; ${keptDirectory} has one file for each`);
    return statSync(path).isDirectory() ? filesIn(path) : path;
  });
  return [...new Set(all.map((path) => relative('', path)))];
}

const filesIn = (directory: string): string[] =>
  readdirSync(directory)
    .filter((name) => /^[^.].*\.ya?ml$/i.test(name))
    .sort()
    .map((name) => join(directory, name));

/** These are written with a line for each entry. Everything inside them is on one line. */
const blocks = ['replay', 'recipe', 'checked', 'schedule', 'request', 'messages', 'actions', 'operations'];

/** `story` becomes the comment at the top. */
export function serialiseKept({ replay, ...head }: KeptContent, story: readonly string[]): string {
  const document = new Document({ ...head, ...(replay && { replay }) }, { aliasDuplicateObjects: false });
  visit(document, {
    Pair(_, { key, value }) {
      if (!isMap(value) && !isSeq(value)) return undefined;
      value.flow = !blocks.includes(String(key)) || value.items.length === 0;
      if (isSeq(value)) for (const item of value.items) if (isMap(item)) item.flow = true;
      return isSeq(value) || value.flow ? visit.SKIP : undefined;
    },
  });
  document.commentBefore = story.map((line) => ` ${oneLine(line)}`.trimEnd()).join('\n');
  return document.toString(style);
}

const style = { lineWidth: 0, singleQuote: true, flowCollectionPadding: false };

/** Replaces the kinds, messages and doubts in a file, and keeps its comments. */
export async function writeIdentity(
  path: string,
  { kinds, messages, doubts }: Pick<KeptContent, 'kinds' | 'messages' | 'doubts'>,
): Promise<void> {
  const document = parseDocument(readTextFile(path, 'kept finding'));
  document.set('kinds', document.createNode(kinds, { flow: true }));
  if (messages !== undefined) document.set('messages', document.createNode(messages));
  if (doubts !== undefined) document.set('doubts', document.createNode(doubts, { flow: true }));
  // The long part stays last.
  for (const name of ['replay', 'recipe']) {
    const test = document.get(name, true);
    if (document.delete(name)) document.set(name, test);
  }
  await writeFileAtomic(path, document.toString(style));
}
