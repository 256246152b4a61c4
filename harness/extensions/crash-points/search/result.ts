/** Derives the verdict of a crash search from its record, which may be that of one shard or of merged ones. */

import { missingShards } from '../../../campaign/record/gaps.ts';
import type { CampaignRecord, CampaignRun } from '../../../campaign/record/record.ts';
import type { CrashFinding, CrashSearchResult, PointResult } from '../../../report/overview/crash-search.ts';
import { isSuspect } from '../../../store/doubts.ts';
import { count, counted } from '../../../support/format.ts';
import { withPlainStars } from '../file-names.ts';
import { listsPoints } from '../point-syntax.ts';
import { type Cause, type CrashTest, causesOf, isViolation, repeatsOf, testsIn } from './findings.ts';
import { crashOf, searchOf } from './record.ts';
import { shardOf } from './tests.ts';

const isMissed = ({ outcome }: CrashTest): boolean =>
  crashOf(outcome).isMissed === true && !isViolation(outcome) && !outcome.doubts?.some(isSuspect);
const isOpen = (test: CrashTest): boolean => !isMissed(test) && !['pass', 'violation'].includes(test.outcome.verdict);
const isTested = ({ status }: PointResult): boolean => status === 'pass' || status === 'violation';

/** A parallel run may have had the port. */
const isPortConflict = (run: CampaignRun): boolean =>
  /address (already )?in use/i.test(crashOf(run).error ?? run.headline);

export function resultOfSearch(record: CampaignRecord): CrashSearchResult {
  const { accept, notes, points: observed } = searchOf(record);
  const tests = testsIn(record.runs);
  const causes = causesOf(tests, observed);
  const observations = record.runs.filter((run) => listsPoints(crashOf(run).at));
  const findings = [
    ...observations.filter(isViolation).slice(0, 1).map(findingWithoutPoint),
    ...causes.map((cause) => findingOf(cause, accept)),
  ];
  const points = pointResults(record, tests);
  const gaps = [
    ...incompleteness(record, points),
    ...tests.filter(isOpen).map(({ outcome }) => `${crashOf(outcome).test}: ${outcome.headline || outcome.verdict}`),
    ...findings.filter(({ status }) => status === 'unconfirmed').map(({ title }) => `unconfirmed: ${title}`),
  ];
  const unused = accept.filter(
    (text) => !causes.some((cause) => cause.tests.some((test) => accepts(text, cause, test))),
  );
  const missed = tests.filter(
    (test) => isMissed(test) && points.some((one) => one.name === test.point && isTested(one)),
  );
  const hasError = tests.some(({ outcome }) => outcome.verdict === 'error') || observations.at(-1)?.verdict === 'error';
  return {
    ...verdictOf(findings, points, gaps, hasError),
    findings,
    points,
    gaps,
    notes: [
      ...notes,
      ...(record.runs.some(isPortConflict)
        ? ['an address was in use; if the nodes have a fixed port, use --jobs 1']
        : []),
      ...(missed.length > 0
        ? [`at the tested points, ${count(missed.length)} of the planned crashes did not recur`]
        : []),
      ...unused.map((text) => `--accept '${text}' matches no finding`),
    ],
  };
}

function verdictOf(
  findings: readonly CrashFinding[],
  points: readonly PointResult[],
  gaps: readonly string[],
  hasError: boolean,
): Pick<CrashSearchResult, 'verdict' | 'why'> {
  const tested = `${count(points.filter(isTested).length)} of ${counted(points.length, 'crash point')} tested`;
  const violations = findings.filter(({ status }) => status === 'violation').length;
  if (violations > 0) return { verdict: 'violation', why: `${counted(violations, 'finding')}; ${tested}` };
  const [gap] = gaps;
  if (gap !== undefined) return { verdict: hasError ? 'error' : 'undecided', why: gap };
  const outcome = findings.length === 0 ? 'no violation' : counted(findings.length, 'accepted finding');
  return { verdict: 'pass', why: `${outcome}; ${tested}` };
}

const accepts = (text: string, { title }: Cause, { point }: CrashTest): boolean =>
  [title, point].some((name) => name.startsWith(text) || withPlainStars(name).startsWith(text));

function findingOf(cause: Cause, accept: readonly string[]): CrashFinding {
  const open = cause.tests.filter((test) => !accept.some((text) => accepts(text, cause, test)));
  const test = open[0] ?? cause.tests[0];
  const points = [...new Set([test, ...cause.tests].map(({ point }) => point))];
  const attempts = test.runs.filter((run) => !crashOf(run).isMissed).length;
  const elsewhere = points.length > 1 ? `, and at ${counted(points.length - 1, 'other point')}` : '';
  const status = (cause.isRepeated && !isPortConflict(test.outcome)) || cause.isProven ? 'violation' : 'unconfirmed';
  return {
    title: cause.title,
    status: open.length === 0 ? 'accepted' : status,
    explanation: [
      `${test.outcome.headline}.`,
      ...(test.outcome.explanation ?? []),
      `Seen in ${repeatsOf(test)} of ${counted(Math.max(attempts, repeatsOf(test)), 'run')} with this crash${elsewhere}.`,
    ],
    points,
    example: test.outcome,
  };
}

const findingWithoutPoint = (run: CampaignRun): CrashFinding => ({
  title: `${run.kind} without a crash point`,
  status: 'violation',
  explanation: [`${run.headline}.`, ...(run.explanation ?? [])],
  points: [],
  example: run,
});

function pointResults(record: CampaignRecord, tests: readonly CrashTest[]): PointResult[] {
  const { sharding } = record;
  const search = searchOf(record);
  const byPoint = Map.groupBy(tests, ({ point }) => point);
  return search.points.flatMap(({ name }): PointResult | [] => {
    const own = byPoint.get(name) ?? [];
    const shard = shardOf(name, sharding?.of ?? 1);
    if (own.length === 0 && sharding?.here.includes(shard) === false) return [];
    const reached = own.filter((test) => !isMissed(test));
    // Without a test in a finished search, only another shard has observed the point.
    const hasHadItsTurn =
      own.length > 0 ||
      ((sharding?.here ?? [1]).every((one) => search.finished.includes(one)) && search.obstacle === undefined);
    return {
      name,
      status: hasHadItsTurn ? statusOf(reached) : 'not tested',
      effects: [...new Set(reached.map(({ target }) => target.effect))],
      runs: own.flatMap(({ runs }) => runs.map(({ id }) => id)),
    };
  });
}

function statusOf(reached: readonly CrashTest[]): PointResult['status'] {
  if (reached.length === 0) return 'did not recur';
  if (reached.some(({ outcome }) => isViolation(outcome))) return 'violation';
  return reached.some(isOpen) ? 'undecided' : 'pass';
}

function incompleteness(record: CampaignRecord, points: readonly PointResult[]): string[] {
  const { sharding } = record;
  const { finished, obstacle, isMerged } = searchOf(record);
  const gaps = isMerged && sharding !== undefined ? missingShards(sharding) : [];
  if ((sharding?.here ?? [1]).some((shard) => !finished.includes(shard))) gaps.push('the search was cut short');
  else if (obstacle !== undefined) gaps.push(obstacle);
  const missed = points.filter(({ status }) => status === 'did not recur').length;
  if (2 * missed > points.length)
    gaps.push(
      `${count(missed)} of ${counted(points.length, 'point')} did not recur; raise --time-limit, or lower --jobs`,
    );
  const ofLoad = points.filter(({ name }) => name.startsWith('load'));
  const isWhole = sharding === undefined || isMerged;
  if (isWhole && ofLoad.length > 0 && ofLoad.every(({ status }) => status === 'did not recur'))
    gaps.push('no point of the load recurred');
  return gaps;
}
