/** The findings and warnings of races, in the order in which they deserve attention. */
import type { RaceFinding, RaceVerdict } from '../../../store/race-record.ts';

export type Warning = NonNullable<RaceVerdict['noted']>[number];

/** A failure that the application itself defines, then wrong data, then what needs a fault, then what does not last. */
function rankOf({ anomaly, order }: RaceFinding): number {
  if (['crash', 'broken invariant', 'failed assertion'].includes(anomaly)) return 0;
  if (['inconsistent read', 'stale cache'].includes(anomaly)) return 3;
  return order.fault === undefined ? 1 : 2;
}

export const worstFirst = (results: readonly RaceVerdict[]) =>
  results
    .flatMap((result) => result.findings.map((finding) => ({ finding, result })))
    .sort((a, b) => rankOf(a.finding) - rankOf(b.finding));

/** The summary of a recording has those of all its races, and several jobs may have found the same one. */
export function warningsOf({ noted = [], entry }: RaceVerdict): Warning[] {
  const warnings = entry === undefined ? noted.filter(({ warning }) => warning !== undefined) : [];
  return Array.from(
    Map.groupBy(warnings, ({ route, warning, note }) => (route ? `${route} ${warning}` : note)).values(),
    ([first]) => first!,
  );
}

export const warningTitle = ({ warning, route }: Warning): string =>
  route === undefined ? warning! : `${route}: ${warning}`;

export const plainNotesOf = ({ notes, noted = [] }: RaceVerdict): string[] =>
  notes.filter((note) => !noted.some((one) => one.note === note && one.warning !== undefined));
