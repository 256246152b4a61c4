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

  constructor(store: string, runs: RunIndex) {
    this.#store = store;
    this.#runs = runs;
  }

  /** Newest first. */
  get heads(): readonly CampaignHead[] {
    return [...this.#heads.values()].sort((a, b) => (a.id < b.id ? 1 : -1));
  }

  /**
   * Reads the changed records: the newest before returning, the others in the background. Call after
   * `RunIndex.refresh`.
   */
  async refresh(): Promise<void> {
    const changed = (await campaignIds(this.#store)).reverse().filter((id) => {
      const changedMs = lastChangeMs(campaignDirectory(this.#store, id));
      const hasChanged = this.#changedMs.get(id) !== changedMs;
      this.#changedMs.set(id, changedMs);
      return hasChanged;
    });
    const [newest, ...others] = changed;
    if (newest !== undefined) await this.#read(newest);
    void others.reduce((before, id) => before.then(() => this.#read(id)), Promise.resolve());
  }

  async #read(id: string): Promise<void> {
    const campaign = await readCampaign(this.#store, id).catch(skipNewer);
    if (campaign === undefined) return;
    this.#heads.set(id, headOf(campaign, await conclusionOf(campaign)));
    for (const [i, run] of campaign.runs.entries()) {
      if (this.#runs.has(run.id)) continue;
      this.#runs.put({ ...run, id: run.id === '' ? `campaigns/${id}/${i}` : run.id, campaign: id, missing: true });
    }
  }
}
