import type { Operation } from '../../checkers/history/history.ts';
import type { Value } from '../../checkers/history/operation.ts';
import { isList } from '../../checkers/history/tables/values.ts';
import { field } from '../../checkers/properties/common/operation-fields.ts';
import { plainText } from './describe-value.ts';

/** `lists d0xa*`, or `continues d0xab up to d0xak`. */
export function describeScan(f: string, input: Value | undefined): string | undefined {
  const [prefix, from, to, cursor = null] = ['prefix', 'from', 'to', 'cursor'].map((name) =>
    field(input ?? null, name),
  );
  const range =
    f === 'scan-prefix' ? prefix && `${plainText(prefix)}*` : from && `${plainText(from)} up to ${plainText(to)}`;
  if (!range) return undefined;
  return cursor === null ? `lists ${range}` : `continues ${range}`;
}

/** `d0xac=5, d0xad=9 (more follow)` */
export function describePage({ output, result = null }: Operation): string | undefined {
  const cursor = field(result, 'cursor');
  if (!isList(output) || cursor === undefined) return undefined;
  const entries = output.map((entry) => (isList(entry) ? entry.map(plainText).join('=') : plainText(entry)));
  return `${entries.join(', ') || 'nothing'} (${cursor === null ? 'last page' : 'more follow'})`;
}
