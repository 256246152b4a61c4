import { useEffect, useState } from 'preact/hooks';
import type { RunDot } from '../overview.ts';
import { isLiveSoak } from '../soak.ts';
import type { StoreUpdate } from '../updates.ts';
import { newestFirst, type OverviewState } from './state.ts';

/** `live` applies while runs are in progress, and `behind` while the server is still reading the store. */
const pollIntervalMs = { live: 1_000, idle: 3_000, behind: 100 };

/** Polls the server while the page is visible. Undefined until the first response. */
export function useStoreUpdates(): OverviewState | undefined {
  const [state, setState] = useState<OverviewState>();
  useEffect(() => {
    const controller = new AbortController();
    void poll(setState, controller.signal);
    return () => controller.abort();
  }, []);
  return state;
}

async function poll(
  show: (update: (before?: OverviewState) => OverviewState) => void,
  signal: AbortSignal,
): Promise<void> {
  const runs = new Map<string, RunDot>();
  let cursor = { version: 0, server: '' };
  while (!signal.aborted) {
    try {
      const response = await fetch(`/news?${new URLSearchParams({ ...cursor, version: String(cursor.version) })}`, {
        signal,
      });
      if (!response.ok) throw new Error(await response.text());
      const update = (await response.json()) as StoreUpdate;
      if (update.server !== cursor.server) runs.clear();
      for (const run of update.runs) runs.set(run.id, run);
      for (const id of update.gone) runs.delete(id);
      const changed = update.server !== cursor.server || update.runs.length + update.gone.length > 0;
      cursor = { version: update.version, server: update.server };
      const { storePath, campaigns, soaks, live, behind } = update;
      show((before) => ({
        runs: changed || before === undefined ? [...runs.values()].sort(newestFirst) : before.runs,
        storePath,
        campaigns,
        soaks,
        live,
        behind,
      }));
      const isLive =
        live.length > 0 || soaks.some(isLiveSoak) || (campaigns[0] !== undefined && campaigns[0].endedAt === undefined);
      await pause(
        behind > 0
          ? update.runs.length > 0
            ? 0
            : pollIntervalMs.behind
          : isLive
            ? pollIntervalMs.live
            : pollIntervalMs.idle,
      );
    } catch {
      if (signal.aborted) return;
      show((before) => ({
        ...(before ?? { runs: [], campaigns: [], soaks: [], behind: 0 }),
        live: [],
        connectionError: 'The server is not responding. Is faultline serve still running?',
      }));
      await pause(pollIntervalMs.live);
    }
    await untilVisible();
  }
}

const pause = (ms: number): Promise<void> => new Promise((resolve) => setTimeout(resolve, ms));

/** Suspends polling while the page is in the background. */
async function untilVisible(): Promise<void> {
  while (document.hidden)
    await new Promise((resolve) => document.addEventListener('visibilitychange', resolve, { once: true }));
}
