import { lastChangeMs } from '../../../cli/serve/last-change.ts';
import { formatSize } from '../../../findings/replay/shrunk-run.ts';
import type { SoakView } from '../../../report/overview/soak.ts';
import type { StoreWatcher } from '../../../report/overview/updates.ts';
import { skipNewer } from '../../../store/migrate.ts';
import { now } from '../../../support/host.ts';
import { isActive, isSilent, readSoakRecord, type SoakRecord, soakIds, soakPath } from './record.ts';
import { doubtsOf, mostFrequentFirst, soakVerdict } from './summary.ts';

/** Every update carries all of them. */
const maxSoaks = 20;

/** The newest soaks of a store. A record is read again only when its file has changed. */
export function watchSoaks(store: string): StoreWatcher {
  let known = new Map<string, { readonly changedMs: number; readonly record: SoakRecord | undefined }>();
  return async () => {
    const entries = (await soakIds(store)).slice(0, maxSoaks).map(async (id) => {
      const before = known.get(id);
      const changedMs = lastChangeMs(soakPath(store, id));
      const record = before?.changedMs === changedMs ? before.record : await readSoakRecord(store, id).catch(skipNewer);
      return [id, { changedMs, record }] as const;
    });
    known = new Map(await Promise.all(entries));
    return { soaks: [...known.values()].flatMap(({ record }) => (record === undefined ? [] : [viewOf(record)])) };
  };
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
