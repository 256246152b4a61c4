/** Replays schedules and runs recipes on real processes, a limited number at a time. */

import { mkdtempSync, writeFileSync } from 'node:fs';
import { rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { withoutSecretOptions } from '../../config/secret-options.ts';
import { hasVirtualTime } from '../../environments/catalogue.ts';
import type { Executor } from '../../run/jobs/job.ts';
import { Pacer } from '../../run/jobs/pacing.ts';
import type { RunResult, RunUnit } from '../../run/jobs/run-unit.ts';
import { isSchedule, type Repeatable } from '../../run/recipe.ts';
import { readVerdictRecord } from '../../store/layout.ts';
import type { VerdictRecord } from '../../store/run-record.ts';
import { serialiseSchedule } from '../../store/schedule/schedule.ts';
import { monotonicMs } from '../../support/host.ts';
import { removeTree } from '../../support/locked-files.ts';

export type Attempt =
  | { readonly outcome: 'checked'; readonly run: CheckedRun; readonly wallMs: number }
  | { readonly outcome: 'error'; readonly why: string }
  | { readonly outcome: 'interrupted' };

export interface CheckedRun {
  readonly directory: string;
  readonly verdict: VerdictRecord;
}

/** Without a `scheduleFile`, it is an ordinary run. */
type Work = Pick<RunUnit, 'request' | 'scheduleFile' | 'stopOnViolation'>;

export interface Replayer {
  /** Waits until this machine can take another replay. Resolves to false once the signal has aborted. */
  untilRoom(signal: AbortSignal): Promise<boolean>;
  replay(subject: Repeatable, signal: AbortSignal): Promise<Attempt>;
  /** From now on, one replay runs at a time. Returns false if that was so already, or the user has chosen their number. */
  runAlone?(): boolean;
  /** Removes a run from the store. */
  discard(run: Pick<CheckedRun, 'directory'>): Promise<void>;
}

/** The runs are in the user's store, where `faultline clean` finds their faults if this process is killed. */
export class ExecutorReplayer implements Replayer {
  readonly #executor: Executor<RunUnit, RunResult>;
  readonly #minRunning: number;
  readonly #pacer = new Pacer();
  /** With their start times. */
  readonly #running = new Map<Promise<Attempt>, number>();
  #slots: number;
  #finishedMs = 0;
  #place = 0;

  /** Beyond `minRunning`, the executor's slots are used only while the CPUs have time. */
  constructor(executor: Executor<RunUnit, RunResult>, minRunning: number) {
    this.#executor = executor;
    this.#minRunning = minRunning;
    this.#slots = executor.slots;
  }

  runAlone(): boolean {
    if (this.#slots <= this.#minRunning) return false;
    this.#slots = 1;
    return true;
  }

  async untilRoom(signal: AbortSignal): Promise<boolean> {
    while (!signal.aborted) {
      const active = this.#running.size;
      const runMs = [...this.#running.values()].reduce((sum, ms) => sum + monotonicMs() - ms, this.#finishedMs);
      const isFull = active >= this.#slots;
      if (!isFull && active < this.#minRunning) break;
      const oneEnds = Promise.race(this.#running.keys()).then(() => false);
      if (await (isFull ? oneEnds : Promise.race([oneEnds, this.#pacer.hasRoom(active, runMs)]))) break;
    }
    return !signal.aborted;
  }

  async replay(subject: Repeatable, signal: AbortSignal): Promise<Attempt> {
    const { request } = subject;
    if (!isSchedule(subject))
      return this.#run({ request, ...(!hasVirtualTime(request.environment) && { stopOnViolation: true }) }, signal);
    // Synchronous, so that the next `untilRoom` counts this replay.
    const scratch = mkdtempSync(join(tmpdir(), 'faultline-shrink-'));
    try {
      const scheduleFile = join(scratch, 'schedule.json');
      writeFileSync(scheduleFile, serialiseSchedule({ ...subject, request: withoutSecretOptions(request) }));
      return await this.#run({ request, scheduleFile }, signal);
    } finally {
      await rm(scratch, { recursive: true, force: true });
    }
  }

  async #run(unit: Work, signal: AbortSignal): Promise<Attempt> {
    while (this.#running.size >= this.#slots) await Promise.race(this.#running.keys());
    const startMs = monotonicMs();
    const attempt: Promise<Attempt> = this.#execute(unit, signal).finally(() => {
      this.#running.delete(attempt);
      this.#finishedMs += monotonicMs() - startMs;
    });
    this.#running.set(attempt, startMs);
    return attempt;
  }

  async discard({ directory }: Pick<CheckedRun, 'directory'>): Promise<void> {
    removeTree(directory);
  }

  async #execute(work: Work, signal: AbortSignal): Promise<Attempt> {
    if (signal.aborted) return { outcome: 'interrupted' };
    const unit = { kind: 'run', ...work, place: this.#place++, isProvisional: true } as const;
    const { result, wallMs } = await this.#executor.run(unit, signal);
    if (result.kind !== 'summary')
      return result.kind === 'error' && !signal.aborted
        ? { outcome: 'error', why: result.why }
        : { outcome: 'interrupted' };
    const { dir: directory, infrastructureError, verdict: kind } = result.summary;
    const read = await readVerdictRecord(directory);
    if (signal.aborted) {
      // An error may mean that a fault is still active, and the run's journal says which.
      if (infrastructureError === undefined) await this.discard({ directory });
      return { outcome: 'interrupted' };
    }
    if (infrastructureError !== undefined && kind !== 'violation')
      return { outcome: 'error', why: infrastructureError };
    if (!read.ok) return { outcome: 'error', why: read.problem };
    return { outcome: 'checked', run: { directory, verdict: read.record }, wallMs };
  }
}

/** A simulation repeats exactly, so each further replay gets another seed, and with it another timing. So does a recipe. */
export function variantOf<Subject extends Repeatable>(subject: Subject, replay: number): Subject {
  const { request } = subject;
  if (!hasVirtualTime(request.environment) && (isSchedule(subject) || 'keepsSeed' in subject)) return subject;
  return { ...subject, request: { ...request, seed: (request.seed + replay) % Number.MAX_SAFE_INTEGER } };
}
