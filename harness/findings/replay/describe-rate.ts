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

export const describePerMinute = ({ rate, low, high }: ReturnType<typeof perMinute>): string =>
  `${rate} a minute (90% interval: ${low} to ${high})`;

export function describeSeconds(seconds: number): string {
  if (seconds < 90) return `${Math.ceil(seconds)} s`;
  return seconds < 5400 ? counted(Math.round(seconds / 60), 'minute') : counted(Math.round(seconds / 3600), 'hour');
}

export const describeRecipeRate = (rate: Recurrence): string =>
  `Its recipe failed in ${rate.failed} of ${counted(rate.replays, 'run')}: ${describePerMinute(perMinute(rate))}.`;
