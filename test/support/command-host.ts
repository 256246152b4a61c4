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

export interface HostReply extends CommandResult {
  /** After an uncaught error, faultline is about to end its process. */
  readonly isBroken: boolean;
}

interface Host {
  readonly child: ChildProcess;
  readonly startMs: number;
}

/** `check` counts its time limit, by default a minute, from the start of the process. */
const maxAgeMs = { forCheck: 30_000, forOthers: 600_000 };

/**
 * A process that runs commands in sequence, which saves each of them over a second of loading and compiling. It has the
 * environment variables of the moment when it starts. A config file is loaded only once.
 */
export class CommandHost {
  #host: Host | undefined;
  #free: Promise<unknown> = Promise.resolve();

  run(request: CommandRequest): Promise<CommandResult> {
    const ended = this.#free.then(() => this.#execute(request));
    this.#free = ended.catch(() => undefined);
    return ended;
  }

  end(): void {
    this.#host?.child.kill('SIGKILL');
    this.#host = undefined;
  }

  async #execute(request: CommandRequest): Promise<CommandResult> {
    const maxMs = request.words[0] === 'check' ? maxAgeMs.forCheck : maxAgeMs.forOthers;
    if (this.#host && (!this.#host.child.connected || performance.now() - this.#host.startMs > maxMs)) this.end();
    this.#host ??= startHost();
    const { isBroken, ...result } = await replyOf(this.#host.child, request);
    if (isBroken) this.end();
    return result;
  }
}

const startHost = (): Host => ({
  child: fork(join(import.meta.dirname, 'command-host-process.ts'), {
    stdio: ['ignore', 'ignore', 'inherit', 'ipc'],
    execArgv: [],
  }),
  startMs: performance.now(),
});

const replyOf = (child: ChildProcess, request: CommandRequest): Promise<HostReply> =>
  new Promise((resolve, reject) => {
    const fail = () => reject(new Error(`the process ended with: ${request.words.join(' ')}`));
    child.once('exit', fail);
    child.once('message', (reply) => {
      child.off('exit', fail);
      resolve(reply as HostReply);
    });
    child.send(request);
  });
