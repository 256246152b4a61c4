import type { Data } from '../../checker/outcome.ts';
import type { RaceAnswer } from '../../system/race.ts';
import type { WorkContext } from '../attribution/work-context.ts';
import { type Step, withoutComments } from '../traffic/step.ts';
import { ended, labelOf } from './follower.ts';

/** Where a job or a webhook comes from. */
export interface Origin {
  readonly cause: Lane;
  /** As in `job notify`. */
  readonly name: string;
  /** The name without generated parts. */
  readonly kind: string;
  /** The same in every execution. */
  readonly key: string;
  readonly payload: Data;
}

/** One request, job or webhook in one execution. */
export class Lane {
  /** Jobs and webhooks are numbered after the requests. */
  readonly request: number;
  readonly origin: Origin | undefined;
  node: string;
  /** The request whose response it awaits. */
  after: Lane | undefined;
  /** The steps that the proxy holds. */
  readonly held = new Set<Step>();
  /** The steps that have been sent, but wait for a lock or for the delivery of their reply. */
  readonly blocked = new Set<Step>();
  /** How often it has run each shape. */
  readonly counts = new Map<string, number>();
  /** Likewise, since another request last did something new. */
  readonly repeats = new Map<string, number>();
  /** The shapes that came after its response, and that no hook has assigned to it. */
  readonly late = new Set<string>();
  /** Of its latest attempt. */
  context: WorkContext | undefined;
  /** Its hook reports a timer, task or call that may lead to further statements. */
  hasOpenWork = false;
  /** The contexts that the hooks have reported for its steps. */
  readonly senders = new Set<'own context' | 'no context'>();
  attempts = 0;
  answer: RaceAnswer | undefined;
  /** Identifies its place in its code across executions. */
  position: string;
  /** Lanes with the same code share what is learned about them. */
  readonly #code: string;

  constructor(request: number, node: string, origin?: Origin, code = origin?.kind ?? `${request}`) {
    this.#code = code;
    this.request = request;
    this.node = node;
    this.origin = origin;
    this.position = this.#code;
  }

  /** The request that it is, or that has caused it. */
  get root(): Lane {
    return this.origin?.cause.root ?? this;
  }

  get canMove(): boolean {
    return this.attempts === 0 ? this.after === undefined || this.after.answer !== undefined : this.next !== undefined;
  }

  get hasSteps(): boolean {
    return this.held.size + this.blocked.size > 0;
  }

  /** It computes, sleeps, or waits for something other than the database. */
  get isInApplication(): boolean {
    return this.attempts > 0 && (this.answer === undefined || this.hasOpenWork) && !this.hasSteps;
  }

  get isDone(): boolean {
    return this.answer !== undefined && !this.hasOpenWork && !this.hasSteps;
  }

  /** Its hook has followed it to its statements, so the hook's report of its end counts. */
  get isFollowed(): boolean {
    return this.senders.has('own context') && !this.senders.has('no context');
  }

  /** Parallel statements arrive in any order, so they are sorted. */
  get next(): Step | undefined {
    const ready = [...this.held].filter(({ exchange }) => exchange.isNext);
    if (ready.length > 1) ready.sort((a, b) => (a.shape + contentOf(a) < b.shape + contentOf(b) ? -1 : 1));
    return [...this.blocked].find(({ exchange }) => exchange.reply !== undefined) ?? ready[0];
  }

  /** Of its next move. The start of a job may or may not find its first statement waiting. */
  get label(): string {
    const { next } = this;
    if (this.origin !== undefined && this.counts.size === 0) return '';
    if (next === undefined) return this.isDone ? ended : '';
    return this.blocked.has(next) ? '' : labelOf(next.shape, this.counts.get(next.shape) ?? 0, next.kind === 'read');
  }

  get state(): string {
    const held = Array.from(this.held, ({ shape }) => shape).sort();
    return [this.position, this.answer?.status, this.hasOpenWork, ...held].join('\n');
  }

  advance({ shape }: Step): void {
    for (const counts of [this.counts, this.repeats]) counts.set(shape, (counts.get(shape) ?? 0) + 1);
    this.position = `${this.#code} ${this.counts.get(shape)} ${shape}`;
  }

  runsOn(node: string): boolean {
    return node === this.node;
  }

  /** Decides between lanes that are otherwise equally likely to have sent the step. */
  affinityTo(_step: Step): number {
    return 0;
  }

  protected restart(): void {
    this.counts.clear();
    this.repeats.clear();
    this.position = this.#code;
  }
}

export const contentOf = (step: Step): string => JSON.stringify(withoutComments(step));
