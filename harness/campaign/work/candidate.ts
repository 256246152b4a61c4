import { plan } from '../../run/plan.ts';
import { runAndStore, type StoredRun } from '../../run/stored-run.ts';
import { readSchedule } from '../../schedule/schedule-file.ts';

/** Replays a schedule that the shrinker wrote. Most of these runs are deleted, so none gets a report or becomes `latest`. */
export async function runCandidate(scheduleFile: string, store: string, signal: AbortSignal): Promise<StoredRun> {
  const schedule = readSchedule(scheduleFile);
  return runAndStore({ plan: plan(schedule.request), schedule, store, signal, quiet: true, isProvisional: true });
}
