/** The tracer of one process tree. It ends with the tree, and the tree with it. */
// Not execa: this also runs in a container without node_modules.

import { spawn } from 'node:child_process';
import { randomUUID } from 'node:crypto';
import { closeSync, openSync, readFileSync, readSync, rmSync, writeSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { Writable } from 'node:stream';
import { defined } from '../../support/defined.ts';
import type { UserIds } from '../../support/os-user.ts';
import { tracedStops } from '../../support/process-table.ts';
import {
  type CallFilter,
  decodeEvent,
  encodeCommand,
  headerBytes,
  type Rule,
  sizeOfEvent,
  type TraceEvent,
  valuesOfRule,
} from './protocol.ts';
import { filterOf } from './seccomp-filter.ts';
import { noCall } from './system-calls.ts';

/** Decides about some calls of a node, across its incarnations. No two interceptors have a rule for the same call. */
export interface Interceptor {
  readonly rules: readonly Rule[];
  /** Calls that the tracer answers itself. They may also have a rule. */
  readonly unreportedCalls?: readonly CallFilter[];
  /** Calls that stop for `onUse`. That does not subject them to a rule or a screen. */
  readonly watchedCalls?: readonly CallFilter[];
  /** Before each incarnation starts. */
  onStart(tracer: Tracer): void;
  /** Receives the events of its rules, in order. An exception ends the node and the run. */
  onEvent?(event: TraceEvent, rule: Rule): void;
  /** The program uses a source of time that the tracer cannot change. */
  onRealTime?(source: string): void;
  /** After the command `watch-uses`: the program reads or changes a file. */
  onUse?(event: TraceEvent): void;
  /** A descendant of the program has crashed. The event's path is its name, and the result its signal. */
  onCrash?(event: TraceEvent): void;
  /** No process of the incarnation is left. */
  onEnd?(): void;
}

/** Sees its calls at their gate, before the interceptor that has a rule for them, if any. */
export interface Screen {
  readonly rules: readonly Rule[];
  /** If it returns false, it must answer the call itself. */
  admits(event: TraceEvent, tracer: Tracer): boolean;
  onEnd?(): void;
}

export class Tracer {
  /** Why the tree was killed, or not observed completely. */
  problem: string | undefined;
  /** The name of a call that has kept other threads from changing files for over a second. */
  stalledBy: string | undefined;
  readonly program: string;
  readonly #pid: number | undefined;
  readonly #input: Writable;
  readonly #ended: Promise<void>;
  readonly #rules = new Map<number, { readonly rule: Rule; readonly owner: Interceptor }>();
  readonly #interceptors: readonly Interceptor[];
  readonly #screen: Screen | undefined;
  /** The calls that their interceptors have gated. */
  readonly #gated = new Set<number>();
  readonly #filters: readonly CallFilter[];
  readonly #clockReaders: ((event?: TraceEvent) => void)[] = [];
  #chunks: Buffer[] = [];
  #missingBytes = headerBytes;

  /** `directory` is a real path. The traced processes must see the same files in `scratch` as this process. */
  constructor(
    program: string,
    directory: string,
    interceptors: readonly Interceptor[],
    screen?: Screen,
    scratch = tmpdir(),
  ) {
    const sharedMemory = join(scratch, `faultline-clocks-${randomUUID()}`);
    // In its own session, so that no signal for the node or the harness reaches it. It ends when its input closes.
    const child = spawn(program, ['serve', directory, sharedMemory], { detached: true });
    const errors: (Buffer | string)[] = [];
    child.stderr.on('data', (chunk: Buffer) => errors.push(chunk));
    child.on('error', ({ message }) => errors.push(message));
    this.program = program;
    this.#pid = child.pid;
    this.#interceptors = interceptors;
    this.#screen = screen;
    this.#filters = [
      ...interceptors.flatMap(({ rules, unreportedCalls = [] }) => [...rules, ...unreportedCalls]),
      ...(screen?.rules ?? []),
    ];
    this.#input = child.stdin.on('error', () => undefined);
    child.stdout.on('data', (chunk: Buffer) => this.#guard(() => this.#receive(chunk)));
    this.#ended = new Promise((resolve) => child.once('close', resolve)).then((exitCode) => {
      rmSync(sharedMemory, { force: true }); // in case it was killed
      if (exitCode !== 0)
        this.problem ??= `it ended with ${child.signalCode ?? `exit code ${exitCode}`} ${errors.join('')}`.trim();
      for (const resolve of this.#clockReaders.splice(0)) resolve();
      for (const one of interceptors) this.#guard(() => one.onEnd?.());
      screen?.onEnd?.();
    });
    this.setGated(screen?.rules ?? [], false);
    for (const owner of interceptors) {
      for (const rule of owner.rules) this.#rules.set(rule.call, { rule, owner });
      this.setGated(owner.rules, false);
      this.#guard(() => owner.onStart(this));
    }
  }

  /** Resolves to the words that go before the command. This process must spawn it, without changing the user. */
  async launcher(user?: UserIds): Promise<string[]> {
    // The reply also shows that the tracer has its rules and expects the launcher's signal.
    if ((await this.readClocks()) === undefined) throw new Error(`the tracer did not start: ${this.problem}`);
    const filter = filterOf(
      this.#filters,
      this.#interceptors.flatMap(({ watchedCalls = [] }) => watchedCalls),
    );
    return [this.program, 'launch', this.#pid, user?.uid ?? -1, user?.gid ?? -1, filter.toString('hex')].map(String);
  }

  /**
   * A gated call waits for `proceed`, `shorten`, `return`, `replace` or `set-argument` before anything else happens to it.
   * If the first value of `proceed` or `shorten` is 1, a write waits again at its exit, for `proceed` or `return`. The
   * other values of `shorten` are the argument with the length, and the most bytes to transfer.
   */
  setGated(rules: readonly Rule[], isGated: boolean): void {
    this.#input.cork();
    for (const rule of rules) {
      const { call } = rule;
      if (call === noCall) continue;
      if (isGated) this.#gated.add(call);
      else this.#gated.delete(call);
      const waits = isGated || this.#isScreened(call);
      this.send('set-rule', call, valuesOfRule(rule, waits));
    }
    this.#input.uncork();
  }

  send(...command: Parameters<typeof encodeCommand>): void {
    if (this.#input.writable) this.#input.write(encodeCommand(...command));
  }

  /** Resolves after all earlier commands and events, or to undefined if the tracer has ended. */
  async readClocks(): Promise<TraceEvent | undefined> {
    if (!this.#input.writable) return this.#ended.then(() => undefined);
    this.send('get-clock');
    return new Promise((resolve) => this.#clockReaders.push(resolve));
  }

  /** Kills what is left of the tree, and resolves after the last event. */
  end(): Promise<void> {
    this.#input.end();
    return this.#ended;
  }

  /** Ends the node and the run. */
  fail({ message }: Error): void {
    this.problem ??= message;
    this.#input.end();
  }

  #guard(act: () => void): void {
    try {
      act();
    } catch (error) {
      this.fail(error as Error);
    }
  }

  #receive(chunk: Buffer): void {
    if (this.problem !== undefined) return;
    this.#chunks.push(chunk);
    this.#missingBytes -= chunk.length;
    if (this.#missingBytes > 0) return;
    for (let rest = Buffer.concat(this.#chunks); ; ) {
      const size = rest.length < headerBytes ? headerBytes : sizeOfEvent(rest);
      this.#chunks = [rest];
      this.#missingBytes = size - rest.length;
      if (this.#missingBytes > 0) return;
      this.#dispatch(decodeEvent(rest));
      rest = rest.subarray(size);
    }
  }

  #dispatch(event: TraceEvent): void {
    if (event.type === 'problem') throw new Error(event.path);
    if (event.type === 'clock') this.#clockReaders.shift()?.(event);
    else if (event.type === 'stall') this.stalledBy = this.#entryOf(event).rule.name;
    else if (event.type === 'real-time') for (const one of this.#interceptors) one.onRealTime?.(event.path);
    else if (event.type === 'use') for (const one of this.#interceptors) one.onUse?.(event);
    else if (event.type === 'crash') for (const one of this.#interceptors) one.onCrash?.(event);
    else if (event.type === 'paused') tracedStops.set(event.thread, 'paused');
    else if (event.type === 'resumed') tracedStops.delete(event.thread);
    else if (event.type === 'gate' && this.#isScreened(event.call)) this.#onScreened(event);
    else this.#notifyOwner(event);
  }

  #isScreened(call: number): boolean {
    return this.#screen?.rules.some((rule) => rule.call === call) === true;
  }

  #onScreened(event: TraceEvent): void {
    const screen = defined(this.#screen, 'only a screen makes a call screened');
    if (!screen.admits(event, this)) return;
    if (this.#gated.has(event.call)) this.#notifyOwner(event);
    else this.send('proceed', event.thread);
  }

  #entryOf({ call }: TraceEvent): { readonly rule: Rule; readonly owner: Interceptor } {
    return defined(this.#rules.get(call), 'the tracer reports only calls that have a rule');
  }

  #notifyOwner(event: TraceEvent): void {
    const { rule, owner } = this.#entryOf(event);
    owner.onEvent?.(event, rule);
  }
}

/**
 * Reads the memory of a waiting thread. Shorter than `length` at the end of a mapping, or if the thread was killed.
 * @throws if access is denied, as Yama does for a process that has left the harness's process tree
 */
export function readMemory(thread: number, address: number, length: number): Buffer {
  const bytes = Buffer.allocUnsafe(length);
  const count = accessMemory(thread, 'r', (file) => readSync(file, bytes, 0, length, address));
  return bytes.subarray(0, count);
}

/** Only for the outputs of a call that gets its result from `return`. */
export function writeMemory(thread: number, address: number, data: NodeJS.ArrayBufferView): void {
  accessMemory(thread, 'r+', (file) => writeSync(file, data, 0, data.byteLength, address));
}

function accessMemory(thread: number, flags: string, transfer: (file: number) => number): number {
  let file: number | undefined;
  try {
    file = openSync(`/proc/${thread}/mem`, flags);
    return transfer(file);
  } catch (error) {
    const { code } = error as NodeJS.ErrnoException;
    // The kernel will refuse a bad address too, and the files of a thread that is exiting belong to root.
    const isBadAddress = file !== undefined && ['EIO', 'EINVAL', 'ERR_OUT_OF_RANGE'].includes(String(code));
    if (isBadAddress || !isInTraceStop(thread)) return 0;
    throw new Error(
      `cannot access the memory of thread ${thread} (${code}), so its calls would go unseen. ` +
        'Keep the server in the foreground and without PR_SET_DUMPABLE, or run faultline as root or in containers',
      { cause: error },
    );
  } finally {
    if (file !== undefined) closeSync(file);
  }
}

function isInTraceStop(thread: number): boolean {
  try {
    return readFileSync(`/proc/${thread}/status`, 'latin1').includes('\nState:\tt');
  } catch (error) {
    if (['ENOENT', 'ESRCH'].includes(String((error as NodeJS.ErrnoException).code))) return false;
    throw error;
  }
}
