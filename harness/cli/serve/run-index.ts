import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { setImmediate as othersTurn } from 'node:timers/promises';
import { isDeepStrictEqual } from 'node:util';
import type { RunDot } from '../../report/overview/overview.ts';
import { dotOf } from '../../report/overview/run-dot.ts';
import { isListedDirectory } from '../../store/listed-directories.ts';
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
  /** The runs according to their directories, according to the records of campaigns, and both combined. */
  readonly #stored = new Map<string, RunDot>();
  readonly #entries = new Map<string, RunDot>();
  readonly #runs = new Map<string, IndexEntry>();
  readonly #gone = new Map<string, number>();
  /** Newest last. */
  #unread: string[] = [];
  /** The modification times of runs without a verdict, and of races, which may be resumed. */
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

  get running(): string[] {
    return [...this.#open.keys()].filter((id) => this.#stored.get(id)?.isRunning);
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

  /** Replaces the entries of a campaign's record. */
  setEntries(campaign: string, entries: readonly RunDot[]): void {
    const before = [...this.#entries.values()].filter((entry) => entry.campaign === campaign);
    for (const { id } of before) this.#entries.delete(id);
    for (const entry of entries) this.#entries.set(entry.id, { ...entry, campaign });
    for (const { id } of [...before, ...entries]) this.#publish(id);
  }

  /** Scans for changes. The newest runs are read before this returns, and the others in the background. */
  refresh(): void {
    const groups = directoriesIn(this.#store).filter((name) => name !== 'campaigns');
    for (const name of new Set([...this.#groups.keys(), ...groups])) this.#list(name);
    this.#unread.sort(byTime);
    // A killed process leaves its directory unchanged.
    for (const [id, changedMs] of this.#open)
      if (this.#stored.get(id)?.isRunning || lastChangeMs(join(this.#store, id)) !== changedMs) this.#read(id);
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
    if (head === undefined) this.#stored.delete(id);
    else this.#stored.set(id, { ...dotOf(id, head.run, head.verdict), ...(head.isRunning && { isRunning: true }) });
    this.#publish(id);
  }

  #forget(id: string): void {
    this.#open.delete(id);
    this.#unread = this.#unread.filter((unread) => unread !== id);
    this.#stored.delete(id);
    this.#publish(id);
  }

  #publish(id: string): void {
    const stored = this.#stored.get(id);
    const isListed = this.#groups.get(id.split('/', 1)[0]!)?.runs.has(id);
    if (isListed && stored === undefined && !this.#open.has(id)) return; // not read yet
    const dot = combined(stored, this.#entries.get(id));
    if (isDeepStrictEqual(dot, this.get(id))) return;
    if (dot === undefined) {
      this.#runs.delete(id);
      this.#gone.set(id, ++this.#version);
    } else {
      this.#gone.delete(id);
      this.#runs.set(id, { dot, version: ++this.#version });
    }
  }
}

/**
 * A finished run belongs to a campaign only if its record lists it. The directories of trials and first attempts also
 * name the campaign, and those of races do not.
 */
function combined(stored: RunDot | undefined, entry: RunDot | undefined): RunDot | undefined {
  if (stored === undefined) return entry && { ...entry, missing: true };
  const { campaign: _, ...run } = stored;
  if (entry?.campaign === undefined) return stored.isRunning ? stored : run;
  const isPlainPass = run.verdict === 'pass' && entry.verdict === 'pass' && entry.firstAttempt === undefined;
  return { ...run, campaign: entry.campaign, ...(!isPlainPass && { entry }) };
}

function directoriesIn(path: string): string[] {
  try {
    const entries = readdirSync(path, { withFileTypes: true });
    return entries.filter(isListedDirectory).map(({ name }) => name);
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
