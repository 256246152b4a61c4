import type { History } from '../history/history.ts';
import type { Value } from '../history/operation.ts';
import type { AnyModel } from '../models/model.ts';
import type { Verdict } from '../verdict.ts';

export type Violation = Extract<Verdict, { kind: 'violation' }>;

/** Another way to understand a history. A verdict counts only if it does not depend on the choice. */
export interface SecondReading {
  readonly history: History;
  /** Replaces the model of the first reading. */
  readonly model?: AnyModel;
  /** Why a key is undecided if the two readings differ on it. */
  readonly doubtOfKey: string;
  /**
   * Given the verdict of this reading, the one that replaces the verdict of the first, or undefined if that stands.
   * Returning the argument adopts the whole result of this reading.
   */
  doubtOf(verdict: Verdict): Verdict | undefined;
}

/** What is known of the object. Checkers without a model know nothing. */
export interface ReadObject {
  readonly model?: Pick<AnyModel, 'initial' | 'cell'>;
  /** The option `initial`. */
  readonly initial?: Value | undefined;
}

/** What a read of a key returns before its first update. */
export function initialValueOf({ model, initial }: ReadObject): Value {
  const state = model?.initial;
  return initial ?? (typeof state === 'string' || typeof state === 'number' ? state : null);
}
