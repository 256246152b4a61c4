import { Console } from 'node:console';
import hostProcess from 'node:process';
import { Readable, Writable } from 'node:stream';
import { StringDecoder } from 'node:string_decoder';
import { currentProcess } from '../current.ts';

export type WriteStandardStream = (fd: 1 | 2, text: string) => void;

/** Synchronous, as Node's standard streams are for files and pipes. */
export function createOutput(fd: 1 | 2, write: WriteStandardStream): Writable {
  const decoder = new StringDecoder();
  const stream = new Writable({
    decodeStrings: false,
    write(chunk: string | Buffer, encoding, done) {
      if (typeof chunk !== 'string') write(fd, decoder.write(chunk));
      else write(fd, encoding === 'utf8' ? chunk : decoder.write(Buffer.from(chunk, encoding)));
      done();
    },
    // A standard stream cannot be closed.
    destroy(error, done) {
      done(error);
      (stream as Writable & { _undestroy(): void })._undestroy();
    },
  });
  return Object.assign(stream, { fd, _isStdio: true, destroySoon: stream.destroy });
}

export function createInput(): Readable {
  const stream = new Readable({ read: () => undefined });
  return Object.assign(stream, { fd: 0, ref: () => stream, unref: () => stream });
}

export function createConsole({ stdout, stderr }: NodeJS.Process): object {
  const noop = (): void => undefined;
  // Without an inspector, such a console prints nothing.
  const context = (): object => Object.fromEntries(Object.keys(Console.prototype).map((name) => [name, noop]));
  const createTask = (): object => ({ run: (work: () => unknown) => work() });
  const ofInspector = { profile: noop, profileEnd: noop, timeStamp: noop, context, createTask };
  return Object.assign(new Console({ stdout, stderr, colorMode: false }), { Console }, ofInspector);
}

/** Node's modules use the real `process`: `pipe` compares its destination with `process.stdout`, which it never ends. */
export function patchStandardStreams(): void {
  for (const name of ['stdout', 'stderr'] as const) {
    const real = Object.getOwnPropertyDescriptor(hostProcess, name)!;
    if (real.get === undefined) continue;
    Object.defineProperty(hostProcess, name, {
      ...real,
      get: () =>
        (currentProcess()?.globals.process as NodeJS.Process | undefined)?.[name] ?? real.get!.call(hostProcess),
    });
  }
}
