/**
 * Decides which runs a crash search needs next: the observation, a test of each point, tests of the points that their
 * recoveries show, and repetitions. The choice depends only on earlier results, so a resumed search makes it again.
 */

import type { Shard } from '../../../campaign/planning/shard.ts';
import type { CampaignRun } from '../../../campaign/record/record.ts';
import type { RunRequest } from '../../../config/request.ts';
import type { CrashRecord, ObservedPoint } from '../../../store/crash-record.ts';
import { formatPoint } from '../../../store/crash-record.ts';
import type { RunSummary } from '../../../store/run-summary.ts';
import type { SearchRecord } from '../../../store/search-record.ts';
import { defined } from '../../../support/defined.ts';
import { count } from '../../../support/format.ts';
import { durationMs } from '../../../support/units.ts';
import { containsText, randomPatternsIn } from '../file-names.ts';
import { type CrashTarget, formatCrashPlan, listPoints, parseCrashPlan } from '../point-syntax.ts';
import { steadyOf } from '../run/points.ts';
import { type CrashTest, causesOf, isViolation, testsIn } from './findings.ts';
import { bestObservation, nextObservations } from './observations.ts';
import { pointsWithPatterns, randomPatternsOf } from './random-names.ts';
import { crashOf } from './record.ts';
import { notesOfTests, scopeNotes } from './scope.ts';
import { lateMinorityTests, shardOf, type TestSettings, testsOf, withSteadyPowerLoss } from './tests.ts';

/** More points than this have names that were not generalized. */
const maxPoints = 1000;
/** For a run that is undecided, or misses its point. */
const maxAttempts = 2;
/** For each cause, and each of its tests. */
const maxRepetitions = 4;
const maxRepetitionsOfTest = 2;

export interface SearchSettings extends TestSettings {
  /** The run with `--at list`. The tests differ from it only in their faults, points and seeds. */
  readonly observation: RunRequest;
  /** Restricts the search to the points whose names contain it. */
  readonly filter: string | undefined;
  readonly accept: readonly string[];
  readonly shard: Shard;
}

export interface SearchJob {
  readonly request: RunRequest;
  /** See `CrashRun`. */
  readonly test: string;
  /** From 1. */
  readonly attempt: number;
}

export interface SearchRun {
  readonly run: CampaignRun;
  /** Absent after an error. */
  readonly summary: Pick<RunSummary, 'crash' | 'notes' | 'declared'> | undefined;
}

/** The crash of a test, and the record with the points of the restart after it. */
interface Recovery {
  readonly target: CrashTarget;
  readonly record: CrashRecord;
}

/** Empty unless the test passed, after one crash of one node that had completed its first start. */
function recoveryOf({ run, summary }: SearchRun): Recovery[] {
  if (run.verdict !== 'pass') return [];
  const { targets, hitsAll } = parseCrashPlan(run.nemesis, crashOf(run).at);
  const [target] = targets;
  if (target === undefined || targets.length > 1 || target.phase === 'start' || hitsAll) return [];
  return [{ target, record: defined(summary?.crash, 'a test that passed has a crash record') }];
}

export class CrashSearch {
  readonly #settings: SearchSettings;
  /** By name. */
  readonly #selected = new Map<string, ObservedPoint>();
  #notes: readonly string[] = [];
  #notesOfTests: readonly string[] = [];
  #hasObserved = false;
  #steady: readonly ObservedPoint[] = [];
  #randomPatterns: readonly string[] = [];
  #obstacle: string | undefined;
  #isFinished = false;

  constructor(settings: SearchSettings) {
    this.#settings = settings;
  }

  get record(): SearchRecord {
    const { accept, shard } = this.#settings;
    return {
      points: Array.from(this.#selected, ([name, point]) => ({ name, isSteady: this.#steady.includes(point) })),
      accept: [...accept],
      finished: this.#isFinished ? [shard.index] : [],
      notes: [...this.#notes, ...this.#notesOfTests],
      ...(this.#obstacle !== undefined && { obstacle: this.#obstacle }),
    };
  }

  /** `done` has all earlier jobs, in their order. Empty when the search has finished. */
  next(done: readonly SearchRun[]): SearchJob[] {
    const jobs = this.#hasObserved ? this.#afterTests(done) : this.#afterObservation(done);
    this.#isFinished = jobs.length === 0;
    return jobs;
  }

  /** For an estimate: names the runs that `next` will probably add because of this one. Equal names are one run. */
  expectedAfter(done: SearchRun): string[] {
    const { verdict, kind, repetition = 1 } = done.run;
    const { test } = crashOf(done.run);
    if (test === listPoints) return [];
    if (verdict === 'violation') return repetition === 1 ? [kind] : [];
    if (verdict !== 'pass') return repetition < maxAttempts ? [test] : [];
    return recoveryOf(done)
      .flatMap(({ record }) => pointsWithPatterns(record, this.#randomPatterns))
      .filter((point) => this.#isNewInRecovery(point))
      .flatMap((point) => testsOf(point, this.#settings).map((_, index) => `${formatPoint(point)} ${index}`));
  }

  #afterObservation(done: readonly SearchRun[]): SearchJob[] {
    const { observation, filter, shard, faults } = this.#settings;
    const results = done.map(({ run, summary }) => ({ verdict: run.verdict, crash: summary?.crash }));
    const next = nextObservations(results);
    if (next.length > 0)
      return next.map((at, index) =>
        this.#job({ nemesis: observation.nemesis, at }, listPoints, done.length + index + 1),
      );
    const { run, summary } = defined(done[bestObservation(results)], 'the best observation is among the finished runs');
    this.#randomPatterns = randomPatternsIn(crashOf(run).at);
    // The bug that kept a follower from catching up may show as lost data at a point.
    const hasPoints = summary?.crash?.points.some(({ phase }) => phase === 'load');
    if (run.verdict === 'undecided' && hasPoints) this.#obstacle = `the observation was undecided: ${run.headline}`;
    else if (run.verdict !== 'pass') {
      this.#notes = [...(summary?.notes ?? [])];
      return this.#giveUp(`no crash point was tested: ${run.headline}`);
    }
    const record = defined(summary?.crash, 'an observation that passed or has points has a crash record');
    const { failedAction } = record;
    const observed = withSteadyPowerLoss(record.points);
    if (failedAction !== undefined && !/^(start|load|catch-up|recovery)\b/.test(filter ?? ''))
      this.#obstacle = `admin action '${failedAction}' failed, so its points are unknown`;
    this.#hasObserved = true;
    const scope = scopeNotes(observed, { ...this.#settings, workload: observation.workload });
    this.#notes = [...(summary?.notes ?? []), ...scope];
    const ofLoad = observed.filter(({ phase }) => phase === 'load');
    if (ofLoad.length === 0) return this.#giveUp('no crash point was tested: the load caused no file operation');
    this.#steady = steadyOf(ofLoad);
    // A recovery needs an earlier crash.
    const points = observed.filter((point) =>
      filter?.startsWith('recovery') ? ofLoad.includes(point) : this.#matches(point),
    );
    if (points.length > maxPoints)
      return this.#giveUp(
        `expected at most ${count(maxPoints)} crash points, found ${count(points.length)}; select some with --at`,
      );
    const tests = points.flatMap((point) => this.#select(point).map((job) => ({ point, job })));
    if (tests.length === 0)
      return this.#giveUp(
        `--at '${filter}' matches no crash point for ${faults.join(', ')}; see faultline crash --list`,
      );
    return tests
      .filter(({ point }) => shardOf(formatPoint(point), shard.of) === shard.index)
      .sort((a, b) => a.point.count - b.point.count)
      .map(({ job }) => job);
  }

  #afterTests(done: readonly SearchRun[]): SearchJob[] {
    const tests = testsIn(done.map(({ run }) => run));
    const passed = done
      .filter(({ run }) => run.verdict === 'pass')
      .map(({ summary }) => defined(summary, 'a run that passed has a summary'));
    this.#notesOfTests = notesOfTests(passed, this.#notes);
    const jobs = [...this.#repetitions(tests), ...this.#retries(tests), ...this.#inRecovery(done)];
    const { filter, shard } = this.#settings;
    if (jobs.length === 0 && shard.of === 1 && ![...this.#selected.values()].some((point) => this.#matches(point)))
      return this.#giveUp(`--at '${filter}' matches no crash point`);
    return jobs;
  }

  #repetitions(tests: readonly CrashTest[]): SearchJob[] {
    const repetitionsOf = ({ runs }: CrashTest): number => runs.length - 1 - runs.findIndex(isViolation);
    return causesOf(tests, this.record.points).flatMap((cause) => {
      const spent = cause.tests.reduce((sum, test) => sum + repetitionsOf(test), 0);
      const test = cause.tests.find((one) => repetitionsOf(one) < maxRepetitionsOfTest);
      if (cause.isRepeated || spent >= maxRepetitions || test === undefined) return [];
      const crash = crashOf(test.outcome);
      return this.#job({ nemesis: test.outcome.nemesis, at: crash.at }, crash.test, test.runs.length + 1);
    });
  }

  #retries(tests: readonly CrashTest[]): SearchJob[] {
    return tests.flatMap(({ outcome, runs }) => {
      if (['pass', 'violation'].includes(outcome.verdict) || runs.length >= maxAttempts) return [];
      const { at, test, isMissed } = crashOf(outcome);
      const { targets, ...scope } = parseCrashPlan(outcome.nemesis, at);
      const last = defined(targets.at(-1), 'the test of a crash point has a target');
      // A slower machine may not get to a late occurrence. The first would be a weaker test.
      const occurrence = isMissed && last.phase === 'load' ? Math.min(2, last.occurrence) : last.occurrence;
      const crash = formatCrashPlan({ targets: targets.with(-1, { ...last, occurrence }), ...scope });
      return this.#job(crash, test, runs.length + 1);
    });
  }

  /** What a recovery does depends on the crash before it. Each of its points follows the most common crash that led to it. */
  #inRecovery(done: readonly SearchRun[]): SearchJob[] {
    const fileNames = done.map(({ summary }) => summary?.crash?.fileNames ?? []);
    this.#randomPatterns = randomPatternsOf(fileNames, this.#randomPatterns);
    const frequencyOf = ({ target }: Recovery): number =>
      target.phase === 'load'
        ? defined(this.#selected.get(formatPoint(target)), 'only selected points are tested').count
        : 0;
    return done
      .flatMap(recoveryOf)
      .sort((a, b) => frequencyOf(b) - frequencyOf(a))
      .flatMap(({ target, record }) =>
        pointsWithPatterns(record, this.#randomPatterns)
          .filter((point) => this.#isNewInRecovery(point))
          .flatMap((point) =>
            this.#selected.size < 2 * maxPoints
              ? this.#select(point, [target])
              : this.#giveUp('the recoveries have too many crash points; select some with --at'),
          ),
      );
  }

  #isNewInRecovery(point: ObservedPoint): boolean {
    if (this.#steady.some(({ step }) => step === point.step) || !this.#matches(point)) return false;
    // Where a recovery seems to end varies with the timing, so only the first that has an operation decides about it.
    return [point, { ...point, moment: 'before' as const }].every((one) => !this.#selected.has(formatPoint(one)));
  }

  #matches(point: ObservedPoint): boolean {
    return containsText(formatPoint(point), this.#settings.filter ?? '');
  }

  #select(point: ObservedPoint, earlier?: readonly CrashTarget[]): SearchJob[] {
    const late = this.#steady.includes(point) ? lateMinorityTests(point, this.#settings) : [];
    const tests = [...testsOf(point, this.#settings, earlier), ...late].map(formatCrashPlan);
    if (tests.length > 0) this.#selected.set(formatPoint(point), point);
    return tests.map((test) => this.#job(test, `${test.nemesis} at ${test.at}`, 1));
  }

  /** With the same seed, a checkpoint or a queue would answer a repetition with the first result. */
  #job(crash: { nemesis: string; at: string }, test: string, attempt: number): SearchJob {
    const { observation } = this.#settings;
    const waitsLonger = attempt > 1 && crash.at.startsWith('load');
    const timeLimit = waitsLonger
      ? `${2 * durationMs(observation.timeLimit, '--time-limit')}ms`
      : observation.timeLimit;
    return { request: { ...observation, ...crash, timeLimit, seed: observation.seed + attempt - 1 }, test, attempt };
  }

  #giveUp(obstacle: string): [] {
    this.#obstacle = obstacle;
    return [];
  }
}
