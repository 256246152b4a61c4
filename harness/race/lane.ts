import type { RaceAnswer } from '../../system-under-test/contract/race.ts';
import type { Step } from './step.ts';

/** One request in one execution. */
export class Lane {
  readonly request: number;
  readonly node: string;
  /** The steps that the proxy holds. */
  readonly held = new Set<Step>();
  /** The steps that have been sent, but wait for a lock or for the delivery of their reply. */
  readonly blocked = new Set<Step>();
  /** How often it has run each shape. */
  readonly counts = new Map<string, number>();
  /** Likewise, since another request last did something new. */
  readonly repeats = new Map<string, number>();
  /** The shapes that came after its response. */
  readonly late = new Set<string>();
  attempts = 0;
  answer: RaceAnswer | undefined;
  /** Identifies its place in its code across executions. */
  position: string;

  constructor(request: number, node: string) {
    this.request = request;
    this.node = node;
    this.position = `${request}`;
  }

  get hasSteps(): boolean {
    return this.held.size + this.blocked.size > 0;
  }

  /** It computes, sleeps, or waits for something other than the database. */
  get isInApplication(): boolean {
    return this.attempts > 0 && this.answer === undefined && !this.hasSteps;
  }

  get isDone(): boolean {
    return this.answer !== undefined && !this.hasSteps;
  }

  /** Parallel statements arrive in any order, so they are sorted. */
  get next(): Step | undefined {
    const ready = [...this.held].filter(({ exchange }) => exchange.isNext);
    if (ready.length > 1) ready.sort((a, b) => (a.shape + contentOf(a) < b.shape + contentOf(b) ? -1 : 1));
    return [...this.blocked].find(({ exchange }) => exchange.reply !== undefined) ?? ready[0];
  }

  get state(): string {
    return [this.position, this.answer?.status, ...Array.from(this.held, ({ shape }) => shape).sort()].join('\n');
  }

  advance({ shape }: Step): void {
    for (const counts of [this.counts, this.repeats]) counts.set(shape, (counts.get(shape) ?? 0) + 1);
    this.position = `${this.request} ${this.counts.get(shape)} ${shape}`;
  }
}

export const contentOf = ({ exchange }: Step): string => JSON.stringify(exchange.statements);
