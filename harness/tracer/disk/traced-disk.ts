/** The disk of a traced node: decides whether each call runs, waits or fails. Its faults end with the incarnation. */

import { constants } from 'node:os';
import type { DiskCalls } from '../../../nemesis/cluster.ts';
import { nsPerMs } from '../../support/time.ts';
import type { TraceEvent } from '../protocol.ts';
import type { Interceptor, Tracer } from '../tracer.ts';
import { PROT_WRITE, readRules, type StorageRule, storageRules } from './calls.ts';
import { beginChange, type Completion, isSynchronous } from './changes.ts';
import { operationOf } from './file-operation.ts';
import { PageCache } from './page-cache.ts';
import { PointGate } from './point-gate.ts';
import { ShortWrites } from './short-writes.ts';
import { SyncGate } from './sync-gate.ts';
import { beginSync, type FilePart, failSync, mappedParts, prepareSync } from './syncs.ts';

type Failure = { readonly calls: DiskCalls; readonly code: 'EIO' | 'ENOSPC' };

const O_RDWR = 2;
const maxListed = 100;
const isWrite = ({ effect }: StorageRule): boolean => ['write', 'copy', 'allocate'].includes(effect);

export class TracedDisk implements Interceptor {
  readonly rules: readonly StorageRule[];
  readonly cache: PageCache;
  /** The interfaces that the program has tried in vain. */
  readonly refused = new Set<string>();
  /** The files that it has changed outside its directory, and whether it has synced them. */
  readonly outside = new Map<string, boolean>();
  /** Since the last `fail`. */
  readonly failedCalls = new Set<string>();
  /** Only in a run with crash points, because every call must then wait for the harness. */
  readonly points: PointGate | undefined;
  readonly shortWrites = new ShortWrites();
  changes = 0;
  syncs = 0;
  hasMappedFile = false;
  gate!: SyncGate;
  #tracer!: Tracer;
  #failure: Failure | undefined;
  /** Whether it has a shared mapping that is writable, or can become so. */
  #mayWriteMapping = false;
  /** By thread. */
  readonly #calls = new Map<number, { readonly complete: Completion; readonly isSync: boolean }>();
  readonly #mappingsToSync = new Map<number, readonly FilePart[]>();
  /** The tracer lets only one thread at a time change files. */
  #changingThread: number | undefined;

  constructor(directory: string, tracesReads: boolean, hasPoints = false) {
    this.rules = [...storageRules, ...(tracesReads ? readRules : [])];
    this.cache = new PageCache(directory);
    this.points = hasPoints ? new PointGate(() => this.cache.possibleLosses()) : undefined;
  }

  /** Whether the program has used its directory since the load began. */
  get isUsed(): boolean {
    return this.changes + this.syncs + this.failedCalls.size > 0 || this.hasMappedFile;
  }

  get errorCode(): Failure['code'] | undefined {
    return this.#failure?.code;
  }

  onStart(tracer: Tracer): void {
    this.#tracer = tracer;
    this.#failure = undefined;
    this.gate = new SyncGate((thread) => tracer.send('proceed', thread));
    this.cache.revalidate();
    this.points?.reset();
    void this.#updateGates();
  }

  onEnd(): void {
    this.gate.releaseAll();
    this.#completeKilledChange();
    this.#calls.clear();
    this.cache.onProcessesEnded();
  }

  /** Makes the installation and the first start durable, as on a machine that has been up for a while. */
  async beginLoad(): Promise<void> {
    await this.#tracer.readClocks();
    this.cache.settle();
    this.outside.clear();
    this.changes = 0;
    this.syncs = 0;
  }

  slowSyncs(delayMs: number): Promise<void> {
    this.gate.delayMs = delayMs;
    return this.#updateGates();
  }

  setStalled(isStalled: boolean): Promise<void> {
    if (isStalled) this.gate.isStalled = true;
    else this.gate.releaseAll();
    return this.#updateGates();
  }

  fail(failure: Failure | undefined): Promise<void> {
    this.#failure = failure;
    if (failure !== undefined) this.failedCalls.clear();
    this.shortWrites.reset();
    return this.#updateGates();
  }

  onEvent(event: TraceEvent, rule: StorageRule): void {
    if (rule.effect === 'protect') this.#onProtect(event);
    else if (event.type === 'gate') this.#onGate(event, rule);
    else if (event.type === 'exit') this.#onExit(event, rule);
    else if (event.type === 'outside') this.#onOutside(event, rule);
    else if (rule.action === 'sync') this.#onSync(event, rule);
    else this.#onChange(event, rule);
  }

  async #updateGates(): Promise<void> {
    const failing = this.#failure?.calls;
    for (const rule of this.rules) {
      const isAtRisk =
        rule.effect === 'read'
          ? failing === 'reads'
          : (isWrite(rule) || rule.action === 'sync') && (failing !== undefined || this.gate.isActive);
      const isPoint = this.points !== undefined && rule.action !== 'pass';
      // The mappings of a process, and the writes through them, can only be read while it waits.
      const concernsMapping =
        rule.effect === 'sync-map' || (this.#mayWriteMapping && (rule.action === 'sync' || rule.effect === 'protect'));
      this.#tracer.setGated([rule], isAtRisk || isPoint || concernsMapping || rule.effect === 'refused');
    }
    await this.#tracer.readClocks();
  }

  #onGate(event: TraceEvent, rule: StorageRule): void {
    const { thread } = event;
    const files = rule.effect === 'sync-map' ? mappedParts(this.cache.inodes, event) : [event];
    if (rule.effect === 'sync-map') this.#mappingsToSync.set(thread, files);
    const isSync = files.length > 0 && (rule.action === 'sync' || (isWrite(rule) && isSynchronous(event)));
    // sync(2) cannot fail.
    const isAmong = { syncs: isSync && rule.name !== 'sync', writes: isWrite(rule), reads: rule.effect === 'read' };
    const operation = this.points && operationOf(this.cache, { ...event, ...files[0] }, rule);
    const atPoint = operation && this.points!.onCall(thread, operation);
    if (atPoint === 'hold') return;
    if (rule.action === 'sync') prepareSync(this.cache, rule, files);
    const shortLength = this.errorCode === 'ENOSPC' ? this.shortWrites.lengthOf(event, rule) : undefined;
    if (shortLength !== undefined) this.#tracer.send('shorten', thread, [0, rule.detail ?? 2, shortLength]);
    else if (rule.effect === 'refused') {
      this.refused.add(rule.name);
      this.#tracer.send('return', thread, [-constants.errno.ENOSYS]);
    } else if (atPoint === 'fail' ? rule.name !== 'sync' : this.#failure && isAmong[this.#failure.calls]) {
      const name = this.cache.inodes.nameOf(files[0]!.path) || 'the file system';
      const what = rule.effect === 'write' ? `${event.length} bytes to ${name}` : name;
      if (this.failedCalls.size < maxListed) this.failedCalls.add(`${rule.name} of ${what}`);
      if (rule.action === 'sync') failSync(this.cache, files);
      this.#tracer.send('return', thread, [-constants.errno[this.#failure?.code ?? 'EIO']]);
    } else if (isSync && this.gate.isActive) this.gate.hold(thread);
    else this.#tracer.send('proceed', thread);
  }

  /** A mapping that was not writable has become so. */
  #onProtect(event: TraceEvent): void {
    for (const { path } of mappedParts(this.cache.inodes, event)) {
      const file = this.cache.inodes.at(path);
      if (file !== undefined) this.cache.map(file);
      this.hasMappedFile = true;
    }
    this.#tracer.send('proceed', event.thread);
  }

  #onSync(event: TraceEvent, rule: StorageRule): void {
    const parts = rule.effect === 'sync-map' ? (this.#mappingsToSync.get(event.thread) ?? []) : [event];
    this.#mappingsToSync.delete(event.thread);
    this.#calls.set(event.thread, { complete: beginSync(this.cache, rule, parts), isSync: parts.length > 0 });
  }

  #onChange(event: TraceEvent, rule: StorageRule): void {
    this.#completeKilledChange();
    this.cache.tidy();
    if (rule.effect === 'map' && event.flags & O_RDWR && !this.#mayWriteMapping) {
      this.#mayWriteMapping = true;
      void this.#updateGates();
    }
    const complete = beginChange(this.cache, event, rule);
    if (complete !== undefined) {
      this.changes++;
      this.hasMappedFile ||= rule.effect === 'map';
      this.#changingThread = event.thread;
      this.#calls.set(event.thread, { complete, isSync: isWrite(rule) && isSynchronous(event) });
    }
    if (rule.action === 'change' && complete === undefined) this.points?.onReturn(event.thread);
    if (rule.action === 'change') this.#tracer.send(complete === undefined ? 'ignore' : 'proceed', event.thread);
  }

  #onExit({ thread, result, elapsedNs }: TraceEvent, { action }: StorageRule): void {
    if (this.#calls.get(thread)?.isSync) {
      this.syncs++;
      this.gate.onSynced(elapsedNs / nsPerMs);
    }
    this.#complete(thread, result);
    this.points?.onReturn(thread);
    if (action === 'change') this.#tracer.send('proceed', thread);
  }

  #completeKilledChange(): void {
    if (this.#changingThread !== undefined) this.#complete(this.#changingThread, undefined);
  }

  #complete(thread: number, result: number | undefined): void {
    this.#calls.get(thread)?.complete(result);
    this.#calls.delete(thread);
    if (this.#changingThread === thread) this.#changingThread = undefined;
  }

  #onOutside({ path, args }: TraceEvent, { effect }: StorageRule): void {
    const isVolatile = /^\/(dev\/(?!shm\/)|proc\/|sys\/|dev\/shm\/(PostgreSQL|sem)\.)|\/hsperfdata_| \(deleted\)$/.test(
      path,
    );
    // Some programs sync all parents of their directory.
    const isParent = this.cache.inodes.root.startsWith(path.replace(/\/?$/, '/'));
    const onlyReads = effect === 'read' || (effect === 'map' && !(args[2]! & PROT_WRITE));
    if (onlyReads || isVolatile || isParent || this.outside.size >= maxListed) return;
    const name = this.cache.inodes.nameOf(path);
    this.outside.set(name, this.outside.get(name) || effect === 'sync');
  }
}
