/** Redis has no sequences, so applications take their ids from `INCR`. Such a key is treated like a sequence. */
import type { Execution } from './execution.ts';

/** Keys by role. */
export type Counters = ReadonlyMap<string, readonly string[]>;

type Steps = Execution['steps'];

const generatorName = /(^|[:_.-])(ids?|seq|sequence|next_?id)$|(^|[:_.-])next[:_.-]/i;

function drawsIn(steps: Steps) {
  return steps.flatMap(({ exchange: { statements, reply }, role, request }, at) => {
    const { text, parameters } = statements[0]!;
    const isDraw = text === 'INCR' || (text === 'INCRBY' && parameters[1] === '1');
    return isDraw && reply !== undefined ? [{ role, request, at, key: String(parameters[0]), id: reply.summary }] : [];
  });
}

/** The counters that are named like generators, or whose value becomes part of a key. */
export function idCountersIn(steps: Steps): Counters {
  const draws = drawsIn(steps).filter(({ key, id, request, at }) => {
    const later = steps.slice(at + 1).flatMap((step) => (step.request === request ? [...step.footprint.writes] : []));
    return generatorName.test(key) || later.some((name) => name.split(/\D+/).includes(id));
  });
  const byRole = Map.groupBy(draws, ({ role }) => role);
  return new Map(Array.from(byRole, ([role, own]) => [role, [...new Set(own.map(({ key }) => key))]]));
}

export const drawnIds = (steps: Steps, counters: Counters): string[] =>
  drawsIn(steps).flatMap(({ role, key, id }) => (counters.get(role)?.includes(key) ? [id] : []));
