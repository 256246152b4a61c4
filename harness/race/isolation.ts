import type { Race } from '../../system-under-test/contract/race.ts';
import { LateStatements, type Unrepeatable } from './errors.ts';
import type { Testbed } from './testbed.ts';

const defaultLateMs = 100;
/** How long to look for late statements and for more background work. */
const observeMs = 1500;
const maxFailures = 4;

/** How the executions of a race are kept apart. It gets stronger, and slower, each time that they do not repeat. */
export class Isolation {
  lateMs = defaultLateMs;
  restarts: boolean;
  /** What was changed, and why. */
  readonly notes = new Set<string>();
  readonly #testbed: Testbed;
  #failures = 0;
  #revision = 0;
  #knowsRequests = false;

  constructor(testbed: Testbed, { restart }: Race) {
    this.#testbed = testbed;
    this.restarts = restart;
    testbed.traffic.forgetBackground();
  }

  /** Resolves to false if nothing is left to try. */
  async strengthen(doubt: Unrepeatable): Promise<boolean> {
    const remedy = ++this.#failures > maxFailures ? undefined : await this.#remedy(doubt instanceof LateStatements);
    this.#revision = this.#testbed.traffic.background.revision;
    if (remedy !== undefined) this.notes.add(`${remedy}, because ${doubt.message}`);
    return remedy !== undefined;
  }

  async #remedy(isLate: boolean): Promise<string | undefined> {
    const { traffic } = this.#testbed;
    this.lateMs = defaultLateMs;
    await this.#testbed.observe(observeMs);
    const hasLearned = traffic.background.revision > this.#revision;
    if ((hasLearned || isLate) && this.#failures === 1) {
      traffic.forgetBackground();
      // Statements that stop when the requests do are their late work.
      if (!(await this.#testbed.observe(observeMs))) {
        this.lateMs = observeMs;
        return `started again, waiting ${observeMs / 1000} s for statements after each response`;
      }
    }
    // The first execution cannot know yet which background work to hold.
    const wasDisturbed = !this.#knowsRequests && traffic.background.sharesTables;
    this.#knowsRequests = !hasLearned;
    if (hasLearned) traffic.background.forgetRequests();
    if ((hasLearned || wasDisturbed) && this.#failures < maxFailures)
      return 'started again, holding more background work';
    if (this.restarts) return undefined;
    this.restarts = true;
    return 'restarted the application for every execution';
  }
}
