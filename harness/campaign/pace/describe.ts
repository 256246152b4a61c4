import type { TrialResult } from '../../store/trial-result.ts';
import { counted } from '../../support/format.ts';
import { oneLine } from '../../support/terminal.ts';
import { roughly } from '../execution/progress.ts';
import type { PlannedRun } from '../plan.ts';
import { isRun } from '../planning/job-plan.ts';
import { makespanMs, overheadMsOf } from './estimate.ts';
import type { Pace } from './pace.ts';

const inSeconds = (ms: number): string => `${ms < 10_000 ? (ms / 1000).toFixed(1) : Math.round(ms / 1000)} s`;

function describeValues({ valueBytes, valueLimit }: TrialResult): string | undefined {
  if (valueBytes === undefined) return undefined;
  const size = valueBytes < 1024 ? `${valueBytes} bytes` : `${valueBytes / 1024} KiB`;
  return `${valueBytes === 0 ? 'only integer values' : `values of up to ${size}`}${valueLimit === undefined ? '' : ` (${valueLimit})`}`;
}

interface Budget {
  /** How many runs execute at once. */
  readonly jobs: number;
  /** How long the trials took. */
  readonly spentMs: number;
  readonly forMs?: number | undefined;
}

/** One line: what was measured, what follows for the runs, and how long the campaign will take. */
export function describePace(pace: Pace, runs: readonly PlannedRun[], { jobs, spentMs, forMs }: Budget): string {
  const { base, fast, whyNotFaster } = pace;
  const { startMs, restartMs, failoverMs, maxRate, idleCores, problem } = base;
  if (startMs === undefined) return oneLine(`could not measure the system: ${problem}`);
  const figures = [
    `start ${inSeconds(startMs)}`,
    restartMs !== undefined && `restart ${inSeconds(restartMs)}`,
    failoverMs !== undefined && `failover ${inSeconds(failoverMs)}`,
    maxRate !== undefined && `at most ${Math.ceil(maxRate)} operations/s`,
    idleCores !== undefined && `idle CPU ${Math.round(100 * idleCores)}%`,
    describeValues(base),
    problem,
  ].filter(Boolean);
  const fastRate = fast?.maxRate === undefined ? '' : `, at most ${Math.ceil(fast.maxRate)} operations/s`;
  const fastTime =
    fast?.failoverMs === undefined
      ? `start ${inSeconds(fast?.startMs ?? 0)}`
      : `failover ${inSeconds(fast.failoverMs)}`;
  const why = fast === undefined ? whyNotFaster : fastTime + fastRate;
  const speed = `speed ${(fast ?? base).speed}${why === undefined ? '' : ` (${why})`}`;

  const plans = runs.map(({ plan }) => plan).filter(isRun);
  const [first] = plans;
  const lengthsMs = plans.map((plan) => plan.timeLimitMs + overheadMsOf(plan, pace));
  const leftMs = forMs === undefined ? makespanMs(lengthsMs, jobs) : forMs + (lengthsMs[0] ?? 0);
  const load =
    first && `runs of ${inSeconds(first.timeLimitMs)} with ${counted(first.concurrency, 'client')} at ${first.rate}/s`;
  const total = `about ${roughly(spentMs + leftMs)} in all`;
  return oneLine([`measured ${figures.join(', ')}`, speed, load, total].filter(Boolean).join('; '));
}
