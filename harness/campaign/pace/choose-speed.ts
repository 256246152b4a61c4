/** Finds the highest useful speed at which a cluster is stable without faults, and leaves room on its machine. */
import type { TrialResult } from '../../store/trial-result.ts';
import type { Pace } from './pace.ts';

/** A shorter failover or start gains little, because requests, restarts and the scheduler take as long as before. */
const targetsMs = { failoverMs: 500, startMs: 2000 };
/** A start that takes this long, mostly without computing, waits for timers. */
const minTimedStartMs = 10_000;
const maxTimedStartCores = 0.3;
const maxChosenSpeed = 30;
/** For all idle nodes together. */
const maxIdleCores = ({ cores }: TrialResult): number => Math.min(1.5, cores / 2);
const maxExtraErrorShare = 0.1;
/** A failover must become at least this many times as fast, to make up for the tracer. */
const minGain = 1.5;
const minSpeed = 3;
const maxTrials = 3;
/** In real time, a progress bound must leave this much for a restart and a client's timeout. */
const minBoundMs = 3000;

/** `boundMs` is the declared progress bound. `tryAt` resolves to undefined if there is no time for another trial. */
export async function chooseSpeed(
  base: TrialResult,
  boundMs: number | undefined,
  tryAt: (speed: number) => Promise<TrialResult | undefined>,
): Promise<Pace> {
  const timer = timerOf(base);
  if (timer === undefined) return { base, whyNotFaster: 'no failover was seen' };
  const useful = Math.min(maxChosenSpeed, (base[timer] ?? 0) / targetsMs[timer]);
  // The usage at normal speed is small, and so only a rough guide.
  const affordable = Math.max(minSpeed, 1.3 * affordableSpeed(base));
  let speed = Math.floor(Math.min(useful, affordable, (boundMs ?? Infinity) / minBoundMs));
  let whyNotFaster = useful < minSpeed ? 'fast clocks would gain little' : 'the progress bound leaves no room';
  for (let trials = 0; trials < maxTrials && speed >= minSpeed; trials++) {
    const fast = await tryAt(speed);
    if (fast === undefined) return { base, whyNotFaster: trials === 0 ? 'no time to try fast clocks' : whyNotFaster };
    const objection = objectionTo(fast, base, boundMs);
    if (objection === undefined) return { base, fast };
    whyNotFaster = `at speed ${speed}, ${objection}`;
    speed = Math.floor(isTooBusy(fast) ? 0.85 * affordableSpeed(fast) : speed / 2);
  }
  return { base, whyNotFaster };
}

/** The figure that shows how long the system's timeouts are. A system may have a leader that it does not report. */
function timerOf({ failoverMs, startMs = 0, startCpuMs = Infinity }: TrialResult): keyof typeof targetsMs | undefined {
  if (failoverMs !== undefined) return 'failoverMs';
  return startMs >= minTimedStartMs && startCpuMs > 0 && startCpuMs <= maxTimedStartCores * startMs
    ? 'startMs'
    : undefined;
}

/** Idle nodes spend their time on timers, so their usage grows with the speed. */
export const affordableSpeed = (trial: TrialResult): number =>
  (trial.speed * maxIdleCores(trial)) / (trial.idleCores ?? 0);
const isTooBusy = (trial: TrialResult): boolean => affordableSpeed(trial) < trial.speed;

function objectionTo(fast: TrialResult, base: TrialResult, boundMs = Infinity): string | undefined {
  const { problem, speed, idleCores = 0, errorShare = 0, restartMs = 0 } = fast;
  if (problem !== undefined) return problem;
  if (fast.suspect !== undefined && fast.suspect !== base.suspect) return `the trial was suspect (${fast.suspect})`;
  if (errorShare > (base.errorShare ?? 0) + maxExtraErrorShare)
    return `${Math.round(100 * errorShare)}% of the operations failed without a fault`;
  if (isTooBusy(fast)) return `the idle nodes used ${idleCores.toFixed(1)} cores`;
  if (2 * restartMs > boundMs / speed) return 'a restart took most of the progress bound';
  const timer = timerOf(base) ?? 'failoverMs';
  if ((fast[timer] ?? Infinity) * minGain <= (base[timer] ?? 0)) return undefined;
  return `a ${timer === 'startMs' ? 'start' : 'failover'} was hardly faster`;
}
