/** Decides which calls of a traced node fail, and what a failure does to its data. */
import fs from 'node:fs';
import type { DiskCalls } from '../../../../nemesis/cluster.ts';
import type { TraceEvent } from '../protocol.ts';
import { isWrite, type StorageRule } from './calls.ts';
import type { Completion } from './changes.ts';
import type { Decision } from './file-operation.ts';
import { currentPathOf } from './inodes.ts';
import type { PageCache } from './page-cache.ts';
import { ShortWrites } from './short-writes.ts';
import { SyncErrors } from './sync-errors.ts';
import { type FilePart, failSync } from './syncs.ts';

export interface Failure {
  readonly calls: DiskCalls;
  readonly code: 'EIO' | 'ENOSPC';
}

const maxListed = 100;
/** Linux does not advance the offset if a write fails, but it has advanced by the time the tracer changes the result. */
const usesOffset = ({ flags, args }: TraceEvent, { operand }: StorageRule): boolean =>
  !(flags & fs.constants.O_APPEND) && (operand === undefined || args[operand]! < 0);

export class DiskFailures {
  current: Failure | undefined;
  /** Since the start of the last failure. */
  readonly failedCalls = new Set<string>();
  readonly shortWrites = new ShortWrites();
  /** By thread, from their gate to their exit. */
  readonly runningSyncs = new Map<number, Completion>();
  readonly #cache: PageCache;
  #syncErrors!: SyncErrors;

  constructor(cache: PageCache) {
    this.#cache = cache;
  }

  /** Before each incarnation. */
  reset(): void {
    this.current = undefined;
    this.runningSyncs.clear();
    this.#syncErrors = new SyncErrors(this.#cache.inodes);
  }

  begin(failure: Failure | undefined): void {
    this.current = failure;
    if (failure !== undefined) this.failedCalls.clear();
    this.shortWrites.reset();
  }

  /** The number of bytes that a waiting write may store, if it is short. */
  shortLengthOf(event: TraceEvent, rule: StorageRule): number | undefined {
    return this.current?.code === 'ENOSPC' ? this.shortWrites.lengthOf(event, rule) : undefined;
  }

  /** `synced` has the files that the call syncs. */
  decide(event: TraceEvent, rule: StorageRule, synced: readonly FilePart[], atPoint: Decision = 'proceed'): Decision {
    const failing = this.current?.calls;
    // sync(2) cannot fail.
    if (rule.name === 'sync') return 'proceed';
    if (atPoint !== 'proceed') return rule.action === 'sync' ? 'fail-sync' : atPoint;
    if ((failing === 'writes' && isWrite(rule)) || (failing === 'reads' && rule.effect === 'read')) return 'fail';
    if (synced.length === 0) return 'proceed';
    if (this.#syncErrors.takeUnreported(event, rule, synced)) return 'fail';
    return failing === 'syncs' && !this.#syncErrors.takeRetry(synced) ? 'fail-sync' : 'proceed';
  }

  /** Returns a function if the call must write its data first. That function then fails its sync. */
  onFailure(
    event: TraceEvent,
    rule: StorageRule,
    files: readonly FilePart[],
    failsSync: boolean,
  ): ((written: number) => void) | undefined {
    const name = this.#cache.inodes.nameOf(files[0]!.path) || 'the file system';
    const what = rule.effect === 'write' ? `${event.length} bytes to ${name}` : name;
    if (this.failedCalls.size < maxListed) this.failedCalls.add(`${rule.name} of ${what}`);
    if (!failsSync) return undefined;
    const { position: start } = event;
    if (rule.effect === 'write' && !usesOffset(event, rule))
      return (written) => this.#failSync(event, rule, [{ ...event, range: { start, end: start + written } }]);
    if (isWrite(rule)) this.#syncErrors.add(event, rule, files);
    else this.#failSync(event, rule, rule.effect === 'sync-all' ? this.#dirtyFiles() : files);
    return undefined;
  }

  #dirtyFiles(): FilePart[] {
    return Array.from(this.#cache.unsynced.files.keys(), (file) => ({ inode: file.number, path: currentPathOf(file) }));
  }

  #failSync(event: TraceEvent, rule: StorageRule, files: readonly FilePart[]): void {
    // These can no longer report the error, so they must have stored their data before it.
    for (const complete of this.runningSyncs.values()) complete(0);
    failSync(this.#cache, files);
    this.#syncErrors.add(event, rule, files);
  }
}
