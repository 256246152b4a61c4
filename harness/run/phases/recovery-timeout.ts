/** How long a run waits for a system whose faults are healed: as long as it improves, and then for a quiet time. */
import { readyTimeoutMs } from '../../environments/catalogue.ts';
import { nowMs, sleep, type Time } from '../../support/time.ts';
import { durationMs } from '../../support/units.ts';
import type { RunPlan } from '../plan.ts';

const recoveryTimeoutVariable = 'FAULTLINE_RECOVERY_TIMEOUT';
/** On the nodes' clocks. Many systems reconnect or repair in rounds of 30 s. */
const usualQuietMs = 60_000;
/** Fast clocks do not speed up the copying of data. */
const minQuietMs = 15_000;
/** The quiet time is at least this many times as long as anything that was measured. */
const margin = 3;
/** A system may change forever without recovering. */
const maxQuietTimes = 5;
const pollMs = 50;
/** A system that needs longer to serve again is late. */
export const lateMs = 10_000;

/** The quiet time before the run has measured anything. @throws UsageError if the variable is invalid */
function quietMsOf({ system, options, failoverMs = 0 }: RunPlan): number {
  const boundMs = system.health.progress?.withinMs?.(options);
  if (boundMs !== undefined) return Math.max(minQuietMs, margin * boundMs);
  const given = process.env[recoveryTimeoutVariable];
  const leastMs = given
    ? durationMs(given, recoveryTimeoutVariable)
    : Math.max(minQuietMs, usualQuietMs / (system.speed ?? 1));
  return Math.max(leastMs, margin * failoverMs);
}

export class RecoveryTimeout {
  /** False if a bound says how long the system may take. */
  readonly isExtensible: boolean;
  /** How long the cluster took to start. */
  readonly startMs: number;
  /** The longest time that the system needed to serve again. */
  recoveryMs = 0;
  readonly #plan: RunPlan;
  readonly #time: Time;
  #quietMs: number;
  /** Nodes that restart get at least the time for a start. */
  #startLimitMs: number;
  #beganMs = 0;
  #improvedMs = 0;
  #outageBeganMs = 0;

  constructor(plan: RunPlan, time: Time, startMs: number) {
    this.isExtensible = plan.system.health.progress?.withinMs === undefined;
    this.startMs = startMs;
    this.#plan = plan;
    this.#time = time;
    this.#quietMs = Math.max(quietMsOf(plan), margin * startMs);
    this.#startLimitMs = this.isExtensible ? readyTimeoutMs(plan.system, plan.environment) : 0;
  }

  /** A bound on the nodes' clocks that the system would have kept so far with a margin. */
  get generousBoundMs(): number {
    const { failoverMs = 0, system } = this.#plan;
    const measuredMs = Math.max(failoverMs, this.recoveryMs) * (system.speed ?? 1);
    return Math.max(this.#quietMs, margin * measuredMs, system.speed === undefined ? 0 : usualQuietMs);
  }

  get leftMs(): number {
    const quietMs = Math.max(this.#quietMs, this.#startLimitMs);
    const endMs = Math.min(this.#improvedMs + quietMs, this.#beganMs + maxQuietTimes * quietMs);
    return endMs - nowMs(this.#time);
  }

  /** How long the system has had since its faults were healed. */
  get waitedMs(): number {
    return nowMs(this.#time) - this.#outageBeganMs;
  }

  /** The faults were healed at this time. */
  begin(atMs = nowMs(this.#time)): void {
    this.#beganMs = Math.max(this.#beganMs, atMs);
    this.#improvedMs = Math.max(this.#improvedMs, atMs);
    this.#outageBeganMs = this.#beganMs;
  }

  /** The system has already been failing since then, without a fault. That counts as its time, but not against it. */
  backdate(atMs: number): void {
    this.#outageBeganMs = Math.min(this.#outageBeganMs, atMs);
  }

  /** After the load of a system with a bound: waits for exactly this long from now. */
  beginStrictly(limitMs: number): void {
    this.begin();
    this.#quietMs = limitMs;
  }

  /** For a wait after all nodes have started. */
  forgetStartLimit(): void {
    this.#startLimitMs = 0;
  }

  improved(): void {
    if (this.isExtensible) this.#improvedMs = nowMs(this.#time);
  }

  /** Something that had stopped works again. */
  recovered(): void {
    this.improved();
    this.recoveryMs = Math.max(this.recoveryMs, this.waitedMs);
  }

  /** Waits during the load, just after a healing. Resolves to false if it gives up, or is aborted. */
  async until(isServed: () => boolean | Promise<boolean>, signal: AbortSignal): Promise<boolean> {
    this.begin();
    while (!(await isServed())) {
      if (signal.aborted || this.leftMs <= 0) return false;
      await sleep(this.#time, pollMs, signal);
    }
    this.recovered();
    if (this.isExtensible) this.#quietMs = Math.max(this.#quietMs, margin * this.waitedMs);
    return true;
  }
}
