/** Logs the file operations of one node, and holds or fails the one at a crash point. */

import { isLoss, type Loss } from '../../../config/losses.ts';
import type { Decision, FileOperation, OperationGate } from '../../../environments/tracer/disk/file-operation.ts';
import type { CrashEvent } from '../../../store/crash-record.ts';
import { defined } from '../../../support/defined.ts';
import { counted } from '../../../support/format.ts';
import type { FileNames } from '../file-names.ts';
import type { CrashTarget } from '../point-syntax.ts';
import { StepNames } from './step-names.ts';

export const maxLoggedSteps = 500_000;
const shownBefore = 6;
const shownMeanwhile = 6;

export interface LoggedStep {
  /** See `CrashPoint`. */
  readonly step: string;
  readonly atMs: number;
  /** See `FileOperation`. */
  readonly isIdle?: boolean | undefined;
  /** The kinds of power loss that would have discarded something before and after the operation. */
  readonly before: readonly Loss[];
  after: readonly Loss[];
}

interface Armed {
  readonly target: CrashTarget;
  readonly onReached: () => void;
  occurrences: number;
}

interface Reached {
  readonly target: CrashTarget;
  readonly operation: FileOperation;
  readonly meanwhile: string[];
}

interface Running {
  readonly operation: FileOperation;
  /** A synchronous write has a second step, its sync. */
  readonly steps: LoggedStep[];
}

const syncStepOf = (writeStep: string): string => `sync within the ${writeStep}`;
const syncOf = ({ name }: FileOperation): FileOperation => ({
  kind: 'sync',
  name,
  text: `sync ${name} within that write`,
  isSync: true,
});

export class PointGate implements OperationGate {
  hasDroppedSteps = false;
  readonly #fileNames: FileNames | undefined;
  readonly #possibleLosses: () => readonly Loss[];
  #names = new StepNames();
  #log: LoggedStep[] = [];
  #recent: string[] = [];
  #armed: Armed | undefined;
  #reached: Reached | undefined;
  /** By thread. */
  readonly #running = new Map<number, Running>();

  constructor(possibleLosses: () => readonly Loss[], fileNames?: FileNames) {
    this.#possibleLosses = possibleLosses;
    this.#fileNames = fileNames;
  }

  reset(): void {
    this.#names = new StepNames(this.#fileNames);
    this.#recent = [];
    this.#reached = undefined;
    this.#running.clear();
  }

  takeSteps(): LoggedStep[] {
    return this.#log.splice(0);
  }

  arm(target: CrashTarget, onReached: () => void): void {
    this.#armed = { target, onReached, occurrences: 0 };
  }

  disarm(): void {
    this.#armed = undefined;
  }

  /** A held call is never released, because the node is about to be killed. */
  onCall(thread: number, operation: FileOperation): Decision {
    if (this.#reached !== undefined) return this.#afterPoint(operation, this.#reached);
    const before = this.#possibleLosses();
    const step = this.#names.next(operation);
    const target = this.#reach('before', step, operation, before);
    if (target !== undefined) return target.effect === 'error' ? 'fail' : 'hold';
    this.#running.set(thread, { operation, steps: [this.#logStep(step, operation, before)] });
    this.#recent = [...this.#recent, operation.text].slice(-shownBefore);
    const failsSync = this.#isArmedWithError && this.#reach('before', syncStepOf(step), syncOf(operation), []);
    return failsSync ? 'fail-sync' : 'proceed';
  }

  onWritten(thread: number): boolean {
    const call = this.#running.get(thread);
    if (call === undefined) return true;
    const sync = syncOf(call.operation);
    if (this.#reached !== undefined) return this.#afterPoint(sync, this.#reached) !== 'hold';
    const before = this.#possibleLosses();
    const step = syncStepOf(call.steps[0]!.step);
    // An error was decided before the write.
    if (!this.#isArmedWithError && this.#reach('before', step, sync, before)) return false;
    call.steps.push(this.#logStep(step, sync, before));
    return true;
  }

  onReturn(thread: number): void {
    const call = this.#running.get(thread);
    if (call === undefined) return;
    this.#running.delete(thread);
    const after = this.#possibleLosses();
    for (const logged of call.steps) {
      logged.after = after;
      this.#reach('after', logged.step, call.operation, after);
    }
  }

  /** Only after the point was reached. */
  get trace(): Pick<CrashEvent, 'operations' | 'interrupted' | 'meanwhile'> {
    const { target, operation, meanwhile } = defined(this.#reached, 'only a point that was reached has a trace');
    const more = meanwhile.length - shownMeanwhile;
    return {
      operations: this.#recent,
      ...(target.moment === 'before' && { interrupted: operation.text }),
      meanwhile: [...meanwhile.slice(0, shownMeanwhile), ...(more > 0 ? [counted(more, 'more operation')] : [])],
    };
  }

  get #isArmedWithError(): boolean {
    return this.#armed?.target.effect === 'error';
  }

  #logStep(step: string, { isIdle, isSync }: FileOperation, before: readonly Loss[]): LoggedStep {
    // Unsynced changes accumulate until a sync, so that is where a power loss can discard the most.
    const logged = { step, isIdle, atMs: performance.now(), before: isSync ? before : [], after: [] };
    if (this.#log.length < maxLoggedSteps) this.#log.push(logged);
    else this.hasDroppedSteps = true;
    return logged;
  }

  #reach(moment: string, step: string, operation: FileOperation, possible: readonly Loss[]): CrashTarget | undefined {
    const armed = this.#armed;
    if (armed?.target.step !== step || armed.target.moment !== moment) return undefined;
    const { target } = armed;
    const { effect } = target;
    if (++armed.occurrences < target.occurrence) return undefined;
    // For example, only some writes cross the end of a sector, where they can tear.
    if (isLoss(effect) && effect !== 'lose-all' && !possible.includes(effect)) return undefined;
    this.#armed = undefined;
    this.#reached = { target, operation, meanwhile: [] };
    armed.onReached();
    return target;
  }

  /** While one call is held, other threads continue, which exposes those that should have waited for it. */
  #afterPoint(next: FileOperation, { target, operation, meanwhile }: Reached): 'proceed' | 'hold' {
    if (target.moment === 'after') return 'hold';
    // Another sync of the file must not store what a slow one has not.
    const isSameSync = operation.kind === 'sync' && next.isSync && next.name === operation.name;
    if (isSameSync && target.effect !== 'error') return 'hold';
    meanwhile.push(next.text);
    return 'proceed';
  }
}
