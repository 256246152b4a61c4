/** Turns the unmet conditions and the undecided findings of a run into doubts. */
import type { ConditionKind, CoverageCheck } from './conditions.ts';
import { type Doubt, type DoubtKind, doubt, mostSeriousFirst } from './doubts.ts';
import type { Finding, VerdictRecord } from './run-record.ts';

/** What an unmet condition means, unless it names its own `doubt`. Undefined for those that always name it, or are always met. */
const ofConditions: Readonly<Record<ConditionKind, DoubtKind | undefined>> = {
  completed: 'incomplete',
  ready: 'not-ready',
  understood: 'misread',
  assertions: 'unread-assertions',
  'mock-calls': 'unrecorded-call',
  recovered: 'no-recovery',
  'final-requests': 'no-recovery',
  progress: 'outage',
  nodes: 'unchecked',
  situation: 'few-operations',
  'enough-successes': 'few-operations',
  'load-during-fault': 'few-operations',
  'fault-effect': 'untested-fault',
  'fault-trigger': 'untested-fault',
  'fault-action': 'untested-fault',
  available: 'outage',
  rate: undefined,
  'response-size': undefined,
  'known-outcomes': undefined,
  'answered-requests': undefined,
  'skipped-faults': undefined,
  'success-share': 'outage',
  'invariant-checks': undefined,
};

const ofCauses: Readonly<Partial<Record<NonNullable<CoverageCheck['cause']>, DoubtKind>>> = {
  missed: 'missed-fault',
  'no effect': 'ineffective-fault',
  busy: 'overload',
};

/** By the names of the run's own checks. */
const ofCheckers = new Map<string, DoubtKind>([
  ['nodes stayed up', 'unexplained-exit'],
  ['one leader per term', 'unproven-violation'],
  ['final operations', 'no-recovery'],
]);

type Evidence = Pick<VerdictRecord, 'coverage' | 'findings'>;

/** The most serious first. */
export function deriveDoubts({ coverage, findings }: Evidence): Doubt[] {
  const unmet = coverage.filter(({ ok }) => !ok);
  const lacks = (kind: ConditionKind): boolean => unmet.some((check) => check.kind === kind);
  const all = [
    ...unmet.map((check) => doubt(kindOfCheck(check), check.what, check)),
    ...findings
      .filter(({ verdict }) => verdict === 'undecided')
      .map((one) => doubt(kindOfFinding(one, lacks('enough-successes')), one.why, { subject: one.checker })),
  ];
  const isInterrupted = unmet.some(({ cause }) => cause === 'interrupted');
  // A system cannot be seen to serve if its responses are misread, nor to recover if the run ends first.
  const rootOf = ({ kind, class: doubtClass }: Doubt): DoubtKind => {
    // The rest of the run might have cleared any suspicion.
    if (isInterrupted && doubtClass === 'suspect') return 'incomplete';
    if (lacks('understood') && (kind === 'no-recovery' || kind === 'outage')) return 'misread';
    return lacks('completed') && (kind === 'no-recovery' || kind === 'not-ready') ? 'incomplete' : kind;
  };
  return mostSeriousFirst(all.map((one) => doubt(rootOf(one), one.what, one)));
}

export const kindOfCheck = ({ doubt: own, cause, kind }: CoverageCheck): DoubtKind =>
  own ?? (cause && ofCauses[cause]) ?? ofConditions[kind] ?? 'incomplete';

function kindOfFinding({ checker, own, excuse }: Finding, lacksOperations: boolean): DoubtKind {
  if (excuse !== undefined) return 'unproven-violation';
  return (own ? undefined : ofCheckers.get(checker)) ?? (lacksOperations ? 'untested-check' : 'unchecked');
}
