/**
 * A client that mistakes an error for a success makes a correct system look faulty. Such a response differs in shape
 * from others that matched the same rule, so a violation that depends on one is flagged.
 */
import type { ResponseShape } from '../../client/response-shapes.ts';
import type { UnusualResponse } from '../../store/run-record.ts';

interface FormStats {
  count: number;
  example: string;
  /** Event indexes of the invocations. Only the first `maxOperationsPerForm` are kept. */
  readonly operations: number[];
}

interface Interpretation {
  readonly f: string;
  /** The location of the rule in the system definition file that interpreted the response. */
  readonly rule?: string | undefined;
}

/** A smaller sample cannot establish what is usual. */
const minResponses = 20;
const maxUnusualShare = 1 / 20;
const maxOperationsPerForm = 1000;
const maxReported = 3;

export class ResponseShapes {
  readonly #byReading = new Map<string, { readonly reading: Interpretation; readonly forms: Map<string, FormStats> }>();

  note(reading: Interpretation, { form, example = '' }: ResponseShape, operation: number): void {
    const name = reading.rule ?? reading.f;
    const known = this.#byReading.get(name) ?? { reading, forms: new Map<string, FormStats>() };
    this.#byReading.set(name, known);
    const seen = known.forms.get(form) ?? { count: 0, example, operations: [] };
    known.forms.set(form, seen);
    seen.count++;
    if (seen.operations.length < maxOperationsPerForm) seen.operations.push(operation);
  }

  /** The responses to these operations whose shape is rare, rarest first. */
  unusualAmong(operations: ReadonlySet<number>): UnusualResponse[] {
    const unusual: UnusualResponse[] = [];
    for (const { reading, forms } of this.#byReading.values()) {
      const total = [...forms.values()].reduce((sum, { count }) => sum + count, 0);
      if (total < minResponses) continue;
      const usual = [...forms.values()].reduce((most, seen) => (seen.count > most.count ? seen : most));
      for (const { count, example, operations: behind } of forms.values()) {
        if (count > total * maxUnusualShare || !behind.some((operation) => operations.has(operation))) continue;
        const { f, rule } = reading;
        unusual.push({
          f,
          ...(rule === undefined ? {} : { rule }),
          count,
          total,
          answer: example,
          usual: usual.example,
        });
      }
    }
    return unusual.sort((a, b) => a.count - b.count).slice(0, maxReported);
  }
}
