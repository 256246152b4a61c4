import type { ClientResult } from '../../client/client.ts';
import { defined } from '../../support/defined.ts';
import type { Random } from '../../support/random.ts';
import { nsPerMs, type Time } from '../../support/time.ts';
import type { ClientOperation, Context, Generator } from '../../workloads/generator/generator.ts';

export interface LoadOptions {
  readonly generator: Generator;
  readonly workers: number;
  /** The most workers with an operation in flight. By default, all. */
  readonly maxBusy?: number;
  readonly time: Time;
  readonly random: Random;
  /** Performs and records one operation. Rejects only on a failure of the harness, which ends the load. */
  readonly perform: (worker: number, process: number, operation: ClientOperation) => Promise<ClientResult>;
  /** The process number of each worker. */
  readonly processes: number[];
  readonly signal: AbortSignal;
}

/**
 * Runs a generator's operations on concurrent workers until it is exhausted and every operation has completed. After an
 * abort, no new operation is invoked and pending ones are awaited (each has its own timeout).
 *
 * After an indeterminate operation, the worker continues as a new process whose number is higher by `workers`.
 */
export function drive(options: LoadOptions): Promise<void> {
  const { workers, maxBusy = workers, time, random, processes, signal } = options;
  /** Idle workers, longest idle first, which spreads the load evenly. */
  const free = Array.from({ length: workers }, (_, worker) => worker);
  const processOf = (worker: number): number => defined(processes[worker], 'each worker has a process number');
  const context: Context = {
    get nowNs() {
      return time.nowNs();
    },
    free,
    workers,
    processOf,
    random,
  };
  let { generator } = options;
  let isFinished = false;
  let isPumping = false;
  let timer: { cancel(): void } | undefined;

  return new Promise((resolve, reject) => {
    /** Stops invoking operations, and resolves once none is pending. */
    function finish(): void {
      isFinished = true;
      timer?.cancel();
      if (free.length < workers) return;
      signal.removeEventListener('abort', finish);
      resolve();
    }

    /** Takes operations from the generator while a worker is free and an operation is due. */
    function pump(): void {
      if (isPumping) return;
      isPumping = true;
      timer?.cancel();
      while (!isFinished && free.length > Math.max(0, workers - maxBusy)) {
        const next = generator.next(context);
        if (next.kind === 'done') {
          finish();
          break;
        }
        generator = next.rest;
        if (next.kind === 'wait') {
          if (next.untilNs !== undefined)
            timer = time.after(Math.max(0, (Math.ceil(next.untilNs) - time.nowNs()) / nsPerMs), pump);
          break;
        }
        if (next.isNewClient) processes[next.worker] = processOf(next.worker) + workers;
        perform(next.worker, next.operation);
      }
      isPumping = false;
    }

    function perform(worker: number, operation: ClientOperation): void {
      free.splice(free.indexOf(worker), 1);
      const process = processOf(worker);
      options.perform(worker, process, operation).then(
        ({ node: _, ...seen }) => {
          free.push(worker);
          generator = generator.update({ operation, worker, process, ...seen });
          if (seen.type === 'info') processes[worker] = process + workers;
          if (isFinished) finish();
          else pump();
        },
        (reason) => {
          reject(reason);
          finish();
        },
      );
    }

    signal.addEventListener('abort', finish, { once: true });
    if (signal.aborted) finish();
    else pump();
  });
}
