/** Redis has no sequences, so applications take their ids from `INCR`. Such a key is treated like a sequence. */

import type { Tolerances } from '../../checker/tolerances.ts';
import type { Execution } from '../execution/execution.ts';
import { withoutComments } from '../traffic/step.ts';

/** Keys by role. */
export type Counters = ReadonlyMap<string, readonly string[]>;

type Steps = Execution['steps'];

function drawsIn(steps: Steps) {
  return steps.flatMap(({ exchange: { statements, reply }, role, request }, at) => {
    const { text, parameters } = statements[0]!;
    const isDraw = text === 'INCR' || (text === 'INCRBY' && parameters[1] === '1');
    return isDraw && reply !== undefined ? [{ role, request, at, key: String(parameters[0]), id: reply.summary }] : [];
  });
}

/**
 * The counters that are only ever incremented, and whose value becomes part of a key. If one is named like a generator,
 * its value may also go into another write, or into the response.
 */
export function idCountersIn({ steps, lanes }: Pick<Execution, 'steps' | 'lanes'>, tolerances: Tolerances): Counters {
  const all = drawsIn(steps);
  const others = steps.filter((_, at) => !all.some((draw) => draw.at === at));
  const draws = all.filter(({ role, key, id, request, at }) => {
    if (others.some(({ access }) => [access.reads, access.writes].some((names) => names.has(`${role}/${key}`))))
      return false;
    const later = steps.slice(at + 1).filter((step) => step.request === request);
    const isIn = (uses: unknown): boolean =>
      JSON.stringify(uses)
        .split(/\D+/)
        .some((digits) => digits.replace(/^0+/, '') === id);
    if (isIn(later.flatMap(({ access }) => [...access.writes]))) return true;
    const values = [lanes[request]?.answer?.body, ...later.map(withoutComments)];
    return isIn(values) && tolerances.matches('id-counter', key);
  });
  const byRole = Map.groupBy(draws, ({ role }) => role);
  return new Map(Array.from(byRole, ([role, own]) => [role, [...new Set(own.map(({ key }) => key))]]));
}

export const drawnIds = (steps: Steps, counters: Counters): string[] =>
  drawsIn(steps).flatMap(({ role, key, id }) => (counters.get(role)?.includes(key) ? [id] : []));
