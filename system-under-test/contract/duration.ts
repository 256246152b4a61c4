import parseDuration from 'parse-duration';

/** A duration in a system definition. */
export const durationPattern = /^([1-9]\d{0,8})(ms|s|m|h)$/;

export const expectedDuration = 'expected a duration in ms, s, m or h, as in 500ms, 10s or 2m';

/** Undefined if the value is not a duration. */
export const parseDurationMs = (value: unknown): number | undefined =>
  typeof value === 'string' && durationPattern.test(value) ? parseDuration(value)! : undefined;
