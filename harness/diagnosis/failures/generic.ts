import type { Failure } from '../failure.ts';
import { buildFailure } from './build-failure.ts';
import type { Evidence } from './evidence.ts';

export const genericKind = (checker: string): string => `violation of '${checker}'`;

/** The fallback for checkers without a specific explanation, such as a user's. */
export function genericFailure({ finding, history, cited }: Evidence): Failure {
  const culprit = cited.at(-1);
  return buildFailure(history, {
    kind: genericKind(finding.checker),
    headline: finding.why,
    what: 'operations involved',
    affected: culprit === undefined ? [] : [culprit],
    culprit,
    causes: cited.slice(0, -1),
  });
}
