/** Tools for the copies of built-in modules, and for patches of the originals. */
import { currentProcess } from '../current.ts';
import type { SimulatedProcess } from '../simulated-process.ts';

export type AnyFunction = (this: unknown, ...args: unknown[]) => unknown;

export function defineValue<T>(target: object, key: PropertyKey, value: T): T {
  Reflect.defineProperty(target, key, { value, writable: true, configurable: true, enumerable: true });
  return value;
}

/** Defines a writable property whose value is created on first use. */
export function defineLazy(target: object, key: PropertyKey, create: () => unknown): void {
  Object.defineProperty(target, key, {
    configurable: true,
    enumerable: true,
    get: () => defineValue(target, key, create()),
    set: (value) => defineValue(target, key, value),
  });
}

/** A shallow copy that runs no getter: some load a module or print a warning. */
export function copyOf<T extends object>(original: T, overrides: object = {}): T {
  const copy = Object.create(Object.getPrototypeOf(original));
  for (const key of Reflect.ownKeys(original)) {
    const descriptor = Object.getOwnPropertyDescriptor(original, key)!;
    if (Object.hasOwn(overrides, key)) continue;
    if (descriptor.get === undefined && descriptor.enumerable) copy[key] = descriptor.value;
    else if (descriptor.enumerable) defineLazy(copy, key, () => Reflect.get(original, key));
    else Object.defineProperty(copy, key, { ...descriptor, configurable: true });
  }
  return Object.assign(copy, overrides);
}

/** A function or class that refuses to be called. */
export function refusing(node: SimulatedProcess, what: string, advice?: string): () => never {
  return function refused() {
    return node.refuse(what, advice);
  };
}

/** Replaces a function inside simulations only. It keeps its properties, such as `util.promisify.custom`. */
export function patchFunction(
  target: object,
  name: string,
  simulate: (owner: SimulatedProcess, args: unknown[], real: AnyFunction, self: unknown) => unknown,
): void {
  const real = Reflect.get(target, name) as AnyFunction | undefined;
  if (real === undefined) return;
  function patched(this: unknown, ...args: unknown[]): unknown {
    const owner = currentProcess();
    return owner === undefined ? real!.apply(this, args) : simulate(owner, args, real!, this);
  }
  Object.defineProperties(patched, Object.getOwnPropertyDescriptors(real));
  const { enumerable = false } = Object.getOwnPropertyDescriptor(target, name) ?? {};
  Object.defineProperty(target, name, { value: patched, writable: true, configurable: true, enumerable });
}

export const codedError = (Type: ErrorConstructor | TypeErrorConstructor, code: string, message: string): Error =>
  Object.assign(new Type(message), { code });
