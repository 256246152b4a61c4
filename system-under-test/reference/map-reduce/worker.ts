import { defined } from '../../contract/defined.ts';
import type { Clock, NodeId } from '../../contract/world.ts';
import type { PeerCalls } from '../../kit/node/peer-calls.ts';
import { type Attempt, type Counts, countsOf, type Job, reducerOf, sumCounts, type TaskName, wordsIn } from './job.ts';
import type { JobOperation, Jobs } from './jobs.ts';
import type { OutputName, Outputs } from './outputs.ts';
import type { JobRules } from './rules.ts';

/** Requests one partition of a map task's output from a worker. */
export interface OutputRequest extends OutputName {
  readonly part: number;
}

/** Null if the worker does not have the output. */
export type OutputResponse = Counts | null;

export interface WorkerParts {
  readonly id: NodeId;
  readonly life: number;
  readonly jobs: Jobs;
  readonly rules: JobRules;
  readonly clock: Clock;
  readonly outputs: Outputs;
  readonly calls: PeerCalls<OutputRequest, OutputResponse>;
  /** Proposes the operation to the log; `respond` receives true if it was definitely committed. */
  readonly propose: (operation: JobOperation, respond: (isLogged: boolean) => void) => void;
  readonly workMs: number;
  /** After this time the task is reassigned. */
  readonly leaseMs: number;
}

const retryMs = 50;

type Assignment = TaskName & Attempt;

/** Executes the tasks that the log assigns to this node. Any of them may have been reassigned without its knowledge. */
export class Worker {
  readonly #parts: WorkerParts;
  #stopped = false;

  constructor(parts: WorkerParts) {
    this.#parts = parts;
  }

  stop(): void {
    this.#stopped = true;
  }

  execute(assigned: Assignment): void {
    const { id, life, jobs } = this.#parts;
    if (assigned.worker !== id || assigned.life !== life || this.#stopped) return;
    const job = defined(jobs.get(assigned.job), 'an assigned task belongs to a known job');
    void (assigned.phase === 'map' ? this.#map(job, assigned) : this.#reduce(job, assigned));
  }

  async #map({ id, texts, tasks }: Job, assigned: Assignment): Promise<void> {
    const { outputs, rules } = this.#parts;
    const { task, attempt } = assigned;
    await this.#work();
    const words = wordsIn(texts[task]!);
    const reduces = tasks.reduce.length;
    const parts = tasks.reduce.map((_, part) => countsOf(words.filter((word) => reducerOf(word, reduces) === part)));
    await outputs.store({ job: id, task, attempt, parts });
    await this.#log({ op: 'pay', job: id, payment: rules.paymentFor(task, attempt), amount: words.length });
    await this.#log({ op: 'commit', words: [], ...assigned });
  }

  async #reduce(job: Job, assigned: Assignment): Promise<void> {
    const { rules } = this.#parts;
    const sources = job.tasks.map.flatMap(({ done }, task) => (done === undefined ? [] : [{ ...done, task }]));
    if (!rules.mapsAreDone(job)) return;
    const found = await Promise.all(
      sources.map(({ worker, task, attempt }) =>
        this.#collect(worker, { job: job.id, task, attempt, part: assigned.task }),
      ),
    );
    if (found.includes(undefined)) return;
    await this.#work();
    for (const words of rules.stepsOf(sumCounts(found as readonly Counts[]))) {
      await this.#log({ op: 'commit', words, ...assigned });
    }
  }

  #work(): Promise<void> {
    return new Promise((resolve) => this.#parts.clock.after(this.#parts.workMs, resolve));
  }

  /** Resolves to undefined if the lease expires first. */
  #collect(worker: NodeId, request: OutputRequest): Promise<Counts | undefined> {
    const { calls, clock, leaseMs } = this.#parts;
    return new Promise((resolve) => {
      const settle = (counts: Counts | undefined): void => {
        end();
        timer.cancel();
        resolve(counts);
      };
      const timer = clock.after(leaseMs, () => settle(undefined));
      const end = calls.repeat(worker, request, (response) => response !== null && settle(response));
    });
  }

  /** Retries until the operation is committed. */
  #log(operation: JobOperation): Promise<void> {
    const { propose, clock } = this.#parts;
    return new Promise((resolve) => {
      const attempt = (): void => {
        if (this.#stopped) return;
        propose(operation, (isLogged) => {
          if (isLogged) resolve();
          else clock.after(retryMs, attempt);
        });
      };
      attempt();
    });
  }
}
