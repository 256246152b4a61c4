/** The parts of a failing run that shrinking on real processes starts from, because a whole replay is expensive. */
import { withActionLeaders } from '../../schedule/action-leaders.ts';
import type { Schedule } from '../../schedule/schedule.ts';
import type { Diagnosis } from '../../store/diagnosis.ts';
import { nsPerMs } from '../../support/time.ts';
import { cutOut, limitMs, withoutLivenessTest } from '../shrinking/times.ts';

/** The time that each window keeps before and after the events that explain the violation. */
const margins = [
  { beforeMs: 1000, afterMs: 1000 },
  { beforeMs: 5000, afterMs: 3000 },
  { beforeMs: 15_000, afterMs: 5000 },
  { beforeMs: Number.POSITIVE_INFINITY, afterMs: 5000 },
];

/** Shortest first. The last is the whole run. `loadNs` is the time of the story at which the schedule begins. */
export function windowsOf(
  given: Schedule,
  { story, window }: Pick<Diagnosis, 'story' | 'window'>,
  loadNs: number,
): Schedule[] {
  const whole = withActionLeaders(given.majority ? withoutLivenessTest(given) : given);
  const endMs = limitMs(whole);
  // A story begins with the leader, who may have been elected long before.
  const events = given.leaders.length > 0 ? story.slice(1) : story;
  // The final operations follow every window.
  const times = (events.length > 0 ? events.map(({ atNs }) => atNs) : [window.fromNs, window.toNs])
    .map((ns) => (ns - loadNs) / nsPerMs)
    .filter((ms) => ms >= 0 && ms <= endMs);
  if (times.length === 0) return [whole];
  const windows = margins.map(({ beforeMs, afterMs }) => {
    const untilMs = Math.ceil(Math.max(...times) + afterMs);
    const fromMs = Math.floor(Math.min(...times) - beforeMs);
    const actions = whole.actions.filter(({ atMs }) => atMs < untilMs);
    const endedMs = Math.min(whole.endedMs, untilMs);
    const head = untilMs < endMs ? cutOut({ ...whole, actions, endedMs }, untilMs, endMs) : whole;
    return fromMs > 0 ? cutOut(head, 0, fromMs) : head;
  });
  return [...windows, whole];
}
