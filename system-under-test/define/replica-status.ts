import type { NodeStatus } from '../contract/health.ts';
import type { Json } from '../contract/json.ts';
import { NoResponse } from '../contract/operation.ts';
import { excerpt } from './excerpt.ts';

/**
 * Converts the `applied` and `digest` that a status has, even with the value undefined. Many APIs send 64-bit numbers
 * as strings.
 *
 * @throws NoResponse if one is missing, because a replica without them would never be compared
 */
export function replicaStatus(reported: {
  readonly applied?: unknown;
  readonly digest?: unknown;
}): Pick<NodeStatus, 'applied' | 'digest'> {
  if (!('applied' in reported || 'digest' in reported)) return {};
  const { applied, digest } = reported;
  const index = /^\d+$/.test(String(applied)) ? Number(applied) : Number.NaN;
  if (!Number.isSafeInteger(index)) throw unusable(`status.applied: expected a whole number, got ${describe(applied)}`);
  if (!('digest' in reported)) return { applied: index };
  if (digest === undefined) throw unusable('status.digest: expected a value, got nothing');
  return { applied: index, digest: typeof digest === 'object' ? JSON.stringify(digest) : String(digest) };
}

/** @throws NoResponse if a leader has no usable term, because a second leader of that term would go unnoticed */
export function termStatus(term: unknown, leads: boolean): Pick<NodeStatus, 'term'> {
  const number = typeof term === 'string' && /^\d+$/.test(term) ? Number(term) : term;
  if (typeof number === 'number' && !Number.isNaN(number)) return { term: number };
  if (leads) throw unusable(`status.term: expected a number, got ${describe(term)}`);
  return {};
}

const describe = (value: unknown): string => (value === undefined ? 'nothing' : excerpt(value as Json));

const unusable = (detail: string): NoResponse =>
  new NoResponse(detail, { notSent: false, didNotHappen: false, detail });

export const groupStatus = (group: unknown): Pick<NodeStatus, 'group'> =>
  group === undefined || group === null ? {} : { group: `group ${excerpt(group as Json)}` };
