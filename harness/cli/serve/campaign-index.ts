import { campaignDirectory, campaignIds, readCampaign } from '../../campaign/record/record.ts';
import { conclusionOf, headOf } from '../../campaign/summary/campaign-page.ts';
import type { CampaignHead } from '../../report/overview/updates.ts';
import { skipNewer } from '../../store/migrate.ts';
import { lastChangeMs } from './last-change.ts';
import type { RunIndex } from './run-index.ts';

/** The campaigns of a store. Their records also list runs whose directory was deleted or never created. */
export class CampaignIndex {
  readonly #store: string;
  readonly #runs: RunIndex;
  readonly #changedMs = new Map<string, number>();
  readonly #heads = new Map<string, CampaignHead>();
  #unread = 0;

  constructor(store: string, runs: RunIndex) {
    this.#store = store;
    this.#runs = runs;
  }

  /** Newest first. */
  get heads(): readonly CampaignHead[] {
    return [...this.#heads.values()].sort((a, b) => (a.id < b.id ? 1 : -1));
  }

  /** The number of records that are being read in the background. */
  get unread(): number {
    return this.#unread;
  }

  /**
   * Reads the changed records: the newest before returning, the others in the background. Call after
   * `RunIndex.refresh`.
   */
  async refresh(): Promise<void> {
    const ids = new Set((await campaignIds(this.#store)).reverse());
    for (const id of this.#changedMs.keys()) {
      if (ids.has(id)) continue;
      this.#changedMs.delete(id);
      this.#forget(id);
    }
    const changed = [...ids].filter((id) => {
      const changedMs = lastChangeMs(campaignDirectory(this.#store, id));
      const hasChanged = this.#changedMs.get(id) !== changedMs;
      this.#changedMs.set(id, changedMs);
      return hasChanged;
    });
    const [newest, ...others] = changed;
    if (newest !== undefined) await this.#read(newest);
    void this.#readAll(others);
  }

  async #readAll(ids: readonly string[]): Promise<void> {
    this.#unread += ids.length;
    for (const id of ids) {
      await this.#read(id);
      this.#unread--;
    }
  }

  async #read(id: string): Promise<void> {
    const campaign = await readCampaign(this.#store, id).catch(skipNewer);
    const conclusion = campaign && (await conclusionOf(campaign));
    if (campaign === undefined || !this.#changedMs.has(id)) return this.#forget(id);
    this.#heads.set(id, { ...headOf(campaign, conclusion), id });
    this.#runs.setEntries(
      id,
      campaign.runs.map((run, at) => ({ ...run, id: run.id || `campaigns/${id}/${at}` })),
    );
  }

  #forget(id: string): void {
    if (this.#heads.delete(id)) this.#runs.setEntries(id, []);
  }
}
