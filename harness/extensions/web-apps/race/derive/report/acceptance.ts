/** Identifies a finding by its title, the routes of its race, and its fingerprint. An entry may omit the last two. */

import { formatList } from '../../../../../diagnosis/grammar.ts';
import type { AcceptedFinding, DerivedRace, RaceFinding } from '../../../../../store/race-record.ts';
import { fingerprintOf, fullTitle } from '../../verdict/fingerprint.ts';

const distinct = (routes: readonly string[]): string[] => [...new Set(routes)].sort();

const appliesTo = (entry: AcceptedFinding, routes: readonly string[] = []): boolean =>
  entry.routes === undefined || distinct(entry.routes).join('\n') === distinct(routes).join('\n');

export const covers = (entry: AcceptedFinding, found: AcceptedFinding): boolean =>
  entry.finding === found.finding &&
  (entry.fingerprint ?? found.fingerprint) === found.fingerprint &&
  appliesTo(entry, found.routes);

/** The field `accept` of a race between these routes. */
export function titlesFor(accept: readonly AcceptedFinding[], routes: readonly string[]): string[] {
  const own = accept.filter((entry) => appliesTo(entry, routes));
  const broad = own.flatMap(({ finding, fingerprint }) => (fingerprint === undefined ? finding : []));
  return [
    ...new Set(
      own.map(({ finding, fingerprint }) => (broad.includes(finding) ? finding : fullTitle(finding, fingerprint))),
    ),
  ];
}

export function addAcceptedTo(race: DerivedRace, { title, fingerprint }: RaceFinding): void {
  race.accepted = [...new Set([...(race.accepted ?? []), title])];
  if (fingerprint !== undefined)
    race.fingerprints = {
      ...race.fingerprints,
      [title]: distinct([...(race.fingerprints?.[title] ?? []), fingerprint]),
    };
}

const describe = ({ finding, routes, fingerprint }: AcceptedFinding): string =>
  routes === undefined ? finding : `${fullTitle(finding, fingerprint)}, on ${formatList(routes)}`;

/** The accepted findings that occurred, in an order that does not depend on the search. */
export function acceptedIn(races: readonly DerivedRace[]): AcceptedFinding[] {
  const all = races.flatMap(({ routes, accepted = [], fingerprints }) =>
    accepted.flatMap((finding) =>
      (fingerprints?.[finding] ?? [undefined]).map((fingerprint) => ({
        finding,
        routes: distinct(routes),
        fingerprint,
      })),
    ),
  );
  const byKey = new Map(all.map((one) => [`${one.routes} ${one.finding} ${one.fingerprint}`, one]));
  return [...byKey.keys()].sort().map((key) => byKey.get(key)!);
}

/** The entries whose races were all searched to the end without showing them. A new finding ends a search early. */
export function obsoleteIn(accept: readonly AcceptedFinding[], races: readonly DerivedRace[]): AcceptedFinding[] {
  return accept.filter((entry) => {
    const own = races.filter(({ routes, state }) => state !== 'skipped' && appliesTo(entry, routes));
    const isAbsent = (race: DerivedRace): boolean =>
      race.state === 'decided' && !race.isViolated && !acceptedIn([race]).some((found) => covers(entry, found));
    return own.length > 0 && own.every(isAbsent);
  });
}

export const acceptanceNotes = (accept: readonly AcceptedFinding[], races: readonly DerivedRace[]): string[] => [
  ...obsoleteIn(accept, races).map((entry) => `accepted, but not found: ${describe(entry)}`),
  ...accept
    .filter((entry) => !races.some(({ routes }) => appliesTo(entry, routes)))
    .map((entry) => `accepted, but this audit has no race on its routes: ${describe(entry)}`),
  ...acceptedIn(races).map((found) => {
    const hasNoStatements = found.fingerprint === fingerprintOf([]);
    const isByTitle =
      hasNoStatements || accept.some((entry) => entry.fingerprint === undefined && covers(entry, found));
    return `accepted: ${describe(found)}${isByTitle ? '; this also hides any other bug that has the same title there' : ''}`;
  }),
];

export const isAboutAcceptance = (note: string): boolean => /^accepted[,:] /.test(note);
