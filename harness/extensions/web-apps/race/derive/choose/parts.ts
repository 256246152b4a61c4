/** Divides the races of a recording among jobs that each record for themselves, and joins their results. */
import { createHash } from 'node:crypto';
import type { DerivedRace, RaceSettings, RaceVerdict, RouteCoverage } from '../../../../../store/race-record.ts';
import { count, counted } from '../../../../../support/format.ts';
import { acceptanceNotes, isAboutAcceptance } from '../report/acceptance.ts';
import { Findings } from '../report/findings.ts';
import { conclusionOf, isAboutAbsence, skippedPairsNote } from '../report/summary.ts';

/** `index` starts at 1. Part 1 of 2 consists of the parts 1 and 3 of 4. */
export interface Part {
  readonly index: number;
  readonly of: number;
  /** The keys of the races that ended before an interruption. */
  readonly finished?: readonly string[] | undefined;
}

export const whole: Part = { index: 1, of: 1 };

/** Shapes have no ids or other values, so a race has the same key in every recording. */
export const keyOfShapes = (shapes: readonly string[]): string =>
  createHash('sha256').update(JSON.stringify(shapes.toSorted())).digest('hex').slice(0, 12);

export const isInPart = (key: string, { index, of, finished }: Part): boolean =>
  Number.parseInt(key, 16) % of === index - 1 && !finished?.includes(key);

const byProgress: readonly DerivedRace['state'][] = ['open', 'skipped', 'undecided', 'decided'];

/** Every race of `expected` that any job derived must have been explored by some job, or the summary is undecided. */
export function joinParts(results: readonly RaceVerdict[], settings: RaceSettings, expected = whole): RaceVerdict[] {
  const summaries = results.filter(({ derived }) => derived !== undefined);
  if (summaries.length === 0) return [...results];
  const found: RaceVerdict[] = [];
  const findings = new Findings((result) => found.push(result), new Set());
  for (const result of results) if (result.raced !== undefined) findings.adopt(result, result.raced);
  const all = furthest(summaries.flatMap(({ derived }) => derived!.races));
  const races = all.filter(({ key }) => isInPart(key, expected));
  const having = (state: DerivedRace['state']): number => races.filter((race) => race.state === state).length;
  const union = (select: (summary: RaceVerdict) => readonly string[]) => [...new Set(summaries.flatMap(select))];
  const sum = (select: (summary: RaceVerdict) => number) => summaries.reduce((total, one) => total + select(one), 0);
  const failures = results.filter(({ raced, derived }) => (raced ?? derived) === undefined).map(({ why }) => why);
  const doubts = [...new Set([...union(({ derived }) => derived!.doubts), ...failures])];
  const remarks = union(({ derived }) => derived!.remarks);
  const routes = joinRoutes(summaries, races, found);
  const open = `${counted(having('open'), 'race')} explored by no job${doubts.length > 0 ? '' : ', because the recordings differ'}`;
  const conclusion = conclusionOf(settings, {
    explored: having('decided'),
    unexplored: having('undecided'),
    elsewhere: all.length - races.length,
    doubts: having('open') > 0 ? [...doubts, open] : doubts,
    findings: findings.all,
    remarks,
    routes,
    races,
  });
  const { accept } = summaries[0]!.derived!;
  const isShared = (note: string): boolean => summaries.every(({ notes }) => notes.includes(note));
  const share = `this shard has ${count(races.length)} of ${counted(all.length, 'race')}; only faultline merge checks that the other shards derived the rest`;
  const summary: RaceVerdict = {
    ...summaries[0]!,
    ...conclusion,
    notes: [
      ...(expected.of > 1 ? [share] : []),
      ...skippedPairsNote(having('skipped')),
      ...acceptanceNotes(accept ?? [], all),
      ...union(({ notes }) => notes)
        .filter((note) => !isAboutAcceptance(note))
        .filter((note) => !/^(this shard has|skipped [\d,]+ pair)/.test(note))
        .filter((note) => !isAboutAbsence(note) || isShared(note)),
    ],
    limits: union(({ limits }) => limits).sort(),
    notRaced: conclusion.verdict === 'violation' ? undefined : union(({ notRaced = [] }) => notRaced),
    ...(summaries.some(({ noted }) => noted) && { noted: summaries.flatMap(({ noted = [] }) => noted) }),
    ...(summaries.some(({ racedWork }) => racedWork) && { racedWork: union(({ racedWork = [] }) => racedWork) }),
    restarts: summaries.some(({ restarts }) => restarts),
    executions: sum(({ executions }) => executions),
    orders: { executed: sum(({ orders }) => orders.executed), skipped: sum(({ orders }) => orders.skipped) },
    faults: sum(({ faults }) => faults),
    seconds: sum(({ seconds }) => seconds),
    routes,
    derived: { races: all, doubts, remarks, accept },
  };
  return [...found, summary];
}

function furthest(races: readonly DerivedRace[]): DerivedRace[] {
  const sorted = races.toSorted((a, b) => byProgress.indexOf(a.state) - byProgress.indexOf(b.state));
  return [...new Map(sorted.map((race) => [race.key, race])).values()];
}

function joinRoutes(summaries: RaceVerdict[], races: DerivedRace[], found: RaceVerdict[]): RouteCoverage[] {
  const rows = summaries.flatMap(({ routes = [] }) => routes);
  return Array.from(
    Map.groupBy(rows, ({ route }) => route),
    ([route, same]) => {
      const own = races.filter(({ routes, state }) => routes.includes(route) && state !== 'skipped');
      const explored = own.filter(({ state }) => state === 'decided').length;
      const unexplored = own.length - explored;
      const titles = own.flatMap((race) => race.findings ?? []);
      const findings = found.flatMap(({ race, raced, findings }) =>
        findings
          .filter(({ title }) => raced!.includes(route) || titles.includes(title))
          .map(({ isAccepted }) => (isAccepted ? `${race} (accepted)` : race)),
      );
      const relevant = same.filter(
        (row) => own.length === 0 || (unexplored > 0 ? row.unexplored > 0 : row.explored > 0 && row.unexplored === 0),
      );
      const why =
        relevant.find((row) => row.why)?.why ??
        (unexplored > 0 ? 'no job explored a race; their recordings may differ' : undefined);
      return { route, requests: same[0]!.requests, explored, unexplored, findings: [...new Set(findings)], why };
    },
  ).sort((a, b) => Number(a.explored === 0) - Number(b.explored === 0));
}

/** What remains valid after an interruption. The next recording has its own doubts, and repeats the undecided races. */
export function finishedOf(results: readonly RaceVerdict[]): { results: RaceVerdict[]; keys: string[] } {
  const keys: string[] = [];
  const kept = results.flatMap((result): RaceVerdict[] => {
    if (result.derived === undefined) return result.findings.length > 0 ? [result] : [];
    const races = result.derived.races.map(
      (race): DerivedRace => (race.state === 'undecided' ? { ...race, state: 'open', isLeft: undefined } : race),
    );
    keys.push(...races.filter(({ state }) => state !== 'open').map(({ key }) => key));
    return [{ ...result, derived: { ...result.derived, races, doubts: [] } }];
  });
  return { results: kept, keys };
}
