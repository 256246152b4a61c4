/** The wording about invariants that the terminal, the report and CI results share. */
import type { InvariantSummary } from '../../../checkers/properties/applications/invariants.ts';
import { formatList } from '../../diagnosis/grammar.ts';
import type { Diagnosis, ViolatedInvariant } from '../../store/diagnosis.ts';
import { count, counted, duration } from '../../support/format.ts';

const inMs = (ms: number): string => (ms < 1 ? '0 ms' : duration(Math.round(ms * 1e6)));

/** `held; checked 41 times, 3 more attempts failed` */
export function describeInvariant({ verdict, checks, errors, why, withinMs, afterMs }: InvariantSummary): string {
  const limit = withinMs === undefined ? '' : `${withinMs / 1000} s`;
  const results = {
    pass: afterMs === undefined ? 'held' : `held ${inMs(afterMs)} after recovery (deadline ${limit})`,
    violation: withinMs === undefined ? 'violated' : `missed its deadline of ${limit}`,
    undecided: why?.replace(/^was /, '') ?? 'undecided',
  };
  const times = checks === 0 ? 'never checked' : `checked ${checks === 1 ? 'once' : `${count(checks)} times`}`;
  return `${results[verdict]}; ${times}${errors === 0 ? '' : `, ${counted(errors, 'attempt')} without a result`}`;
}

/** `The first 10 of 37 offending rows` */
export const describeRows = ({ count: all }: ViolatedInvariant, shown: number): string =>
  shown < all && shown > 0 ? `The first ${shown} of ${counted(all, 'offending row')}` : counted(all, 'offending row');

/** States how the requests of the story were chosen. */
export function describeChoice(
  { operations }: Diagnosis,
  { matchedRows, rows, count: all }: ViolatedInvariant,
): string {
  if (operations.length === 0) return 'No request of the load was sent before the violation';
  if (matchedRows.length === 0)
    return `The last requests before the violation (${rows.length === 0 ? 'there are no rows to match' : 'none matches a value of the rows'})`;
  const numbers = `row${matchedRows.length > 1 ? 's' : ''} ${formatList(matchedRows.map((row) => String(row + 1)))}`;
  const subject = matchedRows.length < all ? numbers : all === 1 ? 'this row' : 'these rows';
  return `Requests that probably touched ${subject}, matched by value`;
}

/** The rows with their numbers, to which the requests refer. A single row has none. */
export const numberedRows = ({ columns, rows }: ViolatedInvariant): Pick<ViolatedInvariant, 'columns' | 'rows'> =>
  rows.length < 2
    ? { columns, rows }
    : { columns: ['#', ...columns], rows: rows.map((row, at) => [`${at + 1}`, ...row]) };
