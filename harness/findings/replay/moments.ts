/** When a run showed its violation, in the times of a schedule. */
import { join } from 'node:path';
import type { OtherFailure } from '../../store/diagnosis.ts';
import { readRunRecord } from '../../store/layout.ts';
import { files } from '../../store/names.ts';
import type { Schedule } from '../../store/schedule/schedule.ts';
import { limitMs } from '../../store/schedule/times.ts';
import { readSchedule } from '../../store/schedule-file.ts';
import { nsPerMs } from '../../support/time.ts';
import type { CheckedRun } from './attempts.ts';
import { recurrenceIn, type Sought } from './same-violation.ts';

/** `loadNs` is the time of the diagnosis at which the schedule begins. */
export function momentsOf({ story = [], proof }: OtherFailure, schedule: Schedule, loadNs: number): number[] {
  const cited = story.filter(({ role }) => role !== undefined).map(({ atNs }) => atNs);
  const moments = [...cited, ...(proof === undefined ? [] : [proof.fromNs, proof.toNs])]
    .map((ns) => (ns - loadNs) / nsPerMs)
    .filter((ms) => ms >= 0);
  const endMs = limitMs(schedule);
  // What only a final read shows may have happened at any time until the end of the load.
  if (moments.some((ms) => ms <= endMs)) return moments.map((ms) => Math.min(ms, endMs));
  // A walk takes no further step once the cluster has stopped serving.
  return schedule.actions.slice(-1).map(({ atMs }) => atMs);
}

/** Leaves out the final reads, which only reveal what earlier operations have caused. */
export function causesAmong(momentsMs: readonly number[], schedule: Schedule): readonly number[] {
  const earlier = momentsMs.filter((ms) => ms < limitMs(schedule));
  return earlier.length > 0 ? earlier : momentsMs;
}

/** The moments of a replay, in the times of the schedule that it was given. */
export async function momentsOfReplay(
  { directory, verdict }: CheckedRun,
  given: Schedule,
  sought: Sought,
): Promise<number[]> {
  const read = await readRunRecord(directory);
  const loadNs = read.ok ? read.record.phases.find(({ name }) => name === 'load')?.startNs : undefined;
  const failure = recurrenceIn(verdict, sought);
  if (loadNs === undefined || failure === undefined) return [];
  const recorded = readSchedule(join(directory, files.schedule));
  return momentsOf(failure, recorded, loadNs).map((ms) => ms - delayAt(ms, recorded, given));
}

const sampledOperations = 20;

/** A replay waits for elections. Operations may be late for other reasons too, so the most punctual one counts. */
function delayAt(ms: number, recorded: Schedule, given: Schedule): number {
  const planned = Map.groupBy(given.operations, ({ client }) => client);
  const delays = recorded.operations
    .filter(({ atMs }) => atMs <= ms)
    .map(({ client, atMs }) => atMs - (planned.get(client)?.shift()?.atMs ?? -Infinity));
  const delayMs = Math.min(...delays.slice(-sampledOperations));
  return Number.isFinite(delayMs) ? delayMs : 0;
}
