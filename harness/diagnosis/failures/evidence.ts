import { unpackOperations } from '../../../checkers/affected.ts';
import type { History } from '../../../checkers/history/history.ts';
import { properties } from '../../../checkers/properties/catalogue.ts';
import type { Traits, ViolationKind } from '../../../checkers/traits.ts';
import type { Finding } from '../../store/run-record.ts';
import { opAt } from '../operation-index.ts';
import { type Fields, fieldsOf, recordsIn } from './fields.ts';
import { recheckAffected } from './recheck.ts';

/**
 * Typed access to the stored details of a finding. Another version may have written them, so every field is validated.
 * Operations are identified by their row in the history.
 */
export class Evidence {
  readonly finding: Finding;
  readonly history: History;
  /** Empty unless the checker is a built-in property. */
  readonly traits: Traits;
  private readonly details: Fields;
  private rechecked: Fields | undefined;

  constructor(finding: Finding, history: History) {
    this.finding = finding;
    this.history = history;
    this.details = fieldsOf(finding.details);
    this.traits = properties.get(finding.checker)?.checker.traits ?? {};
  }

  /** The checker's declared kinds of violation that it found, the most severe first. */
  found(): FoundKind[] {
    return Object.entries(this.traits.violations ?? {})
      .map(([name, declared]) => ({ name, declared, affected: this.affected(name) }))
      .filter(({ affected }) => affected.length > 0);
  }

  /** All operations with one kind of violation, ascending. Reruns the checker if the finding does not list them all. */
  affected(kind: string): readonly number[] {
    const isListed = this.details.affected !== undefined && fieldsOf(this.details.affected)[kind] !== '';
    if (!isListed) this.rechecked ??= recheckAffected(this.finding.checker, this.history);
    const text = fieldsOf(isListed ? this.details.affected : this.rechecked)[kind];
    const { length } = this.history;
    return typeof text === 'string' ? unpackOperations(text).filter((op) => op >= 0 && op < length) : [];
  }

  /** The checker's examples of one kind of violation. */
  examples(kind: string): readonly { readonly operations: readonly number[]; readonly fields: Fields }[] {
    return recordsIn(this.details.examples)
      .filter((example) => example.kind === kind)
      .map(({ operations, fields }) => ({ operations: this.rows(operations), fields: fieldsOf(fields) }));
  }

  /** The checker's explanations of the keys that are not linearizable. */
  explained(): readonly KeyExplanation[] {
    return recordsIn(this.details.keysExplained).flatMap(({ explanation }) => {
      const { operation, involved, shrunk, attempts, sources } = fieldsOf(explanation);
      const core = numbersIn(fieldsOf(shrunk).core);
      const few = core.length > 0 ? [...core, ...numbersIn(sources).reverse()] : numbersIn(involved);
      if (typeof operation !== 'number' || operation >= this.history.length) return [];
      const refusals = recordsIn(attempts).filter((attempt) => attempt.operation === operation);
      const refusal = refusals.map((attempt) => attempt.refusal).find((reason) => typeof reason === 'string');
      return [{ operation, involved: few.filter((op) => op < this.history.length), refusal }];
    });
  }

  /** The first operation of each key that cannot be linearized. */
  get unexplained(): readonly number[] {
    return [...new Set([...this.explained().map(({ operation }) => operation), ...this.affected('unexplained')])];
  }

  /** The operations that the verdict cites. */
  get cited(): readonly number[] {
    return this.rows(this.finding.operations);
  }

  private rows(indexes: unknown): number[] {
    return numbersIn(indexes)
      .map((index) => opAt(this.history, index))
      .filter((row) => row >= 0);
  }
}

export interface FoundKind {
  readonly name: string;
  readonly declared: ViolationKind;
  readonly affected: readonly number[];
}

export interface KeyExplanation {
  /** The operation that cannot be linearized. */
  readonly operation: number;
  /** The operations of the counterexample. */
  readonly involved: readonly number[];
  /** The model's reason for rejecting the operation, in one of the object's possible states. */
  readonly refusal: string | undefined;
}

const numbersIn = (value: unknown): number[] =>
  Array.isArray(value) ? value.filter((each): each is number => Number.isInteger(each) && each >= 0) : [];
