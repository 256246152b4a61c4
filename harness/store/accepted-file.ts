/** The committed file with the known findings: races, and findings that `faultline keep` has written. */
import { existsSync, realpathSync } from 'node:fs';
import { dirname } from 'node:path';
import { isSeq, parseDocument, visit, YAMLSeq } from 'yaml';
import { z } from 'zod';
import { parse } from '../../system-under-test/define/source.ts';
import { FileError, LocatedYaml } from '../../system-under-test/define/yaml/located-yaml.ts';
import { UsageError } from '../support/errors.ts';
import { readTextFile } from '../support/text-file.ts';
import { writeFileAtomic } from './atomic-file.ts';

export const defaultAcceptedFile = 'faultline-accepted.yaml';

const kind = 'file of accepted findings';
const header = '# Known findings, which do not fail a command. Delete an entry when its bug is fixed.\n';

const route = z.string().regex(/^[A-Z-]+ \//, "expected a method and a path, as in 'POST /cards/:id/spend'");
const raceEntry = z.strictObject(
  {
    finding: z.string().trim().min(1),
    routes: z.array(route).min(1).max(2),
    fingerprint: z
      .string()
      .regex(/^f[\da-f]{7}$/, 'expected the value that faultline race --accept-all has written')
      .optional(),
    reason: z.string().nullish(),
  },
  { error: ({ code }) => (code === 'invalid_type' ? "expected a mapping with 'finding' and 'routes'" : undefined) },
);
const keptEntry = z.strictObject({
  /** The name of a kept finding. */
  kept: z.string().trim().min(1),
  reason: z.string().trim().min(1, 'expected the reason why the finding is accepted'),
});
const schema = z.strictObject({ accept: z.array(z.unknown()).nullish() });

type RaceEntry = z.infer<typeof raceEntry>;
export type KeptEntry = z.infer<typeof keptEntry>;

interface AcceptedEntries {
  readonly races: readonly RaceEntry[];
  readonly kept: readonly KeptEntry[];
}

/** The default file is optional, and so is one that is about to be written. @throws UsageError */
export function readAccepted(given: string | undefined, willWrite = false): AcceptedEntries {
  const path = given ?? defaultAcceptedFile;
  if (willWrite && !existsSync(dirname(path)))
    throw new UsageError(`${kind} ${path}: the directory ${dirname(path)} does not exist`);
  if ((given === undefined || willWrite) && !existsSync(path)) return { races: [], kept: [] };
  try {
    const yaml = LocatedYaml.parse(readTextFile(path, kind), path, { textFields: /^accept\.(kept|reason)$/ });
    const entries = yaml.as(schema).accept ?? [];
    const isKept = (entry: unknown): boolean => Object.hasOwn(Object(entry), 'kept');
    // A union would report each mistake as a mismatch with both forms.
    const only = <Entry extends z.ZodType>(entry: Entry, isWanted: boolean): z.output<Entry>[] => {
      const accept = entries.map((one) => (isKept(one) === isWanted ? one : undefined));
      const parsed = parse(yaml, z.object({ accept: z.array(entry.optional()) }), { accept });
      return parsed.accept.filter((one) => one !== undefined);
    };
    return { races: only(raceEntry, false), kept: only(keptEntry, true) };
  } catch (error) {
    throw error instanceof FileError ? new UsageError(error.message, { cause: error }) : error;
  }
}

/** Keeps the file's comments. @throws UsageError */
export async function appendAccepted(path: string, added: readonly object[]): Promise<void> {
  const document = parseDocument(existsSync(path) ? readTextFile(path, kind) : `${header}accept:\n`);
  const listed = document.get('accept');
  const entries = isSeq(listed) ? listed : new YAMLSeq();
  entries.flow = false;
  for (const entry of added) {
    const node = document.createNode(entry);
    visit(node, {
      Seq(_, list) {
        list.flow = true;
      },
    });
    entries.add(node);
  }
  document.set('accept', entries);
  const text = document.toString({ lineWidth: 0, singleQuote: true, flowCollectionPadding: false });
  await writeFileAtomic(existsSync(path) ? realpathSync(path) : path, text).catch((cause: Error) => {
    throw new UsageError(`${kind} ${path}: ${cause.message}`, { cause });
  });
}
