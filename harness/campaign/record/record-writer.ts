import { basename } from 'node:path';
import { claimDirectory } from '../../store/layout.ts';
import { compactTime } from '../../store/names.ts';
import { describeDiskError } from '../../support/disk-errors.ts';
import {
  type CampaignRecord,
  type CampaignRun,
  campaignDirectory,
  inPlanOrder,
  writeCampaignRecord,
} from './record.ts';

/** The fields of a campaign record that are known before the first run. */
export type CampaignStart = Pick<
  CampaignRecord,
  'command' | 'planned' | 'required' | 'sharding' | 'scope' | 'promised' | 'crash' | 'toleratedShare'
> & {
  readonly startedAt: Date;
};

/**
 * Rewrites the campaign record as runs finish, so that it can be viewed during the campaign and survives if the
 * campaign is killed.
 */
export class CampaignRecordWriter {
  readonly #store: string;
  #head: Omit<CampaignRecord, 'runs'>;
  readonly #runs = new Map<number, readonly CampaignRun[]>();
  #writing: Promise<void> = Promise.resolve();
  #isStale = false;

  private constructor(store: string, head: Omit<CampaignRecord, 'runs'>) {
    this.#store = store;
    this.#head = head;
  }

  /** `resumedId` is the id of an interrupted campaign, whose runs are all added again. */
  static async begin(
    store: string,
    { startedAt, ...beginning }: CampaignStart,
    resumedId?: string,
  ): Promise<CampaignRecordWriter> {
    // Shards may start in the same millisecond, and their records may later be copied into one directory.
    const shard = beginning.sharding === undefined ? '' : `-shard${beginning.sharding.here[0]}`;
    const id = resumedId ?? basename(await claimDirectory(campaignDirectory(store, compactTime(startedAt) + shard)));
    const writer = new CampaignRecordWriter(store, {
      version: 2,
      id,
      startedAt: startedAt.toISOString(),
      ...beginning,
    });
    await writeCampaignRecord(store, writer.record);
    return writer;
  }

  get id(): string {
    return this.#head.id;
  }

  get record(): CampaignRecord {
    return { ...this.#head, runs: inPlanOrder([...this.#runs.values()].flat()) };
  }

  /** For a campaign that plans further runs from its results. The next write includes the change. */
  update(fields: Partial<Omit<CampaignRecord, 'version' | 'id' | 'runs'>>): void {
    this.#head = { ...this.#head, ...fields };
  }

  /** Replaces any run in the same place. Runs that finish during a write are included in the next write. */
  add(run: CampaignRun & { readonly place: number }, companions: readonly CampaignRun[] = []): void {
    const { place, repetition } = run;
    this.#runs.set(place, [run, ...companions.map((own) => ({ ...own, place, ...(repetition && { repetition }) }))]);
    if (this.#isStale) return;
    this.#isStale = true;
    this.#writing = this.#writing.then(() => {
      this.#isStale = false;
      // Store errors are reported by the final write in `end`.
      return writeCampaignRecord(this.#store, this.record).catch(() => undefined);
    });
  }

  /** Writes the final record. If the disk rejects the write, the record is still returned, together with the error. */
  async end(endedAt: Date): Promise<{ readonly record: CampaignRecord; readonly infrastructureError?: string }> {
    await this.#writing;
    const record = { ...this.record, endedAt: endedAt.toISOString() };
    try {
      await writeCampaignRecord(this.#store, record);
      return { record };
    } catch (error) {
      const diskError = describeDiskError(error);
      if (diskError === undefined) throw error;
      return { record, infrastructureError: `the campaign's record is incomplete: ${diskError}` };
    }
  }
}
