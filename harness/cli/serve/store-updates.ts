import { relative } from 'node:path';
import { extensions } from '../../extensions/index.ts';
import type { StoreUpdate, StoreWatcher } from '../../report/overview/updates.ts';
import { CampaignIndex } from './campaign-index.ts';
import { LiveRuns } from './live-runs.ts';
import { RunIndex } from './run-index.ts';

type Current = Pick<StoreUpdate, 'soaks' | 'live'>;

/** Keeps the first response fast. */
const maxRunsPerUpdate = 1_500;

/**
 * Reports the changes in a store to polling pages. The store is scanned on demand, and concurrent requests share one
 * scan.
 */
export class StoreUpdates {
  readonly #server: string;
  readonly #storePath: string;
  readonly #runs: RunIndex;
  readonly #campaigns: CampaignIndex;
  readonly #watchers: Promise<StoreWatcher[]>;
  readonly #live: LiveRuns;
  #refreshing: Promise<Current> | undefined;

  /** `server` identifies this instance among those that may serve one address over time. */
  constructor(store: string, server: string) {
    this.#server = server;
    this.#storePath = relative('', store) || '.';
    this.#runs = new RunIndex(store);
    this.#campaigns = new CampaignIndex(store, this.#runs);
    this.#watchers = Promise.all(extensions.flatMap((extension) => extension.watchStore?.(store) ?? []));
    this.#live = new LiveRuns(store);
  }

  /** The changes since `version`, or everything if `server` is a different instance. */
  async since(version: number, server: string): Promise<StoreUpdate> {
    const current = await this.#refreshOnce();
    const { runs, gone } = this.#runs.since(server === this.#server ? version : 0);
    const batch = runs.slice(0, maxRunsPerUpdate);
    const all = batch.length === runs.length;
    return {
      server: this.#server,
      version: all ? this.#runs.version : batch.at(-1)!.version,
      runs: batch.map(({ dot }) => dot),
      gone,
      storePath: this.#storePath,
      behind: runs.length - batch.length + this.#runs.unread + this.#campaigns.unread,
      campaigns: this.#campaigns.heads,
      ...current,
    };
  }

  /** The campaign whose record lists the run. */
  async campaignOf(id: string): Promise<string | undefined> {
    await this.#refreshOnce();
    return this.#runs.get(id)?.campaign;
  }

  close(): void {
    this.#live.close();
  }

  #refreshOnce(): Promise<Current> {
    this.#refreshing ??= this.#refresh().finally(() => {
      this.#refreshing = undefined;
    });
    return this.#refreshing;
  }

  async #refresh(): Promise<Current> {
    this.#runs.refresh();
    await this.#campaigns.refresh();
    const ofExtensions = await Promise.all((await this.#watchers).map((watcher) => watcher()));
    return Object.assign({ soaks: [], live: await this.#live.poll(this.#runs.running) }, ...ofExtensions);
  }
}
