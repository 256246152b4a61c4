import { formatSize } from '../../extensions/simulation/seeds/shrink-seed.ts';
import {
  isActive,
  isSilent,
  readSoakRecord,
  type SoakRecord,
  soakIds,
  soakPath,
} from '../../extensions/simulation/soak/record.ts';
import { doubtsOf, mostFrequentFirst, soakVerdict } from '../../extensions/simulation/soak/summary.ts';
import type { SoakView } from '../../report/overview/soak.ts';
import { skipNewer } from '../../store/migrate.ts';
import { now } from '../../support/host.ts';
import { lastChangeMs } from './last-change.ts';

/** Every update carries all of them. */
const maxSoaks = 20;

/** The newest soaks of a store. A record is read again only when its file has changed. */
export class SoakIndex {
  readonly #store: string;
  #known = new Map<string, { readonly changedMs: number; readonly record: SoakRecord | undefined }>();

  constructor(store: string) {
    this.#store = store;
  }

  /** Newest first. */
  get views(): SoakView[] {
    return [...this.#known.values()].flatMap(({ record }) => (record === undefined ? [] : [viewOf(record)]));
  }

  async refresh(): Promise<void> {
    const entries = (await soakIds(this.#store)).slice(0, maxSoaks).map(async (id) => {
      const known = this.#known.get(id);
      const changedMs = lastChangeMs(soakPath(this.#store, id));
      const record =
        known?.changedMs === changedMs ? known.record : await readSoakRecord(this.#store, id).catch(skipNewer);
      return [id, { changedMs, record }] as const;
    });
    this.#known = new Map(await Promise.all(entries));
  }
}

function viewOf(record: SoakRecord): SoakView {
  const { id, system, title, startedAt, updatedAt, durationMs, elapsedMs, workers, machineFailures } = record;
  const { seeds, failed } = record.totals;
  return {
    id,
    system,
    title,
    startedAt,
    updatedAt,
    durationMs,
    elapsedMs,
    workers,
    machineFailures,
    seeds,
    failed,
    state: isSilent(record, now()) ? 'silent' : record.state,
    verdict: soakVerdict(record),
    seedsPerMinute: isActive(record) ? record.seedsPerMinute : Math.round((60_000 * seeds) / Math.max(1, elapsedMs)),
    groups: mostFrequentFirst(record.groups).map(({ workload, checker, kind, count, firstSeeds, example }) => {
      const { seed, headline, command, shrunk } = example;
      return {
        workload,
        checker,
        kind,
        count,
        firstSeeds,
        seed,
        headline,
        command,
        shrunk: shrunk && {
          run: shrunk.run,
          size: formatSize(shrunk.size),
          ...(shrunk.stoppedEarly && { isPartial: true }),
        },
      };
    }),
    doubts: doubtsOf(record),
  };
}
