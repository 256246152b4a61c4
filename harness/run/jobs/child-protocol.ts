/**
 * Both ends of the protocol between a command and the processes that execute its jobs. Over an IPC channel,
 * the parent sends calls and the child sends replies. A child stops in order when its channel closes, so it does not
 * outlive a parent that is killed.
 */

import { EventEmitter, on } from 'node:events';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { execa, type Options, type ResultPromise } from 'execa';
import { UsageError } from '../../support/errors.ts';
import { root, runningBundle } from '../../support/installation.ts';
import { interruptAll, onInterrupt } from '../../support/interrupt.ts';

/** The CLI of child processes. They stay on this process's bundle, even if the sources of a clone change meanwhile. */
export const launcher =
  runningBundle === undefined
    ? join(root, 'harness/cli/faultline.js')
    : fileURLToPath(new URL('../../cli/child-main.ts', import.meta.url));

/** `abort` interrupts the child's work, with a reason. `end` follows the last call. */
type Request<Call> = { call: Call } | { abort: string } | { end: true };

interface Message<Reply, Status> {
  readonly faultlineReply?: Reply;
  readonly faultlineStatus?: Status;
  /** See `reportFatal`. */
  readonly faultlineError?: string;
}

const commonOptions = { ipc: true, reject: false } as const;

/** The parent's end. */
export class Child<Call, Reply, Status = never> {
  /** Receives the statuses that arrive while `receive` is waiting. */
  onStatus: ((status: Status) => void) | undefined;
  /** Never rejects. */
  readonly exited: ResultPromise<typeof commonOptions>;
  readonly #replies = this.#readReplies();

  constructor(args: readonly string[], options: Options) {
    const all: typeof commonOptions = { ...options, ...commonOptions };
    this.exited = execa(process.execPath, [launcher, ...args], all);
  }

  /** If the child is gone, the request is dropped and the replies end. */
  send(request: Request<Call>): void {
    const sending = async () => this.exited.sendMessage(request as never);
    sending().catch(() => undefined);
  }

  /** Resolves to undefined if the child is gone, or could not be started. */
  async receive(): Promise<Reply | undefined> {
    return (await this.#replies.next().catch(() => undefined))?.value;
  }

  /** A busy or hung child does not read the request, so each signal in `delaysMs` follows that much later. */
  abort(reason: string, delaysMs: Readonly<Partial<Record<NodeJS.Signals, number | undefined>>>): void {
    this.send({ abort: reason });
    for (const [name, delayMs] of Object.entries(delaysMs))
      if (delayMs !== undefined) setTimeout(() => this.exited.kill(name as NodeJS.Signals), delayMs).unref();
  }

  /** Waits for the exit, and resolves to the last error that the child has reported. */
  async lastError(): Promise<string | undefined> {
    const messages = (await this.exited).ipcOutput as readonly (Message<Reply, Status> | null)[];
    return messages.map((message) => message?.faultlineError).findLast((error) => error !== undefined);
  }

  async end(): Promise<void> {
    this.send({ end: true });
    await this.exited;
  }

  async *#readReplies(): AsyncGenerator<Reply, undefined> {
    for await (const message of this.exited.getEachMessage()) {
      // A user's code in the child can send messages too, as servers do for a process manager.
      const { faultlineReply: reply, faultlineStatus: status } = (message ?? {}) as Message<Reply, Status>;
      if (status !== undefined) this.onStatus?.(status);
      if (reply !== undefined) yield reply;
    }
  }
}

/** The child's end. */
export class Parent<Call, Reply, Status = never> {
  /** Aborted by the parent, by its death, by a signal or by an uncaught error. */
  readonly signal = onInterrupt().signal;
  hasRequestedAbort = false;
  readonly #inbox = new EventEmitter();
  readonly calls = on(this.#inbox, 'call', { close: ['end'] }) as AsyncIterable<[Call]>;

  /** @param lossReason the reason of the abort if the parent dies */
  constructor(lossReason: string) {
    if (process.send === undefined) throw new UsageError('this option is only for the child processes of faultline');
    const onLoss = (): void => {
      interruptAll(lossReason);
      this.endCalls();
    };
    if (!process.connected) onLoss();
    process.channel?.ref();
    process.on('disconnect', onLoss).on('message', (request: Request<Call>) => {
      if ('call' in request) this.#inbox.emit('call', request.call);
      else if ('abort' in request) this.hasRequestedAbort = interruptAll(request.abort);
      else this.endCalls();
    });
  }

  /** `calls` ends after those that have arrived. */
  endCalls(): void {
    this.#inbox.emit('end');
  }

  /** Dropped if the parent is gone. */
  sendStatus(status: Status): void {
    process.send?.({ faultlineStatus: status }, () => undefined);
  }

  /** Resolves when the reply is written, or the parent is gone. */
  send(reply: Reply): Promise<unknown> {
    return new Promise((resolve) => process.send?.({ faultlineReply: reply }, resolve));
  }
}
