/**
 * A history is in real time, but a service on fast clocks counts leases and waits in its own. These convert the
 * durations in the built-in operations.
 */
import type { Value } from '../../checkers/history/operation.ts';

const timedOperations = ['acquire', 'renew', 'dequeue'];
const durationFields = ['ttlMs', 'minTtlMs', 'waitMs', 'validMs', 'returnsWithinMs'];

function scaled(value: Value, factor: number): Value {
  if (typeof value !== 'object' || value === null || Array.isArray(value)) return value;
  // Rounded, so that a whole number survives the way there and back.
  const scale = (ms: number): number => Number((ms * factor).toPrecision(factor > 1 ? 10 : 15));
  const entries = Object.entries(value).map(([name, ms]) =>
    durationFields.includes(name) && typeof ms === 'number' ? [name, scale(ms)] : [name, ms],
  );
  return Object.fromEntries(entries);
}

export function scaleResult<Result extends { readonly value?: Value }>(
  f: string,
  given: Result,
  factor: number,
): Result {
  if (factor === 1 || given.value === undefined || !timedOperations.includes(f)) return given;
  return { ...given, value: scaled(given.value, factor) };
}

export const scaleDurations = <Operation extends { readonly f: string; readonly value?: Value }>(
  operation: Operation,
  factor: number,
): Operation => scaleResult(operation.f, operation, factor);
