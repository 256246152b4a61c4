import type { TrialResult } from '../../store/trial-result.ts';
import { oneLine } from '../../support/terminal.ts';
import type { Pace } from './pace.ts';

const inSeconds = (ms: number): string => `${ms < 10_000 ? (ms / 1000).toFixed(1) : Math.round(ms / 1000)} s`;

function describeValues({ valueBytes, valueLimit }: TrialResult): string | undefined {
  if (valueBytes === undefined) return undefined;
  const size = valueBytes < 1024 ? `${valueBytes} bytes` : `${valueBytes / 1024} KiB`;
  return `${valueBytes === 0 ? 'only integer values' : `values of up to ${size}`}${valueLimit === undefined ? '' : ` (${valueLimit})`}`;
}

/** One line: what was measured, and the speed that follows from it. */
export function describePace(pace: Pace): string {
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
  const { speed } = fast ?? base;
  const clocks = `the nodes' clocks run ${speed === 1 ? 'at normal speed' : `${speed} times as fast`}`;
  return oneLine(`measured ${figures.join(', ')}; ${clocks}${why === undefined ? '' : ` (${why})`}`);
}
