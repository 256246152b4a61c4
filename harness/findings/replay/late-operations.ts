/** A run that falls behind sends operations after its time limit. Its replays drop those, so they cannot match its counts. */
import { join } from 'node:path';
import type { History } from '../../../checkers/history/history.ts';
import { readRunHistory } from '../../report/read-run-history.ts';
import { files } from '../../store/names.ts';
import type { Schedule } from '../../store/schedule/schedule.ts';
import { limitMs } from '../../store/schedule/times.ts';
import { readSchedule } from '../../store/schedule-file.ts';
import { UsageError } from '../../support/errors.ts';

export type Successes = Readonly<Record<string, number>>;

/** The successful operations of the load that a replay does not send, by name. */
export async function readLateSuccesses(directory: string): Promise<Successes> {
  let schedule: Schedule;
  try {
    schedule = readSchedule(join(directory, files.schedule));
  } catch (error) {
    if (error instanceof UsageError) return {};
    throw error;
  }
  // The operations of a progress test also follow the time limit, but a replay generates them again.
  if (schedule.progressTest) return {};
  const endMs = limitMs(schedule);
  const count = schedule.operations.filter(({ atMs }) => atMs >= endMs).length;
  if (count === 0) return {};
  const { history } = await readRunHistory(join(directory, files.history));
  return successesOfLast(count, history);
}

/** A schedule and its history list the operations of the load in the same order. */
function successesOfLast(count: number, history: History): Successes {
  const successes: Record<string, number> = {};
  let left = count;
  for (let op = history.length - 1; op >= 0 && left > 0; op--) {
    const { f, phase, outcome } = history.operation(op);
    if (phase !== 'load') continue;
    left--;
    if (outcome === 'ok') successes[f] = (successes[f] ?? 0) + 1;
  }
  return successes;
}
