import { join } from 'node:path';
import type { LiveRun } from '../../report/overview/updates.ts';
import { readRunRecord } from '../../store/layout.ts';
import { files } from '../../store/names.ts';
import { LiveHistory } from './live-history.ts';

/** Tracks the runs in progress, each from when it is first seen. */
export class LiveRuns {
  readonly #store: string;
  readonly #followed = new Map<string, { readonly history: LiveHistory; readonly timeLimitMs: number }>();

  constructor(store: string) {
    this.#store = store;
  }

  /** The progress of the running runs that have a history. */
  async poll(running: readonly string[]): Promise<LiveRun[]> {
    for (const id of this.#followed.keys()) if (!running.includes(id)) this.#leave(id);
    const live = await Promise.all(running.map((id) => this.#pollRun(id)));
    return live.filter((run) => run !== undefined);
  }

  close(): void {
    for (const id of this.#followed.keys()) this.#leave(id);
  }

  async #pollRun(id: string): Promise<LiveRun | undefined> {
    try {
      const followed = this.#followed.get(id) ?? (await this.#follow(id));
      return followed && { id, timeLimitMs: followed.timeLimitMs, ...followed.history.poll() };
    } catch {
      this.#leave(id); // removed or replaced; the next poll starts over
      return undefined;
    }
  }

  async #follow(id: string) {
    const run = await readRunRecord(join(this.#store, id));
    if (!run.ok) return undefined;
    const history = new LiveHistory(join(this.#store, id, files.history), run.record.nodes);
    const followed = { history, timeLimitMs: run.record.timeLimitMs };
    this.#followed.set(id, followed);
    return followed;
  }

  #leave(id: string): void {
    this.#followed.get(id)?.history.close();
    this.#followed.delete(id);
  }
}
