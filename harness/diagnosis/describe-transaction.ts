import type { Value } from '../../checkers/history/operation.ts';
import { checksumOf, formatKey, plainText } from './describe-value.ts';
import { formatList } from './grammar.ts';

type Step = readonly [f: string, key: Value, value: Value];

const maxSteps = 5;
const maxElements = 4;

export const isTransaction = (value: Value | undefined): value is readonly Step[] & Value =>
  Array.isArray(value) && value.length > 0 && value.every((step) => Array.isArray(step) && step.length === 3);

/** `reads g5/b: 6 and g5/a: 19, writes 27 to g5/b`. Read values are omitted unless `isKnown`. */
export function describeTransaction(steps: readonly Step[], isKnown: boolean): string {
  const listed = steps.slice(0, maxSteps);
  const parts = grouped(listed).map(([f, some]) => {
    if (isRead(f))
      return `reads ${formatList(some.map(([, key, value]) => `${formatKey(key)}${isKnown ? `: ${abbreviate(value)}` : ''}`))}`;
    const verb = f === 'append' ? 'appends' : f === 'w' || f === 'write' ? 'writes' : f;
    return formatList(some.map(([, key, value]) => `${verb} ${plainText(value)} to ${formatKey(key)}`));
  });
  const more = steps.length - listed.length;
  return `${parts.join(', ')}${more === 0 ? '' : `, and ${more} more`}`;
}

const isRead = (f: string): boolean => f === 'r' || f === 'read';

/** Groups consecutive steps of one kind. */
function grouped(steps: readonly Step[]): (readonly [f: string, steps: readonly Step[]])[] {
  const groups: [string, Step[]][] = [];
  for (const step of steps) {
    const last = groups.at(-1);
    if (last?.[0] === step[0]) last[1].push(step);
    else groups.push([step[0], [step]]);
  }
  return groups;
}

/** Abbreviates a long list to its length, a checksum and its last elements. */
function abbreviate(value: Value): string {
  if (!Array.isArray(value) || value.length <= maxElements) return plainText(value);
  return `${value.length} elements (#${checksumOf(JSON.stringify(value))}), the last ${value
    .slice(1 - maxElements)
    .map(plainText)
    .join(', ')}`;
}
