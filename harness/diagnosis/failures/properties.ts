import type { ViolationKind } from '../../../checkers/traits.ts';
import type { Failure } from '../failure.ts';
import { buildFailure, commonKey, commonNode, type FailureDraft, inFigures, withCount } from './build-failure.ts';
import type { Evidence } from './evidence.ts';
import type { Fields } from './fields.ts';

type Counterexample = Pick<FailureDraft, 'culprit' | 'causes'>;

/**
 * Explains the most severe kind of violation that a property found, as its checker declares it. `explain` may replace the
 * counterexample.
 */
export function propertyFailure(
  evidence: Evidence,
  explain?: (culprit: number) => Counterexample | undefined,
): Failure | undefined {
  const { history } = evidence;
  const found = evidence.mostSevere();
  if (found === undefined) return undefined;
  const { name, declared, affected } = found;
  const { operations, fields } = evidence.examples(name)[0] ?? { operations: affected.slice(0, 1), fields: {} };
  const culprit = operations.findLast((op) => affected.includes(op)) ?? affected[0]!;
  const cite = (op: number, template: string | undefined) => {
    const answer = template && fill(template, fields);
    return answer === undefined ? op : { op, answer };
  };
  const subject = { ...fields, key: commonKey(history, affected), node: commonNode(history, affected) };
  return buildFailure(history, {
    kind: declared.kind,
    headline: headlineOf(declared, affected.length, subject) ?? evidence.finding.why,
    what: declared.what,
    moment: declared.moment ?? 'answered',
    affected,
    culprit: cite(culprit, declared.culprit),
    causes: operations.filter((op) => op !== culprit).map((op) => cite(op, declared.cause)),
    ...explain?.(culprit),
  });
}

function headlineOf({ headline, many }: ViolationKind, count: number, subject: Fields): string | undefined {
  if (count > 1 && many !== undefined) return fill(many, { ...subject, count: inFigures(count) });
  // A headline has no room for both the node and the count.
  const text = fill(headline, count === 1 ? subject : { ...subject, node: undefined });
  return text && withCount(text, count);
}

/** Fills a template of a `ViolationKind`. Undefined if a required value is missing, as in the findings of older runs. */
export function fill(template: string, values: Fields): string | undefined {
  const placeholder = /\{(\w+)\}/g;
  const isComplete = (text: string): boolean =>
    [...text.matchAll(placeholder)].every(([, name]) => values[name!] !== undefined);
  const text = template.replaceAll(/\[(.*?)\]/g, (_, part: string) => (isComplete(part) ? part : ''));
  return isComplete(text) ? text.replaceAll(placeholder, (_, name: string) => String(values[name])) : undefined;
}
