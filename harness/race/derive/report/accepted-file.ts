/** The committed file with the known findings of an audit. */
import { existsSync } from 'node:fs';
import { dirname } from 'node:path';
import { isSeq, parseDocument, YAMLSeq } from 'yaml';
import { z } from 'zod';
import { FileError, LocatedYaml } from '../../../../system-under-test/define/yaml/located-yaml.ts';
import { writeFileAtomic } from '../../../store/atomic-file.ts';
import type { AcceptedFinding, RaceVerdict } from '../../../store/race-record.ts';
import { UsageError } from '../../../support/errors.ts';
import { readTextFile } from '../../../support/text-file.ts';
import type { RecordingRequest } from '../record/source.ts';
import { acceptedIn, covers } from './acceptance.ts';

export const defaultAcceptedFile = 'faultline-accepted.yaml';

const kind = 'file of accepted findings';
const header = '# Known races, which do not fail `faultline race`. Delete an entry when its bug is fixed.\n';

const route = z.string().regex(/^[A-Z-]+ \//, "expected a method and a path, as in 'POST /cards/:id/spend'");
const entry = z.strictObject(
  {
    finding: z.string().trim().min(1),
    routes: z.array(route).min(1).max(2),
    fingerprint: z
      .string()
      .regex(/^f[\da-f]{7}$/, 'expected the value that --accept-all has written')
      .optional(),
    reason: z.string().nullish(),
  },
  { error: ({ code }) => (code === 'invalid_type' ? "expected a mapping with 'finding' and 'routes'" : undefined) },
);
const schema = z.strictObject({ accept: z.array(entry).nullish() });

/** Adds the entries of the file to a request for derived races. @throws UsageError */
export function withAccepted(
  request: RecordingRequest & { readonly acceptFile?: string | undefined },
): RecordingRequest {
  const { record, har, fromRequests, acceptFile, acceptAll } = request;
  if (record !== undefined || har !== undefined || fromRequests)
    return { ...request, accepted: readAccepted(acceptFile, acceptAll) };
  if (acceptFile === undefined && !acceptAll) return request;
  throw new UsageError(
    "--accept-file and --accept-all need --record, --har or --from-requests; a listed race has the field 'accept'",
  );
}

/** The default file is optional, and so is one that is about to be written. @throws UsageError */
function readAccepted(given: string | undefined, willWrite = false): AcceptedFinding[] {
  const path = given ?? defaultAcceptedFile;
  if (willWrite && !existsSync(dirname(path)))
    throw new UsageError(`${kind} ${path}: the directory ${dirname(path)} does not exist`);
  if ((given === undefined || willWrite) && !existsSync(path)) return [];
  try {
    const { accept } = LocatedYaml.parse(readTextFile(path, kind), path).as(schema);
    return (accept ?? []).map(({ reason: _, ...accepted }) => accepted);
  } catch (error) {
    throw error instanceof FileError ? new UsageError(error.message, { cause: error }) : error;
  }
}

/**
 * Appends the findings that the file lacks, and resolves to their number. It removes none, because a finding may need
 * other tests or flags than those of this audit.
 * @throws UsageError
 */
export async function addAccepted(path: string, results: readonly RaceVerdict[]): Promise<number> {
  const found = acceptedIn(results.flatMap(({ derived }) => derived?.races ?? []));
  const known = readAccepted(path, true);
  const added = found.filter((one) => !known.some((other) => covers(other, one)));
  if (added.length === 0) return 0;
  const document = parseDocument(existsSync(path) ? readTextFile(path, kind) : `${header}accept:\n`);
  const listed = document.get('accept');
  const entries = isSeq(listed) ? listed : new YAMLSeq();
  entries.flow = false;
  for (const { finding, routes, fingerprint } of added) {
    const list = document.createNode(routes, { flow: true });
    entries.add(document.createNode({ finding, routes: list, fingerprint }));
  }
  document.set('accept', entries);
  const text = document.toString({ lineWidth: 0, singleQuote: true, flowCollectionPadding: false });
  await writeFileAtomic(path, text).catch((cause: Error) => {
    throw new UsageError(`${kind} ${path}: ${cause.message}`, { cause });
  });
  return added.length;
}
