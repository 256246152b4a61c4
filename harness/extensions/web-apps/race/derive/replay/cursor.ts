/** Moves the application forward through a script, so that a race does not have to repeat all requests before it. */
import type { StateReaders } from '../../../../../../system-under-test/contract/application.ts';
import { EnvironmentError } from '../../../../../support/errors.ts';
import type { PreparedRace, Race, RaceClient } from '../../../system/race.ts';
import type { SystemData } from '../../application/stored-state.ts';
import type { Testbed } from '../../application/testbed.ts';
import { NothingToRace, Undecided } from '../../errors.ts';
import type { Candidate, Start } from '../choose/candidates.ts';
import { isSafeMethod } from '../record/recording.ts';
import { undecided } from '../record/source.ts';
import type { SurveyedRequest } from './survey.ts';

type Http = StateReaders['http'];

export class Cursor {
  /** The requests that have led to the current state. */
  sent: number[] = [];
  /** The requests whose status differed from the survey's, although the application was new. */
  readonly unreliable = new Set<number>();
  /** The data may be reset without a restart. */
  ignoresMemory = false;
  readonly #script: readonly SurveyedRequest[];
  readonly #testbed: Testbed;
  readonly #client: RaceClient;
  readonly #signal: AbortSignal;
  /** The writes that were sent before their turn. */
  readonly #early = new Set<number>();
  #position = 0;
  /** Of the processes that hold this state. Undefined if the checkpoint does not. */
  #incarnation: number | undefined;
  #generation: number | undefined;
  #canRewind = true;
  #needsRestart = false;
  #hasFailedEarly = false;

  constructor(script: readonly SurveyedRequest[], testbed: Testbed, client: RaceClient, signal: AbortSignal) {
    this.#script = script;
    this.#generation = script.at(-1)?.start?.generation;
    this.#testbed = testbed;
    this.#client = client;
    this.#signal = signal;
  }

  /** Makes the start of the candidate the testbed's checkpoint. @throws Undecided */
  async moveTo(candidate: Candidate): Promise<void> {
    const { position, early, requests } = candidate;
    const testbed = this.#testbed;
    await testbed.processes.startKilled();
    const generation = this.#script[position]!.start?.generation;
    if (generation !== this.#generation) this.invalidate();
    this.#generation = generation;
    const isAhead =
      this.#incarnation === testbed.processes.incarnation &&
      (position === this.#position || (position > this.#position && this.dataOf(candidate) === undefined)) &&
      !requests.some((at) => this.#early.has(at));
    if (isAhead && position === this.#position && early.length === 0) return testbed.state.restore();
    const keepsProcesses = isAhead || (this.ignoresMemory && !this.#needsRestart);
    this.invalidate();
    if (!(keepsProcesses && (await this.#moveInPlace(candidate, isAhead))))
      await testbed.reset((http) => this.replay(candidate, http), 'new', this.dataOf(candidate));
    this.#needsRestart = false;
    await testbed.state.checkpoint();
    this.#incarnation = testbed.processes.incarnation;
    if (this.#hasFailedEarly) throw new NothingToRace('a request that it needs cannot be sent earlier');
  }

  /** What must be loaded before `replay`. */
  dataOf({ position }: Start): SystemData | undefined {
    return this.#script[position]!.start?.state.data;
  }

  /** For another setup than the script. A shorter one may lack a request that changed only the application's memory. */
  get mayKeepProcesses(): boolean {
    const changesMemory = ({ kind, entry, writes, statements }: SurveyedRequest): boolean =>
      kind === 'ok' && !isSafeMethod(entry.method) && !writes && entry.name === undefined && statements.length === 0;
    return this.ignoresMemory && !this.#needsRestart && !this.#script.some(changesMemory);
  }

  /** Makes the state after the race's own setup the checkpoint, on the same processes. @throws Undecided */
  async setUp(race: Race): Promise<PreparedRace> {
    const refused = ({ message }: Error): Promise<never> => Promise.reject(new NothingToRace(message));
    const prepared = await this.#testbed.reset((http) => race.setUp(http).catch(refused), 'same', await race.rows?.());
    await this.#testbed.state.checkpoint();
    return prepared;
  }

  /** The checkpoint is about to be replaced, so the next move repeats the script. */
  leave(): void {
    this.#incarnation = undefined;
  }

  /** The next move starts with new processes. */
  invalidate(): void {
    this.#incarnation = undefined;
    this.#needsRestart = true;
  }

  /** From the migrated database. */
  async replay(start: Start, http: Http): Promise<void> {
    for (const at of await this.#sendFromStart(start, http)) this.unreliable.add(at);
  }

  async #sendFromStart(start: Start, http: Http): Promise<number[]> {
    this.#incarnation = undefined;
    this.sent = [];
    const recorded = this.#script[start.position]!.start;
    this.#position = recorded?.at ?? 0;
    this.#early.clear();
    if (recorded !== undefined) this.#client.forget();
    else await this.#client.begin(http).catch(undecided('the setup failed: '));
    return this.#sendUpTo(start, http);
  }

  /** Resolves to false if earlier races have left something in the application's memory, or its tokens have expired. */
  async #moveInPlace(start: Start, isAhead: boolean): Promise<boolean> {
    if (!this.#canRewind) return false;
    try {
      const differing = isAhead
        ? await this.#testbed.advance((http) => this.#sendUpTo(start, http))
        : await this.#testbed.reset((http) => this.#sendFromStart(start, http), 'same', this.dataOf(start));
      return differing.every((at) => this.unreliable.has(at));
    } catch (error) {
      if (error instanceof Undecided) return false;
      // MySQL cannot lower a counter while the application keeps a transaction open.
      if (!(error instanceof EnvironmentError)) throw error;
      this.#canRewind = false;
      return false;
    }
  }

  /** Resolves to the requests that did not behave as in the survey. */
  async #sendUpTo({ position, early }: Start, http: Http): Promise<number[]> {
    const differing: number[] = [];
    for (; this.#position < position; this.#position++) {
      const at = this.#position;
      if (!this.#early.delete(at) && mayMatter(this.#script[at]!) && !(await this.#send(at, http))) differing.push(at);
    }
    this.#hasFailedEarly = false;
    for (const at of early.filter((one) => !this.#early.has(one))) {
      this.#hasFailedEarly ||= !(await this.#send(at, http));
      if (!this.#hasFailedEarly && this.#script[at]!.writes) this.#early.add(at);
    }
    return differing;
  }

  async #send(at: number, http: Http): Promise<boolean> {
    this.#signal.throwIfAborted();
    const { entry, status, kind, lateMs, late } = this.#script[at]!;
    const answer = await this.#client.send(entry, http);
    const testbed = this.#testbed;
    if (lateMs > 0) await testbed.untilIdle(lateMs + testbed.silence.graceMs);
    if (lateMs > 0 || late.shapes.size > 0) await testbed.untilWorkEnds().then(() => testbed.drain.wait());
    const isSame = answer.status === status && answer.kind === kind;
    if (isSame) this.sent.push(at);
    return isSame;
  }
}

/** A write without a statement may have changed the application's memory. */
const mayMatter = ({ entry, writes, setsCookies, kind, status }: SurveyedRequest): boolean =>
  status !== undefined &&
  (writes || setsCookies || entry.name !== undefined || (kind === 'ok' && !isSafeMethod(entry.method)));
