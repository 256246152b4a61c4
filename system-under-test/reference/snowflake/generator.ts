import { failure } from '../../contract/client-errors.ts';
import type { Clock } from '../../contract/world.ts';
import type { Respond } from '../../kit/node/program.ts';
import { idOf } from './id.ts';
import type { AllTaken, MarkOperation } from './marks.ts';
import type { Reached } from './milestones.ts';
import type { IdOptions } from './options.ts';
import type { IdRules, Range } from './rules.ts';

export interface GeneratorParts {
  readonly node: string;
  readonly clock: Clock;
  readonly rules: IdRules;
  readonly options: IdOptions;
  readonly reached: Reached;
  /** Proposes the operation to the replicated log. */
  readonly propose: (operation: MarkOperation, respond: Respond) => void;
}

interface PendingRequest {
  readonly respond: Respond;
  readonly dueMs: number;
}

const retryMs = 20;

/**
 * Issues IDs for the current wall-clock time from the ranges granted to it by consensus. It keeps ranges that lie in
 * the future, because a clock that was moved may return to them.
 */
export class Generator {
  readonly #parts: GeneratorParts;
  #ranges: Range[] = [];
  /** Only one proposal is in flight at a time. */
  #isProposing = false;
  #waiting: PendingRequest[] = [];
  /** If all workers were taken: the first time at which one is free, and when this node learned that. */
  #borrowed: { readonly wallMs: number; readonly monotonicMs: number } | undefined;

  constructor(parts: GeneratorParts) {
    this.#parts = parts;
  }

  generate(respond: Respond): void {
    const { clock, options } = this.#parts;
    this.#serve({ respond, dueMs: clock.monotonicMs() + options.requestTimeoutMs });
  }

  #serve(waiting: PendingRequest): void {
    const { clock, rules, options, reached } = this.#parts;
    const nowMs = this.#nowMs();
    for (const range of this.#ranges.filter((one) => rules.reaches(one, nowMs))) {
      const { range: after, isNew } = rules.next(range, nowMs, options.maxSequence);
      rules.take(() => this.#replace(after), clock);
      if (!isNew) continue;
      this.#extendIfDue(after, nowMs);
      const id = idOf({ ms: after.lastMs, worker: after.worker, sequence: after.sequence });
      waiting.respond({ ok: true, value: rules.written(id) });
      return;
    }
    if (clock.monotonicMs() >= waiting.dueMs) {
      reached('no-ids-left');
      waiting.respond(noIds);
      return;
    }
    if (this.#ranges.some((range) => range.lastMs === nowMs && rules.reaches(range, nowMs))) {
      reached('millisecond-used-up');
      clock.after(1, () => this.#serve(waiting));
      return;
    }
    if (this.#ranges.some(({ lastMs }) => lastMs > nowMs)) reached('clock-behind');
    this.#waiting.push(waiting);
    this.#claim(nowMs);
  }

  /**
   * Clocks that ran ahead may have used up the near future of every worker. The node then continues from the first free
   * time, at half speed, until its clock has caught up.
   */
  #nowMs(): number {
    const { clock } = this.#parts;
    const borrowed = this.#borrowed;
    const minMs = borrowed === undefined ? 0 : borrowed.wallMs + (clock.monotonicMs() - borrowed.monotonicMs) / 2;
    return Math.floor(Math.max(clock.wallMs(), minMs));
  }

  #replace(after: Range): void {
    this.#ranges = this.#ranges.map((one) => (one.worker === after.worker ? { ...after, untilMs: one.untilMs } : one));
  }

  #claim(nowMs: number): void {
    const { node, clock, rules, options } = this.#parts;
    const untilMs = nowMs + options.reserveMs;
    this.#propose({ op: 'claim', node, nowMs, untilMs }, (worker) => {
      if (typeof worker !== 'number') {
        this.#borrowed = { wallMs: (worker as AllTaken).takenUntilMs + 1, monotonicMs: clock.monotonicMs() };
        return;
      }
      const others = this.#ranges.filter((range) => range.worker !== worker && rules.reaches(range, nowMs));
      this.#ranges = [{ worker, untilMs, lastMs: nowMs - 1, sequence: 0 }, ...others];
    });
  }

  /** Extends a range halfway through, so that clients never wait for the extension. */
  #extendIfDue({ worker, untilMs: knownMs }: Range, nowMs: number): void {
    const { node, options } = this.#parts;
    if (nowMs < knownMs - options.reserveMs / 2) return;
    const untilMs = nowMs + options.reserveMs;
    this.#propose({ op: 'extend', node, worker, knownMs, untilMs }, (isExtended) => {
      if (isExtended === true)
        this.#ranges = this.#ranges.map((range) => (range.worker === worker ? { ...range, untilMs } : range));
    });
  }

  #propose(operation: MarkOperation, take: (value: unknown) => void): void {
    if (this.#isProposing) return;
    this.#isProposing = true;
    this.#parts.propose(operation, (outcome) => {
      this.#isProposing = false;
      if (outcome.ok) take(outcome.value);
      const waiting = this.#waiting.splice(0);
      const serve = (): void => {
        for (const one of waiting) this.#serve(one);
      };
      if (outcome.ok) serve();
      else this.#parts.clock.after(retryMs, serve);
    });
  }
}

const noIds = failure(
  'no-ids',
  'this node has no IDs for its current time, and could not obtain any from the other nodes',
);
