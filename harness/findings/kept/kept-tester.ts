/** Runs kept findings as regression tests. */

import { shortStory } from '../../diagnosis/short-story.ts';
import { hasVirtualTime } from '../../environments/catalogue.ts';
import type { RunRequest } from '../../run/plan.ts';
import { requireKnownOperations } from '../../run/planning/known-operations.ts';
import { isSchedule, type Repeatable } from '../../run/recipe.ts';
import { publish } from '../../run/stored-run.ts';
import { failuresIn, type OtherFailure } from '../../store/diagnosis.ts';
import { type Doubt, doubt, isSuspect, mostSeriousFirst } from '../../store/doubts.ts';
import { idIn } from '../../store/run-id.ts';
import { declaredIn } from '../../store/run-summary.ts';
import { defined } from '../../support/defined.ts';
import { EnvironmentError, UsageError } from '../../support/errors.ts';
import { counted } from '../../support/format.ts';
import { monotonicMs } from '../../support/host.ts';
import { durationMs } from '../../support/units.ts';
import { type Attempt, type CheckedRun, type Replayer, variantOf } from '../replay/attempts.ts';
import { type RunRecords, readRunRecords } from '../replay/baseline.ts';
import { describeSeconds } from '../replay/describe-rate.ts';
import { type Hits, hitsOf, progressOf, sumOfHits } from '../replay/hits.ts';
import { doubtsOfReplay, judgeReplays } from '../replay/judge-replays.ts';
import { type AcceptedFinding, isKeptSuspect, resembles } from './accepted.ts';
import { doubtsOfProof, proofRequestOf } from './fault-proof.ts';
import { withOnly } from './fault-subsets.ts';
import type { KeptFinding, KeptRecipe } from './kept-file.ts';
import {
  describeQuickReplays,
  describeQuickRuns,
  quickReplays,
  quickSeconds,
  quickSecondsBeforeProof,
  shortened,
} from './quick-check.ts';
import {
  describeNeed,
  maxRecipeTest,
  maxReplays,
  replaysNeeded,
  replaysOfRare,
  secondsNeeded,
} from './replay-count.ts';
import type { KeptResult } from './result.ts';
import { faultsOfTest } from './test-faults.ts';
import { triage } from './triage.ts';

export interface KeptTesterOptions {
  readonly replayer: Replayer;
  readonly store: string;
  readonly accepted: readonly AcceptedFinding[];
  readonly signal: AbortSignal;
  /** Whether to go on until a fix is confirmed. Otherwise the finding gets a quick check. */
  readonly confirms: (finding: KeptFinding) => boolean;
  /** The test of a recipe starts no run after this time. */
  readonly limitMs?: number | undefined;
  /** Applies the user's flags. @throws UsageError */
  readonly withSettings: (request: RunRequest, name: string) => RunRequest;
}

interface Outcome extends Pick<KeptResult, 'state' | 'why' | 'mayBe' | 'story' | 'notes' | 'doubts'> {
  readonly directory?: string;
}

/** How far the test of a finding has come. */
interface Tally {
  readonly startMs: number;
  replays: number;
  /** As in `3 of 7 clean replays`. */
  done?: string;
  /** When it is expected to end. */
  endMs?: number;
}

interface Examined extends CheckedRun, RunRecords {
  readonly doubts: readonly Doubt[];
}

const verdicts: Readonly<Record<KeptResult['state'], KeptResult['verdict']>> = {
  fixed: 'pass',
  'not recurred': 'pass',
  accepted: 'pass',
  'accepted, but not found': 'pass',
  recurred: 'violation',
  new: 'violation',
  undecided: 'undecided',
  error: 'error',
};

/** A busy machine may spoil a few replays, which are then repeated. */
const minSpoiledReplays = 3;
const maxSpoiledReplays = 50;

export class KeptTester {
  readonly #options: KeptTesterOptions;
  readonly #running = new Map<string, Tally>();

  constructor(options: KeptTesterOptions) {
    this.#options = options;
  }

  /** One phrase for each test that is under way. */
  get status(): string[] {
    return Array.from(this.#running, ([name, { done = 'in its first run', endMs = 0 }]) => {
      const seconds = (endMs - monotonicMs()) / 1000;
      return `${name}: ${done}${seconds > 0 ? `, about ${describeSeconds(seconds)} left` : ''}`;
    });
  }

  async test(finding: KeptFinding): Promise<KeptResult> {
    const { name, system } = finding;
    const { store } = this.#options;
    const startMs = monotonicMs();
    const tally: Tally = { startMs, replays: 0 };
    this.#running.set(name, tally);
    const { directory, ...outcome } = await this.#outcomeOf(finding, tally).catch((error: unknown): Outcome => {
      if (error instanceof UsageError) return { state: 'undecided', why: `it cannot be replayed: ${error.message}` };
      if (error instanceof EnvironmentError) return { state: 'error', why: error.message };
      throw error;
    });
    this.#running.delete(name);
    if (directory !== undefined) await publish(store, directory);
    const reason = this.#reasonFor(finding);
    return {
      name,
      system,
      verdict: verdicts[outcome.state],
      ...outcome,
      ...(reason !== undefined && { reason }),
      replays: tally.replays,
      wallMs: Math.round(monotonicMs() - startMs),
      ...(directory !== undefined && { id: idIn(store, directory) }),
    };
  }

  #reasonFor({ name }: KeptFinding): string | undefined {
    return this.#options.accepted.find((one) => one.name === name)?.reason;
  }

  async #outcomeOf(finding: KeptFinding, tally: Tally): Promise<Outcome> {
    const { replayer, signal, confirms } = this.#options;
    const isQuick = !confirms(finding);
    const isAccepted = this.#reasonFor(finding) !== undefined;
    const { replay, recipe } = finding;
    if (recipe !== undefined) return this.#outcomeOfRecipe(finding, recipe, tally);
    if (replay === undefined) return withoutTest(finding, isAccepted);
    const needed = replaysNeeded(replay);
    const most = needed ?? (isQuick ? maxReplays(replay) : replaysOfRare(replay));
    if (most === 0) return withoutTest(finding, isAccepted);
    const schedule = this.#withSettings(finding, replay.schedule, replay.requiredOptions);
    const neededFaults = withOnly(faultsOfTest(finding), schedule);
    const proof = proofRequestOf(neededFaults);
    const replays: Doubt[][] = [];
    const seconds = proof === undefined ? quickSeconds : quickSecondsBeforeProof;
    const proofMs =
      proof === undefined || hasVirtualTime(proof.environment) ? 0 : durationMs(proof.timeLimit, 'timeLimit');
    let clean = 0;
    let wanted = isQuick ? 1 : most;
    while (judgeReplays(replays, wanted) !== 'pass') {
      const run = await this.#examine(
        finding,
        tally,
        await replayer.replay(variantOf(schedule, tally.replays++), signal),
      );
      if ('state' in run) return run;
      const doubts = doubtsOfReplay(run, replay.checked, run.doubts);
      replays.push(doubts);
      const spoiled = replays.filter(({ length }) => length > 0).length;
      if (doubts.some(isSuspect) || spoiled >= Math.min(maxSpoiledReplays, Math.max(minSpoiledReplays, wanted / 2)))
        return undecided('its replays prove nothing', doubts, run.directory);
      await replayer.discard(run);
      const msEach = (monotonicMs() - tally.startMs) / replays.length;
      if (isQuick) wanted = Math.min(most, quickReplays(schedule, seconds, msEach / 1000));
      clean = replays.length - spoiled;
      tally.done = `${clean} of ${counted(Math.max(clean, wanted), 'clean replay')}`;
      tally.endMs = monotonicMs() + Math.max(0, wanted - clean) * msEach + proofMs;
    }
    if (needed === undefined && !isQuick) return withoutTest(finding, isAccepted);
    const notes: string[] = [];
    if (proof !== undefined) {
      const run = await this.#examine(finding, tally, await replayer.replay({ request: proof }, signal));
      if ('state' in run) return run;
      const doubts = doubtsOfProof(run, run.doubts, neededFaults, replay.checked);
      if (judgeReplays([doubts], 1) !== 'pass')
        return undecided('its faults can no longer be injected', doubts, run.directory);
      notes.push(...(declaredIn(run.verdict).declared ?? []), ...(run.verdict.notes ?? []));
      await replayer.discard(run);
    }
    const noted = notes.length > 0 && { notes };
    if (isQuick) return { ...notRecurred(describeQuickReplays(clean, replay.rate, schedule), isAccepted), ...noted };
    const why = `the fix is confirmed by ${counted(clean, 'clean replay')}; with the bug, ${replay.rate.failed} of ${replay.rate.replays} failed`;
    return { state: isAccepted ? 'accepted, but not found' : 'fixed', why, ...noted };
  }

  /** Each run of a recipe proves its own faults. One with a doubt adds no hits. */
  async #outcomeOfRecipe(finding: KeptFinding, kept: KeptRecipe, tally: Tally): Promise<Outcome> {
    const { replayer, signal, confirms, limitMs = durationMs(maxRecipeTest, '--for') } = this.#options;
    const isQuick = !confirms(finding);
    const isAccepted = this.#reasonFor(finding) !== undefined;
    const { rate, checked, requiredOptions, ...given } = kept;
    const recipe = this.#withSettings(finding, given, requiredOptions);
    const short = isQuick ? shortened(recipe) : recipe;
    const elapsedSeconds = (): number => (monotonicMs() - tally.startMs) / 1000;
    let hits: Hits = {};
    let share = 0;
    let spoiled = 0;
    let isShortened = false;
    const hasTimeForMore = (): boolean => elapsedSeconds() * (1 + 1 / tally.replays) <= quickSeconds;
    tally.endMs = tally.startMs + (isQuick ? 1000 * quickSeconds : Math.min(limitMs, 1000 * secondsNeeded(rate)));
    while (share < 1 && (!isQuick || share === 0 || hasTimeForMore())) {
      if (1000 * elapsedSeconds() >= limitMs) return outOfTime(hits, kept, elapsedSeconds(), isAccepted);
      // If a short run was too short for the faults to hit, the next has the full length.
      const subject = tally.replays === 0 || share > 0 ? short : recipe;
      isShortened = subject !== recipe;
      const run = await this.#examine(
        finding,
        tally,
        await replayer.replay(variantOf(subject, tally.replays++), signal),
      );
      if ('state' in run) return run;
      // A short run has fewer operations than the one that failed, but its hits count them.
      const doubts = doubtsOfReplay(run, isShortened ? { ...checked, successes: {} } : checked, run.doubts);
      if (doubts.length === 0) hits = sumOfHits(hits, await hitsOf(run.directory));
      else if (doubts.some(isSuspect) || ++spoiled >= Math.max(minSpoiledReplays, tally.replays / 2))
        return undecided('its runs prove nothing', doubts, run.directory);
      await replayer.discard(run);
      ({ share } = progressOf(hits, rate));
      if (isQuick && share === 0 && tally.replays - spoiled >= minSpoiledReplays)
        return outOfTime(hits, kept, elapsedSeconds(), isAccepted);
      tally.done = `${counted(tally.replays - spoiled, 'clean run')}, or ${Math.floor(100 * share)}% of what confirms a fix`;
      if (!isQuick && share > 0) tally.endMs = tally.startMs + Math.min(limitMs, (1000 * elapsedSeconds()) / share);
    }
    const runs = tally.replays - spoiled;
    if (isQuick) return notRecurred(describeQuickRuns(counted(runs, 'fresh run'), share, isShortened), isAccepted);
    const clean = `${counted(runs, 'clean run')} in ${describeSeconds(elapsedSeconds())}`;
    const why = `the fix is confirmed by ${clean}; with the bug, it failed ${counted(rate.failed, 'time')} in ${describeSeconds(rate.seconds)}`;
    return { state: isAccepted ? 'accepted, but not found' : 'fixed', why };
  }

  /** @throws UsageError */
  #withSettings<Subject extends Repeatable>(
    { name, path }: KeptFinding,
    given: Subject,
    requiredOptions: readonly string[] = [],
  ): Subject {
    const subject = { ...given, request: this.#options.withSettings(given.request, name) };
    const missing = requiredOptions.find((option) => !Object.hasOwn(subject.request.options, option));
    if (missing !== undefined)
      throw new UsageError(`${path} has no value for '${missing}'; run faultline test --option ${missing}=VALUE`);
    if (isSchedule(subject)) requireKnownOperations(subject, path);
    return subject;
  }

  /** Resolves to the run, with the doubts that the accepted findings leave, unless it decides the test. */
  async #examine(finding: KeptFinding, { done }: Tally, attempt: Attempt): Promise<Outcome | Examined> {
    if (attempt.outcome === 'interrupted')
      return { state: 'undecided', why: done === undefined ? 'interrupted' : `interrupted after ${done}` };
    if (attempt.outcome === 'error') return { state: 'error', why: attempt.why };
    const { run } = attempt;
    const { replayer, signal } = this.#options;
    const accepted = this.#options.accepted.filter(({ system }) => system === finding.system);
    const own = failuresIn(run.verdict.diagnosis).find((failure) => resembles(failure, finding));
    const explained = ({ headline, story = [] }: OtherFailure, directory = run.directory) => ({
      why: headline,
      story: shortStory(story),
      directory,
    });
    const { suspect } = run.verdict;
    // Its messages name whichever nodes and keys were hit, but the replay has only its faults.
    if (suspect?.kind === finding.kinds[0] && this.#reasonFor(finding) !== undefined)
      return { state: 'accepted', ...explained(suspect) };
    if (own !== undefined && this.#reasonFor(finding) === undefined) return { state: 'recurred', ...explained(own) };
    const { newFinding, doubts } = await triage(run, accepted, { replayer, signal, own: finding });
    const [failure] = newFinding?.failures ?? [];
    const mayBe = newFinding?.mayBe;
    if (failure !== undefined)
      return { state: 'new', ...explained(failure, newFinding?.directory), ...(mayBe !== undefined && { mayBe }) };
    if (own !== undefined && !doubts.some(isSuspect)) return { state: 'accepted', ...explained(own) };
    return { ...run, ...defined(await readRunRecords(run.directory), 'a checked run has its records'), doubts };
  }
}

function undecided(consequence: string, given: readonly Doubt[], directory: string): Outcome {
  const doubts = mostSeriousFirst(given);
  const first = defined(doubts[0], 'an undecided run has a doubt');
  const why = `${isSuspect(first) ? 'the system looked wrong in its test' : consequence}: ${first.what}`;
  return { state: 'undecided', why, doubts, ...(first.story && { story: first.story }), directory };
}

function withoutTest(finding: KeptFinding, isAccepted: boolean): Outcome {
  const need = finding.replay === undefined ? '' : `, which would take ${describeNeed(finding.replay)}`;
  const why = isKeptSuspect(finding)
    ? 'it is a suspect, which no replay can prove'
    : `it is too rare for replays to confirm a fix${need}`;
  return unconfirmed(why, isAccepted);
}

function outOfTime(hits: Hits, { rate }: KeptRecipe, seconds: number, isAccepted: boolean): Outcome {
  const { share, name, count, needed } = progressOf(hits, rate);
  const state = `it did not recur in ${describeSeconds(seconds)}, but '${name}' succeeded only ${count} of the ${needed} times that confirm a fix`;
  if (share === 0) return unconfirmed(`${state}; if the system has changed, find and keep it again`, isAccepted);
  const minutes = Math.ceil((1.1 * seconds) / share / 60);
  return unconfirmed(
    `${state}; that would take about ${describeSeconds(seconds / share)}: run faultline test --confirm --for ${minutes}m`,
    isAccepted,
  );
}

/** A quick check proves no fix, so an accepted finding stays accepted. */
const notRecurred = (why: string, isAccepted: boolean): Outcome => ({
  state: isAccepted ? 'accepted' : 'not recurred',
  why,
});

const unconfirmed = (why: string, isAccepted: boolean): Outcome =>
  isAccepted ? { state: 'accepted', why } : { state: 'undecided', why, doubts: [doubt('few-replays', why)] };
