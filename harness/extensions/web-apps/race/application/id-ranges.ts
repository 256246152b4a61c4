/** Moves each generator of ids to a range of its own, so that a new id cannot be mistaken for another number. */
import { EnvironmentError } from '../../../../support/errors.ts';
import type { Traffic } from '../traffic/traffic.ts';
import type { StoredState } from './stored-state.ts';

export class IdRanges {
  readonly #traffic: Traffic;
  readonly #state: StoredState;
  #round = 0;
  #areOn = true;

  constructor(traffic: Traffic, state: StoredState) {
    this.#traffic = traffic;
    this.#state = state;
  }

  /** Whether the sequences are moved after a setup. */
  get areOn(): boolean {
    return this.#areOn;
  }

  /** Also returns to the checkpoint. Resolves to false if the ranges cannot be turned off. */
  async set(areOn: boolean): Promise<boolean> {
    if (areOn === this.#areOn) return true;
    await this.#state.restore();
    // MySQL cannot lower a counter while the application keeps a transaction open.
    const isRewound = await this.rewind().then(
      () => true,
      (error: unknown) => (error instanceof EnvironmentError ? false : Promise.reject(error)),
    );
    if (!areOn && !isRewound) return false;
    if (areOn) await this.#spread();
    this.#areOn = areOn;
    return true;
  }

  async afterSetUp(): Promise<void> {
    await this.#spread();
    if (!this.#areOn) await this.rewind();
  }

  /** Returns to the ids that would have come next without the ranges. */
  async rewind(): Promise<void> {
    for (const database of this.#traffic.databases.values()) await database.rewindIds?.();
  }

  /** `counters` has, by role, the Redis keys that generate ids. */
  async spreadCounters(counters: ReadonlyMap<string, readonly string[]>): Promise<void> {
    const ofQueues = this.#traffic.queues.all
      .map(({ role, counters }) => [role, counters] as const)
      .filter(([, keys]) => keys.length > 0);
    for (const [role, keys] of [...ofQueues, ...counters])
      await this.#traffic.database(role).spreadIds(++this.#round, keys);
  }

  async #spread(): Promise<void> {
    this.#round++;
    for (const database of this.#traffic.databases.values()) await database.spreadIds(this.#round);
  }
}
