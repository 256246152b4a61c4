/** Names the writes of a step, so that those of a recording, of its replay and of a race can be compared. */
import type { Step } from '../../traffic/step.ts';

const maxChangeLength = 60;

/** As in `update cards`. Empty unless the step writes. */
export function changesOf({ kind, shape, tables }: Step): string[] {
  if (kind !== 'write') return [];
  const changes = tables.flatMap(({ verb, name }) => (verb === 'select' ? [] : `${verb} ${name.split('.').at(-1)}`));
  // A Redis command with the prefix of its key, or a call of a function.
  return changes.length > 0 ? changes : [shape.slice(0, maxChangeLength).replace(/(?<=:).*/, '*')];
}

/**
 * Likewise, but with an entry for each column that an update is known to assign, as in `update cards.balance`. Shapes
 * would be too fine, because an ORM sends only the columns that differ.
 */
export function writesOf(step: Step): string[] {
  const changes = changesOf(step);
  if (changes.length !== 1 || !changes[0]!.startsWith('update ')) return changes;
  const columns = step.access.knownRows?.find(({ kind }) => kind === 'update')?.columns;
  return columns?.length ? columns.map((column) => `${changes[0]}.${column}`) : changes;
}

/** An update without a column stands for any of its table. */
export const includesWrite = (writes: Iterable<string>, write: string): boolean =>
  [...writes].some((other) => other === write || other.startsWith(`${write}.`) || write.startsWith(`${other}.`));

/** The writes that followed a recorded response. */
export interface LateWrites {
  /** For each, how often the request sent it, also before its response. */
  readonly counts: Map<string, number>;
  /** Of the last one. */
  delayMs: number;
  /** When a write may have come that the recording could not attribute, or did not last long enough to see. */
  suspectedMs: number;
}

/** A hook saw it outside any context, or in a job that no race has claimed. */
export const isOutsideRequests = ({ context }: Step): boolean => context === 'none' || context?.job !== undefined;
