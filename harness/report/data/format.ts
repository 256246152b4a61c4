import type { Value } from '../../../checkers/history/operation.ts';
import { describeTransaction, isTransaction } from '../../diagnosis/describe-transaction.ts';
import { type Row, textOf } from './operations.ts';
import { hasRightToLeft } from './right-to-left.ts';

/** Formats an operation compactly: `write x 17`, `read x → 17`, `cas x [1,2] → false`, `reads x: 17, writes 3 to y`. */
export function formatOperation(row: Row): string {
  if (row.label !== undefined) return row.label;
  const steps = row.f === 'txn' ? stepsOf(row) : undefined;
  if (steps !== undefined) return `${describeTransaction(steps, row.outcome === 'ok')}${formatNonSuccess(row)}`;
  const watcher = /^(subscribe|watch)$/.test(row.f) ? /"watcher":(\d+)/.exec(row.input ?? '')?.[1] : undefined;
  if (watcher !== undefined && row.outcome === 'ok') return `watcher ${watcher} ${describeWatching(row)}`;
  const subject = row.key === undefined ? row.f : `${row.f} ${delimited(row.key)}`;
  const argument = row.input === undefined || (isRead(row) && row.input === 'null') ? '' : ` ${row.input}`;
  return `${subject}${argument}${formatResponse(row)}`;
}

/** Without quotes, a right-to-left key and the value after it would read as one phrase. */
const delimited = (key: string): string => (hasRightToLeft(key) && !/^["[{]/.test(key) ? JSON.stringify(key) : key);

/**
 * The executed steps of a transaction, or else the requested ones. Undefined if the text is truncated or not a
 * transaction.
 */
function stepsOf({ outcome, input, output }: Row) {
  try {
    const steps = JSON.parse((outcome === 'ok' ? output : input) ?? '');
    return isTransaction(steps) ? steps : undefined;
  } catch {
    return undefined;
  }
}

function describeWatching({ f, key = '', result = '' }: Row): string {
  if (f === 'subscribe')
    return `subscribes to ${key} ${/"after":(\d+)/.exec(result)?.[1]?.replace(/^/, 'after ') ?? 'from now'}`;
  const text = result.replaceAll('\n', '; ');
  return `receives ${text.length <= maxMessagesLength ? text : `${text.slice(0, maxMessagesLength)}…`}`;
}

const maxMessagesLength = 80;

function formatResponse(row: Row): string {
  if (row.outcome !== 'ok') return formatNonSuccess(row);
  const seen = row.output !== undefined && (isRead(row) || row.output !== row.input) ? row.output : undefined;
  const parts = [row.result, seen].filter((text) => text !== undefined);
  return parts.length === 0 ? '' : ` → ${parts.join(' ')}`;
}

const formatNonSuccess = ({ outcome }: Row): string => ({ ok: '', failed: ' ✗ failed', unknown: ' → ?' })[outcome];

/** A read's completion `value` is a result even if it equals the invocation's placeholder. */
const isRead = (row: Row): boolean => row.f.endsWith('read') || row.f === 'get';

/**
 * Formats a value as a short phrase, with links as arrows and without empty lists: `shape leader-alone · cut n1→n2,
 * n1→n3`.
 */
export function formatCompact(value: unknown): string {
  if (Array.isArray(value))
    return value.map((item) => (isLink(item) ? item.join('→') : formatCompact(item))).join(', ');
  if (typeof value !== 'object' || value === null) return textOf((value ?? null) as Value);
  const fields = Object.entries(value).filter(([, field]) => !(Array.isArray(field) && field.length === 0));
  return fields.map(([name, field]) => `${name} ${formatCompact(field)}`).join(' · ');
}

const isLink = (value: unknown): value is [string, string] =>
  Array.isArray(value) && value.length === 2 && value.every((end) => typeof end === 'string');
