import { currentProcess } from '../current.ts';
import { currentHost } from './host.ts';

type Method = (...args: unknown[]) => unknown;

/** Replaces a method while a simulated process is running. */
export function intercept<This>(
  owner: object,
  name: string,
  simulated: (self: This, args: unknown[], real: Method) => unknown,
): void {
  const real = Reflect.get(owner, name) as Method;
  function method(this: This, ...args: unknown[]): unknown {
    return currentProcess() === undefined ? real.apply(this, args) : simulated(this, args, real);
  }
  // Keeps the name, and the symbols that `util.promisify` reads.
  for (const key of ['name', 'length', ...Object.getOwnPropertySymbols(real)])
    Object.defineProperty(method, key, Object.getOwnPropertyDescriptor(real, key)!);
  Reflect.set(owner, name, method);
}

/** `what` completes "n1 ...". */
export function refuseCalls(
  owner: object,
  names: readonly string[],
  what: (name: string, args: readonly unknown[]) => string,
  advice?: string,
): void {
  for (const name of names) intercept(owner, name, (_, args) => currentHost()!.refuse(what(name, args), advice));
}
