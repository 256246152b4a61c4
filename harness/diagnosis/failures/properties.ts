import type { ViolationKind } from '../../../checkers/traits.ts';
import { defined } from '../../support/defined.ts';
import type { Failure } from '../failure.ts';
import {
  buildFailure,
  commonKey,
  commonNode,
  earliest,
  type FailureDraft,
  inFigures,
  withCount,
} from './build-failure.ts';
import type { Evidence, FoundKind } from './evidence.ts';
import type { Fields } from './fields.ts';
import { firstFailure } from './first-failure.ts';

type Counterexample = Pick<FailureDraft, 'culprit' | 'causes' | 'witnesses'>;

type Explain = (
  culprit: number,
  operations: readonly number[],
  fields: Fields,
  kind: string,
) => Counterexample | undefined;

/** Explains the first violation that a property found, as its checker declares it. `explain` may replace the counterexample. */
export const propertyFailure = (evidence: Evidence, explain?: Explain): Failure | undefined =>
  firstFailure(evidence.found().map((found) => failureOfKind(evidence, found, explain)));

function failureOfKind(evidence: Evidence, { name, declared, affected }: FoundKind, explain?: Explain): Failure {
  const { history } = evidence;
  const first = defined(earliest(history, affected), 'a violation affects an operation');
  const examples = evidence.examples(name);
  const { operations, fields } = examples.find((example) => example.operations.includes(first)) ??
    examples[0] ?? { operations: [first], fields: {} };
  const culprit =
    operations.findLast((op) => affected.includes(op)) ?? defined(affected[0], 'a violation affects an operation');
  const cite = (op: number, template: string | undefined) => {
    const answer = template && fill(template, fields);
    return answer === undefined ? op : { op, answer };
  };
  const subject = { ...fields, key: commonKey(history, affected), node: commonNode(history, affected) };
  return buildFailure(history, {
    kind: declared.kind,
    headline: headlineOf(declared, affected.length, subject) ?? evidence.finding.why,
    what: declared.what,
    affected,
    culprit: cite(culprit, declared.culprit),
    causes: operations.filter((op) => op !== culprit).map((op) => cite(op, declared.cause)),
    ...explain?.(culprit, operations, fields, name),
  });
}

function headlineOf({ headline, many }: ViolationKind, count: number, subject: Fields): string | undefined {
  if (count > 1 && many !== undefined) return fill(many, { ...subject, count: inFigures(count) });
  // A headline has no room for both the node and the count.
  const text = fill(headline, count === 1 ? subject : { ...subject, node: undefined });
  return text && withCount(text, count);
}

/** Fills a template of a `ViolationKind`. Undefined if a required value is missing. */
export function fill(template: string, values: Fields): string | undefined {
  const placeholder = /\{(\w+)\}/g;
  const isComplete = (text: string): boolean =>
    [...text.matchAll(placeholder)].every(
      ([, name]) => values[defined(name, 'a placeholder has a name')] !== undefined,
    );
  const text = template.replaceAll(/\[(.*?)\]/g, (_, part: string) => (isComplete(part) ? part : ''));
  return isComplete(text) ? text.replaceAll(placeholder, (_, name: string) => String(values[name])) : undefined;
}
