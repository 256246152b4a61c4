import type { AnyModel } from '../../../models/model.ts';
import type { Subproblem } from '../../procedure.ts';
import { ClassTable, DROPPED } from '../../search/class-table.ts';
import { allReductions, type Reductions } from '../../search/reductions.ts';

/** The object under test in a subproblem. */
export type Subject = Pick<Subproblem, 'model' | 'initial'>;

/** A subproblem whose operations the model has classified. */
export interface Classified {
  readonly subproblem: Subproblem;
  /** By class. */
  readonly inputs: readonly unknown[];
  /** By class; `undefined` if the client received no result. */
  readonly seen: readonly unknown[];
  /** By class: 1 for a pure observer. */
  readonly observer: readonly number[];
  /** The class of each operation of the part; `DROPPED` for an indeterminate observer. */
  readonly classOf: Int32Array;
}

/** `undefined` if the model refuses an operation. */
export function classified(subproblem: Subproblem, reductions: Reductions = allReductions): Classified | undefined {
  const classes = ClassTable.of(subproblem);
  const classOf = classes.classify(subproblem.part, reductions);
  if ('kind' in classOf) return undefined;
  const { inputs, seen, observer } = classes;
  return { subproblem, inputs, seen, observer, classOf };
}

/** The operations of a part, without indeterminate observers. */
export function operationsOf({ subproblem: { part }, classOf }: Classified): { definite: number[]; unknown: number[] } {
  const definite: number[] = [];
  const unknown: number[] = [];
  for (let op = 0; op < classOf.length; op++) {
    if (classOf[op] !== DROPPED) (part.definite[op] === 1 ? definite : unknown).push(op);
  }
  return { definite, unknown };
}

/**
 * Reductions for one kind of object that never make a legal history illegal. Each law is a theorem about the object,
 * stated where it is implemented. A history of an object without laws is only weakened (`shrink.ts`).
 */
export interface Laws {
  /**
   * Indeterminate operations, by number in the part, that can all be removed: if a legal order existed before, one
   * still exists afterwards.
   */
  redundant?(classified: Classified): readonly number[];
  /**
   * A state from which a definite operation can be assumed to run first: wherever it actually took effect, the
   * resulting state allowed no more than the result of applying it to this one. `undefined` if there is none.
   */
  startsFrom?(input: unknown, seen: unknown, subject: Subject): { readonly state: unknown } | undefined;
  /** False if that state is as permissive as the actual state but not equal to it. */
  readonly startIsState?: boolean;
  /** The components of the object (elements, values, registers, owners) that `only` can project away. */
  facets?(classified: Classified): readonly string[];
  /**
   * For objects whose operations mention many facets: the small sets of facets that most likely carry the
   * contradiction.
   */
  suspects?(classified: Classified): readonly (readonly string[])[];
  /**
   * Projects the subproblem onto some facets. The projection is legal if the whole is. `model` is the original model,
   * from which a restricted one is derived if needed.
   */
  only?(classified: Classified, facets: ReadonlySet<string>, model: AnyModel): Subproblem;
}
