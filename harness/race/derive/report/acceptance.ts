/**
 * Identifies a finding by its title and the routes of its race. Statements and source lines are left out, because they
 * change with every new column or edit while the bug stays the same.
 */
import { formatList } from '../../../diagnosis/grammar.ts';
import type { AcceptedFinding, DerivedRace } from '../../../store/race-record.ts';

const distinct = (routes: readonly string[]): string[] => [...new Set(routes)].sort();

const appliesTo = (entry: AcceptedFinding, routes: readonly string[] = []): boolean =>
  entry.routes === undefined || distinct(entry.routes).join('\n') === distinct(routes).join('\n');

export const covers = (entry: AcceptedFinding, found: AcceptedFinding): boolean =>
  entry.finding === found.finding && appliesTo(entry, found.routes);

/** The field `accept` of a race between these routes. */
export const titlesFor = (accept: readonly AcceptedFinding[], routes: readonly string[]): string[] => [
  ...new Set(accept.filter((entry) => appliesTo(entry, routes)).map(({ finding }) => finding)),
];

const describe = ({ finding, routes }: AcceptedFinding): string =>
  routes === undefined ? finding : `${finding}, on ${formatList(routes)}`;

/** The accepted findings that occurred, in an order that does not depend on the search. */
export function acceptedIn(races: readonly DerivedRace[]): AcceptedFinding[] {
  const all = races.flatMap(({ routes, accepted = [] }) =>
    accepted.map((finding) => ({ finding, routes: distinct(routes) })),
  );
  const byKey = new Map(all.map((one) => [`${one.routes} ${one.finding}`, one]));
  return [...byKey.keys()].sort().map((key) => byKey.get(key)!);
}

/** The entries whose races were all searched to the end without showing them. A new finding ends a search early. */
export function obsoleteIn(accept: readonly AcceptedFinding[], races: readonly DerivedRace[]): AcceptedFinding[] {
  return accept.filter((entry) => {
    const own = races.filter(({ routes, state }) => state !== 'skipped' && appliesTo(entry, routes));
    const isAbsent = ({ state, isViolated, accepted = [] }: DerivedRace): boolean =>
      state === 'decided' && !isViolated && !accepted.includes(entry.finding);
    return own.length > 0 && own.every(isAbsent);
  });
}

export const acceptanceNotes = (accept: readonly AcceptedFinding[], races: readonly DerivedRace[]): string[] => [
  ...obsoleteIn(accept, races).map((entry) => `accepted, but not found: ${describe(entry)}`),
  ...accept
    .filter((entry) => !races.some(({ routes }) => appliesTo(entry, routes)))
    .map((entry) => `accepted, but this audit has no race on its routes: ${describe(entry)}`),
  ...acceptedIn(races).map(
    (found) => `accepted: ${describe(found)}; this also hides any other bug that has the same title there`,
  ),
];

export const isAboutAcceptance = (note: string): boolean => /^accepted[,:] /.test(note);
