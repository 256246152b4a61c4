/** Logs the file operations of one node, and holds or fails the one at a crash point. */
import type { LoggedStep } from '../../cluster/crash-control.ts';
import { type CrashTarget, isLoss, type Loss } from '../../config/crash-point.ts';
import type { FileNames } from '../../config/file-names.ts';
import type { CrashEvent } from '../../store/crash-record.ts';
import { counted } from '../../support/format.ts';
import type { FileOperation } from './file-operation.ts';
import { StepNames } from './step-names.ts';

export const maxLoggedSteps = 500_000;
const shownBefore = 6;
const shownMeanwhile = 6;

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

export class PointGate {
  hasDroppedSteps = false;
  /** Applies from the next incarnation. */
  fileNames: FileNames | undefined;
  readonly #possibleLosses: () => readonly Loss[];
  #names = new StepNames();
  #log: LoggedStep[] = [];
  #recent: string[] = [];
  #armed: Armed | undefined;
  #reached: Reached | undefined;
  /** By thread. */
  readonly #running = new Map<number, { readonly operation: FileOperation; readonly logged: LoggedStep }>();

  constructor(possibleLosses: () => readonly Loss[]) {
    this.#possibleLosses = possibleLosses;
  }

  /** Before each incarnation. */
  reset(): void {
    this.#names = new StepNames(this.fileNames);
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
  onCall(thread: number, operation: FileOperation): 'proceed' | 'hold' | 'fail' {
    if (this.#reached !== undefined) return this.#afterPoint(operation, this.#reached);
    const before = this.#possibleLosses();
    const step = this.#names.next(operation);
    const target = this.#reach('before', step, operation, before);
    if (target !== undefined) return target.effect === 'error' ? 'fail' : 'hold';
    // Unsynced changes accumulate until a sync, so that is where a power loss can discard the most.
    const logged = {
      step,
      isIdle: operation.isIdle,
      atMs: performance.now(),
      before: operation.isSync ? before : [],
      after: [],
    };
    if (this.#log.length < maxLoggedSteps) this.#log.push(logged);
    else this.hasDroppedSteps = true;
    this.#running.set(thread, { operation, logged });
    this.#recent = [...this.#recent, operation.text].slice(-shownBefore);
    return 'proceed';
  }

  onReturn(thread: number): void {
    const call = this.#running.get(thread);
    if (call === undefined) return;
    this.#running.delete(thread);
    call.logged.after = this.#possibleLosses();
    this.#reach('after', call.logged.step, call.operation, call.logged.after);
  }

  /** Only after the point was reached. */
  get trace(): Pick<CrashEvent, 'operations' | 'interrupted' | 'meanwhile'> {
    const { target, operation, meanwhile } = this.#reached!;
    const more = meanwhile.length - shownMeanwhile;
    return {
      operations: this.#recent,
      ...(target.moment === 'before' && { interrupted: operation.text }),
      meanwhile: [...meanwhile.slice(0, shownMeanwhile), ...(more > 0 ? [counted(more, 'more operation')] : [])],
    };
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
  #afterPoint(next: FileOperation, { target, operation, meanwhile }: Reached): 'proceed' | 'hold' | 'fail' {
    if (target.moment === 'after') return 'hold';
    // Another sync of the file must not store what a slow or failed one has not.
    const isSameSync = operation.kind === 'sync' && next.isSync && next.name === operation.name;
    if (isSameSync && target.effect !== 'error') return 'hold';
    meanwhile.push(isSameSync ? `${next.text}, which also fails` : next.text);
    return isSameSync ? 'fail' : 'proceed';
  }
}
