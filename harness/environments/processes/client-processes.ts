/** Clients that run in separate processes. */

import type { ChildProcess } from 'node:child_process';
import { setTimeout as wait } from 'node:timers/promises';
import type { ProcessState } from '../../../nemesis/cluster.ts';
import type { AddressBook } from '../../client/address-book.ts';
import type { Address } from '../../client/http-transport.ts';
import type { Attempt, Outcome, Performer } from '../../client/performer.ts';
import { processState, signal } from '../../support/process-table.ts';
import { describeExit, hasExited, stopGracefully } from './child.ts';
import type { ClientProcessConfig, ClientProcessRequest, ClientProcessResponse } from './client-protocol.ts';
import { startIpcChild } from './start-child.ts';

const signalTimeoutMs = 2000;
/** A paused client responds once it is resumed. This timeout is for one that never responds. */
const responseTimeoutMs = 60_000;

export class ClientProcess {
  readonly name: string;
  readonly #child: ChildProcess;
  readonly #pending = new Map<number, (outcome: Outcome) => void>();
  #lastId = 0;

  constructor(
    name: string,
    script: string,
    config: ClientProcessConfig,
    logPath: string,
    environment: Readonly<Record<string, string>> = {},
  ) {
    this.name = name;
    this.#child = startIpcChild([script, JSON.stringify(config)], logPath, environment);
    this.#child.on('message', (message: unknown) => {
      const { id, outcome } = message as ClientProcessResponse;
      this.#settle(id, outcome);
    });
    this.#child.on('error', () => undefined); // handled by the exit listener
    this.#child.once('exit', () => {
      for (const id of [...this.#pending.keys()])
        this.#settle(id, gone(`client ${name} terminated with ${describeExit(this.#child)}`));
    });
  }

  get pid(): number {
    return this.#child.pid ?? 0;
  }

  get state(): ProcessState {
    return hasExited(this.#child) ? 'gone' : processState(this.pid);
  }

  perform(request: Omit<ClientProcessRequest, 'id'>): Promise<Outcome> {
    return new Promise((resolve) => {
      const id = ++this.#lastId;
      const timer = setTimeout(
        () => this.#settle(id, gone(`client ${this.name} did not respond within ${responseTimeoutMs} ms`)),
        request.attempt.timeoutMs + (request.attempt.thinkMs ?? 0) + responseTimeoutMs,
      );
      this.#pending.set(id, (outcome) => {
        clearTimeout(timer);
        resolve(outcome);
      });
      if (hasExited(this.#child)) return this.#settle(id, gone(`client ${this.name} has exited`));
      this.#child.send({ id, ...request }, (error) => {
        if (error !== null) this.#settle(id, gone(`client ${this.name} cannot be reached: ${error.message}`));
      });
    });
  }

  async pause(): Promise<void> {
    await this.#signal('SIGSTOP', (state) => state !== 'running');
  }

  async resume(): Promise<void> {
    await this.#signal('SIGCONT', (state) => state !== 'stopped');
  }

  async end(): Promise<void> {
    await stopGracefully(this.#child, () => this.#child.disconnect());
  }

  async #signal(name: 'SIGSTOP' | 'SIGCONT', seen: (state: ProcessState) => boolean): Promise<void> {
    if (hasExited(this.#child)) return;
    signal(this.pid, name);
    for (let waitedMs = 0; !seen(this.state); waitedMs += 5) {
      if (waitedMs > signalTimeoutMs)
        throw new Error(`${this.name}: ${name} had no effect within ${signalTimeoutMs} ms`);
      await wait(5);
    }
  }

  #settle(id: number, outcome: Outcome): void {
    this.#pending.get(id)?.(outcome);
    this.#pending.delete(id);
  }
}

const gone = (why: string): Outcome => ({ kind: 'info', error: `client-gone: ${why}` });

/** Executes operations in a client process, which owns the connections. */
export class ProcessPerformer implements Performer {
  readonly #client: ClientProcess;
  readonly #nodes: readonly string[];
  readonly #secrets: ClientProcessRequest['secrets'];
  readonly #addressOf: (node: string) => Address | undefined;
  readonly #addressBook: () => AddressBook;

  constructor(
    client: ClientProcess,
    nodes: readonly string[],
    addressOf: (node: string) => Address | undefined,
    addressBook: () => AddressBook,
    secrets?: ClientProcessRequest['secrets'],
  ) {
    this.#addressBook = addressBook;
    this.#secrets = secrets;
    this.#client = client;
    this.#nodes = nodes;
    this.#addressOf = addressOf;
  }

  perform(attempt: Attempt): Promise<Outcome> {
    const known = this.#nodes.map((node) => [node, this.#addressOf(node)] as const);
    const addresses = Object.fromEntries(known.filter(([, address]) => address !== undefined));
    return this.#client.perform({
      attempt,
      addresses: addresses as ClientProcessRequest['addresses'],
      addressBook: this.#addressBook(),
      secrets: this.#secrets,
    });
  }

  async close(): Promise<void> {}
}
