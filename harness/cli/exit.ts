/** Decides the exit code of the process. It starts as "error", and only the result of a command changes it. */

import { EnvironmentError } from '../support/errors.ts';
import { exitCodes } from '../support/exit-codes.ts';
import { interruptAll, uncaughtErrorReason, wasHungUp } from '../support/interrupt.ts';
import { logToStderr, reportFatal } from './command.ts';

const exitProcess = process.exit.bind(process);

/** Time to heal faults and write the verdict after an uncaught error, which may have left the command waiting forever. */
const shutdownLimitMs = 90_000;

export class Exit {
  /** True if exit code 0 of this command is a verdict. Other commands may be piped into `head`. */
  exitCodeIsVerdict = false;
  /** Prints an error and returns its exit code. */
  readonly #report: (error: unknown) => number;
  #result: number | undefined;
  #uncaughtCode: number | undefined;
  #writeError: NodeJS.ErrnoException | undefined;

  constructor(report: (error: unknown) => number) {
    this.#report = report;
    process.exitCode = exitCodes.error;
    // The command continues without output, so that it still heals its faults and stores its verdict.
    process.stdout.on('error', (error) => this.#onWriteError(error, 'standard output'));
    process.stderr.on('error', (error) => this.#onWriteError(error, undefined));
    process.on('uncaughtException', (error) => this.#onUncaught(error));
    // Configs, workloads and client libraries run in this process, and must not end it while a fault is active.
    process.exit = (code) => {
      const error = new EnvironmentError(`process.exit(${code ?? ''}) was called by ${callerIn(new Error().stack)}`);
      this.#onUncaught(error);
      throw error;
    };
    process.on('exit', () => {
      if (this.#result === undefined && this.#uncaughtCode === undefined)
        reportFatal('the command ended without a result: it was waiting for a promise that never settles');
      process.exitCode = this.#code;
    });
  }

  /** Exits once the output is written, even if user code has left timers or sockets open. */
  finish(result: number): void {
    this.#result = result;
    process.exitCode = this.#code;
    // A failed write is reported by an event after its callback, hence `setImmediate`.
    process.stdout.write('', () => process.stderr.write('', () => setImmediate(() => exitProcess())));
  }

  /** Exits after a command has thrown. */
  fail(error: unknown): void {
    this.finish(this.#uncaughtCode ?? this.#report(error));
  }

  get #code(): number {
    const result = this.#result;
    if (result === exitCodes.violation) return result;
    if (this.#uncaughtCode !== undefined) return this.#uncaughtCode;
    if (result !== exitCodes.pass) return result ?? exitCodes.error;
    const isOutputLost = this.#writeError !== undefined || (this.exitCodeIsVerdict && wasHungUp());
    return isOutputLost ? exitCodes.error : result;
  }

  #onWriteError(error: NodeJS.ErrnoException, stream: string | undefined): void {
    if (this.#writeError !== undefined || (error.code === 'EPIPE' && !this.exitCodeIsVerdict)) return;
    this.#writeError = error;
    if (stream !== undefined) logToStderr(`faultline: cannot write to ${stream}: ${error.code ?? error.message}`);
  }

  #onUncaught(error: unknown): void {
    if (this.#uncaughtCode !== undefined) return;
    this.#uncaughtCode = this.#report(error);
    if (!interruptAll(uncaughtErrorReason)) exitProcess();
    setTimeout(() => {
      reportFatal(`the command did not stop within ${shutdownLimitMs / 1000} s; run 'faultline clean'`);
      exitProcess();
    }, shutdownLimitMs).unref();
  }
}

/** The first two lines of the stack are the message and our replacement of `process.exit`. */
const callerIn = (stack = ''): string => stack.split('\n')[2]?.replace(/^\s*at /, '') ?? 'unknown code';
