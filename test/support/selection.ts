/** Chooses the slow tests for the words of a command, and for `changed` from the changed files. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { partsAffectedBy } from './affected-parts.ts';
import { type Changes, filesIn, findChanges } from './changes.ts';
import { ciParts, filesOf, isInPart, isRealTime, partNames, partOf, slowFiles } from './parts.ts';
import { References } from './references.ts';

const root = join(import.meta.dirname, '../..');

export interface Selection {
  readonly files: ReadonlySet<string>;
  /** Lines that say why these files were chosen. */
  readonly reasons: readonly string[];
  /** Why the other files of `ciParts` were not. */
  readonly whyOmitted: string;
}

export function selectionOf(words: readonly string[]): Selection {
  const named = words.filter((word) => word !== 'changed').flatMap(filesOf);
  if (!words.includes('changed')) return { files: new Set(named), reasons: [], whyOmitted: 'not named' };
  const changed = selectChanged(findChanges({ root, since: process.env.FAULTLINE_BASE }));
  return { ...changed, files: new Set([...named, ...changed.files]) };
}

export const referencesOfClone = (): References =>
  new References(filesIn(root), (file) => readFileSync(join(root, file), 'utf8'));

/** `changes` is a string if they are unknown, and then says why. */
export function selectChanged(changes: Changes | string, references?: References): Selection {
  const ofCi = slowFiles.filter((file) => ciParts.some((part) => isInPart(file, part)));
  const whyOmitted = 'no changed file affects them';
  if (typeof changes === 'string')
    return { files: new Set(ofCi), reasons: [`everything, because ${changes}`], whyOmitted };

  const { base, paths, commits } = changes;
  const files = new Set(slowFiles.filter((file) => paths.includes(file)));
  const reasons = [`${counted(paths.length, 'file')} changed since ${base}`];
  const add = (more: readonly string[], reason: string): void => {
    for (const file of more) files.add(file);
    reasons.push(reason);
  };
  const filesOfPart = (part: string): string[] => slowFiles.filter((file) => isInPart(file, part));

  const unnamed = paths.filter((path) => partsAffectedBy(path) === undefined);
  if (unnamed.length > 0) add(ofCi, `everything, because no rule limits the effect of ${listed(unnamed)}`);
  for (const part of partNames) {
    const causes = paths.filter((path) => partsAffectedBy(path)?.includes(part));
    const isNew = filesOfPart(part).some((file) => !files.has(file));
    if (causes.length > 0 && isNew) add(filesOfPart(part), `${part}, for ${listed(causes)}`);
  }

  const others = ofCi.filter((file) => !files.has(file));
  if (others.length === 0) return { files, reasons, whyOmitted };
  const users = usersOf(paths, others, references ?? referencesOfClone());
  if (users.length > 0) add(users, `${counted(users.length, 'other file')}, for importing or naming a changed file`);

  // The rules can miss a dependency. Consecutive commits take every part in turn, so such a defect does not last.
  for (const part of ciParts.filter((_, at) => at === commits % ciParts.length))
    if (filesOfPart(part).some((file) => !files.has(file)))
      add(filesOfPart(part), `${part}, whose turn it is at commit number ${commits}`);
  return { files, reasons, whyOmitted };
}

/** A test in real time reaches nearly all sources through the CLI, so only its direct imports count. */
const usersOf = (paths: readonly string[], tests: readonly string[], references: References): string[] =>
  tests.filter((test) => {
    const used = references.usedBy(test, { throughSources: !isRealTime(test) });
    return paths.some((path) => used.has(path));
  });

export function describeSelection({ files, reasons, whyOmitted }: Selection): string {
  const omissions = partNames.flatMap((part) => {
    const own = slowFiles.filter((file) => partOf(file) === part);
    const omitted = own.filter((file) => !files.has(file));
    const why = ciParts.includes(part) ? whyOmitted : 'they run at night, or by name';
    return omitted.length === 0 ? [] : [`${part}, ${omitted.length} of ${counted(own.length, 'file')}: ${why}`];
  });
  return [
    `slow tests: ${files.size} of ${slowFiles.length} files`,
    ...reasons.map((reason) => `  ${reason}`),
    ...(omissions.length > 0 ? ['left out:'] : []),
    ...omissions.map((omission) => `  ${omission}`),
  ].join('\n');
}

const counted = (count: number, noun: string): string => `${count} ${noun}${count === 1 ? '' : 's'}`;

const listed = ([first, ...others]: readonly string[]): string =>
  others.length === 0 ? `${first}` : `${first} and ${others.length} more`;
