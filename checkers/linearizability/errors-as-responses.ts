import type { History } from '../history/history.ts';
import type { Value } from '../history/operation.ts';
import { dependsOnErrors, unclearErrors } from '../history/unclear-errors.ts';
import type { AnyModel } from '../models/model.ts';
import { undecided, type Verdict } from '../verdict.ts';

export interface SecondReading {
  readonly history: History;
  /** Replaces the model of the first reading. */
  readonly model?: AnyModel;
  /** Why a key that passes only in the first reading is undecided. */
  readonly doubtOfKey: string;
  /** Replaces the pass of the first reading, if the verdict of this one casts doubt on it. */
  doubtOf(verdict: Verdict): Verdict | undefined;
}

/** The further history that a pass must hold for, if the file has unclear errors. A missing key reads as it does initially. */
export function errorsAsResponses(
  history: History,
  verdict: Verdict,
  model?: Pick<AnyModel, 'initial'>,
  initial?: Value,
): SecondReading | undefined {
  const errors = unclearErrors.get(history);
  if (errors === undefined || verdict.kind !== 'pass') return undefined;
  const state = model?.initial;
  const absent = initial ?? (typeof state === 'string' || typeof state === 'number' ? state : null);
  return {
    history: errors.asResponses(absent),
    doubtOfKey: 'it may depend on the meaning of an error',
    doubtOf: (second) => (second.kind === 'pass' ? undefined : undecided(dependsOnErrors(errors, second.why))),
  };
}
