/**
 * Clients in any language: one process per connection, which reads operations from stdin and writes results to stdout.
 */
import { misspelledName } from '../../checkers/history/misspelling.ts';
import type { Connections } from '../../system-under-test/contract/system.ts';
import type { Awaitable } from '../../system-under-test/define/awaitable.ts';
import type { ClientAddress, SystemDefinition } from '../../system-under-test/define/definition.ts';
import { didNotHappen } from '../../system-under-test/define/did-not-happen.ts';
import type { DefinedOperations } from '../../system-under-test/define/operations.ts';
import { warnOnce } from '../../system-under-test/define/warn-once.ts';
import { directoryInView, enteringWords, environmentInView, relocate, type ViewEntry } from '../support/view-entry.ts';
import { type ProcessTree, startTree } from './process-tree.ts';

/** Options of `clientProgram`. */
export interface ClientProgramOptions {
  /** The program and its arguments. The node's host and port are appended. */
  readonly command: readonly [string, ...string[]];
  /** The operations that the program supports. */
  readonly operations: readonly (keyof DefinedOperations<never>)[];
  /** The operations of your own workloads that it supports. Their arguments are `key` and `value`. */
  readonly ownOperations?: readonly string[];
}

/**
 * Builds the client part of a system definition from an external program, written in any language.
 * docs/guide/clients-in-any-language.md describes the protocol.
 *
 * @example
 * import { clientProgram, defineSystem } from 'faultline';
 *
 * export const store = defineSystem({
 *   name: 'my-store',
 *   start: ({ host, port }) => ['./server', '--bind', host, '--port', port],
 *   ...clientProgram({ command: ['python3', 'client.py'], operations: ['read', 'write', 'cas'] }),
 * });
 */
export const clientProgram = ({ command, operations, ownOperations = [] }: ClientProgramOptions): ClientsByProgram => ({
  ...clientsByProgram({ command: async () => command, operations }),
  ...(ownOperations.length > 0 && {
    ownOperations: Object.fromEntries(
      ownOperations.map((operation) => [
        operation,
        (program: ClientProgram, args: object) => program.ask({ operation, ...args }),
      ]),
    ),
  }),
});

type ClientsByProgram = Pick<SystemDefinition<ClientProgram>, 'close' | 'operations' | 'ownOperations'> & {
  readonly connect: (address: ClientAddress, attempt?: { readonly signal: AbortSignal }) => Awaitable<ClientProgram>;
};

/** Like `clientProgram`, for a command that is resolved asynchronously and runs in a given directory. */
export const clientsByProgram = ({
  command,
  operations,
  directory,
}: {
  readonly command: () => Promise<readonly string[]>;
  readonly operations: ClientProgramOptions['operations'];
  readonly directory?: string;
}): ClientsByProgram => ({
  connect: Object.assign<ClientsByProgram['connect'], Pick<Connections<unknown>, 'command'>>(
    async ({ host, port, view = {} }: ClientAddress & { readonly view?: ViewEntry }, attempt) =>
      ClientProgram.start({ words: [...(await command()), host, String(port)], directory, view }, attempt?.signal),
    { command: async () => ({ words: await command(), directory }) },
  ),
  close: (program) => program.end(),
  operations: Object.fromEntries(
    operations.map((operation) => [
      operation,
      (program: ClientProgram, args: object) =>
        operation === 'feed-watch' ? program.stream({ operation, ...args }) : program.ask({ operation, ...args }),
    ]),
  ),
});

/** One line of the client program's output. */
interface ClientMessage {
  /** The id of the operation, so that a duplicate response is not matched to the next operation. */
  readonly id?: number;
  readonly type: 'ready' | 'ok' | 'fail' | 'info' | 'message';
  readonly value?: unknown;
  readonly error?: string;
}

const types: readonly unknown[] = ['ready', 'ok', 'fail', 'info', 'message'] satisfies ClientMessage['type'][];

/** The same limit as for an HTTP response. */
const maxLineBytes = 32 * 2 ** 20;
/** Only the end of standard error is kept, for its last line. */
const maxStderrLength = 2000;
const lineFeed = 10;
/** The time for a subscribed program to unsubscribe and exit after its standard input has closed. */
const stopTimeoutMs = 200;

interface ClientCommand {
  readonly words: readonly string[];
  readonly directory: string | undefined;
  readonly view: ViewEntry;
}

class ClientProgram {
  readonly #tree: ProcessTree;
  /** The incomplete last line of standard output. */
  #partial: Buffer[] = [];
  #partialBytes = 0;
  #failure: Error | undefined;
  #waiting: { readonly resolve: (message: ClientMessage) => void; readonly reject: (error: Error) => void } | undefined;
  #stderr = '';
  #lastId = 0;
  /** Present during a subscription: the lines that have not been requested yet. */
  #backlog: string[] | undefined;
  #isStopping = false;

  private constructor({ words, directory, view }: ClientCommand) {
    const [program] = words;
    const [file = '', ...args] = [...enteringWords(view, directory), ...words.map((word) => relocate(view, word))];
    this.#tree = startTree(file, args, directoryInView(view, directory), environmentInView(view));
    const { child } = this.#tree;
    child.on('error', (error) => this.#end(error));
    child.stdout.on('data', (chunk: Buffer) => this.#read(chunk)).on('end', () => this.#endLine());
    child.stderr.setEncoding('utf8').on('data', (text: string) => {
      this.#stderr = (this.#stderr + text).slice(-maxStderrLength);
    });
    child.stdin.on('error', () => undefined); // reported by the 'close' handler
    child.on('close', (code, signal) => {
      const last = this.#stderr.split(/[\r\n]/).findLast((line) => line.trim() !== '');
      const reason = last === undefined ? '' : `: ${last}`;
      this.#end(new Error(`${program} exited with ${signal ?? `exit code ${code}`}${reason}`));
    });
  }

  /** Resolves when the program is connected to its node. */
  static async start(command: ClientCommand, signal?: AbortSignal): Promise<ClientProgram> {
    signal?.throwIfAborted();
    const program = new ClientProgram(command);
    signal?.addEventListener('abort', () => program.#end(new Error('the client was stopped before it was ready')));
    try {
      const { type, error } = await program.#next();
      if (type === 'ready') return program;
      throw new Error(error ?? `expected the client's first message to be 'ready', got '${type}'`);
    } catch (error) {
      program.end();
      throw error;
    }
  }

  async ask(payload: object): Promise<never> {
    const response = this.#next();
    this.#send(payload);
    const { type, value, error = 'no reason given', id: _, ...others } = await response;
    // A program may echo the request.
    const stray = type === 'ok' ? Object.keys(others).find((field) => !Object.hasOwn(payload, field)) : undefined;
    if (stray !== undefined && value === undefined && (stray === 'result' || misspelledName(stray, ['value'])))
      throw new Error(`invalid response from the client: expected the result in 'value', found the field '${stray}'`);
    if (stray !== undefined)
      warnOnce(`the field '${stray}' of a client's response is ignored; results belong in 'value'`);
    if (type === 'ok') return (value ?? null) as never;
    throw type === 'fail' ? didNotHappen(error) : new Error(error);
  }

  /** Yields the messages of a subscription, which is the program's last operation. */
  async *stream(payload: object): AsyncGenerator<unknown> {
    this.#backlog = [];
    this.#send(payload);
    try {
      for (;;) {
        const { type, value = null, error = 'no reason given' } = await this.#next();
        if (type === 'ok') return;
        if (type !== 'message') throw new Error(error);
        yield value;
      }
    } finally {
      this.end();
    }
  }

  end(): void {
    if (this.#isStopping) return;
    this.#isStopping = true;
    if (this.#backlog === undefined) this.#tree.end();
    else {
      this.#backlog = undefined;
      this.#tree.child.stdout.resume();
      this.#tree.child.stdin.end();
      setTimeout(this.#tree.end, stopTimeoutMs).unref();
    }
  }

  #send(payload: object): void {
    this.#tree.child.stdin.write(`${JSON.stringify({ id: ++this.#lastId, ...payload })}\n`);
  }

  #next(): Promise<ClientMessage> {
    return new Promise((resolve, reject) => {
      this.#waiting = { resolve, reject };
      const line = this.#backlog?.shift();
      if (line !== undefined) this.#take(line);
      else if (this.#failure !== undefined) reject(this.#failure);
      else this.#tree.child.stdout.resume();
    });
  }

  #read(chunk: Buffer): void {
    for (let start = 0; start < chunk.length; ) {
      const found = chunk.indexOf(lineFeed, start);
      const end = found === -1 ? chunk.length : found;
      this.#partial.push(chunk.subarray(start, end));
      this.#partialBytes += end - start;
      if (this.#partialBytes > maxLineBytes) {
        this.#partial = [];
        this.#end(new Error(`the client wrote a line longer than the limit of ${maxLineBytes / 2 ** 20} MB`));
        return;
      }
      if (found !== -1) this.#endLine();
      start = end + 1;
    }
  }

  #endLine(): void {
    const parts = this.#partial;
    this.#partial = [];
    this.#partialBytes = 0;
    if (parts.length === 0) return;
    const line = (): string => Buffer.concat(parts).toString().replace(/\r$/, '');
    if (this.#waiting !== undefined) this.#take(line());
    else if (this.#backlog !== undefined) {
      this.#backlog.push(line());
      this.#tree.child.stdout.pause();
    }
  }

  #take(line: string): void {
    const message = parseMessage(line);
    const isStray = message !== undefined && message.type !== 'ready' && message.id !== this.#lastId;
    // Skipping a line of a subscription would look like a lost event.
    const isSubscribed = this.#backlog !== undefined;
    if (isStray && !isSubscribed) return;
    const waiting = this.#waiting;
    this.#waiting = undefined;
    if (message === undefined || isStray || (message.type === 'message' && !isSubscribed))
      waiting?.reject(
        new Error(`invalid response from the client: ${line.slice(0, 200)}; see docs/guide/clients-in-any-language.md`),
      );
    else waiting?.resolve(message);
  }

  #end(error: Error): void {
    this.#failure ??= error;
    this.#tree.end();
    this.#waiting?.reject(this.#failure);
  }
}

function parseMessage(line: string): ClientMessage | undefined {
  try {
    const message = JSON.parse(line) as ClientMessage | null;
    return types.includes(message?.type) ? (message as ClientMessage) : undefined;
  } catch {
    return undefined;
  }
}
