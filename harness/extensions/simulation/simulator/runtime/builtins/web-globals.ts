/** The web APIs that read the host's clock or hardware, or keep state for the whole thread. */
import { currentProcess, outsideSimulation } from '../current.ts';
import { defineProcessGlobal } from '../globals.ts';
import type { SimulatedProcess } from '../simulated-process.ts';
import { refusing } from './copies.ts';
import { cpuCount } from './machine.ts';

function patchGetter(
  target: object | undefined,
  name: string,
  simulate: (owner: SimulatedProcess, self: object, real: () => unknown) => unknown,
): void {
  const real = target && Object.getOwnPropertyDescriptor(target, name)?.get;
  if (real === undefined) return;
  Object.defineProperty(target, name, {
    get() {
      const owner = currentProcess();
      return owner === undefined ? real.call(this) : simulate(owner, this, () => real.call(this));
    },
  });
}

/** Node stores the real time in a constructor that cannot be patched, so the first reading decides. */
const stamps = new WeakMap<object, number>();
const stampOf = (object: object, now: () => number): number =>
  stamps.get(object) ?? stamps.set(object, now()).get(object)!;

export function patchWebGlobals(): void {
  const loadedMs = Date.now();
  const realNow = () => outsideSimulation(Date.now);
  patchGetter(Event.prototype, 'timeStamp', (_, event) => stampOf(event, () => performance.now()));
  patchGetter(File.prototype, 'lastModified', (_, file, real) => {
    const ms = real() as number;
    return ms >= loadedMs && ms <= realNow() ? stampOf(file, Date.now) : ms;
  });
  const navigator = (Reflect.get(globalThis, 'Navigator') as { prototype: object } | undefined)?.prototype;
  patchGetter(navigator, 'hardwareConcurrency', () => cpuCount);
  patchGetter(navigator, 'locks', (owner) => {
    const refused = refusing(owner, 'uses web locks (navigator.locks)', 'use a mutex in JavaScript');
    return { request: refused, query: refused };
  });
  // As in Node without --localstorage-file.
  if ('localStorage' in globalThis) defineProcessGlobal('localStorage', () => undefined);
}
