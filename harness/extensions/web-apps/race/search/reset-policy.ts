import type { Race } from '../../system/race.ts';
import type { Testbed } from '../application/testbed.ts';
import {
  CausedByIdRanges,
  LateStatements,
  NeedsNewProcesses,
  NothingToRace,
  SkippedWork,
  type Undecided,
  Undrained,
  Unrepeatable,
} from '../errors.ts';
import type { ExecutionOptions } from '../execution/execution-options.ts';

const maxFailures = 4;

export const oneInstanceNote = 'sent all requests to one instance';

/** What is known before the first attempt. */
export interface ResetHints {
  /** How long after their responses the requests may send statements. */
  readonly lateMs?: number;
  /** Processes that have already served the setup do the same when it is repeated. */
  readonly ignoresMemory?: boolean;
  /** Another race of these requests needed that for every execution. */
  readonly repeatsSetup?: boolean;
  /** If the executions differ, the caller has a better remedy than stronger isolation. */
  readonly isTrial?: boolean;
  /** The reasons for which earlier races did not repeat even with restarts. */
  readonly incurable?: ReadonlySet<string>;
}

/** `setup` is `plain` with the setup repeated for every execution. */
export type ResetLevel = 'plain' | 'setup' | 'stronger';

/** How the executions of a race are set up and kept apart. It changes each time that an attempt shows a reason. */
export class ResetPolicy {
  lateMs: number;
  restarts: boolean;
  /** In place of a restart, the setup is only repeated. Its new sessions and rows are not yet in any cache. */
  keepsProcesses: boolean;
  hasIdRanges = true;
  requests: ExecutionOptions['requests'];
  /** What was changed, and why. */
  readonly notes = new Set<string>();
  readonly #testbed: Testbed;
  readonly #initialLateMs: number;
  readonly #isTrial: boolean;
  readonly #incurable: ResetHints['incurable'];
  #isStronger = false;
  #failures = 0;
  #revision = 0;
  #knowsRequests = false;

  constructor(testbed: Testbed, { restart, requests }: Race, hints: ResetHints = {}) {
    const { servers } = testbed;
    this.requests = requests.map((one, at) => ({
      ...one,
      node: servers[((one.instance ?? at + 1) - 1) % servers.length]!,
    }));
    this.#testbed = testbed;
    this.#isTrial = hints.isTrial === true;
    this.#incurable = hints.incurable;
    this.#initialLateMs = Math.max(testbed.silence.graceMs, hints.lateMs ?? 0);
    this.lateMs = this.#initialLateMs;
    this.keepsProcesses = hints.ignoresMemory === true;
    this.restarts = restart || (this.keepsProcesses && hints.repeatsSetup === true);
    testbed.traffic.forgetBackground();
  }

  get level(): ResetLevel {
    if (this.#isStronger || !this.hasIdRanges) return 'stronger';
    if (!this.restarts) return 'plain';
    return this.keepsProcesses ? 'setup' : 'stronger';
  }

  /** Resolves to false if nothing is left to try. */
  async adapt(doubt: Undecided): Promise<boolean> {
    if (doubt instanceof NothingToRace) return this.#useOneInstance(doubt);
    const remedy = await this.#remedyFor(doubt);
    if (remedy !== undefined) this.notes.add(`${remedy}, because ${doubt.message}`);
    return remedy !== undefined;
  }

  /** The setup goes to the first instance, which may keep its sessions in memory. */
  #useOneInstance({ request, mayLackSession, isError }: NothingToRace): boolean {
    const first = this.#testbed.servers[0]!;
    const { instance, node = first } = this.requests[request ?? -1] ?? {};
    if (!mayLackSession || instance !== undefined || node === first) return false;
    this.requests = this.requests.map((one) => (one.instance === undefined ? { ...one, node: first } : one));
    this.notes.add(
      `${oneInstanceNote}, because ${node} did not serve them; ${isError ? 'see its log' : 'if sessions are kept in memory, set count: 1'}`,
    );
    return true;
  }

  async #remedyFor(doubt: Undecided): Promise<string | undefined> {
    if (doubt instanceof SkippedWork) return 'started again';
    if (doubt instanceof NeedsNewProcesses) return this.#restart();
    if (
      doubt instanceof Undrained &&
      doubt.queue?.writingJobs.size === 0 &&
      this.#testbed.traffic.queues.dismiss(doubt.queue)
    )
      return `treated ${doubt.queue.name} as plain data`;
    if (doubt instanceof CausedByIdRanges && this.hasIdRanges) {
      this.hasIdRanges = false;
      return 'left the sequences alone, and did not compare references between numeric ids';
    }
    if (this.#incurable?.has(doubt.message)) return undefined;
    if (!(doubt instanceof Unrepeatable) || this.#isTrial || ++this.#failures > maxFailures) return undefined;
    const remedy = await this.#strengthen(doubt instanceof LateStatements);
    this.#revision = this.#testbed.traffic.background.revision;
    return remedy;
  }

  async #strengthen(isLate: boolean): Promise<string | undefined> {
    const { traffic, silence } = this.#testbed;
    const observeMs = silence.fullMs;
    this.lateMs = this.#initialLateMs;
    await this.#testbed.observe(observeMs);
    const hasLearned = traffic.background.revision > this.#revision;
    this.#isStronger ||= hasLearned || isLate;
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
    if (this.restarts || !this.keepsProcesses) return this.#restart();
    this.restarts = true;
    return 'repeated the setup for every execution';
  }

  #restart(): string | undefined {
    if (this.restarts && !this.keepsProcesses) return undefined;
    this.keepsProcesses = false;
    this.restarts = true;
    return 'restarted the application for every execution';
  }
}
