import { Columns } from '../history/columns.ts';
import type { History } from '../history/history.ts';
import { ambiguousPairsWarning, keysOutOfValues } from '../history/keyed-values.ts';
import { ValueTable } from '../history/tables/values.ts';
import { excused } from '../verdict.ts';
import type { SecondReading, Violation } from './second-reading.ts';

const cause =
  'every value is a pair, and may be [key, value] (if it is, use faultline check FILE --model NAME --keyed; ' +
  'otherwise faultline check FILE --model NAME --no-keyed)';

/** If it is unclear whether the values contain keys, a violation must hold either way. */
export function pairsAsKeys(history: History, { why }: Violation): SecondReading | undefined {
  if (!history.warnings?.includes(ambiguousPairsWarning) || !(history instanceof Columns)) return undefined;
  const { key, input, output } = history;
  const keyed = history.with({
    keys: new ValueTable(),
    key: key.slice(),
    input: input.slice(),
    output: output.slice(),
  });
  keysOutOfValues(keyed, true);
  return {
    history: keyed,
    doubtOfKey: 'it may depend on whether the values contain keys',
    doubtOf: (second) => (second.kind === 'violation' ? undefined : excused(cause, why)),
  };
}
