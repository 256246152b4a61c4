import type { Json } from '../../contract/json.ts';
import type { ApplicationContext, StateMachine } from '../../kit/service/application.ts';
import { type Command, ok, type Position, type Response } from '../../kit/service/command.ts';
import { LoggedMachine, type LogState } from '../../kit/service/logged-machine.ts';
import { type Attempt, type Counts, isFinished, type Job, newJob, sumCounts, type TaskName, withTask } from './job.ts';
import type { Reached } from './milestones.ts';
import type { JobRules } from './rules.ts';

/** An operation in the replicated log. */
export type JobOperation =
  | { readonly op: 'submit'; readonly job: string; readonly texts: readonly string[]; readonly reduces: number }
  /** Assigns the next attempt at a task to a worker. */
  | ({ readonly op: 'assign' } & TaskName & Attempt)
  /** A worker's side effect. `payment` is its idempotency key. */
  | { readonly op: 'pay'; readonly job: string; readonly payment: string; readonly amount: number }
  /** A worker has completed a task. Map output stays on the worker, so `words` is empty for map tasks. */
  | ({ readonly op: 'commit'; readonly words: Counts } & TaskName & Attempt)
  /** The output of this attempt is lost. */
  | ({ readonly op: 'lose'; readonly attempt: number } & TaskName);

type Of<Op extends JobOperation['op']> = Extract<JobOperation, { op: Op }>;

interface Snapshot extends LogState {
  readonly jobs: readonly Job[];
}

export interface JobsParts {
  readonly rules: JobRules;
  readonly answered: ApplicationContext<JobOperation>['answered'];
  readonly reached: Reached;
  /** Called for each new attempt. */
  readonly assigned: (attempt: TaskName & Attempt) => void;
}

/** All jobs as of this node's last applied log entry. */
export class Jobs extends LoggedMachine implements StateMachine<JobOperation, string> {
  readonly #parts: JobsParts;
  #jobs = new Map<string, Job>();
  readonly #open = new Set<string>();

  constructor(parts: JobsParts) {
    super();
    this.#parts = parts;
  }

  /** The unfinished jobs. */
  get open(): readonly Job[] {
    return [...this.#open].map((id) => this.#jobs.get(id)!);
  }

  get(id: string): Job | undefined {
    return this.#jobs.get(id);
  }

  /** Returns the job's status or result for clients. */
  read(id: string): Json {
    const job = this.#jobs.get(id);
    if (job === undefined) return null;
    if (!isFinished(job)) return 'running';
    const files = Object.values(job.files);
    return {
      words: Object.fromEntries(sumCounts(files.map(({ words }) => words))),
      paid: Object.values(job.payments).reduce((sum, amount) => sum + amount, 0),
      by: files.map(({ by }) => by.worker).sort(),
    };
  }

  apply({ index }: Position, { origin, operation }: Command<JobOperation>): void {
    this.advance(index);
    this.note(operation);
    const response = this.#execute(operation);
    if (origin !== undefined) this.#parts.answered(origin, response);
  }

  snapshot(): Snapshot {
    return { applied: this.applied, digest: this.digest, jobs: [...this.#jobs.values()] };
  }

  restore({ applied, digest, jobs }: Snapshot): void {
    this.resume({ applied, digest });
    this.#jobs = new Map();
    this.#open.clear();
    for (const job of jobs) this.#store(job);
  }

  #store(job: Job): void {
    this.#jobs.set(job.id, job);
    if (isFinished(job)) this.#open.delete(job.id);
    else this.#open.add(job.id);
  }

  #execute(operation: JobOperation): Response {
    const job = this.#jobs.get(operation.job);
    if (operation.op === 'submit') {
      // A client that got no response resubmits its job.
      if (job === undefined) this.#store(newJob(operation.job, operation.texts, operation.reduces));
      return ok(null);
    }
    if (job === undefined)
      throw new Error(`the log has ${operation.op} for job ${operation.job}, which was never submitted`);
    switch (operation.op) {
      case 'assign':
        return this.#assign(job, operation);
      case 'pay':
        if (operation.payment in job.payments) this.#parts.reached('payment-repeated');
        this.#store({ ...job, payments: { ...job.payments, [operation.payment]: operation.amount } });
        return ok(null);
      case 'commit':
        return this.#commit(job, operation);
      case 'lose':
        return this.#lose(job, operation);
    }
  }

  #assign(job: Job, { op: _, ...assigned }: Of<'assign'>): Response {
    const task = job.tasks[assigned.phase][assigned.task]!;
    if (task.done !== undefined || assigned.attempt !== (task.latest?.attempt ?? 0) + 1) return ok(false);
    if (task.latest !== undefined) this.#parts.reached('task-begun-again');
    this.#store(withTask(job, assigned, { ...task, latest: attemptIn(assigned) }));
    this.#parts.assigned(assigned);
    return ok(true);
  }

  /** Several commits of one attempt accumulate, and each may be repeated. */
  #commit(job: Job, operation: Of<'commit'>): Response {
    const { phase, task: number, attempt, words } = operation;
    const { rules, reached } = this.#parts;
    const task = job.tasks[phase][number]!;
    const by = attemptIn(operation);
    const isCommitted = task.done?.attempt === attempt || rules.mayCommit(task, attempt);
    if (!isCommitted) reached('late-commit');
    const changed = isCommitted ? withTask(job, operation, { ...task, done: by }) : job;
    if (phase === 'map') {
      this.#store({ ...changed, reports: job.reports + 1 });
      return ok(isCommitted);
    }
    const name = rules.fileOf(number, attempt, isCommitted);
    if (name !== undefined) {
      const existing = job.files[name];
      const others =
        existing?.by.attempt === attempt ? existing.words.filter(([word]) => !words.some(([own]) => own === word)) : [];
      this.#store({ ...changed, files: { ...job.files, [name]: { by, words: [...others, ...words] } } });
    }
    return ok(isCommitted);
  }

  #lose(job: Job, operation: Of<'lose'>): Response {
    const task = job.tasks[operation.phase][operation.task]!;
    if (task.done?.attempt !== operation.attempt || isFinished(job)) return ok(false);
    this.#parts.reached('output-lost');
    this.#store(withTask(job, operation, { ...task, done: undefined }));
    return ok(true);
  }
}

const attemptIn = ({ attempt, worker, life, generation, deadlineMs }: Attempt): Attempt => ({
  attempt,
  worker,
  life,
  generation,
  deadlineMs,
});
