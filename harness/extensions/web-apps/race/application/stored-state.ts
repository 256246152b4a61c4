/** What the databases and the mocks hold: lists its changes, and returns it to an earlier point. */

import { mockRoles, serviceRoles, type Topology } from '../../../../../system-under-test/contract/topology.ts';
import { unknownName } from '../../../../support/errors.ts';
import { sleep } from '../../../../support/time.ts';
import type { RowChange } from '../../checker/outcome.ts';
import { trackDatabase } from '../../databases/track.ts';
import type { StartData } from '../../databases/tracking/contents.ts';
import { type RaceTime, whileBusy } from '../traffic/race-time.ts';
import type { Traffic } from '../traffic/traffic.ts';
import type { Processes } from './processes.ts';
import { TrackedMock } from './tracked-mock.ts';

/** By role. */
export type SystemData = Readonly<Record<string, StartData>>;

interface Application {
  readonly time: RaceTime;
  readonly traffic: Traffic;
  readonly processes: Processes;
  isBusy(nodes: readonly string[]): boolean;
}

/** A fetch stays held from one execution to the next, but not until its worker times out. */
const maxFetchHoldMs = 2000;
const maxUnblockAttempts = 100;

export class StoredState {
  mocks: readonly TrackedMock[] = [];
  readonly #application: Application;
  readonly #traffic: Traffic;

  constructor(application: Application) {
    this.#application = application;
    this.#traffic = application.traffic;
  }

  /** What the stores hold now is the state to which `reset` returns. @throws EnvironmentError */
  async track(topology: Topology): Promise<void> {
    const { running } = this.#application.processes;
    for (const role of serviceRoles(topology))
      this.#traffic.databases.set(role.name, await trackDatabase(role, running));
    this.mocks = await Promise.all(mockRoles(topology).map((role) => TrackedMock.open(role, running)));
  }

  async close(): Promise<void> {
    await Promise.allSettled(this.#stores.map((store) => store.close()));
  }

  async changes(): Promise<RowChange[]> {
    const all = await Promise.all(this.#stores.map((store) => store.changes()));
    return all.flat().filter((change) => !this.#traffic.background.owns(change));
  }

  /** Returns to the migrated databases, and loads `data`. @throws UsageError */
  async reset(processes: 'new' | 'same', data: SystemData | undefined): Promise<void> {
    const { databases } = this.#traffic;
    const unknown = Object.keys(data ?? {}).find((role) => !databases.has(role));
    if (unknown !== undefined) throw unknownName("database in 'rows'", unknown, [...databases.keys()]);
    if (processes === 'new') await this.#application.processes.kill();
    else await this.restore();
    const resets = Array.from(databases, ([role, database]) => database.reset(data?.[role]));
    await Promise.all([...resets, ...this.mocks.map((mock) => mock.reset())]);
    await this.#application.processes.startKilled();
  }

  async checkpoint(): Promise<void> {
    await Promise.all(this.#stores.map((store) => store.checkpoint()));
    // The first execution must start like the others, without a worker in a blocking pop.
    await this.restore();
  }

  /** Held background work runs on the restored data, so that it neither piles up nor acts on an execution's rows. */
  async restore(): Promise<void> {
    const { background, gate } = this.#traffic;
    await this.#application.processes.startKilled();
    await this.#restoreStores();
    if (gate.release(maxFetchHoldMs)) await this.#restoreStores();
    if (background.held.length === 0) return;
    const nodes = new Set(background.held.map(({ exchange }) => exchange.connection.link.from));
    this.#traffic.mode = 'free';
    await whileBusy(this.#application.time, () => this.#application.isBusy([...nodes]));
    await this.#restoreStores();
  }

  /** A worker that is blocked in the server would take a job before it has a lane. */
  async endFetches(): Promise<void> {
    const { gate, databases } = this.#traffic;
    for (let attempt = 0; attempt < maxUnblockAttempts && gate.fetching.length > 0; attempt++) {
      for (const role of new Set(gate.fetching.map((step) => step.role))) await databases.get(role)!.unblock?.();
      await sleep(this.#application.time, 1);
    }
  }

  async #restoreStores(): Promise<void> {
    await this.#traffic.pause();
    await Promise.all(this.#stores.map((store) => store.restore()));
    await this.endFetches();
  }

  get #stores() {
    return [...this.#traffic.databases.values(), ...this.mocks];
  }
}
