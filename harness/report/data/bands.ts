import type { Value } from '../../../checkers/history/operation.ts';
import { injectionsOf, type Note } from '../../store/schedule/notes.ts';
import { formatCompact } from './format.ts';

/** An interval during which a fault may have been active. */
export interface Band {
  readonly fault: string;
  readonly startNs: number;
  readonly endNs: number;
  /** A description of the fault's target and evidence. */
  readonly detail: string;
  /** False when the history ends before the fault was healed. */
  readonly healed: boolean;
}

const maxDetailLength = 400;

/**
 * A band spans from the first to the last note of an injection, so it may be wider than the fault but never narrower.
 */
export function bandsOf(notes: readonly Note[], endNs: number): Band[] {
  return injectionsOf(notes).map(({ fault, fromNs, toNs, startNotes }) => {
    const detail = startNotes.map(({ value }) => detailOf(value)).findLast((text) => text !== '') ?? '';
    return { fault, startNs: fromNs, endNs: toNs ?? endNs, detail, healed: toNs !== undefined };
  });
}

function detailOf(value: Value | undefined): string {
  if (value === undefined) return '';
  const { target, evidence } = fieldsOf(value);
  const what = evidence === undefined ? undefined : fieldsOf(evidence).what;
  const parts = [target, what].filter((part) => part !== undefined);
  const detail = (parts.length === 0 ? [value] : parts).map(formatCompact).join(': ');
  return detail.length <= maxDetailLength ? detail : `${detail.slice(0, maxDetailLength)}…`;
}

const fieldsOf = (value: Value): { readonly [name: string]: Value } =>
  typeof value === 'object' && value !== null && !Array.isArray(value)
    ? (value as { readonly [name: string]: Value })
    : {};
