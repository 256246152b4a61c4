import type { Recurrence } from '../../store/recurrence.ts';
import { counted } from '../../support/format.ts';
import { intervalOf } from './luck.ts';

type Timed = Pick<Recurrence, 'failed' | 'seconds'>;

/** Failures per minute, with their 90% interval. */
export function perMinute({ failed, seconds }: Timed): Readonly<Record<'rate' | 'low' | 'high', number>> {
  const [low, high] = intervalOf(failed);
  const scaled = (count: number): number => Number(((60 * count) / seconds).toPrecision(2));
  return { rate: scaled(failed), low: scaled(low), high: scaled(high) };
}

/** The mean time between failures, since a fraction of a failure per minute sounds rare even if every run fails. */
export const describeFrequency = ({ rate }: ReturnType<typeof perMinute>): string =>
  rate === 0 ? '' : `, about once in ${describeSeconds(60 / rate)}`;

export function describeSeconds(seconds: number): string {
  if (seconds < 90) return `${Math.ceil(seconds)} s`;
  return seconds < 5400 ? counted(Math.round(seconds / 60), 'minute') : counted(Math.round(seconds / 3600), 'hour');
}

export const describeRecipeRate = ({ failed, replays, seconds }: Recurrence): string =>
  `It failed in ${failed} of ${counted(replays, 'fresh run')}, which took ${describeSeconds(seconds)} in all.`;
