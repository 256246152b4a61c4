/** A `vm` context has built-in objects of its own, which would read the real clock and real randomness. */
import vm from 'node:vm';
import { patchFunction } from './copies.ts';

const { runInContext } = vm.Script.prototype;
const prepared = new WeakSet<object>();

function prepare(context: unknown): void {
  if (typeof context !== 'object' || context === null || prepared.has(context) || !vm.isContext(context)) return;
  prepared.add(context);
  const global = runInContext.call(new vm.Script('this'), context);
  if (global === context || !('Math' in context)) global.Math.random = () => Math.random();
  for (const name of ['Date', 'Intl', 'Temporal'])
    if (name in global && (global === context || !(name in context)))
      Reflect.defineProperty(context, name, {
        value: Reflect.get(globalThis, name),
        writable: true,
        configurable: true,
      });
}

export function patchContexts(): void {
  patchFunction(vm.Script.prototype, 'runInContext', (_, args, real, self) => {
    prepare(args[0]);
    return real.apply(self, args);
  });
  patchFunction(vm, 'createContext', (_, args, real) => {
    const context = real(...args);
    prepare(context);
    return context;
  });
}
