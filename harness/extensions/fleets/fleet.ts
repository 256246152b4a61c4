import type { WorkerStatus } from '../../run/jobs/job.ts';
import { count, counted } from '../../support/format.ts';
import { monotonicMs } from '../../support/host.ts';
import { oneLine } from '../../support/terminal.ts';
import type { Connection } from './connection.ts';
import { expiryMs, living, refusalOf } from './heartbeats.ts';

const progressEveryMs = process.stderr.isTTY ? 10_000 : 60_000;

/** A submitter's view of the workers. It reports changes, and the progress from time to time. */
export class Fleet {
  workers: readonly WorkerStatus[] = [];
  slots = 1;
  /** The workers that have a job or an unconfirmed violation of this submission. */
  holders: readonly string[] = [];
  readonly #submission: string;
  readonly #connection: Connection;
  readonly #notify: (line: string) => void;
  readonly #refusals = new Set<string>();
  #reported = { state: '', atMs: 0 };
  #outageMs = Number.NEGATIVE_INFINITY;

  constructor(connection: Connection, submission: string, notify: (line: string) => void) {
    this.#submission = submission;
    this.#connection = connection;
    this.#notify = notify;
  }

  /** The server may have lost or refused heartbeats, so for a while a missing one does not mean that its worker is gone. */
  noteOutage(): void {
    this.#outageMs = monotonicMs();
  }

  /** True if no worker that responds can still report a violation. */
  get isIdle(): boolean {
    return this.holders.length === 0 && monotonicMs() - this.#outageMs >= expiryMs;
  }

  async update(needed: readonly string[], jobs: { finished: number; pending: number }): Promise<void> {
    const { redis, address } = this.#connection;
    const all = await living(redis, 'workers');
    this.holders = all.filter(({ submissions }) => submissions?.includes(this.#submission)).map(({ name }) => name);
    this.workers = all.map(({ codes, submissions: _, ...worker }) => {
      const refusal = refusalOf(needed, codes);
      return { ...worker, ...(refusal !== undefined && { refusal }) };
    });
    const usable = all.filter(({ codes }) => needed.length === 0 || needed.some((code) => codes.includes(code)));
    const slots = usable.reduce((sum, worker) => sum + worker.slots, 0);
    this.slots = Math.max(1, slots);
    for (const { name, refusal } of this.workers) {
      if (refusal === undefined || this.#refusals.has(name)) continue;
      this.#refusals.add(name);
      this.#notify(oneLine(`worker ${name} refuses the work: ${refusal}`));
    }
    if (jobs.pending === 0) return;
    const state =
      slots === 0
        ? `waiting for workers (start one with faultline worker --queue ${address})`
        : `${counted(usable.length, 'worker')} with ${counted(slots, 'slot')}`;
    if (state === this.#reported.state && monotonicMs() - this.#reported.atMs < progressEveryMs) return;
    this.#reported = { state, atMs: monotonicMs() };
    this.#notify(`${state}: ${counted(jobs.finished, 'job')} finished, ${count(jobs.pending)} in the queue`);
  }
}
