/** Groups the failed tests of a search by their likely cause. */

import type { CampaignRun } from '../../../campaign/record/record.ts';
import { rankOf } from '../../../diagnosis/failures/rank.ts';
import { formatPoint } from '../../../store/crash-record.ts';
import { isSuspect } from '../../../store/doubts.ts';
import type { SearchRecord } from '../../../store/search-record.ts';
import { defined } from '../../../support/defined.ts';
import { type CrashTarget, lateMinority, listsPoints, parseCrashPlan } from '../point-syntax.ts';
import { failedFirstStart, failedRestart, faultNameOf } from '../run/explain.ts';
import { crashOf } from './record.ts';

/** One crash at one point, with all attempts at it. */
export interface CrashTest {
  /** The last crash. */
  readonly target: CrashTarget;
  readonly point: string;
  readonly runs: readonly CampaignRun[];
  /** The first violation or suspect, or else the last attempt that reached the point, or else the last. */
  readonly outcome: CampaignRun;
}

export interface Cause {
  /** Stable across searches, for `--accept`. */
  readonly title: string;
  /** The best example first. */
  readonly tests: readonly [CrashTest, ...CrashTest[]];
  readonly isRepeated: boolean;
  /** The history proves it, so it counts even if it was seen only once. */
  readonly isProven: boolean;
}

export const isViolation = ({ verdict }: CampaignRun): boolean => verdict === 'violation';

export function testsIn(all: readonly CampaignRun[]): CrashTest[] {
  const ofPoints = all.filter((run) => !listsPoints(crashOf(run).at) && run.verdict !== 'interrupted');
  return Array.from(Map.groupBy(ofPoints, (run) => crashOf(run).test).values(), (runs) => {
    const outcome =
      runs.find(isViolation) ??
      runs.find(({ doubts }) => doubts?.some(isSuspect)) ??
      runs.findLast((run) => !crashOf(run).isMissed) ??
      defined(runs.at(-1), 'a test has a run');
    const { targets } = parseCrashPlan(outcome.nemesis, crashOf(outcome).at);
    const target = defined(targets.at(-1), 'the test of a crash point has a target');
    return { target, point: formatPoint(target), runs, outcome };
  });
}

export const repeatsOf = ({ runs, outcome }: CrashTest): number =>
  runs.filter((run) => isViolation(run) && severityOf(run) === severityOf(outcome)).length;

/** Wrong data, then a node that does not restart, then a failed first start. */
const severityOf = ({ kind }: CampaignRun): number =>
  kind === failedFirstStart ? 2 : Number(kind === failedRestart || kind === 'node crashed');

/** The most severe first. */
export function causesOf(tests: readonly CrashTest[], points: SearchRecord['points']): Cause[] {
  const failed = tests.filter(({ outcome }) => isViolation(outcome));
  const ofData = titlesOfWrongData(tests, points);
  const groups = Map.groupBy(failed, (test) => ofData.get(test) ?? symptomOf(test.outcome));
  return Array.from(groups, ([key, own]): Cause => {
    const sorted = own.toSorted(byValueAsExample);
    const example = defined(sorted[0], 'no group is empty');
    const { outcome } = example;
    return {
      title: crashOf(outcome).error === undefined || ofData.has(example) ? key : `${outcome.kind}: ${key}`,
      tests: [example, ...sorted.slice(1)],
      isRepeated: own.some((test) => repeatsOf(test) > 1),
      isProven: severityOf(outcome) === 0,
    };
  }).sort(({ tests: [a] }, { tests: [b] }) => bySeverity(a.outcome, b.outcome));
}

const bySeverity = (a: CampaignRun, b: CampaignRun): number =>
  severityOf(a) - severityOf(b) || rankOf(a.kind) - rankOf(b.kind);

/** A crash that needs less is more likely in practice. */
const demandsOf = ({ outcome, target }: CrashTest): number =>
  16 * Number(crashOf(outcome).weakerThanExt4 ?? false) +
  8 * Number(target.phase !== 'load') +
  4 * Number(target.effect !== 'kill') +
  2 * Number(outcome.nemesis.endsWith(':all')) +
  Number(crashOf(outcome).at.endsWith(lateMinority));

const byValueAsExample = (a: CrashTest, b: CrashTest): number =>
  Number(repeatsOf(b) > 1) - Number(repeatsOf(a) > 1) ||
  bySeverity(a.outcome, b.outcome) ||
  demandsOf(a) - demandsOf(b);

const maxTitleWords = 16;

/** Without times, directories, ids and counts. */
function symptomOf(run: CampaignRun): string {
  const { error, followsCrash } = crashOf(run);
  if (error === undefined) return followsCrash ? run.kind : `${run.kind} before any crash`;
  return error
    .replaceAll(/(?<![\w.])\/[^\s'"]*\//g, '')
    .replaceAll(/\w*\d\w*|\b(Jan|Feb|Mar|Apr|May|Jun|Jul|Aug|Sep|Oct|Nov|Dec)\b/g, '*')
    .replaceAll(/\*([\s.,:/+-]*\*)+/g, '*')
    .replace(/^([^\p{L}]|\p{Lu}\b)+/u, '')
    .split(' ', maxTitleWords)
    .join(' ')
    .trim();
}

/**
 * Wrong data has no error message to compare. Failures share a cause if they are at adjacent points, which form one
 * vulnerable window, or at the same operation in another phase. One during steady load explains all that need no less.
 * A loss that came only with the power loss after the recovery says nothing about its point.
 */
function titlesOfWrongData(tests: readonly CrashTest[], points: SearchRecord['points']): Map<CrashTest, string> {
  const titles = new Map<CrashTest, string>();
  const byPoint = Map.groupBy(tests, ({ point }) => point);
  const isWrong = ({ outcome }: CrashTest): boolean => !!crashOf(outcome).followsCrash && severityOf(outcome) === 0;
  const followsRecovery = ({ outcome }: CrashTest): boolean => crashOf(outcome).followsRecovery === true;
  const isWrongAtPoint = (test: CrashTest): boolean => isWrong(test) && !followsRecovery(test);
  const steady = points.filter(({ isSteady }) => isSteady).flatMap(({ name }) => byPoint.get(name) ?? []);
  const general = steady.filter(isWrongAtPoint).sort((a, b) => demandsOf(a) - demandsOf(b));
  const explains = ({ target: a }: CrashTest, { target: b }: CrashTest): boolean =>
    a.effect === 'kill' ||
    b.phase === 'recovery' ||
    (b.effect !== 'kill' && (a.effect === 'error') === (b.effect === 'error'));
  const byStep = new Map<string, string>();
  let window: CrashTest | undefined;
  for (const { name, isSteady } of points) {
    const own = byPoint.get(name) ?? [];
    const wrong = own.filter(isWrong);
    const passes = own.some(
      ({ target, outcome }) => target.effect === window?.target.effect && outcome.verdict === 'pass',
    );
    if (wrong.length === 0 && passes && !isSteady) window = undefined;
    for (const test of wrong) {
      const { phase, step } = test.target;
      const cause = general.find((one) => explains(one, test));
      if (cause !== undefined) {
        titles.set(test, `${cause.outcome.kind} after a ${faultNameOf(cause.target)} under steady load`);
        continue;
      }
      if (!own.some(isWrongAtPoint)) {
        titles.set(test, `${test.outcome.kind} after a recovery and another power loss`);
        continue;
      }
      if (window?.target.phase !== phase) window = test;
      const title =
        titles.get(window) ?? byStep.get(step) ?? `${test.outcome.kind} in ${phase}, at ${step.split(' ')[2]}`;
      titles.set(test, title);
      byStep.set(step, title);
    }
  }
  return titles;
}
