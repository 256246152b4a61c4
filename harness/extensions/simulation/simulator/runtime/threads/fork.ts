/** A node's `child_process.fork`. */
// Not execa: this file takes only a prototype, and starts nothing.
import { ChildProcess, type ForkOptions } from 'node:child_process';
import { EventEmitter } from 'node:events';
import { resolve } from 'node:path';
import type { Readable, Writable } from 'node:stream';
import { fileURLToPath } from 'node:url';
import { codedError } from '../builtins/copies.ts';
import { kill } from '../builtins/signals.ts';
import type { SimulatedProcess } from '../simulated-process.ts';
import { IpcChannel } from './ipc-channel.ts';
import { inputPipe, outputPipe } from './pipe.ts';
import { commandOfChild, type Program } from './program.ts';
import { Reference } from './reference.ts';

const startupMs = 30;
const pathOf = (file: string | URL): string => (typeof file === 'string' ? file : fileURLToPath(file));

class ForkedProcess extends EventEmitter {
  readonly pid: number;
  readonly spawnfile: string;
  readonly spawnargs: readonly string[];
  readonly stdin: Writable | null;
  readonly stdout: Readable | null;
  readonly stderr: Readable | null;
  readonly stdio: readonly unknown[];
  exitCode: number | null = null;
  signalCode: string | null = null;
  killed = false;
  declare readonly connected: boolean;
  readonly #parent: SimulatedProcess;
  readonly #child: SimulatedProcess;
  readonly #reference: Reference;

  constructor(parent: Program, file: string, args: readonly unknown[], options: ForkOptions) {
    super();
    const { node, process } = parent;
    const modes = modesOf(node, options);
    const { execArgv = process.execArgv, env = process.env } = options;
    const directory = resolve(process.cwd(), pathOf(options.cwd ?? ''));
    if (!(parent.builtin('fs') as typeof import('node:fs')).existsSync(directory))
      node.refuse(`starts a child process in ${directory}, which does not exist (child_process.fork)`, 'create it');
    const command = commandOfChild(parent, { script: resolve(directory, file), args, execArgv, env }, directory);
    const child = node.spawn('process');
    child.loop.block(startupMs);
    const outputs = modes.map((mode, fd) => (fd > 0 && mode === 'pipe' ? outputPipe(node, child) : undefined));
    const write = (fd: 1 | 2, text: string): void =>
      modes[fd] === 'inherit' ? parent.write(fd, text) : outputs[fd]?.write(text);
    const own = parent.start(child, { command, directory, write, prepare: joinCluster }).process;
    Object.assign(own, { ppid: process.pid });
    const isJson = options.serialization !== 'advanced';
    IpcChannel.connect(new IpcChannel(node, this, isJson), new IpcChannel(child, own, isJson));

    this.pid = own.pid;
    this.spawnfile = process.execPath;
    this.spawnargs = [process.execPath, ...execArgv, file, ...command.args];
    this.stdin = modes[0] === 'pipe' ? inputPipe(node, child, own.stdin) : null;
    this.stdout = outputs[1]?.stream ?? null;
    this.stderr = outputs[2]?.stream ?? null;
    this.stdio = [this.stdin, this.stdout, this.stderr, null];
    this.#parent = node;
    this.#child = child;
    this.#reference = new Reference(node);
    this.#reference.set(true);
    const inContext = node.captureContext();
    child.onExit(() => child.notify(node, () => inContext(() => this.#onExit())));
    process.nextTick(() => this.emit('spawn'));
    this.#killWhenRequested(options);
  }

  kill(signal: string | number = 'SIGTERM'): boolean {
    if (!this.#child.isAlive) return false;
    this.killed = kill(this.#parent, this.pid, signal);
    return true;
  }

  ref(): void {
    this.#reference.set(true);
  }

  unref(): void {
    this.#reference.set(false);
  }

  #killWhenRequested({ timeout, signal, killSignal }: ForkOptions): void {
    if (timeout) setTimeout(() => this.kill(killSignal), timeout).unref();
    const abort = (): void => {
      const error = codedError(Error, 'ABORT_ERR', 'The operation was aborted');
      if (this.kill(killSignal))
        this.emit('error', Object.assign(error, { name: 'AbortError', cause: signal!.reason }));
    };
    if (signal?.aborted) process.nextTick(abort);
    else signal?.addEventListener('abort', abort, { once: true });
  }

  #onExit(): void {
    const status = this.#child.exitStatus!;
    if (status.startsWith('SIG')) this.signalCode = status;
    else this.exitCode = Number(status.split(' ').at(-1));
    this.stdin?.destroy();
    const open = [this.stdout, this.stderr].flatMap((stream) => (stream?.closed === false ? [stream] : []));
    const close = (): void => {
      if (open.some((stream) => !stream.closed)) return;
      this.#reference.close();
      this.emit('close', this.exitCode, this.signalCode);
    };
    for (const stream of open) stream.resume().once('close', close);
    if (open.length === 0) process.nextTick(close);
    this.emit('exit', this.exitCode, this.signalCode);
  }
}
// For `instanceof`. Node's constructor would create a real handle.
Object.setPrototypeOf(ForkedProcess.prototype, ChildProcess.prototype);

/** A cluster's worker reports to its primary even if its script never loads the module. */
function joinCluster({ process, builtin }: Program): void {
  if (process.env.NODE_UNIQUE_ID) builtin('cluster');
}

/** What the three standard streams are connected to. */
function modesOf(node: SimulatedProcess, { silent, stdio = silent ? 'pipe' : 'inherit' }: ForkOptions): unknown[] {
  const given = typeof stdio === 'string' ? [stdio, stdio, stdio, 'ipc'] : stdio;
  const modes = given.map((mode, fd) => (mode === fd || Object(mode).fd === fd ? 'inherit' : (mode ?? 'pipe')));
  if (!modes.includes('ipc'))
    throw codedError(Error, 'ERR_CHILD_PROCESS_IPC_REQUIRED', "expected 'ipc' in options.stdio");
  if (!/^((pipe|inherit|ignore),){3}ipc$/.test(modes.join()))
    node.refuse('passes a descriptor to a child process (child_process.fork)', "set stdio to 'pipe' or 'inherit'");
  return modes;
}

export const forkOf = (parent: Program) =>
  function fork(file: string | URL, second?: unknown[] | ForkOptions, third?: ForkOptions): EventEmitter {
    const { node, process } = parent;
    const [args, options] = Array.isArray(second) ? [second, third ?? {}] : [[], second ?? third ?? {}];
    const defaults = { execPath: process.execPath, detached: false, uid: process.getuid!(), gid: process.getgid!() };
    for (const [name, value] of Object.entries(defaults))
      if ((Reflect.get(options, name) ?? value) !== value)
        node.refuse(`starts a child process with the option ${name} (child_process.fork)`, 'remove that option');
    return new ForkedProcess(parent, pathOf(file), args, options);
  };
