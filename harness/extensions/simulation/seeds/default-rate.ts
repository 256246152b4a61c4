/**
 * Default operations per second. Per CPU second, this rate finds planted bugs 3 to 20 times as often as the rate of 500
 * used on real processes. At 15, many runs miss their coverage requirements.
 */
export const defaultRate = 50;
