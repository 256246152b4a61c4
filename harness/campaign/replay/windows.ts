/** The parts of a failing run that shrinking on real processes starts from, because a whole replay is expensive. */
import { withActionLeaders } from '../../schedule/action-leaders.ts';
import type { Schedule } from '../../schedule/schedule.ts';
import { between, limitMs, withoutProgressTest } from '../../schedule/times.ts';
import type { Diagnosis } from '../../store/diagnosis.ts';
import { nsPerMs } from '../../support/time.ts';

/** The time that each window keeps before and after the events that explain the violation. */
const margins = [
  { beforeMs: 1000, afterMs: 1000 },
  { beforeMs: 5000, afterMs: 3000 },
  { beforeMs: 15_000, afterMs: 5000 },
  { beforeMs: Number.POSITIVE_INFINITY, afterMs: 5000 },
];

/** The actions of a fault start within this time of its line in the story. */
const toleranceMs = 250;

/** Shortest first. The last is the whole run. `loadNs` is the time of the story at which the schedule begins. */
export function windowsOf(given: Schedule, diagnosis: Pick<Diagnosis, 'story' | 'window'>, loadNs: number): Schedule[] {
  const { story, window } = diagnosis;
  const whole = withActionLeaders(given.majority ? withoutProgressTest(given) : given);
  const msOf = (ns: number): number => (ns - loadNs) / nsPerMs;
  // A story begins with the leader, which may have been elected long before.
  const events = given.leaders.length > 0 ? story.slice(1) : story;
  const moments = events.length > 0 ? events.map(({ atNs }) => atNs) : [window.fromNs, window.toNs];
  // The final operations follow every window.
  const times = moments.map(msOf).filter((ms) => ms >= 0 && ms <= limitMs(whole));
  if (times.length === 0) return [whole];

  const faultTimes = events.filter(({ operation }) => operation === undefined).map(({ atNs }) => msOf(atNs));
  const blamed = whole.actions.filter(({ atMs }) => faultTimes.some((ms) => Math.abs(ms - atMs) <= toleranceMs));
  const windows = margins.flatMap(({ beforeMs, afterMs }, at) => {
    const fromMs = Math.floor(Math.min(...times) - beforeMs);
    const untilMs = Math.ceil(Math.max(...times) + afterMs);
    // The story is often right, which saves the search for the faults that matter.
    const triesBlamed = blamed.length > 0 && at < 2;
    const schedules = triesBlamed ? [{ ...whole, actions: blamed }, whole] : [whole];
    return schedules.map((schedule) => between(schedule, fromMs, untilMs));
  });
  return [...windows, whole];
}
