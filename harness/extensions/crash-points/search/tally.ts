import type { Tally } from '../../../campaign/execution/progress.ts';
import { TimeLeft } from '../../../campaign/execution/time-left.ts';
import { isRun, type JobPlan } from '../../../campaign/planning/job-plan.ts';
import { listsPoints } from '../point-syntax.ts';
import { pointOf } from '../run/crash-plan.ts';

const isObservation = (plan: JobPlan): boolean => isRun(plan) && listsPoints(pointOf(plan.request));

/** A test ends when it has its evidence, whatever its time limit. */
const newTimeLeft = () => new TimeLeft<JobPlan>([], () => 0);

/**
 * Counts the runs of a search. The total is the number of tests of the observed points, and never changes. The runs that
 * depend on their results, which are repetitions and the tests of recoveries, are counted separately.
 */
export class SearchTally implements Tally {
  timeLeft = newTimeLeft();
  #tests: ReadonlySet<JobPlan> = new Set();
  readonly #ended = { tests: 0, further: 0 };
  readonly #expected = new Set<string>();

  /** The next batch of the search. */
  add(plans: readonly JobPlan[]): void {
    if (this.#tests.size === 0) {
      // An observation says nothing about the duration of the rest.
      this.timeLeft = newTimeLeft();
      this.#tests = new Set(plans.filter((plan) => !isObservation(plan)));
    }
    for (const plan of plans) this.timeLeft.add(plan);
    this.#expected.clear();
    this.timeLeft.unplanned = 0;
  }

  /** See `CrashSearch.expectedAfter`. */
  expect(names: readonly string[]): void {
    for (const name of names) this.#expected.add(name);
    this.timeLeft.unplanned = this.#expected.size;
  }

  nameOf(plan: JobPlan): string {
    return isRun(plan) && !isObservation(plan)
      ? `${plan.nemesis} at ${pointOf(plan.request)}`
      : 'observation of the crash points';
  }

  count(plan: JobPlan, isNew: boolean): string {
    if (isObservation(plan)) return 'observe';
    const isTest = this.#tests.has(plan);
    if (isNew) this.#ended[isTest ? 'tests' : 'further']++;
    return isTest ? `${this.#ended.tests}/${this.#tests.size}` : `+${this.#ended.further}`;
  }

  status(): string {
    const { tests, further } = this.#ended;
    if (this.#tests.size === 0) return 'finding the points';
    return `${tests}/${this.#tests.size} done${further === 0 ? '' : ` and ${further} further`}`;
  }
}
