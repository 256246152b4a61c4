/** The work of `faultline simulate --for`: simulates seeds until the time is up. */

import type { RunRequest } from '../../../run/plan.ts';
import { defined } from '../../../support/defined.ts';
import { EnvironmentError } from '../../../support/errors.ts';
import { nsPerMs, type Time } from '../../../support/time.ts';
import type { SeedExecutor } from '../seeds/seed-kind.ts';
import { GroupShrinker } from './group-shrinker.ts';
import type { SoakGroup, SoakRecord } from './record.ts';
import { SeedFeeder } from './seed-feeder.ts';
import type { Shrink } from './shrink-example.ts';
import { maxListed } from './tally.ts';

/** Also how soon the slots of a new worker are filled. */
const tickMs = 250;
const saveEveryMs = 3000;
const rateWindowMs = 60_000;
/** How long after the deadline running seeds are awaited. */
const graceMs = 10_000;

export interface SoakOptions {
  /** New or resumed. It is updated in place. */
  readonly record: SoakRecord;
  readonly executor: Omit<SeedExecutor, typeof Symbol.asyncDispose>;
  /** True if the executor has no workers of its own, so that the submitter is listed as the only one. */
  readonly isLocal: boolean;
  readonly requestOf: (seed: number) => RunRequest;
  /** The number of failing seeds. */
  readonly stopAfter: number | undefined;
  readonly shrink: Shrink | undefined;
  readonly time: Time;
  readonly signal: AbortSignal;
  /** Stores the record as it is at the call, and then deletes the runs that it no longer names. Must not reject. */
  save(record: SoakRecord, replacedRuns: readonly string[]): Promise<void>;
  onGroup?(created: SoakGroup): void;
}

/** Resolves when the final record is saved. @throws the simulation's error, if all seeds throw; see also `Leftovers.doubt` */
export async function soak(options: SoakOptions): Promise<void> {
  const { record, executor, requestOf, shrink, time, signal, stopAfter = Number.POSITIVE_INFINITY } = options;
  const nowMs = (): number => time.nowNs() / nsPerMs;
  const originMs = nowMs() - record.elapsedMs;
  const replaced: string[] = [];
  let stoppedMs: number | undefined;
  let saving: Promise<void> | undefined;
  let savedMs = Number.NEGATIVE_INFINITY;
  let end = (): void => undefined;
  const ended = new Promise<void>((resolve) => {
    end = resolve;
  });
  const feeder = new SeedFeeder({
    record,
    executor,
    requestOf,
    onSettled(created) {
      if (created !== undefined) options.onGroup?.(created);
      advance();
    },
  });
  const onSettled = (run: string | undefined): void => {
    if (run !== undefined) replaced.push(run);
    savedMs = Number.NEGATIVE_INFINITY;
    advance();
  };
  const shrinker = shrink && new GroupShrinker({ record, requestOf, shrink, nowMs, onSettled });
  const observe = observer(options, feeder, nowMs);
  const isCutShort = (): boolean => signal.aborted || feeder.fatal !== undefined;

  function advance(): void {
    if (stoppedMs === undefined) {
      record.elapsedMs = Math.floor(nowMs() - originMs);
      if (isCutShort()) stoppedMs = nowMs();
      else if (record.elapsedMs < record.durationMs && record.totals.failed < stopAfter) feeder.fill();
      else {
        stoppedMs = nowMs();
        record.state = 'finishing';
        feeder.withdraw(graceMs);
      }
    }
    if (stoppedMs !== undefined && (isCutShort() || nowMs() - stoppedMs >= graceMs)) {
      feeder.abandon(signal.reason);
      // A soak that was cut short has not asked for late violations yet.
      feeder.withdraw(0);
    }
    if (isCutShort()) shrinker?.abandon();
    else shrinker?.advance(stoppedMs !== undefined);
    if (stoppedMs !== undefined && feeder.isDone && !shrinker?.isBusy) end();
  }

  function save(): Promise<void> {
    savedMs = nowMs();
    observe();
    return options.save(record, replaced.splice(0));
  }

  function tick(): void {
    timer = time.after(tickMs, tick);
    advance();
    if (saving !== undefined || nowMs() - savedMs < saveEveryMs) return;
    saving = save().finally(() => {
      saving = undefined;
    });
  }

  record.state = 'running';
  let timer = time.after(0, tick);
  signal.addEventListener('abort', advance);
  await ended;
  timer.cancel();
  signal.removeEventListener('abort', advance);
  // An interrupt after the deadline only cuts shrinking short.
  const hasEnded = (record.state as SoakRecord['state']) === 'finishing';
  if (hasEnded) feeder.countErrors();
  if (hasEnded && feeder.doubt !== undefined && !signal.aborted)
    feeder.fatal ??= { error: new EnvironmentError(feeder.doubt) };
  record.state = hasEnded && feeder.fatal === undefined ? 'ended' : 'interrupted';
  await saving;
  await save();
  if (feeder.fatal !== undefined) throw feeder.fatal.error;
}

/** Returns a function that copies the state of the feeder and the executor into the record. */
function observer({ record, executor, isLocal }: SoakOptions, feeder: SeedFeeder, nowMs: () => number): () => void {
  const samples = [{ atMs: nowMs(), seeds: record.totals.seeds }];
  const sampleAt = (index: number) => defined(samples[index], 'the newest sample and an earlier one are kept');
  const seedsBefore = record.totals.seeds;
  let failuresSeen = 0;
  return () => {
    const atMs = nowMs();
    const { seeds } = record.totals;
    samples.push({ atMs, seeds });
    while (atMs - sampleAt(1).atMs >= rateWindowMs) samples.shift();
    const oldest = sampleAt(0);
    record.seedsPerMinute = Math.round((60_000 * (seeds - oldest.seeds)) / Math.max(1, atMs - oldest.atMs));
    record.pending = feeder.pending;
    const { host, pid } = record.submitter;
    record.workers = isLocal
      ? [{ name: `${host}:${pid}`, slots: executor.slots, busy: feeder.running, finished: seeds - seedsBefore }]
      : executor.workers.map((worker) => ({ ...worker }));
    const failures = executor.machineFailures.slice(failuresSeen);
    failuresSeen += failures.length;
    const { count, latest } = record.machineFailures;
    record.machineFailures = { count: count + failures.length, latest: [...latest, ...failures].slice(-maxListed) };
  };
}
