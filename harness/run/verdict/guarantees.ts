/** What the checkers of a run's history guarantee, in the words of a campaign's summary. */
import { fieldsOf } from '../../diagnosis/failures/fields.ts';
import { linearizablePrefix } from '../../diagnosis/failures/recheck.ts';
import type { Finding } from '../../store/run-record.ts';
import { isWitness } from './finding-kinds.ts';

/** The checkers whose names do not say what they guarantee. */
const guarantees: Readonly<Record<string, string>> = {
  'set-full': 'no lost writes',
  'deleted-keys': 'no lost writes',
  'lost-keys': 'no lost writes',
  'causal-reverse': 'write order',
  'counter-bounds': 'counter bounds',
  'definite-hold': 'exclusive locks',
  'token-order': 'fencing',
  'lost-updates': 'no lost updates',
  'total-queue': 'no lost messages',
  queue: 'no lost messages',
  log: 'ordered logs',
  watch: 'complete watches',
  listings: 'complete listings',
  bank: 'constant totals',
};

function guaranteeOf({ checker, own, details }: Finding): string {
  if (own) return checker;
  if (checker.startsWith(linearizablePrefix)) return 'linearizability';
  const { isolation } = fieldsOf(details);
  if (typeof isolation === 'string') return `${isolation} transactions`;
  return (Object.hasOwn(guarantees, checker) && guarantees[checker]) || checker;
}

/** A system that has only locks gives the check for lost updates nothing to read. */
const hasEvidence = ({ verdict, details }: Finding): boolean =>
  verdict !== 'undecided' && fieldsOf(details).updates !== 0;

export const guaranteesIn = (findings: readonly Finding[]): string[] => [
  ...new Set(findings.filter((finding) => hasEvidence(finding) && !isWitness(finding.checker)).map(guaranteeOf)),
];
