import { constants } from 'node:os';
import { nsPerMs } from '../../../support/time.ts';
import { storageRules } from '../../tracer/disk/calls.ts';
import { SyncGate } from '../../tracer/disk/sync-gate.ts';
import type { Rule, TraceEvent } from '../../tracer/protocol.ts';
import type { Interceptor, Tracer } from '../../tracer/tracer.ts';
import type { DiskCallControl } from './disk-tracer.ts';

/** The container is the node's own, so calls on any file count. */
const onAnyFile = ({ name, call, when = [] }: Omit<Rule, 'action'>): Rule => ({ name, call, when, action: 'pass' });
/** The action `sync` reports the result of a call, and neither takes the lock nor waits for a reply. */
const reported = (rule: Rule): Rule => ({ ...rule, action: 'sync' });

const syncRules = storageRules
  .filter(({ action, effect }) => action === 'sync' || effect === 'write-out')
  .map(onAnyFile);
const allocatingRules = storageRules
  .filter(({ action, effect }) => action === 'write' || (action === 'change' && effect !== 'write-out'))
  .map(onAnyFile);

/** Replaces `DiskTracer` for a node that is already traced, to which strace cannot attach. */
export class TracedSyncs implements Interceptor, DiskCallControl {
  readonly rules: readonly Rule[];
  failedWrites = 0;
  #tracer: Tracer | undefined;
  #gate = this.#newGate();
  #watchesWrites = false;

  constructor(mayWatchWrites: boolean) {
    this.rules = [...syncRules, ...(mayWatchWrites ? allocatingRules : [])];
  }

  get medianMs(): number | undefined {
    return this.#gate.medianMs || undefined;
  }

  get waitingMs(): number {
    return Math.round(this.#gate.waitingMs);
  }

  onStart(tracer: Tracer): void {
    this.#tracer = tracer;
    void this.reset();
  }

  onEnd(): void {
    this.#gate.releaseAll();
  }

  onEvent({ type, thread, result, elapsedNs }: TraceEvent, rule: Rule): void {
    if (type === 'gate') this.#gate.hold(thread);
    if (type !== 'exit') return;
    if (result === -constants.errno.ENOSPC) this.failedWrites++;
    if (syncRules.includes(rule)) this.#gate.onSynced(elapsedNs / nsPerMs);
  }

  slow(delayMs: number): Promise<void> {
    this.#gate.delayMs = delayMs;
    return this.#updateRules();
  }

  stall(isStalled: boolean): Promise<void> {
    if (isStalled) this.#gate.isStalled = true;
    else this.#gate.releaseAll();
    return this.#updateRules();
  }

  watchWrites(isOn: boolean): Promise<void> {
    this.#watchesWrites = isOn;
    return this.#updateRules();
  }

  reset(): Promise<void> {
    this.#gate.releaseAll();
    this.#gate = this.#newGate();
    return this.watchWrites(false);
  }

  #newGate(): SyncGate {
    return new SyncGate((thread) => this.#tracer?.send('proceed', thread));
  }

  async #updateRules(): Promise<void> {
    this.#tracer?.setGated(syncRules.map(reported), this.#gate.isActive);
    this.#tracer?.setGated(this.#watchesWrites ? allocatingRules.map(reported) : allocatingRules, false);
    await this.#tracer?.readClocks();
  }
}
