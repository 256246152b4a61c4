import { EventEmitter } from 'node:events';
import { dirname } from 'node:path';
import { version } from 'node:process';
import { fileURLToPath } from 'node:url';
import { inspect } from 'node:util';
import { Refusal } from '../refusal.ts';
import type { ProcessHooks, SimulatedProcess } from '../simulated-process.ts';
import { codedError } from './copies.ts';

/** Unwinds the stack of a process that has ended. If the program catches it, what it does next has no effect. */
export const ended = Object.freeze(new Error('the process has exited'));
const exitCodes = { uncaught: 1, failedHandler: 7, unsettledAwait: 13 };

/** In the package, this is the directory of the whole bundle. */
const runtimeDirectory = dirname(fileURLToPath(import.meta.url)).replace(/[/\\]builtins$/, '');

/** The part of `process` that decides how it ends. */
class Process extends EventEmitter {
  exitCode: number | string | null | undefined;
  _exiting = false;
}

/** The ways in which a Node process ends, and the events that precede them. */
export class Lifecycle implements ProcessHooks {
  /** Becomes the program's `process`. Libraries replace its `emit`, and expect Node to call the replacement. */
  readonly process = new Process();
  captureCallback: ((error: unknown) => void) | null = null;
  /** The uncaught error that ended it. */
  crash: { readonly error: unknown } | undefined;
  readonly #node: SimulatedProcess;
  readonly #rejectionMode: string;
  readonly #writeError: (text: string) => void;
  #isAwaitingMain = false;

  constructor(node: SimulatedProcess, execArgv: readonly string[], writeError = (text: string) => node.log(text)) {
    this.#writeError = writeError;
    this.#node = node;
    this.#rejectionMode = /.*--unhandled-rejections[= ](\S+)/.exec(execArgv.join(' '))?.[1] ?? 'throw';
  }

  awaitMain(evaluation: Promise<void>): void {
    this.#isAwaitingMain = true;
    evaluation.then(
      () => (this.#isAwaitingMain = false),
      (error: unknown) => {
        this.#isAwaitingMain = false;
        this.#refuseGeneratedImport(error);
        this.#raise(error, 'unhandledRejection');
      },
    );
  }

  /** Ends the process without events. */
  terminate(status: string): never {
    if (this.#node.isAlive) this.#node.exit(status);
    throw ended;
  }

  /** `process.exit`. Libraries replace `reallyExit`. */
  exit(reallyExit: () => void): void {
    const { exitCode } = this.process;
    this.#withFreeStack(() => {
      this.process.exitCode = exitCode;
      this.#announceExit();
      reallyExit();
    });
    if (!this.#node.isAlive) throw ended;
  }

  /** An `exit` listener may block on a worker thread to flush a log, and that thread cannot run inside a microtask. */
  #withFreeStack(finish: () => void): void {
    const node = this.#node;
    const { _exiting } = this.process;
    if (!_exiting && this.process.listenerCount('exit') > 0 && node.otherThreads.length > 0) node.unwind(finish);
    else if (node.isAlive) finish();
  }

  /** Emits `exit`, unless that has happened. */
  #announceExit(): void {
    if (this.process._exiting || !this.#node.isAlive) return;
    this.process._exiting = true;
    this.process.emit('exit', Number(this.process.exitCode ?? 0));
  }

  uncaught(error: unknown, promise?: Promise<unknown>): void {
    this.#refuseGeneratedImport(error);
    if (promise === undefined) this.#raise(error, 'uncaughtException');
    else this.#node.guard(() => this.#onRejection(error, promise));
  }

  event(name: string, args: readonly unknown[]): void {
    // Node warns of these once per thread, so only the first seed would see them.
    if (name === 'warning' && /^(Deprecation|Experimental)Warning$/.test((args[0] as Error).name)) return;
    this.#node.guard(() => this.process.emit(name, ...args));
  }

  idle(): void {
    const { loop } = this.#node;
    loop.io(() => loop.isAlive || this.process.emit('beforeExit', Number(this.process.exitCode ?? 0)));
    loop.io(() => {
      if (loop.isAlive) return;
      if (this.#isAwaitingMain && this.process.exitCode == null) {
        this.#writeError('Warning: Detected unsettled top-level await\n');
        this.process.exitCode = exitCodes.unsettledAwait;
      }
      this.#node.guard(() => this.#announceExit());
      this.#node.exit(statusOf(this.process.exitCode));
    });
  }

  #refuseGeneratedImport(error: unknown): void {
    const node = this.#node;
    if (error instanceof TypeError && /^ERR_VM_DYNAMIC_IMPORT_CALLBACK_MISSING/.test(Reflect.get(error, 'code')))
      node.abort(new Refusal(node.name, 'calls import() in generated code', '', 'call import() in a module'));
  }

  #onRejection(reason: unknown, promise: Promise<unknown>): void {
    const mode = this.#rejectionMode;
    if (mode === 'strict') this.#raise(errorOfRejection(reason), 'unhandledRejection');
    if (!this.#node.isAlive) return;
    const isHandled = this.process.emit('unhandledRejection', reason, promise);
    if (mode === 'none' || (isHandled && mode !== 'warn')) return;
    if (mode === 'throw') this.#raise(errorOfRejection(reason), 'unhandledRejection');
    else this.#writeError(`UnhandledPromiseRejectionWarning: ${describe(reason)}\n`);
    if (mode === 'warn-with-error-code') this.process.exitCode = exitCodes.uncaught;
  }

  #raise(error: unknown, origin: NodeJS.UncaughtExceptionOrigin): void {
    const { process } = this;
    if (!this.#node.isAlive) return;
    try {
      process.emit('uncaughtExceptionMonitor', error, origin);
      if (this.captureCallback !== null) return void this.captureCallback(error);
      if (process.emit('uncaughtException', error, origin)) return;
    } catch (second) {
      return void this.#crash(second, exitCodes.failedHandler);
    }
    this.#withFreeStack(() => {
      try {
        if (!process._exiting) process.exitCode = exitCodes.uncaught;
        this.#announceExit();
      } catch {
        // Node reports only the first error.
      }
      this.#crash(error, process.exitCode ?? exitCodes.uncaught);
    });
  }

  #crash(error: unknown, code: number | string): void {
    if (!this.#node.isAlive) return;
    this.crash = { error };
    const { code: reason, path } = (error instanceof Error ? error : {}) as NodeJS.ErrnoException;
    if (reason === 'ENOENT' && /^\/(proc|sys)\//.test(path ?? ''))
      this.#node.abort(
        new Refusal(this.#node.name, `needs ${path}, which is the host's state`, '', 'catch that error'),
      );
    // The error of a worker thread goes to its parent.
    if (this.#node === this.#node.mainThread) this.#writeError(`${describe(error)}\n\nNode.js ${version}\n`);
    this.#node.exit(statusOf(code));
  }
}

export const statusOf = (code: number | string | null | undefined): string => `exit code ${Number(code ?? 0) & 0xff}`;

function errorOfRejection(reason: unknown): unknown {
  if (typeof reason === 'object' && reason !== null && Object.hasOwn(reason, 'stack')) return reason;
  const shown = typeof reason === 'string' ? reason : inspect(reason, { depth: 0 });
  const message = `A promise was rejected with the reason "${shown}", and the rejection was not handled.`;
  return Object.assign(codedError(Error, 'ERR_UNHANDLED_REJECTION', message), { name: 'UnhandledPromiseRejection' });
}

const isOwnFrame = (line: string): boolean =>
  /^\s+at /.test(line) &&
  (line.includes(runtimeDirectory) || /node:(faultline-|vm:|async_hooks:)|simulated[/\\]simulation\.ts/.test(line));

/** Prints an error as Node does, without the frames of the runtime. */
function describe(error: unknown): string {
  try {
    const text = typeof error === 'string' ? error : inspect(error, { customInspect: false, depth: 5 });
    const lines: string[] = [];
    for (const line of text.split('\n'))
      if (!isOwnFrame(line)) lines.push(line);
      // The last frame opens the list of the error's properties.
      else if (line.endsWith(' {')) lines.push(`${lines.pop()} {`);
    return lines.join('\n');
  } catch {
    return 'an error that cannot be printed';
  }
}
