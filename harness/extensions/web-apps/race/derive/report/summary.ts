/** Sums up the races of a recording in one result. */

import { formatList } from '../../../../../diagnosis/grammar.ts';
import type {
  AcceptedFinding,
  DerivedRace,
  RaceFinding,
  RaceSettings,
  RaceVerdict,
  RouteCoverage,
} from '../../../../../store/race-record.ts';
import { count, counted } from '../../../../../support/format.ts';
import type { Race, RaceClient } from '../../../system/race.ts';
import { pollTitle } from '../../jobs/work-log.ts';
import { oneInstanceNote } from '../../search/reset-policy.ts';
import { seriousLimits } from '../../verdict/limits.ts';
import { commandEnded } from '../tests/test-failure.ts';
import { acceptanceNotes, acceptedIn } from './acceptance.ts';
import { Coverage } from './coverage.ts';
import { type Gap, unracedAdvice, WriteLedger } from './write-ledger.ts';

/** The terminal shows these too. */
const shownLimits = [...seriousLimits, oneInstanceNote, pollTitle];

type Given = Pick<Race, 'ignore'> & { readonly accept: readonly AcceptedFinding[] };

export class Summary {
  readonly coverage = new Coverage();
  readonly writes: WriteLedger;
  /** By key. */
  readonly races = new Map<string, DerivedRace>();
  readonly notes = new Set<string>();
  /** The patterns that have matched something. */
  readonly ignored = new Set<string>();
  /** Each rules out a pass. */
  readonly doubts: string[] = [];
  /** The routes that got only server errors in a skipped pair. */
  readonly erring = new Set<string>();
  readonly #given: Given;
  readonly #settings: RaceSettings;
  readonly #startMs = performance.now();
  /** By route and kind of note. */
  readonly #remarks = new Map<string, string>();
  readonly #limits = new Set<string>();
  readonly #noted: NonNullable<RaceVerdict['noted']> = [];
  readonly #raced = new Set<string>();
  readonly #notRaced = new Set<string>();
  readonly #effort = { executions: 0, faults: 0, restarts: false, orders: { executed: 0, skipped: 0 } };

  constructor(given: Given, settings: RaceSettings, redactor: Pick<RaceClient['redactor'], 'excerpt'>) {
    this.writes = new WriteLedger(given.ignore, (write) => redactor.excerpt(write));
    this.#given = given;
    this.#settings = settings;
  }

  addEffort({ executions, faults, restarts, orders }: RaceVerdict): void {
    const effort = this.#effort;
    effort.executions += executions;
    effort.faults += faults;
    effort.restarts ||= restarts;
    effort.orders.executed += orders.executed;
    effort.orders.skipped += orders.skipped;
  }

  addDetails(result: RaceVerdict, routes: readonly string[]): void {
    const { race, notes, noted, limits, racedWork = [], notRaced = [] } = result;
    for (const name of racedWork) this.#raced.add(name);
    for (const text of notRaced) this.#notRaced.add(text);
    for (const limit of limits) if (!limit.startsWith("in '")) this.#limits.add(limit);
    for (const note of notes) {
      const [, lane, rest = note] = /^(first|second) (.*)/s.exec(note) ?? [];
      const [own, other] = lane === 'second' ? routes.toReversed() : routes;
      const key = `${own} ${/^can get (HTTP \d+|a response)/.exec(rest) ?? rest}`;
      const subject =
        lane === undefined || other === undefined
          ? `${race}:`
          : `${own}, racing with ${other === own ? 'itself' : other},`;
      if (this.#remarks.has(key)) continue;
      this.#remarks.set(key, `${subject} ${rest}`);
      const shown = noted?.find((one) => one.note === note);
      if (shown !== undefined) this.#noted.push({ ...shown, route: own, note: `${subject} ${rest}` });
    }
  }

  /** After the last race. A route with a write that its races did not execute is not explored, which rules out a pass. */
  accountForWrites(): void {
    const { gaps, notes, ignored } = this.writes.balance();
    for (const note of notes) this.notes.add(note);
    for (const pattern of ignored) this.ignored.add(pattern);
    const unraced = gaps.filter(({ route }) => route === undefined || !this.coverage.isInDoubt(route));
    for (const { route, why } of unraced) {
      if (route === undefined) continue;
      this.coverage.addIncomplete(route, why);
      // A resumed audit must run these races again.
      for (const race of this.races.values())
        if (race.state === 'decided' && race.routes.includes(route) && !race.findings?.length) race.state = 'undecided';
    }
    if (unraced.length === 0) return;
    const [{ route, why }] = unraced as [Gap];
    const others = unraced.length > 1 ? `, and likewise in ${counted(unraced.length - 1, 'other route')}` : '';
    this.doubts.push(`${route === undefined ? '' : `${route}: `}${why}${others}`);
    this.notes.add(unracedAdvice);
  }

  result(findings: readonly RaceFinding[]): RaceVerdict {
    const { explored, unexplored, lost, routes, writeless } = this.coverage;
    const { ignore, accept } = this.#given;
    const doubts = [
      ...new Set(this.doubts),
      ...(lost === 0 ? [] : [`${counted(lost, 'request')} could not be replayed`]),
    ];
    const remarks = [...this.#remarks.keys()];
    const races = [...this.races.values()];
    const conclusion = conclusionOf(this.#settings, {
      explored,
      unexplored,
      elsewhere: 0,
      doubts,
      findings,
      remarks,
      routes,
      races,
    });
    return {
      race: 'recording',
      ...conclusion,
      ...(this.#noted.length > 0 && { noted: this.#noted }),
      ...(this.#raced.size > 0 && { racedWork: [...this.#raced] }),
      ...(conclusion.verdict !== 'violation' && { notRaced: [...this.#notRaced] }),
      derived: { races, doubts, remarks, ...(accept.length > 0 && { accept }) },
      notes: [
        ...this.notes,
        ...skippedPairsNote(races.filter(({ state }) => state === 'skipped').length),
        ...(this.erring.size === 0
          ? []
          : [`skipped pairs in which ${formatList([...this.erring])} got a 5xx or no response in each order`]),
        ...(writeless.length === 0
          ? []
          : [
              `no write of ${formatList(writeless)} was seen; data in files, in memory or in a store without a role is not checked`,
            ]),
        ...(this.ignored.size === 0 ? [] : [`not compared: ${formatList([...this.ignored])}`]),
        ...ignore.flatMap((pattern) =>
          this.ignored.has(pattern) ? [] : [`ignored, but matching nothing that changed: ${pattern}`],
        ),
        ...acceptanceNotes(accept, races),
        ...[...this.#limits].filter((limit) => shownLimits.some((title) => limit.startsWith(title))),
        ...this.#remarks.values(),
      ],
      requests: [],
      findings: [],
      limits: [...this.#limits].sort(),
      routes,
      ...this.#effort,
      seconds: Math.round(performance.now() - this.#startMs) / 1000,
    };
  }
}

export const skippedPairsNote = (pairs: number): string[] =>
  pairs === 0 ? [] : [`skipped ${counted(pairs, 'pair')} whose requests could not both succeed`];

export const reductionNotes = (unrelated: number, touches: readonly string[]): string[] => [
  ...(unrelated === 0
    ? []
    : [
        `left out ${counted(unrelated, 'pair')} in which neither request changed a column that the other used; --all-orders runs them`,
      ]),
  ...touches.map(
    (shape) =>
      `most requests store the time with ${shape.replace(/ set .*/i, '')}, so that was raced in only one of them; --all-orders races it in all`,
  ),
];

/** Such a note is true of a recording only if it is true of each part. */
export const isAboutAbsence = (note: string): boolean => note.startsWith('ignored, but ');

interface Totals extends Pick<Coverage, 'explored' | 'unexplored'> {
  /** The races of other shards. */
  readonly elsewhere: number;
  readonly doubts: readonly string[];
  readonly findings: readonly RaceFinding[];
  readonly remarks: readonly string[];
  readonly routes: readonly RouteCoverage[];
  readonly races: readonly DerivedRace[];
}

export function conclusionOf(
  { strict, preemptions }: RaceSettings,
  totals: Totals,
): Pick<RaceVerdict, 'verdict' | 'why' | 'left'> {
  const { explored, unexplored, elsewhere, findings, remarks, routes, races } = totals;
  const { length } = findings.filter(({ isAccepted }) => !isAccepted);
  const doubts = [...totals.doubts, ...(unexplored === 0 ? [] : [`${counted(unexplored, 'race')} left undecided`])];
  if (explored + elsewhere + doubts.length === 0) doubts.push('no request both succeeded and wrote through the proxy');
  const failingNotes = strict ? remarks.length : 0;
  const found = [
    length > 0 ? counted(length, 'finding') : `no ${findings.length > 0 ? 'new ' : ''}finding`,
    ...(failingNotes > 0 ? [counted(failingNotes, 'note')] : []),
  ];
  const scope = `${counted(explored, 'race')} on ${count(routes.filter((one) => one.explored > 0).length)} of ${counted(routes.length, 'route')}`;
  const bounds = `${formatList(found)} in ${scope}, with up to ${counted(preemptions, 'preemption')}`;
  const accepted = acceptedIn(races).length;
  const known = accepted === 0 ? [] : [counted(accepted, 'accepted finding')];
  const left = [...new Set(races.flatMap((race) => (race.isLeft ? race.routes : [])))];
  // Failed tests may be the cause of all the rest.
  const { failures = [], others = [] } = Object.groupBy(doubts, (one) =>
    one.startsWith(commandEnded) ? 'failures' : 'others',
  );
  const reasons = [...failures, ...(explored === 0 ? [] : [bounds]), ...known, ...others];
  return {
    verdict: length + failingNotes > 0 ? 'violation' : doubts.length > 0 ? 'undecided' : 'pass',
    why: reasons.join('; ') || 'this shard has no race to explore',
    left: left.length > 0 ? left : undefined,
  };
}
