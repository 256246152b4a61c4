/**
 * Runs a system's `repair` whenever its faults are healed. The times follow from the actions on the cluster, so a
 * replay has the same repairs although its schedule lists none.
 */
import { StepMistake } from '../../../system-under-test/contract/start-steps.ts';
import { readyTimeoutMs } from '../../environments/catalogue.ts';
import type { RunningSteps } from '../../environments/cluster/environment.ts';
import type { NodeRepair } from '../../store/observations.ts';
import { nsPerMs, sleep } from '../../support/time.ts';
import type { RunState } from '../run-state.ts';
import { currentMembers } from './readiness.ts';

const pollMs = 250;

/** Undefined if no node has a `repair`. */
export function repairerOf(state: RunState): Repairer | undefined {
  const { steps } = state.running;
  return steps !== undefined && steps.repairable.length > 0 ? new Repairer(state, steps) : undefined;
}

/** The attempts on one node after one healing. */
interface Job {
  readonly node: string;
  readonly completed: Set<string>;
  record?: NodeRepair;
  error?: Error;
}

export class Repairer {
  readonly #state: RunState;
  readonly #steps: RunningSteps;
  readonly #loadEnded = new AbortController();
  #duringLoad: Promise<void> | undefined;
  #inFlight: NodeRepair | undefined;

  constructor(state: RunState, steps: RunningSteps) {
    this.#state = state;
    this.#steps = steps;
  }

  /** Otherwise a node that one fault has expelled would be missing during all later faults. */
  beginLoad(): void {
    if (!this.#state.options.driver.isScripted) this.#duringLoad = this.#repairAfterEachHealing();
  }

  endLoad(): void {
    this.#loadEnded.abort('finished');
    // A run that ends early does not wait for the attempt.
    if (this.#inFlight !== undefined) this.#inFlight.toNs = this.#state.nowNs;
  }

  get isDueAfterLoad(): boolean {
    const { recorder, activeRecording } = this.#state;
    return Number.isFinite(recorder.lastNoteNs) || activeRecording.healedCount !== 0;
  }

  /** It follows even a repair of the last healing, since a node may learn late that it was expelled. */
  async repairAfterLoad(): Promise<void> {
    const state = this.#state;
    using _ = state.waitFor("the system's repair", this.#limitMs);
    await this.#duringLoad;
    await this.#repair(() => !state.endsEarly);
  }

  get #limitMs(): number {
    const { system, environment } = this.#state.options.plan;
    return readyTimeoutMs(system, environment);
  }

  async #repairAfterEachHealing(): Promise<void> {
    const { activeRecording: recording, options } = this.#state;
    const stop = AbortSignal.any([options.signal, this.#loadEnded.signal]);
    let repairedCount = 0;
    while (!stop.aborted) {
      const count = recording.healedCount;
      // An action is recorded as ended when its healing begins.
      await sleep(options.environment.time, pollMs, stop);
      if (count === undefined || count === repairedCount) continue;
      repairedCount = count;
      await this.#repair(() => !stop.aborted && recording.healedCount === count);
    }
  }

  /** Tries the nodes in turn, because one may be unable to rejoin before another. */
  async #repair(isDue: () => boolean): Promise<void> {
    const state = this.#state;
    const { running, observations, options } = state;
    const endNs = state.nowNs + this.#limitMs * nsPerMs;
    const records: NodeRepair[] = [];
    let jobs = currentMembers(running, this.#steps.repairable).map((node): Job => ({ node, completed: new Set() }));
    // A crash is a violation, and its node stays down.
    const isOpen = ({ node, record }: Job): boolean =>
      !record?.succeeded && !running.crashes().some((crash) => crash.node === node);
    while (isDue()) {
      state.isRepairing = true;
      for (const job of jobs) if (isOpen(job) && isDue()) await this.#attempt(job, records);
      state.isRepairing = false;
      jobs = jobs.filter(isOpen);
      if (jobs.length === 0 || !isDue()) return;
      const failed = jobs.find(({ error }) => error instanceof StepMistake || state.nowNs >= endNs);
      if (failed !== undefined) {
        const what = `the repair of ${failed.node} never succeeded: ${failed.error?.message}`;
        if (!observations.has('failed-repair')) observations.report('failed-repair', what);
        return;
      }
      await sleep(options.environment.time, pollMs, options.signal);
    }
  }

  /** `records` are those of all nodes after this healing. */
  async #attempt(job: Job, records: NodeRepair[]): Promise<void> {
    const state = this.#state;
    if (job.record === undefined) {
      job.record = { node: job.node, fromNs: state.nowNs, toNs: state.nowNs, succeeded: false };
      if (records.push(job.record) === 1) state.observations.repairs.push(records);
    }
    this.#inFlight = job.record;
    const { healedCount } = state.activeRecording;
    try {
      await this.#steps.repair(job.node, job.completed, () => {
        if (state.activeRecording.healedCount !== healedCount) throw new Error('a fault interrupted the repair');
      });
      job.record.succeeded = true;
      state.recoveryTimeout?.improved();
    } catch (error) {
      job.error = error as Error;
    }
    job.record.toNs = state.nowNs;
    this.#inFlight = undefined;
  }
}
