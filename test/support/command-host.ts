import { type ChildProcess, fork } from 'node:child_process';
import { join } from 'node:path';

export interface CommandRequest {
  readonly directory: string;
  /** The arguments after `faultline`. */
  readonly words: readonly string[];
}

export interface CommandResult {
  readonly code: number;
  readonly stdout: string;
  readonly stderr: string;
}

/**
 * A process that runs commands in sequence, which is faster than one process per command. Not for long-running
 * commands. A config file is loaded only once.
 */
export class CommandHost {
  #process = startProcess();
  #free: Promise<unknown> = Promise.resolve();

  run(request: CommandRequest): Promise<CommandResult> {
    const ended = this.#free.then(() => resultOf(this.#youngChild(), request));
    this.#free = ended;
    return ended;
  }

  end(): void {
    this.#process.child.kill();
  }

  /** `check` counts its time limit, by default a minute, from the start of the process. */
  #youngChild(): ChildProcess {
    if (performance.now() - this.#process.startMs > maxAgeMs) {
      this.end();
      this.#process = startProcess();
    }
    return this.#process.child;
  }
}

const maxAgeMs = 30_000;

const startProcess = () => ({
  child: fork(join(import.meta.dirname, 'command-host-process.ts'), { stdio: ['ignore', 'ignore', 'inherit', 'ipc'] }),
  startMs: performance.now(),
});

const resultOf = (child: ChildProcess, request: CommandRequest): Promise<CommandResult> =>
  new Promise((resolve, reject) => {
    const fail = () => reject(new Error(`the process ended with: ${request.words.join(' ')}`));
    child.once('exit', fail);
    child.once('message', (answered) => {
      child.off('exit', fail);
      resolve(answered as CommandResult);
    });
    child.send(request);
  });
