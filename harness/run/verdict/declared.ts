/** A system can declare that a kind of doubt is its normal behavior. Nothing else turns a doubt into a pass. */
import type { CoverageCheck } from '../../store/conditions.ts';
import { incidentIn, type Observations } from '../../store/observations.ts';
import { kindOfCheck } from '../../store/run-doubts.ts';

/** Meets the conditions whose doubts are in `allowDoubts`. */
export const withDeclarations = (checks: readonly CoverageCheck[], observations: Observations): CoverageCheck[] =>
  checks.map((check) => (!check.ok && isDeclared(check, observations) ? asDeclared(check) : check));

function isDeclared(check: CoverageCheck, observations: Observations): boolean {
  const kind = kindOfCheck(check);
  if (kind === 'no-recovery') return check.kind === 'recovered' && mayNeedOperator(observations);
  return observations.guarantees.allowDoubts?.includes(kind) === true;
}

const asDeclared = ({ doubt: _, ...check }: CoverageCheck): CoverageCheck => ({
  ...check,
  ok: true,
  declared: true,
  what: `${check.what}; 'allowDoubts' permits that`,
});

/** Whether the system declares that it may need an operator. A failure of the harness is no such case. */
export const mayNeedOperator = (observations: Observations): boolean =>
  observations.guarantees.allowDoubts?.includes('no-recovery') === true &&
  incidentIn(observations, 'heal-failed', 'stopped-early', 'interrupted') === undefined;
