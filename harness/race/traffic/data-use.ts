/** What the statements of a request show about the data that it depends on. */
import type { OpaqueValue } from '../../../checkers/races/opaque.ts';
import { nameOf, type Outcome, type RaceResponse } from '../../../checkers/races/outcome.ts';
import type { Execution } from '../execution/execution.ts';
import type { Step } from './step.ts';

export function dataUseOf(steps: readonly Step[]): Required<Pick<RaceResponse, 'reads' | 'writes'>> {
  const writing = steps.filter(({ kind, exchange }) => kind === 'write' && !exchange.reply?.isError);
  return {
    reads: [...new Set(steps.flatMap(readsOf))],
    writes: [...new Set(writing.flatMap(({ access }) => [...access.writes]))],
  };
}

function readsOf({ shape, access, role, exchange }: Step): string[] {
  // What an outside API does with a call is unknown.
  if (exchange.connection.protocol === 'http') return [`${role}/*`];
  const isPlain = !/\bselect\b/i.test(shape);
  // The declaration of a cursor names what is fetched from it.
  if (isPlain && /^\W*(insert|fetch|move|start)\b/i.test(shape)) return [];
  // A view or a function may read anything. The trigger of a plain write is taken only to write, as to a log.
  const mayReadAll = access.writesAll && !(isPlain && /^\W*(update|delete)\b/i.test(shape));
  return mayReadAll ? [`${role}/*`] : [...access.reads];
}

/** Whether a request overwrote the value without having read it since another request's write, as in a lost update. */
export function isOverwrittenUnseen({ change, column }: OpaqueValue, { steps }: Execution, outcome: Outcome): boolean {
  const name = nameOf(change);
  const wordsOf = (text: string): string[] => text.toLowerCase().split(/[^\p{L}\d_]+/u);
  const mentions = ({ shape }: Step, text: string): boolean => wordsOf(shape).includes(wordsOf(text).at(-1)!);
  const isQuery = (step: Step): boolean => step.kind === 'read' || /^\W*select\b/i.test(step.shape);
  const uses = steps.filter((step) =>
    change.table === undefined
      ? step.access.reads.has(name) || step.access.writes.has(name)
      : mentions(step, change.table),
  );
  const writes = uses.filter(
    (step) =>
      step.kind === 'write' &&
      !isQuery(step) &&
      (outcome.responses[step.request]?.kind ?? 'ok') === 'ok' &&
      (change.table === undefined || (/\b(update|replace)\b/i.test(step.shape) && mentions(step, column))),
  );
  // Otherwise each write had a row of its own.
  if (writes.length <= outcome.changes.filter((other) => other.after && nameOf(other) === name).length) return false;
  return [...Map.groupBy(writes, ({ request }) => request)].some(([request, own]) => {
    const before = uses.slice(0, uses.indexOf(own.at(-1)!));
    const readAt = before.findLastIndex((step) => step.request === request && isQuery(step));
    if (readAt < 0 || /\bfor (no key )?update\b/i.test(before[readAt]!.shape)) return false;
    return before.slice(readAt).some((step) => step.request !== request && writes.includes(step));
  });
}
