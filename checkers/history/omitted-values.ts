import type { Problem } from './problem.ts';

/** Go's `omitempty` leaves out the value of a read that found nothing. */
export const omittedValuesWarning: Omit<Problem, 'line'> = {
  what: 'the read has no Value, although other reads have one',
  right: 'it counts as a read of a missing key',
};
