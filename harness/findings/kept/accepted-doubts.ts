/** The doubts that are left of a run whose violations are all accepted. Pure. */
import { failuresIn } from '../../store/diagnosis.ts';
import { type Doubt, type DoubtKind, doubt, doubtRules, isSuspect, isSuspectKind } from '../../store/doubts.ts';
import type { VerdictRecord } from '../../store/run-record.ts';
import { nsPerSecond } from '../../support/time.ts';
import { isSamePattern, patternOf } from '../replay/same-violation.ts';
import { resembles } from './accepted.ts';
import type { KeptFinding } from './kept-file.ts';
import { requiredFaults, type WithFaults } from './test-faults.ts';

type Identity = Pick<KeptFinding, 'name' | 'kinds' | 'messages' | 'doubts'> & WithFaults;

interface Remainder {
  readonly doubts: Doubt[];
  /** The names of the accepted suspects that the run shows. */
  readonly accepted: string[];
}

/** The same outage hits more or fewer nodes from run to run. */
const withoutNodeLists = (pattern: string): string => pattern.replaceAll(/(\b[a-z]\w*#)(?:, \1)+/g, '$1');

/** These end a run or its service. */
const endingKinds = ['node crashed', 'no progress', 'no recovery'];

/** `faults` are the kinds of fault that the run had. */
export function doubtsAfterAccepting(
  verdict: VerdictRecord,
  accepted: readonly Identity[],
  faults: readonly string[],
): Remainder {
  const matchOf = (one: Doubt): Identity | undefined =>
    accepted.find(
      ({ kinds, messages = [], ...finding }) =>
        isSuspect(one) &&
        kinds.includes(one.kind) &&
        messages.some((kept) => isSamePattern(withoutNodeLists(kept), withoutNodeLists(patternOf(one.what)))) &&
        requiredFaults(finding).every((fault) => faults.includes(fault)),
    );
  const open = verdict.doubts.filter((one) => matchOf(one) === undefined);
  const suspects = [...new Set(verdict.doubts.flatMap((one) => matchOf(one) ?? []))];
  const names = suspects.map(({ name }) => name);
  const failures = failuresIn(verdict.diagnosis);
  const shown = [...suspects, ...accepted.filter((finding) => failures.some((one) => resembles(one, finding)))];
  const ending = shown.filter(({ kinds }) => endOfService(verdict, kinds) !== undefined);
  if (ending.length === 0) return { doubts: open, accepted: names };

  const causesOf = (one: Doubt): Identity[] => ending.filter(({ kinds }) => follows(one, verdict, kinds));
  const left = open.filter((one) => !causesOf(one).some(({ doubts }) => doubts?.includes(one.kind)));
  // Other runs must supply the evidence that is missing after the outage.
  const isLackOfEvidence = (one: Doubt): boolean =>
    one.class === 'thin' || (!isSuspect(one) && causesOf(one).length > 0);
  const [missing] = [
    ...verdict.coverage.filter(({ ok, kind }) => !ok && isAboutOperations(kind)),
    ...left.filter(isLackOfEvidence),
  ];
  const cutShort = missing ? [doubt('cut-short', `an accepted finding cut the run short: ${missing.what}`)] : [];
  return { doubts: [...left.filter((one) => !isLackOfEvidence(one)), ...cutShort], accepted: names };
}

/** The doubts of these runs that follow a crash or an outage of the given kinds. A kept finding waives only those. */
export function doubtsCausedBy(kinds: readonly string[], verdicts: readonly VerdictRecord[]): DoubtKind[] {
  const caused = verdicts.flatMap((verdict) => verdict.doubts.filter((one) => follows(one, verdict, kinds)));
  return [...new Set(caused.map(({ kind }) => kind))];
}

function follows(one: Doubt, verdict: VerdictRecord, kinds: readonly string[]): boolean {
  const endNs = endOfService(verdict, kinds);
  if (endNs === undefined || !doubtRules[one.kind].followsOutage) return false;
  // An accepted suspect explains no other suspect, since each is accepted by its message.
  if (kinds.some(isSuspectKind)) return !isSuspect(one);
  return (one.atNs ?? Infinity) >= endNs;
}

const isAboutOperations = (kind: string): boolean => kind === 'enough-successes' || kind === 'load-during-fault';

/** When the first failure of these kinds ended the run or its service; 0 if that is unknown. Undefined if none did. */
function endOfService({ diagnosis, doubts }: VerdictRecord, kinds: readonly string[]): number | undefined {
  if (doubts.some((one) => kinds.includes(one.kind) && doubtRules[one.kind].followsOutage)) return 0;
  if (diagnosis?.invariant !== undefined && kinds.includes(diagnosis.kind)) return diagnosis.proof?.fromNs ?? 0;
  const ending = failuresIn(diagnosis).filter(({ kind }) => kinds.includes(kind) && endingKinds.includes(kind));
  if (ending.length === 0) return undefined;
  const crashNs = ending.find(({ kind }) => kind === 'node crashed')?.proof?.fromNs;
  // An outage counts from the last success, which precedes its cause.
  return crashNs === undefined ? 0 : crashNs - nsPerSecond;
}
