import type { Action } from '../../../nemesis/actions/action.ts';
import type { Availability } from '../../store/availability.ts';
import type { CoverageCheck } from '../../store/conditions.ts';
import type { Reached } from '../../store/reached.ts';
import type { RecordedRun } from './recorded-run.ts';
import { restartsIn } from './situations.ts';

export function reachedIn(
  { observations, schedule }: RecordedRun,
  { leaderChanges }: Availability,
  checks: readonly CoverageCheck[],
): Reached {
  const situations = checks.filter(({ kind }) => kind === 'situation').map(({ subject, count }) => [subject, count]);
  return {
    ...(leaderChanges !== undefined && { leaderChanges }),
    restarts: restartsIn(observations.processes).length,
    overlapMs: Math.round(overlapMsOf(schedule?.actions ?? [])),
    situations: Object.fromEntries(situations),
    logEvents: observations.logs?.events ?? {},
  };
}

function overlapMsOf(actions: readonly Action[]): number {
  const changes = actions
    .flatMap(({ kind, atMs, untilMs }) => [
      { kind, ms: atMs, by: 1 },
      { kind, ms: untilMs, by: -1 },
    ])
    .sort((a, b) => a.ms - b.ms);
  const active = new Map<string, number>();
  let totalMs = 0;
  let previousMs = 0;
  for (const { kind, ms, by } of changes) {
    if (active.size > 1) totalMs += ms - previousMs;
    previousMs = ms;
    active.set(kind, (active.get(kind) ?? 0) + by);
    if (active.get(kind) === 0) active.delete(kind);
  }
  return totalMs;
}
