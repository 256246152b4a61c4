import { sleep } from '../../../../support/time.ts';
import { settleMs } from '../attribution/silence.ts';
import type { LateWork } from '../search/search-shortcuts.ts';
import { forward, type Step } from '../traffic/step.ts';
import type { ExecutionOptions } from './execution-options.ts';
import type { Lane } from './lane.ts';

/** Recognizes the reads that follow a response and lead to no write. They run without being scheduled. */
export class LateReads {
  readonly #options: ExecutionOptions;
  readonly #work: readonly LateWork[];
  readonly #awaited = new Set<Lane>();
  #latest: Step | undefined;

  constructor(options: ExecutionOptions) {
    this.#options = options;
    this.#work = options.shortcuts?.late ?? [];
  }

  /** `sender` is the lane that would get the step otherwise. A timer can start the reads while another lane moves. */
  includes({ kind, shape }: Step, sender: Lane): boolean {
    const own = this.#work[sender.request];
    if (kind !== 'read' || own === undefined) return false;
    if (sender.answer !== undefined && own.onlyReads) return true;
    const mayBeOwn = sender.answer === undefined ? own.earlyShapes.has(shape) : own.shapes.has(shape);
    return !mayBeOwn && this.#work.some(({ onlyReads, shapes }) => onlyReads && shapes.has(shape));
  }

  run(step: Step): void {
    this.#latest = step;
    forward(step);
  }

  /** Once a lane is done, waits for its reads. The next lane would otherwise be taken for their sender. */
  async untilEnded(lane: Lane): Promise<void> {
    if (!lane.isDone || lane.isFollowed || !this.#work[lane.request]?.onlyReads || this.#awaited.has(lane)) return;
    this.#awaited.add(lane);
    const { testbed, time, lateMs, checkLimits } = this.#options;
    await sleep(time, lateMs - settleMs);
    let previous: Step | undefined;
    do {
      checkLimits();
      previous = this.#latest;
      await testbed.untilIdle(settleMs);
    } while (this.#latest !== previous);
  }
}
