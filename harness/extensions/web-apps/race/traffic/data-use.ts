/** What the statements of a request show about the data that it depends on. */
import type { OpaqueValue } from '../../checker/opaque.ts';
import { nameOf, type Outcome, type RaceResponse } from '../../checker/outcome.ts';
import type { Execution } from '../execution/execution.ts';
import type { Step } from './step.ts';

export function dataUseOf(steps: readonly Step[]): Required<Pick<RaceResponse, 'reads' | 'writes' | 'committed'>> {
  const writing = steps.filter(({ kind, exchange }) => kind === 'write' && !exchange.reply?.isError);
  return {
    reads: [...new Set(steps.flatMap(readsOf))],
    writes: writtenBy(writing),
    committed: writtenBy(writing.filter((step) => !isRolledBack(step, steps))),
  };
}

const writtenBy = (steps: readonly Step[]): string[] => [...new Set(steps.flatMap(({ access }) => [...access.writes]))];

function isRolledBack(write: Step, steps: readonly Step[]): boolean {
  const end = steps
    .slice(steps.indexOf(write))
    .find(({ kind, exchange }) => kind === 'end' && exchange.connection === write.exchange.connection);
  return end !== undefined && (has(end, 'rollback') || end.exchange.reply?.isError === true);
}

function readsOf({ sql, access, role, exchange }: Step): string[] {
  // What an outside API does with a call is unknown.
  if (exchange.connection.protocol === 'http') return [`${role}/*`];
  const [first] = sql.some((one) => one.has('select')) ? [] : sql;
  // The declaration of a cursor names what is fetched from it.
  if (first?.startsWith('insert', 'fetch', 'move', 'start')) return [];
  // A view or a function may read anything. The trigger of a plain write is taken only to write, as to a log.
  const mayReadAll = access.writesAll && !first?.startsWith('update', 'delete');
  return mayReadAll ? [`${role}/*`] : [...access.reads];
}

const has = ({ sql }: Step, ...phrases: string[]): boolean => sql.some((one) => one.has(...phrases));
const mentions = ({ sql }: Step, name: string): boolean => sql.some((one) => one.mentions(name));
const isQuery = ({ kind, verb, tables }: Step): boolean =>
  kind === 'read' || (verb === 'select' && tables.every((table) => table.verb === 'select'));

/** Whether a request overwrote the value without having read it since another request's write, as in a lost update. */
export function isOverwrittenUnseen({ change, column }: OpaqueValue, { steps }: Execution, outcome: Outcome): boolean {
  const name = nameOf(change);
  const uses = steps.filter((step) =>
    change.table === undefined
      ? step.access.reads.has(name) || step.access.writes.has(name)
      : mentions(step, change.table.replaceAll(/.*\.|"/g, '')),
  );
  const writes = uses.filter(
    (step) =>
      step.kind === 'write' &&
      !isQuery(step) &&
      (outcome.responses[step.request]?.kind ?? 'ok') === 'ok' &&
      (change.table === undefined || (has(step, 'update', 'replace') && mentions(step, column))),
  );
  // Otherwise each write had a row of its own.
  if (writes.length <= outcome.changes.filter((other) => other.after && nameOf(other) === name).length) return false;
  return [...Map.groupBy(writes, ({ request }) => request)].some(([request, own]) => {
    const before = uses.slice(0, uses.indexOf(own.at(-1)!));
    const readAt = before.findLastIndex((step) => step.request === request && isQuery(step));
    if (readAt < 0 || has(before[readAt]!, 'for update', 'for no key update')) return false;
    return before.slice(readAt).some((step) => step.request !== request && writes.includes(step));
  });
}
