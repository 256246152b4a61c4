/** The kept findings that are accepted, and which failures they can explain without a replay. */
import { join } from 'node:path';
import { defaultAcceptedFile, readAccepted } from '../../store/accepted-file.ts';
import { type Diagnosis, failuresIn, type OtherFailure } from '../../store/diagnosis.ts';
import { isSuspectKind } from '../../store/doubts.ts';
import { unknownName } from '../../support/errors.ts';
import { isSamePattern, patternOf, type Sought } from '../replay/same-violation.ts';
import { type KeptFinding, keptDirectory, keptFiles, nameOfKept, readKept } from './kept-file.ts';

export interface AcceptedFinding extends KeptFinding {
  readonly reason: string;
}

export interface Acceptance {
  readonly accepted: readonly AcceptedFinding[];
  /** About the entries that name no kept finding. */
  readonly warnings: readonly string[];
}

/** Without kept findings, the file is not read: it may be meant only for races. @throws UsageError */
export function readAcceptance(acceptFile?: string, paths: readonly string[] = keptFiles()): Acceptance {
  const entries = paths.length === 0 && acceptFile === undefined ? [] : readAccepted(acceptFile).kept;
  const accepted: AcceptedFinding[] = [];
  const warnings: string[] = [];
  for (const { kept, reason } of entries) {
    const path = paths.find((one) => nameOfKept(one) === kept);
    if (path !== undefined) accepted.push({ ...readKept(path), reason });
    else
      warnings.push(
        `${acceptFile ?? defaultAcceptedFile} accepts '${kept}', but there is no ${join(keptDirectory, kept)}.yaml`,
      );
  }
  return { accepted, warnings };
}

/** The finding's main kind is a crash, a logged error, a failed assertion or a suspect, and nothing else identifies it. */
export const isKnownByMessage = ({ kinds, messages }: Pick<KeptFinding, 'kinds' | 'messages'>): boolean =>
  messages !== undefined &&
  (['node crashed', 'error in log', 'assertion failed'].includes(kinds[0]) || isKeptSuspect({ kinds }));

export const isKeptSuspect = ({ kinds }: Pick<KeptFinding, 'kinds'>): boolean => isSuspectKind(kinds[0]);

/** The failure is of a kind that the finding shows, and has one of its messages, if it has any. */
export function resembles(
  { kind, messages = [] }: OtherFailure,
  finding: Pick<KeptFinding, 'kinds' | 'messages'>,
): boolean {
  if (!finding.kinds.includes(kind)) return false;
  if (messages.length === 0) return !isKnownByMessage(finding);
  return messages.some((message) => finding.messages?.some((kept) => isSamePattern(kept, patternOf(message))));
}

/** The first message of the failure that none of the findings has. */
export const unknownMessage = (failure: OtherFailure, findings: readonly KeptFinding[]): string | undefined =>
  failure.messages?.find((message) => !findings.some((one) => resembles({ ...failure, messages: [message] }, one)));

/** The failures of a run whose kind or message none of these findings has shown. */
export function unexplainedBy(findings: readonly KeptFinding[], diagnosis: Diagnosis | undefined): OtherFailure[] {
  const failures = failuresIn(diagnosis);
  const shown = findings.filter((finding) => failures.some((failure) => resembles(failure, finding)));
  return failures.filter((failure) =>
    failure.messages === undefined
      ? !shown.some(({ kinds }) => kinds.includes(failure.kind))
      : unknownMessage(failure, shown) !== undefined,
  );
}

/**
 * What to shrink or keep of a run: the given kind, or else the first that is not accepted. Replays then ignore the
 * accepted ones, so that a frequent known bug does not take over.
 *
 * @throws UsageError if the run lacks the kind
 */
export function soughtIn(
  diagnosis: Diagnosis,
  accepted: readonly KeptFinding[],
  kind: string | undefined,
): Sought & { readonly failure: OtherFailure } {
  const failures = failuresIn(diagnosis);
  if (kind !== undefined) {
    const failure = failures.find((one) => one.kind === kind);
    const kinds = failures.map((one) => one.kind);
    if (failure === undefined) throw unknownName('kind of violation in this run', kind, kinds);
    return { failure, kind, ignores: (other) => other.kind !== kind };
  }
  const [failure] = unexplainedBy(accepted, diagnosis);
  if (failure === undefined || accepted.length === 0) return { failure: diagnosis, kind: diagnosis.kind };
  const ignores = (other: OtherFailure): boolean =>
    other.messages === undefined
      ? other.kind !== failure.kind && accepted.some(({ kinds }) => kinds.includes(other.kind))
      : unknownMessage(other, accepted) === undefined;
  return { failure, kind: failure.kind, ignores };
}
