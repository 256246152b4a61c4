import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { setImmediate as othersTurn } from 'node:timers/promises';
import type { RunDot } from '../../report/overview/overview.ts';
import { dotOf } from '../../report/overview/run-dot.ts';
import { readHead } from '../../store/record-heads.ts';
import { monotonicMs } from '../../support/host.ts';
import { lastChangeMs } from './last-change.ts';

/** How long bulk reading may block before it yields to requests. */
const timeSliceMs = 20;

/** The last listing of a directory of runs. */
interface Group {
  readonly changedMs: number;
  readonly runs: ReadonlySet<string>;
}

/** A run and the index version at which it last changed. */
interface IndexEntry {
  readonly dot: RunDot;
  readonly version: number;
}

/**
 * An in-memory index of a store's runs. The run directories are the source of truth, and nothing is persisted. The
 * newest runs are read first, so that a page can show something long before ten thousand are loaded.
 */
export class RunIndex {
  readonly #store: string;
  readonly #groups = new Map<string, Group>();
  readonly #runs = new Map<string, IndexEntry>();
  readonly #gone = new Map<string, number>();
  /** Newest last. */
  #unread: string[] = [];
  /** The modification times of the directories in `open`. */
  readonly #open = new Map<string, number>();
  #reading = false;
  #version = 0;

  constructor(store: string) {
    this.#store = store;
  }

  /** Incremented on every change. */
  get version(): number {
    return this.#version;
  }

  /** The number of runs that are listed but not read yet. */
  get unread(): number {
    return this.#unread.length;
  }

  /** The directories that may still change: runs without a verdict, and races, which may be resumed. */
  get open(): string[] {
    return [...this.#open.keys()];
  }

  has(id: string): boolean {
    return this.#groups.get(id.split('/', 1)[0]!)?.runs.has(id) ?? false;
  }

  get(id: string): RunDot | undefined {
    return this.#runs.get(id)?.dot;
  }

  /** The changes since `version`, oldest first. */
  since(version: number): { readonly runs: readonly IndexEntry[]; readonly gone: readonly string[] } {
    const runs = [...this.#runs.values()].filter((run) => run.version > version);
    const gone = [...this.#gone].filter(([, at]) => at > version).map(([id]) => id);
    return { runs: runs.sort((a, b) => a.version - b.version), gone };
  }

  put(dot: RunDot): void {
    this.#gone.delete(dot.id);
    this.#runs.set(dot.id, { dot, version: ++this.#version });
  }

  /** Scans for changes. The newest runs are read before this returns, and the others in the background. */
  refresh(): void {
    const groups = directoriesIn(this.#store).filter((name) => name !== 'campaigns');
    for (const name of new Set([...this.#groups.keys(), ...groups])) this.#list(name);
    this.#unread.sort(byTime);
    for (const [id, changedMs] of this.#open) if (lastChangeMs(join(this.#store, id)) !== changedMs) this.#read(id);
    if (this.#reading) return;
    this.#reading = true;
    void this.#readAll();
  }

  async #readAll(): Promise<void> {
    while (this.#unread.length > 0) {
      const untilMs = monotonicMs() + timeSliceMs;
      while (this.#unread.length > 0 && monotonicMs() < untilMs) this.#read(this.#unread.pop()!);
      await othersTurn();
    }
    this.#reading = false;
  }

  /**
   * Creating or removing a run updates its parent directory's modification time, so an unchanged directory is skipped.
   */
  #list(name: string): void {
    const before = this.#groups.get(name);
    const changedMs = lastChangeMs(join(this.#store, name));
    if (before?.changedMs === changedMs) return;
    const runs = new Set(directoriesIn(join(this.#store, name)).map((run) => `${name}/${run}`));
    this.#groups.set(name, { changedMs, runs });
    for (const id of runs) if (!before?.runs.has(id)) this.#unread.push(id);
    for (const id of before?.runs ?? []) if (!runs.has(id)) this.#forget(id);
  }

  #read(id: string): void {
    const changedMs = lastChangeMs(join(this.#store, id));
    const head = readHead(join(this.#store, id));
    if (head?.verdict === undefined || head.kind === 'races') this.#open.set(id, changedMs);
    else this.#open.delete(id);
    if (head !== undefined) this.put(dotOf(id, head.run, head.verdict));
  }

  #forget(id: string): void {
    this.#open.delete(id);
    this.#unread = this.#unread.filter((unread) => unread !== id);
    const dot = this.get(id);
    if (dot?.campaign !== undefined)
      this.put({ ...dot, missing: true }); // the campaign's record still lists it
    else if (this.#runs.delete(id)) this.#gone.set(id, ++this.#version);
  }
}

/** Excludes symbolic links such as `latest`. */
function directoriesIn(path: string): string[] {
  try {
    const entries = readdirSync(path, { withFileTypes: true });
    return entries.filter((entry) => entry.isDirectory()).map(({ name }) => name);
  } catch {
    return [];
  }
}

/** Run directories are named by their start time. */
function byTime(a: string, b: string): number {
  const one = a.slice(a.indexOf('/'));
  const other = b.slice(b.indexOf('/'));
  return one < other ? -1 : one > other ? 1 : 0;
}
