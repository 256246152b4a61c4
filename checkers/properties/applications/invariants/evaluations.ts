/** Reads the evaluations of invariants from a history. */
import type { History } from '../../../history/history.ts';
import { isEvaluation } from '../../../history/named-events.ts';
import type { Value } from '../../../history/operation.ts';
import { previewJson } from '../../../history/record-error.ts';

const outcomes = ['holds', 'violated', 'not-yet', 'error'] as const;

/** The `value` of an event of the process `invariant`. */
export type InvariantEvaluation = {
  /** `not-yet`: an invariant with a deadline does not hold, but has time left. `error`: it could not be evaluated. */
  readonly outcome: (typeof outcomes)[number];
  /** The SQL, request line or condition. */
  readonly source?: string;
  /** The first offending rows. */
  readonly rows?: readonly Value[];
  /** The number of all offending rows. */
  readonly count?: number;
  readonly error?: string;
  /** The deadline, measured from the recovery. */
  readonly withinMs?: number;
  /** The time since the recovery. */
  readonly afterMs?: number;
};

export interface Evaluation extends InvariantEvaluation {
  readonly name: string;
  readonly position: number;
  readonly ns: number;
  readonly phase?: string;
  /** The event is invalid. Its outcome is then `error`. */
  readonly isMalformed?: true;
}

export const evaluationsOf = ({ named }: History): Evaluation[] =>
  named.filter(isEvaluation).map(({ f, value, position, index, time, phase }) => {
    const event = { name: f, position, ns: time, ...(phase !== undefined && { phase }) };
    const problem = problemOf(value);
    return problem === undefined
      ? { ...(value as InvariantEvaluation), ...event }
      : { ...event, outcome: 'error', error: `the event with index ${index} ${problem}`, isMalformed: true };
  });

const isText = (given: unknown): boolean => typeof given === 'string';
const isAmount = (given: unknown): boolean => typeof given === 'number' && given >= 0;

const optionalFields: Readonly<Record<string, readonly [isValid: (given: unknown) => boolean, expected: string]>> = {
  source: [isText, 'a string'],
  rows: [Array.isArray, 'a list'],
  count: [isAmount, 'a number from 0'],
  error: [isText, 'a string'],
  withinMs: [isAmount, 'a number from 0'],
  afterMs: [(given) => typeof given === 'number', 'a number'],
};

function problemOf(value: Value | undefined): string | undefined {
  const fields = (typeof value === 'object' && value !== null ? value : {}) as Readonly<Record<string, unknown>>;
  if (!outcomes.some((outcome) => outcome === fields.outcome))
    return `has the value ${previewJson(value ?? null)}; expected an object whose "outcome" is ${outcomes.join(', ')}`;
  for (const [field, content] of Object.entries(fields)) {
    if (field === 'outcome') continue;
    if (!Object.hasOwn(optionalFields, field)) {
      if (fields.outcome === 'violated') continue;
      return `has the unknown field ${JSON.stringify(field)} in its value`;
    }
    const [isValid, expected] = optionalFields[field]!;
    if (content !== undefined && !isValid(content))
      return `has ${previewJson(content)} as "${field}"; expected ${expected}`;
  }
  const { outcome, rows = [], count = 0 } = fields as InvariantEvaluation;
  return outcome === 'holds' && rows.length + count > 0 ? 'has offending rows, but the outcome "holds"' : undefined;
}
