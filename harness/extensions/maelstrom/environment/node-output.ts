import { excerpt, type Message, parseMessage } from './message.ts';

const maxLineLength = 64 * 2 ** 20;

export interface OutputContext {
  exists(name: string): boolean;
  onMessage(message: Message): void;
  /** `what` continues a sentence that starts with the node's name. */
  onProblem(what: string): void;
}

/** Splits the standard output of one node process into messages. */
export class NodeOutput {
  readonly #context: OutputContext;
  /** Text without a final newline. */
  unfinished = '';
  lastLine: string | undefined;
  #isTooLong = false;

  constructor(context: OutputContext) {
    this.#context = context;
  }

  write(text: string): void {
    let from = 0;
    for (let end = text.indexOf('\n'); end >= 0; end = text.indexOf('\n', from)) {
      const line = this.unfinished + text.slice(from, end);
      from = end + 1;
      this.unfinished = '';
      // `trim` would also remove a byte order mark, which is not JSON.
      if (!this.#isTooLong) this.#onLine(line.startsWith('\uFEFF') ? line : line.trim());
      this.#isTooLong = false;
    }
    if (!this.#isTooLong) this.unfinished += text.slice(from);
    if (this.unfinished.length <= maxLineLength) return;
    this.#context.onProblem(`printed a line of more than 64 MiB (the limit on messages): ${excerpt(this.unfinished)}`);
    this.unfinished = '';
    this.#isTooLong = true;
  }

  #onLine(line: string): void {
    this.lastLine = line;
    const message = parseMessage(line, this.#context.exists);
    if (typeof message === 'string') this.#context.onProblem(message);
    else this.#context.onMessage(message);
  }
}
