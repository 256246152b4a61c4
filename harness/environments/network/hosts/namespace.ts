/** A shell that keeps a namespace alive, and runs scripts in it. It ends when this process does. */
// Not execa: loading it would delay the start of the supervisor.
import { type ChildProcessWithoutNullStreams, spawn } from 'node:child_process';
import { createInterface } from 'node:readline';

/** `ip` and `tc` may be outside the PATH of an ordinary user. */
export const pathOfTools = (): string => `${process.env.PATH ?? ''}:/usr/sbin:/sbin`;

const endMarker = 'faultline-exit-code ';

export class Namespace {
  readonly #shell: ChildProcessWithoutNullStreams;
  readonly #pending: ((hasFailed: boolean, output: string) => void)[] = [];
  readonly #ended: Promise<void>;
  #output: string[] = [];
  #hasEnded = false;

  /** `creator` are the words before `sh`, such as a call of `unshare`. The namespace exists once a script has run. */
  constructor(creator: readonly string[]) {
    const [program = 'sh', ...words] = [...creator, 'sh'];
    // In its own session, so that it outlasts Ctrl-C and the processes in the namespace.
    this.#shell = spawn(program, words, { env: { PATH: pathOfTools(), LC_ALL: 'C' }, detached: true });
    this.#shell.stdin.on('error', () => undefined); // reported through the exit
    this.#shell.stderr.on('data', (text) => this.#output.push(String(text).trim()));
    this.#shell.on('error', ({ message }) => this.#output.push(message));
    createInterface(this.#shell.stdout).on('line', (line) => this.#onLine(line));
    this.#ended = new Promise((resolve) => this.#shell.once('close', resolve)).then(() => {
      this.#hasEnded = true;
      for (const settle of this.#pending.splice(0)) settle(true, this.#output.join('; ') || 'its shell has exited');
    });
  }

  get pid(): number {
    return this.#shell.pid ?? 0;
  }

  /** Scripts run in order. @throws with the output of the first command that fails */
  async run(script: string): Promise<void> {
    await this.output(script);
  }

  /** Like `run`, and resolves to what the script has printed. */
  output(script: string): Promise<string> {
    return new Promise((resolve, reject) => {
      const settle = (hasFailed: boolean, output: string): void =>
        hasFailed ? reject(new Error(`cannot set up a namespace: ${output}`)) : resolve(output);
      if (this.#hasEnded) return settle(true, 'its shell has exited');
      this.#pending.push(settle);
      this.#shell.stdin.write(`(\nset -e\n${script}\n) </dev/null 2>&1\necho "${endMarker}$?"\n`);
    });
  }

  close(): Promise<void> {
    this.#shell.stdin.end();
    return this.#ended;
  }

  #onLine(line: string): void {
    if (!line.startsWith(endMarker)) return void this.#output.push(line);
    const output = this.#output.join('; ');
    this.#output = [];
    this.#pending.shift()?.(line !== `${endMarker}0`, output);
  }
}
