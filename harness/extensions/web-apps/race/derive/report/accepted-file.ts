/** The races in the file of accepted findings. */
import { appendAccepted, readAccepted } from '../../../../../store/accepted-file.ts';
import type { AcceptedFinding, RaceVerdict } from '../../../../../store/race-record.ts';
import { UsageError } from '../../../../../support/errors.ts';
import type { RecordingRequest } from '../record/source.ts';
import { acceptedIn, covers } from './acceptance.ts';

/** Adds the entries of the file to a request for derived races. @throws UsageError */
export function withAccepted(
  request: RecordingRequest & { readonly acceptFile?: string | undefined },
): RecordingRequest {
  const { record, har, fromRequests, acceptFile, acceptAll } = request;
  if (record !== undefined || har !== undefined || fromRequests)
    return { ...request, accepted: acceptedRaces(acceptFile, acceptAll) };
  if (acceptFile === undefined && !acceptAll) return request;
  throw new UsageError(
    "--accept-file and --accept-all need --record, --har or --from-requests; a listed race has the field 'accept'",
  );
}

const acceptedRaces = (path: string | undefined, willWrite?: boolean): AcceptedFinding[] =>
  readAccepted(path, willWrite).races.map(({ reason: _, ...accepted }) => accepted);

/**
 * Appends the findings that the file lacks, and resolves to their number. It removes none, because a finding may need
 * other tests or flags than those of this audit.
 * @throws UsageError
 */
export async function addAccepted(path: string, results: readonly RaceVerdict[]): Promise<number> {
  const found = acceptedIn(results.flatMap(({ derived }) => derived?.races ?? []));
  const known = acceptedRaces(path, true);
  const added = found.filter((one) => !known.some((other) => covers(other, one)));
  if (added.length > 0) await appendAccepted(path, added);
  return added.length;
}
