import { FAILED, type History, UNKNOWN } from '../../../history/history.ts';
import type { Value } from '../../../history/operation.ts';
import { canonical } from '../../../history/tables/values.ts';
import { fieldsIn, type Request } from './requests.ts';

/**
 * Maps each request that was retried, and each retry, to all attempts of the request. A history does not link them, so a
 * retry belongs to the equal request that was last left without an answer. `endedAt` is the position of a completion.
 */
export function attemptsOf(
  history: History,
  requests: readonly Request[],
  endedAt: (op: number) => number,
): ReadonlyMap<number, readonly number[]> {
  const attempts = new Map<number, number[]>();
  const unanswered = new Map<string, number[]>();
  for (const [op, { retry, exchanges, error }] of requests.entries()) {
    const isUnanswered = history.outcome[op] === UNKNOWN || (history.outcome[op] === FAILED && error !== undefined);
    if (retry === 0 && !isUnanswered) continue;
    const { retry: _, ...sent } = fieldsIn(history.operation(op).input);
    const signature = (attempt: number): string => `${history.f[op]} ${attempt} ${canonical(sent as Value)}`;
    // The invocation of a function does not show its requests, and its error may not either.
    const fits = (earlier: number): boolean =>
      endedAt(earlier) < history.invokedAt[op]! &&
      (exchanges.length === 0 ||
        requests[earlier]!.exchanges.every(({ path }) => exchanges.some((own) => own.path === path)));
    const candidates = unanswered.get(signature(retry - 1)) ?? [];
    const [earlier] = candidates.filter(fits).sort((a, b) => endedAt(b) - endedAt(a));
    if (earlier !== undefined) {
      candidates.splice(candidates.indexOf(earlier), 1);
      const all = attempts.get(earlier) ?? [earlier];
      all.push(op);
      attempts.set(earlier, all).set(op, all);
    }
    if (!isUnanswered) continue;
    const waiting = unanswered.get(signature(retry));
    if (waiting === undefined) unanswered.set(signature(retry), [op]);
    else waiting.push(op);
  }
  return attempts;
}
