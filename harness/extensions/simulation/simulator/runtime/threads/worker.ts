/** A node's `worker_threads`. A worker is a simulated process that shares its parent's id and working directory. */

import { EventEmitter } from 'node:events';
import { isAbsolute, resolve } from 'node:path';
import { performance } from 'node:perf_hooks';
import type { Readable, Writable } from 'node:stream';
import { fileURLToPath } from 'node:url';
import { inspect } from 'node:util';
import workerThreads, { type WorkerOptions } from 'node:worker_threads';
import { codedError, copyOf, refusing } from '../builtins/copies.ts';
import { createOutput } from '../builtins/standard-streams.ts';
import type { SimulatedProcess } from '../simulated-process.ts';
import { ChannelEnd, pack, type Transfer, unpack } from './message-port.ts';
import { inputPipe, outputPipe } from './pipe.ts';
import { commandOfChild, type Program } from './program.ts';
import { Reference } from './reference.ts';

const startupMs = 15;
/** Piscina's documented switch, which makes idle workers wait for a message instead of blocking in `Atomics.wait`. */
const poolVariables = { PISCINA_DISABLE_ATOMICS: '1' };
const unsupportedInWorkers = ['abort', 'chdir', 'setuid', 'seteuid', 'setgid', 'setegid', 'setgroups', 'initgroups'];
const threadIds = (): { last: number } => ({ last: 0 });
const environmentData = (): Map<unknown, unknown> => new Map();

class WorkerThread extends EventEmitter {
  threadId: number;
  threadName: string | null;
  readonly resourceLimits: object;
  readonly stdin: Writable | null;
  readonly stdout: Readable;
  readonly stderr: Readable;
  readonly performance = { eventLoopUtilization: () => performance.eventLoopUtilization() };
  readonly #thread: SimulatedProcess;
  readonly #end: ChannelEnd;
  readonly #reference: Reference;

  constructor(parent: Program, file: string | URL, options: WorkerOptions) {
    super();
    const { node, process, write } = parent;
    const { execArgv = parent.command.execArgv, argv: args = [] } = options;
    const directory = process.cwd();
    const script = resolve(directory, options.eval ? '[worker eval]' : pathOf(node, file));
    const env = typeof options.env === 'symbol' ? process.env : (options.env ?? process.env);
    const command = commandOfChild(parent, { script, args, execArgv, env }, directory);
    const data = pack(node, [options.workerData, node.local(environmentData)], options.transferList);
    const thread = node.spawn('thread');
    thread.loop.block(startupMs);
    const [end, { port: parentPort }] = ChannelEnd.pair(node, thread);
    const stdout = outputPipe(node, thread);
    const stderr = outputPipe(node, thread);
    const threadId = ++node.mainThread.local(threadIds).last;
    const threadName = options.name ?? '';
    const resourceLimits = { ...options.resourceLimits };
    const inContext = node.captureContext();

    const prepare = ({ builtin, process: own }: Program): void => {
      const [workerData, inherited] = unpack(thread, data) as [unknown, Map<unknown, unknown>];
      for (const [key, value] of inherited) thread.local(environmentData).set(key, value);
      const members = { isMainThread: false, threadId, threadName, resourceLimits, parentPort, workerData };
      Object.assign(builtin('worker_threads') as object, members);
      if (options.env === workerThreads.SHARE_ENV) own.env = env;
      Object.assign(own.env, poolVariables);
      if (options.stdout) Object.assign(own, { stdout: createOutput(1, (_, text) => stdout.write(text)) });
      if (options.stderr) Object.assign(own, { stderr: createOutput(2, (_, text) => stderr.write(text)) });
      for (const name of unsupportedInWorkers) Reflect.set(own, name, unsupported(name));
      thread.notify(node, () => inContext(() => this.emit('online')));
    };
    const child = parent.start(thread, {
      command,
      directory,
      write,
      prepare,
      source: options.eval ? `${file}` : undefined,
    });
    thread.onExit(() => thread.notify(node, () => inContext(() => this.#onExit(node, child))));

    this.threadId = threadId;
    this.threadName = threadName;
    this.resourceLimits = resourceLimits;
    this.stdin = options.stdin ? inputPipe(node, thread, child.process.stdin) : null;
    this.stdout = stdout.stream;
    this.stderr = stderr.stream;
    this.#thread = thread;
    this.#end = end;
    this.#reference = new Reference(node);
    this.#reference.set(true);
    this.#forwardMessages();
    process.nextTick(() => (process as EventEmitter).emit('worker', this));
  }

  postMessage(value: unknown, transfer?: Transfer): void {
    this.#end.post(value, transfer);
  }

  async terminate(): Promise<number | undefined> {
    if (this.threadId === -1) return undefined;
    this.ref();
    this.#thread.exit('SIGKILL');
    return new Promise((resolve) => this.once('exit', resolve));
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.terminate();
  }

  ref(): void {
    this.#reference.set(true);
  }

  unref(): void {
    this.#reference.set(false);
    this.#end.setReferenced(false);
  }

  /** Messages wait in the port until the worker object has a listener. */
  #forwardMessages(): void {
    const { port } = this.#end;
    const isUnheard = (name: unknown): boolean => name === 'message' && this.listenerCount(name) === 0;
    this.on('newListener', (name) => isUnheard(name) && port.on('message', this.#onMessage));
    this.on('removeListener', (name) => isUnheard(name) && port.off('message', this.#onMessage));
  }

  readonly #onMessage = (data: unknown): void => void this.emit('message', data);

  /** Each remaining event has its own callback, so that promises settle between them. */
  #onExit(parent: SimulatedProcess, child: Program): void {
    const message = this.#end.take();
    if (message !== undefined) {
      parent.request(() => this.#onExit(parent, child));
      this.#onMessage(message.data);
      return;
    }
    const isTerminated = child.node.exitStatus === 'SIGKILL';
    const { crash } = child.lifecycle;
    parent.request(() => {
      this.#reference.close();
      this.#end.close();
      Object.assign(this, { threadId: -1, threadName: null });
      this.emit('exit', isTerminated ? 1 : Number(child.process.exitCode ?? (crash ? 1 : 0)));
    });
    if (crash !== undefined) this.emit('error', crash.error);
  }
}

function pathOf(node: SimulatedProcess, file: string | URL): string {
  if (file instanceof URL && file.protocol === 'data:')
    node.refuse('starts a worker thread from a data: URL (worker_threads.Worker)', 'put its code in a file');
  if (typeof file !== 'string') return fileURLToPath(file);
  if (isAbsolute(file) || /^\.\.?[/\\]/.test(file)) return file;
  throw codedError(
    TypeError,
    'ERR_WORKER_PATH',
    `expected an absolute path or one that starts with ./ or ../, got ${inspect(file)}`,
  );
}

const unsupported = (name: string) => (): never => {
  throw codedError(TypeError, 'ERR_WORKER_UNSUPPORTED_OPERATION', `process.${name}() is not supported in workers`);
};

function workerClassOf(program: Program): object {
  const { node } = program;
  class Worker extends WorkerThread {
    constructor(file: string | URL, options: WorkerOptions = {}) {
      super(program, file, options);
    }
  }
  for (const [name, { value }] of Object.entries(Object.getOwnPropertyDescriptors(workerThreads.Worker.prototype)))
    if (typeof value === 'function' && !(name in Worker.prototype))
      Reflect.set(
        Worker.prototype,
        name,
        refusing(node, `inspects a worker thread (Worker.${name})`, 'remove the call'),
      );
  return Worker;
}

export function workerThreadsOf(node: SimulatedProcess, program: Program | undefined): object {
  const Worker = program ? workerClassOf(program) : workerThreads.Worker;
  const data = node.local(environmentData);
  // The simulation itself may run in a worker thread.
  const members = {
    Worker,
    isMainThread: true,
    threadId: 0,
    threadName: '',
    parentPort: null,
    workerData: null,
    resourceLimits: {},
    getEnvironmentData: (key: unknown) => data.get(key),
    setEnvironmentData: (key: unknown, value: unknown) => void data.set(key, value),
  };
  return copyOf(workerThreads, Object.fromEntries(Object.entries(members).filter(([name]) => name in workerThreads)));
}
