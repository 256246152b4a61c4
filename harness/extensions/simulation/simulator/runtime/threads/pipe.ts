import { Readable, Writable } from 'node:stream';
import type { SimulatedProcess } from '../simulated-process.ts';
import { Reference } from './reference.ts';

/** Returns a function that passes items to another thread or process of the node, in order and without back-pressure. */
export function pipe<T>(from: SimulatedProcess, to: SimulatedProcess, receive: (item: T) => void): (item: T) => void {
  return (item) => from.notify(to, () => receive(item));
}

/** The parent's end of a child's standard output or standard error. It ends when the child does. */
export function outputPipe(
  parent: SimulatedProcess,
  child: SimulatedProcess,
): { readonly stream: Readable; write(text: string): void } {
  const stream = new Readable({ read: () => undefined });
  const send = pipe<string | null>(child, parent, (text) => stream.push(text));
  child.onExit(() => send(null));
  return { stream, write: (text) => void (child.isAlive && send(text)) };
}

/** The parent's end of a child's standard input. A child that reads it stays alive until it ends. */
export function inputPipe(parent: SimulatedProcess, child: SimulatedProcess, stdin: Readable): Writable {
  const reference = new Reference(child);
  stdin._read = () => reference.set(true);
  for (const event of ['pause', 'resume']) stdin.on(event, () => reference.set(!stdin.isPaused()));
  stdin.on('close', () => reference.close());
  const send = pipe<Buffer | null>(parent, child, (bytes) => stdin.push(bytes));
  return new Writable({
    write: (bytes: Buffer, _, done) => done(void send(Buffer.from(bytes))),
    destroy(error, done) {
      send(null);
      done(error);
    },
  });
}
