/** Chooses the slow tests for the words of a command, and for `changed` from the changed files. */
import { affectedBy, everything } from './affected-tests.ts';
import { type Changes, findChanges } from './changes.ts';
import { filesOf, partNames, partOf, root, slowFiles } from './parts.ts';

export interface Selection {
  readonly files: ReadonlySet<string>;
  /** Those of the files that run with their nightly tests. */
  readonly whole: ReadonlySet<string>;
  /** Lines that say why these files were chosen. */
  readonly reasons: readonly string[];
}

/** More changed tests than this come from a move or a renaming, and their nightly tests would take too long. */
const maxWholeFiles = 5;

export function selectionOf(words: readonly string[]): Selection {
  const selections = words.map((word): Selection => {
    if (word === 'changed') return selectChanged(findChanges({ root, since: process.env.FAULTLINE_BASE }));
    const files = new Set(filesOf(word));
    return { files, whole: word === 'ci' ? new Set() : files, reasons: [] };
  });
  return {
    files: new Set(selections.flatMap(({ files }) => [...files])),
    whole: new Set(selections.flatMap(({ whole }) => [...whole])),
    reasons: selections.flatMap(({ reasons }) => reasons),
  };
}

/** `changes` is a string if they are unknown, and then says why. */
export function selectChanged(changes: Changes | string): Selection {
  if (typeof changes === 'string')
    return { files: new Set(everything.files()), whole: new Set(), reasons: [`everything, because ${changes}`] };

  const { base, paths } = changes;
  const changedTests = slowFiles.filter((file) => paths.includes(file));
  const whole = changedTests.length <= maxWholeFiles ? changedTests : [];
  const causes = [...Map.groupBy(paths, affectedBy)];
  return {
    files: new Set([
      ...whole,
      ...everything.files().filter((file) => changedTests.includes(file)),
      ...causes.flatMap(([affected]) => affected.files()),
    ]),
    whole: new Set(whole),
    reasons: [
      `${counted(paths.length, 'file')} changed since ${base}, of which ${changedTests.length} are slow tests`,
      ...causes.map(([{ name }, changed]) => `${name}, for ${listed(changed)}`),
    ],
  };
}

export function describeSelection({ files, whole, reasons }: Selection): string {
  const omissions = partNames.flatMap((part) => {
    const own = slowFiles.filter((file) => partOf(file) === part);
    const omitted = own.filter((file) => !files.has(file));
    return omitted.length === 0 ? [] : [`${part}, ${omitted.length} of ${counted(own.length, 'file')}`];
  });
  return [
    `slow tests: ${files.size} of ${slowFiles.length} files, ${whole.size} with their nightly tests`,
    ...reasons.map((reason) => `  ${reason}`),
    ...(omissions.length > 0 ? ['left out:'] : []),
    ...omissions.map((omission) => `  ${omission}`),
  ].join('\n');
}

const counted = (count: number, noun: string): string => `${count} ${noun}${count === 1 ? '' : 's'}`;

const listed = ([first, ...others]: readonly string[]): string =>
  others.length === 0 ? `${first}` : `${first} and ${others.length} more`;
