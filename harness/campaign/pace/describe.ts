import type { TrialResult } from '../../store/trial-result.ts';
import { counted } from '../../support/format.ts';
import { oneLine } from '../../support/terminal.ts';
import type { PlannedRun } from '../planning.ts';
import { roughly } from '../progress.ts';
import type { Pace } from './pace.ts';

const inSeconds = (ms: number): string => `${ms < 10_000 ? (ms / 1000).toFixed(1) : Math.round(ms / 1000)} s`;

function describeValues({ valueBytes, valueLimit }: TrialResult): string | undefined {
  if (valueBytes === undefined) return undefined;
  const size = valueBytes < 1024 ? `${valueBytes} bytes` : `${valueBytes / 1024} KiB`;
  return `${valueBytes === 0 ? 'only integer values' : `values of up to ${size}`}${valueLimit === undefined ? '' : ` (${valueLimit})`}`;
}

/** To prove each fault, recover and check the history. */
const overheadMs = 12_000;

/** One line: what was measured, what follows for the runs, and how long they will take with `jobs` at once. */
export function describePace(pace: Pace, runs: readonly PlannedRun[], jobs: number, forMs?: number): string {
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
  const why = fast === undefined ? whyNotFaster : `failover ${inSeconds(fast.failoverMs ?? 0)}${fastRate}`;
  const speed = `speed ${(fast ?? base).speed}${why === undefined ? '' : ` (${why})`}`;

  const plans = runs.flatMap(({ plan }) => ('races' in plan ? [] : plan));
  const [first] = plans;
  const lengthsMs = plans.map(({ timeLimitMs }) => timeLimitMs + (fast?.startMs ?? startMs) + overheadMs);
  const totalMs = Math.max(...lengthsMs, lengthsMs.reduce((sum, ms) => sum + ms, 0) / jobs);
  const load =
    first && `runs of ${inSeconds(first.timeLimitMs)} with ${counted(first.concurrency, 'client')} at ${first.rate}/s`;
  const total = `about ${roughly(forMs === undefined ? totalMs : forMs + (lengthsMs[0] ?? 0))} in all`;
  return oneLine([`measured ${figures.join(', ')}`, speed, load, total].filter(Boolean).join('; '));
}
