/** The doubts that are left of a run whose violations are all accepted. Pure. */
import { failuresIn } from '../../store/diagnosis.ts';
import { type Doubt, doubt, doubtRules, isSuspect } from '../../store/doubts.ts';
import type { VerdictRecord } from '../../store/run-record.ts';
import { nsPerSecond } from '../../support/time.ts';
import { patternOf } from '../replay/same-violation.ts';
import type { KeptFinding } from './kept-file.ts';

type Identity = Pick<KeptFinding, 'name' | 'kinds' | 'messages' | 'needs'>;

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
  const all = verdict.doubts;
  const matchOf = (one: Doubt): Identity | undefined =>
    accepted.find(
      ({ kinds, messages = [], needs }) =>
        isSuspect(one) &&
        kinds.includes(one.kind) &&
        messages.map(withoutNodeLists).includes(withoutNodeLists(patternOf(one.what))) &&
        needs.every((fault) => faults.includes(fault)),
    );
  const { known = [], open = [] } = Object.groupBy(all, (one) => (matchOf(one) === undefined ? 'open' : 'known'));
  const names = [...new Set(known.flatMap((one) => matchOf(one)?.name ?? []))];
  const endNs = endOfService(verdict);
  const endsService = known.some(({ kind }) => doubtRules[kind].followsOutage);
  if (endNs === undefined && !endsService) return { doubts: open, accepted: names };

  const isConsequence = (one: Doubt): boolean =>
    doubtRules[one.kind].followsOutage === true &&
    // An accepted suspect explains no other suspect, since each is accepted by its message.
    (endNs === undefined ? !isSuspect(one) : (one.atNs ?? Infinity) >= endNs);
  const { serious = [], thin = [] } = Object.groupBy(
    open.filter((one) => !isConsequence(one)),
    (one) => (one.class === 'thin' ? 'thin' : 'serious'),
  );
  // No acceptance supplies an operation that never succeeded.
  const [missing] = [...verdict.coverage.filter(({ ok, kind }) => !ok && isAboutOperations(kind)), ...thin];
  const cutShort = missing && doubt('cut-short', `an accepted finding cut the run short: ${missing.what}`);
  return { doubts: [...serious, ...(cutShort ? [cutShort] : [])], accepted: names };
}

const isAboutOperations = (kind: string): boolean => kind === 'enough-successes' || kind === 'load-during-fault';

/** When the first violation that ends the run began; 0 if that is unknown. Undefined without such a violation. */
function endOfService({ diagnosis }: VerdictRecord): number | undefined {
  if (diagnosis?.invariant !== undefined) return diagnosis.proof?.fromNs ?? 0;
  const ending = failuresIn(diagnosis).filter(({ kind }) => endingKinds.includes(kind));
  if (ending.length === 0) return undefined;
  const crashNs = ending.find(({ kind }) => kind === 'node crashed')?.proof?.fromNs;
  // An outage counts from the last success, which precedes its cause.
  return crashNs === undefined ? 0 : crashNs - nsPerSecond;
}
