/**
 * Finds out what repeats a violation best: a replay, a recipe, or the original run. The simple methods come first.
 * Then it runs one at a time, and always the one with the most failures per second, counting a guess that fades
 * with its time.
 */

import { walkIn } from '../../../nemesis/fault-list.ts';
import { companionsIn, withCompanions } from '../../run/companions/plans.ts';
import { isValidRequest, type RunRequest } from '../../run/plan.ts';
import { isSchedule, type Repeatable, recipesOf } from '../../run/recipe.ts';
import type { OtherFailure } from '../../store/diagnosis.ts';
import type { Schedule } from '../../store/schedule/schedule.ts';
import { durationMs } from '../../support/units.ts';
import type { CheckedRun, Replayer } from './attempts.ts';
import { causesAmong } from './moments.ts';
import type { Best } from './reduce.ts';
import { failuresOf, type Sought } from './same-violation.ts';
import { Sampler } from './sampler.ts';
import { shrinkableSchedule } from './shrinkable.ts';

export type MethodName = 'replay' | 'recipe' | 'original';

export interface Method {
  readonly name: MethodName;
  readonly subject: Repeatable;
  /** The share of its runs that are expected to fail. */
  readonly guess: number;
  /** It has only these faults of the run. It is dropped unless one of its first tries shows the very same kind. */
  readonly simple?: { readonly faults: readonly string[]; readonly tries: number };
}

/** A method with companions is tried after about three misses without them. */
const guessWithCompanions = 0.25;

/** Each method without the companions of its run, and then with them. */
export const aloneFirst = (methods: readonly Method[]): Method[] =>
  methods.flatMap((method) =>
    companionsIn(method.subject.request).length === 0
      ? method
      : [
          { ...method, subject: withCompanions(method.subject) },
          { ...method, guess: guessWithCompanions * method.guess },
        ],
  );

/** `original` is the request of the run before it stopped early. */
export function methodsOf(schedule: Schedule, original: RunRequest, momentsMs: readonly number[]): Method[] {
  const parts = shrinkableSchedule(schedule);
  const windows = parts.windows(new Set(), momentsMs);
  const causesMs = causesAmong(momentsMs, schedule);
  // The windows of a final read reach to the end of the load.
  const beforeFinalRead = causesMs.length < momentsMs.length ? parts.windows(new Set(), causesMs).slice(1, 2) : [];
  const replays = [
    ...beforeFinalRead.map((window) => ({ removed: window.parts, guess: 0.4 })),
    { removed: windows[1]?.parts, guess: 0.5 },
    { removed: windows[2]?.parts, guess: 0.3 },
    { removed: [], guess: 0.3 },
  ].filter(({ removed }, at, all) => all.findIndex((one) => one.removed?.length === removed?.length) === at);
  const recipes = recipesOf({ ...schedule, request: original }, momentsMs);
  // Without a walk, a recipe differs from the original run only in its seed.
  const guess = walkIn(original.nemesis) === undefined ? 0.15 : 0.4;
  return [
    ...replays.flatMap(({ removed, guess }): Method[] => {
      const subject = removed && parts.without(new Set(removed));
      return subject === undefined ? [] : [{ name: 'replay', subject, guess }];
    }),
    ...recipes.map((subject, at): Method => ({ name: 'recipe', subject, guess: at === 0 ? 1 : 0.7 })),
    ...(isValidRequest(original)
      ? [{ name: 'original', subject: { request: original, keepsSeed: true }, guess } as const]
      : []),
  ];
}

export interface Tried extends Method {
  readonly sampler: Sampler;
  /** Its first run that failed, or its first with the sought kind. */
  example?: Best;
}

export interface Choice {
  readonly tried: readonly Tried[];
  /** Undefined if no run has failed. Only its example stays in the store. */
  readonly chosen: (Tried & { readonly example: Best }) | undefined;
  /** The first run of each other kind of violation. These stay too. */
  readonly others: readonly CheckedRun[];
  readonly error?: string;
}

interface ChoiceOptions {
  readonly replayer: Replayer;
  readonly sought: Sought;
  readonly signal: AbortSignal;
  /** True once the time is needed for a method that has failed at all. */
  readonly isLate: () => boolean;
  /** Ends the first tries of the simple methods. By default, they all finish. */
  readonly simpleSignal?: AbortSignal;
  readonly onRun: (tried: readonly Tried[]) => void;
}

const startSeconds = 4;
const maxErrorsInARow = 3;
/** Shrinking shortens a replay, and so multiplies its failures per second. */
const replayAdvantage = 2;
const convincingFailures = 2;
/** A simple method that has failed once gets this many runs to convince, before any other competes with it. */
const maxSimpleRuns = 5;

const secondsOf = ({ request }: Repeatable): number => startSeconds + durationMs(request.timeLimit, 'timeLimit') / 1000;

const promiseOf = ({ subject, guess, sampler }: Tried): number =>
  (sampler.failed + guess) / (sampler.seconds + secondsOf(subject));

const meritOf = ({ subject, sampler }: Tried): number =>
  ((isSchedule(subject) ? replayAdvantage : 1) * sampler.failed ** 2) / ((sampler.failed + 1) * sampler.seconds);

/** A replay that fails in every other run needs no comparison. Among several simple ones, one may fail once by luck. */
function isConvincing({ subject, simple, sampler: { failed, replays } }: Tried, all: readonly Tried[]): boolean {
  if (simple !== undefined) return failed >= convincingFailures && (!isSchedule(subject) || 2 * failed >= replays);
  if (isSchedule(subject) && failed > 0 && 2 * failed >= replays) return true;
  return (
    failed >= convincingFailures && all.some((one) => one.name === 'recipe' && !one.simple && one.sampler.replays > 0)
  );
}

/** Tries the methods side by side, and starts no further one after a failure. */
async function tryEach(methods: readonly Tried[], options: ChoiceOptions, onRun: () => void): Promise<void> {
  const { replayer, simpleSignal = options.signal } = options;
  const signal = AbortSignal.any([options.signal, simpleSignal]);
  const running: Promise<void>[] = [];
  for (const { sampler } of methods.flatMap((one) => Array.from({ length: one.simple?.tries ?? 0 }, () => one))) {
    if (!(await replayer.untilRoom(signal)) || methods.some(hasFailed)) break;
    running.push(sampler.next(signal).then(onRun));
  }
  await Promise.all(running);
}

const hasFailed = ({ sampler }: Tried): boolean => sampler.failed > 0;

export async function chooseMethod(methods: readonly Method[], options: ChoiceOptions): Promise<Choice> {
  const { replayer, sought, signal, isLate, onRun } = options;
  const others = new Map<string, CheckedRun>();
  const examples: CheckedRun[] = [];
  const tried = methods.map((method): Tried => {
    function keeps(run: CheckedRun, isFailure: boolean, wallMs: number): boolean {
      const kind = kindOf(run);
      const isNewKind = kind !== undefined && kind !== sought.kind && !others.has(kind);
      if (isNewKind) others.set(kind, run);
      const isExample = isFailure && (one.example === undefined || isBetter(run, one.example.run));
      if (isExample) one.example = { subject: method.subject, run, wallMs };
      if (isExample) examples.push(run);
      return isNewKind || isExample;
    }
    // With fewer faults, another kind of violation is more likely another bug than another symptom.
    const ignores = (other: OtherFailure): boolean => other.kind !== sought.kind || sought.ignores?.(other) === true;
    const own = method.simple === undefined ? sought : { ...sought, ignores };
    const one: Tried = { ...method, sampler: new Sampler(method.subject, { replayer, sought: own, keeps }) };
    return one;
  });
  const kindOf = ({ verdict }: CheckedRun): string | undefined =>
    verdict.diagnosis && failuresOf(verdict).find((failure) => !sought.ignores?.(failure))?.kind;
  const isBetter = (run: CheckedRun, than: CheckedRun): boolean =>
    kindOf(run) === sought.kind && kindOf(than) !== sought.kind;
  const leading = (): Choice['chosen'] =>
    tried
      .flatMap(({ example, ...one }) => (example === undefined ? [] : { ...one, example }))
      .sort((a, b) => meritOf(b) - meritOf(a))[0];

  for (const count of [0, 1]) {
    const simple = tried.filter((one) => one.simple?.faults.length === count);
    if (!tried.some(hasFailed)) await tryEach(simple, options, () => onRun(tried));
  }

  const errors = new Map<Tried, string[]>();
  const usable = (): Tried[] =>
    tried.filter(
      (one) => (one.simple === undefined || hasFailed(one)) && (errors.get(one)?.length ?? 0) < maxErrorsInARow,
    );
  while (!signal.aborted) {
    const leader = leading();
    if (leader !== undefined && (isLate() || isConvincing(leader, tried))) break;
    const unconfirmed = usable().filter(({ simple, sampler }) => simple && sampler.started < maxSimpleRuns);
    const [next] = (unconfirmed.length > 0 ? unconfirmed : usable()).sort((a, b) => promiseOf(b) - promiseOf(a));
    if (next === undefined) break;
    const attempt = await next.sampler.next(signal);
    errors.set(next, attempt.outcome === 'error' ? [...(errors.get(next) ?? []), attempt.why] : []);
    onRun(tried);
  }
  const chosen = leading();
  const kept = [...others.values()].filter((run) => run !== chosen?.example.run);
  for (const run of examples) if (run !== chosen?.example.run && !kept.includes(run)) await replayer.discard(run);
  const error = usable().length === 0 ? [...errors.values()].flat().at(-1) : undefined;
  return { tried, chosen, others: kept, ...(error !== undefined && { error }) };
}
