/** The disk of a traced node: decides whether each call runs, waits or fails. Its faults end with the incarnation. */

import fs from 'node:fs';
import { constants } from 'node:os';
import { defined } from '../../../support/defined.ts';
import { nsPerMs } from '../../../support/time.ts';
import { isOnNoDisk } from '../file-view.ts';
import type { TraceEvent } from '../protocol.ts';
import type { Interceptor, Tracer } from '../tracer.ts';
import { attributeRules, beginAttributeChange } from './attribute-changes.ts';
import { isWrite, PROT_WRITE, readRules, type StorageRule, storageRules } from './calls.ts';
import { beginChange, type Completion, isSynchronous } from './changes.ts';
import { DiskFailures, type Failure } from './disk-failures.ts';
import { type OperationGate, operationOf } from './file-operation.ts';
import { PageCache, type Surroundings } from './page-cache.ts';
import { SyncGate } from './sync-gate.ts';
import { beginSync, type FilePart, mappedParts, prepareSync, syncsOtherFileSystem } from './syncs.ts';

const maxListed = 10_000;

export class TracedDisk implements Interceptor {
  readonly rules: readonly StorageRule[];
  readonly cache: PageCache;
  /** The interfaces that the program has tried in vain. */
  readonly refused = new Set<string>();
  /** The files that it has changed outside its disk, and whether it has synced them. */
  readonly outside = new Map<string, boolean>();
  readonly failures: DiskFailures;
  /** Set it before the node starts, and only if needed, because every call must then wait for the harness. */
  operationGate: OperationGate | undefined;
  changes = 0;
  syncs = 0;
  hasMappedFile = false;
  gate!: SyncGate;
  #tracer!: Tracer;
  /** Whether it has a shared mapping that is writable, or can become so. */
  #mayWriteMapping = false;
  /** By thread. */
  readonly #calls = new Map<number, { readonly complete: Completion; readonly isSync: boolean }>();
  /** What the sync at a thread's gate was found to cover. */
  readonly #syncedParts = new Map<number, readonly FilePart[]>();
  /** The synchronous writes that wait at their exit. Those that must fail there have a function that fails their sync. */
  readonly #waitingWrites = new Map<number, ((written: number) => void) | undefined>();
  /** The tracer lets only one thread at a time change files. */
  #changingThread: number | undefined;
  readonly #hasSurroundings: boolean;
  /** The inodes outside its directory that it has written. Reads of the others, such as its code, never fail. */
  readonly #writtenElsewhere = new Set<bigint>();

  /** Without `surroundings`, the disk is only the directory. */
  constructor(directory: string, tracesReads: boolean, surroundings?: Surroundings) {
    this.#hasSurroundings = surroundings !== undefined;
    this.rules = [...storageRules, ...attributeRules, ...(tracesReads ? readRules : [])];
    this.cache = new PageCache(directory, surroundings);
    this.failures = new DiskFailures(this.cache);
  }

  /** Whether the program has used its disk since the load began. */
  get isUsed(): boolean {
    return this.changes + this.syncs + this.failures.failedCalls.size > 0 || this.hasMappedFile;
  }

  onStart(tracer: Tracer): void {
    this.#tracer = tracer;
    if (this.#hasSurroundings) tracer.send('report-all-files');
    this.failures.reset();
    this.cache.inodes.tracerProgram = tracer.program;
    this.gate = new SyncGate((thread) => tracer.send('proceed', thread));
    this.cache.revalidate();
    this.operationGate?.reset();
    void this.#updateGates();
  }

  onEnd(): void {
    this.gate.releaseAll();
    this.#completeKilledChange();
    this.#calls.clear();
    this.#syncedParts.clear();
    this.#waitingWrites.clear();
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
    this.failures.begin(failure);
    return this.#updateGates();
  }

  onEvent(event: TraceEvent, rule: StorageRule): void {
    if (rule.effect === 'protect') this.#onProtect(event);
    else if (!this.#isOnDisk(event, rule)) this.#onOutside(event, rule);
    else if (event.type === 'gate') this.#onGate(event, rule);
    else if (event.type === 'exit') this.#onExit(event, rule);
    else if (rule.action === 'sync') this.#onSync(event, rule);
    else this.#onChange(event, rule);
  }

  #isOnDisk({ type, path, inode }: TraceEvent, { effect }: StorageRule): boolean {
    const { inodes } = this.cache;
    if (path === '' || inodes.isInRoot(path)) return true;
    return type !== 'outside' && inodes.contains(path) && (effect !== 'read' || this.#writtenElsewhere.has(inode));
  }

  async #updateGates(): Promise<void> {
    const failing = this.failures.current?.calls;
    for (const rule of this.rules) {
      const isAtRisk =
        rule.effect === 'read'
          ? failing === 'reads'
          : (isWrite(rule) || rule.action === 'sync') && (failing !== undefined || this.gate.isActive);
      const isPoint = this.operationGate !== undefined && rule.action !== 'pass' && rule.effect !== 'attributes';
      // The mappings of a process, and the writes through them, can only be read while it waits.
      const concernsMapping =
        rule.effect === 'sync-map' || (this.#mayWriteMapping && (rule.action === 'sync' || rule.effect === 'protect'));
      this.#tracer.setGated(
        [rule],
        isAtRisk || isPoint || concernsMapping || rule.name === 'syncfs' || rule.effect === 'refused',
      );
    }
    await this.#tracer.readClocks();
  }

  #onGate(event: TraceEvent, rule: StorageRule): void {
    const { thread } = event;
    if (syncsOtherFileSystem(this.cache.inodes, event, rule)) {
      this.#syncedParts.set(thread, []);
      this.#tracer.send('proceed', thread);
      return;
    }
    const files = rule.effect === 'sync-map' ? mappedParts(this.cache.inodes, event) : [event];
    const isSync = files.length > 0 && (rule.action === 'sync' || (isWrite(rule) && isSynchronous(event)));
    const operation = this.operationGate && operationOf(this.cache, { ...event, ...files[0] }, rule);
    const atPoint = operation && this.operationGate?.onCall(thread, operation);
    if (atPoint === 'hold') return;
    if (rule.action === 'sync') prepareSync(this.cache, rule, files);
    const shortLength = this.failures.shortLengthOf(event, rule);
    const decision = this.failures.decide(event, rule, isSync ? files : [], atPoint);
    if (rule.effect === 'refused') {
      this.refused.add(rule.name);
      this.#tracer.send('return', thread, [-constants.errno.ENOSYS]);
    } else if (shortLength !== undefined) this.#tracer.send('shorten', thread, [0, rule.detail ?? 2, shortLength]);
    else if (decision !== 'proceed') this.#failCall(event, rule, files, decision === 'fail-sync');
    else {
      if (rule.action === 'sync') {
        this.#syncedParts.set(thread, files);
        this.failures.runningSyncs.set(thread, beginSync(this.cache, rule, files));
      }
      if (isSync && this.gate.isActive) this.gate.hold(thread);
      else if (operation?.isSync && isWrite(rule)) this.#runUntilWritten(thread, undefined);
      else this.#tracer.send('proceed', thread);
    }
  }

  #failCall(event: TraceEvent, rule: StorageRule, files: readonly FilePart[], failsSync: boolean): void {
    const failItsSync = this.failures.onFailure(event, rule, files, failsSync);
    if (failItsSync !== undefined) this.#runUntilWritten(event.thread, failItsSync);
    else this.#tracer.send('return', event.thread, [-constants.errno[this.failures.current?.code ?? 'EIO']]);
  }

  #runUntilWritten(thread: number, failItsSync: ((written: number) => void) | undefined): void {
    this.#waitingWrites.set(thread, failItsSync);
    this.#tracer.send('proceed', thread, [1]);
  }

  /** A mapping that was not writable has become so. */
  #onProtect(event: TraceEvent): void {
    const { inodes } = this.cache;
    for (const { inode } of mappedParts(inodes, event)) {
      const file = inodes.known(inode);
      if (file !== undefined) this.cache.map(file);
      this.hasMappedFile = true;
    }
    this.#tracer.send('proceed', event.thread);
  }

  #onSync(event: TraceEvent, rule: StorageRule): void {
    const parts = this.#syncedParts.get(event.thread) ?? [event];
    this.#syncedParts.delete(event.thread);
    const complete = beginSync(this.cache, rule, parts);
    this.#calls.set(event.thread, { complete, isSync: parts.length > 0 });
    this.failures.runningSyncs.set(event.thread, complete);
  }

  #onChange(event: TraceEvent, rule: StorageRule): void {
    this.#completeKilledChange();
    this.cache.tidy();
    if (rule.effect === 'map' && event.flags & fs.constants.O_RDWR && !this.#mayWriteMapping) {
      this.#mayWriteMapping = true;
      void this.#updateGates();
    }
    const complete = (rule.effect === 'attributes' ? beginAttributeChange : beginChange)(this.cache, event, rule);
    if (complete !== undefined) {
      this.changes++;
      if (isWrite(rule) && !this.cache.inodes.isInRoot(event.path)) this.#writtenElsewhere.add(event.inode);
      this.hasMappedFile ||= rule.effect === 'map';
      this.#changingThread = event.thread;
      this.#calls.set(event.thread, { complete, isSync: isWrite(rule) && isSynchronous(event) });
    }
    if (rule.action === 'change' && complete === undefined) this.operationGate?.onReturn(event.thread);
    if (rule.action === 'change') this.#tracer.send(complete === undefined ? 'ignore' : 'proceed', event.thread);
  }

  #onExit({ thread, result, elapsedNs }: TraceEvent, { action }: StorageRule): void {
    if (this.#calls.get(thread)?.isSync) {
      this.syncs++;
      this.gate.onSynced(elapsedNs / nsPerMs);
    }
    this.failures.runningSyncs.delete(thread);
    const failItsSync = this.#waitingWrites.get(thread);
    const isWaiting = this.#waitingWrites.delete(thread);
    let isHeld = false;
    this.#complete(thread, result, () => {
      if (failItsSync !== undefined) return false;
      isHeld =
        isWaiting &&
        !defined(this.operationGate, 'only a failed sync or the gate makes a write wait').onWritten(thread);
      return !isHeld;
    });
    if (isHeld) return;
    failItsSync?.(Math.max(0, result));
    this.operationGate?.onReturn(thread);
    if (failItsSync !== undefined) this.#tracer.send('return', thread, [-constants.errno.EIO]);
    else if (isWaiting || action === 'change') this.#tracer.send('proceed', thread);
  }

  #completeKilledChange(): void {
    if (this.#changingThread !== undefined) this.#complete(this.#changingThread, undefined);
  }

  #complete(thread: number, ...outcome: Parameters<Completion>): void {
    this.#calls.get(thread)?.complete(...outcome);
    this.#calls.delete(thread);
    if (this.#changingThread === thread) this.#changingThread = undefined;
  }

  #onOutside({ type, thread, path, args }: TraceEvent, { action, effect }: StorageRule): void {
    if (type === 'gate') this.#tracer.send('proceed', thread);
    else if (type === 'enter' && action === 'change') this.#tracer.send('ignore', thread);
    const isVolatile = isOnNoDisk(path) || path.endsWith(' (deleted)');
    // Some programs sync all parents of their directory.
    const isParent = this.cache.inodes.root.startsWith(path.replace(/\/?$/, '/'));
    const onlyReads = effect === 'read' || (effect === 'map' && !(args[2]! & PROT_WRITE));
    if (onlyReads || effect === 'attributes' || isVolatile || isParent || this.outside.size >= maxListed) return;
    const name = this.cache.inodes.nameOf(path);
    this.outside.set(name, this.outside.get(name) || effect === 'sync');
  }
}
