import { count, counted } from '../../../../../support/format.ts';

export interface AuditProgress {
  readonly done: number;
  readonly total: number;
  readonly findings: number;
  /** The durations of the finished races, without the confirmation of their findings. */
  readonly durationsMs: readonly number[];
  readonly untilLimitMs: number;
}

const barWidth = 20;
const minSamples = 3;
/** The first races are slower, because they learn the requests. */
const maxSamples = 30;

export function progressLine({ done, total, findings, durationsMs, untilLimitMs }: AuditProgress): string {
  const bar = '#'.repeat(Math.floor((barWidth * done) / total)).padEnd(barWidth, '-');
  const counts = `[${bar}] ${count(done)} of ${counted(total, 'race')}, ${counted(findings, 'finding')}`;
  if (durationsMs.length < minSamples) return counts;
  const recent = durationsMs.slice(-maxSamples);
  const leftMs = ((total - done) * recent.reduce((sum, ms) => sum + ms)) / recent.length;
  const limit = leftMs > untilLimitMs ? `, but the time limit is in ${rounded(untilLimitMs)}` : '';
  return `${counts}, about ${rounded(leftMs)} left${limit}`;
}

const rounded = (ms: number): string =>
  ms < 90_000 ? `${5 * Math.ceil(ms / 5000)} s` : `${Math.round(ms / 60_000)} min`;
