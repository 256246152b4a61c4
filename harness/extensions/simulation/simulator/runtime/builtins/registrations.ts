/** Limits what a process registers with the whole thread to that process and its lifetime. */
import asyncHooks, { AsyncLocalStorage } from 'node:async_hooks';
import diagnostics, { type Channel } from 'node:diagnostics_channel';
import { currentProcess } from '../current.ts';
import { hasOwnGlobals } from '../globals.ts';
import type { SimulatedProcess } from '../simulated-process.ts';
import { type AnyFunction, patchFunction } from './copies.ts';

/** A set that is emptied when its process exits. */
const setUntilExit =
  <T>(release?: (item: T) => void) =>
  (owner: SimulatedProcess): Set<T> => {
    const items = new Set<T>();
    owner.onExit(() => {
      if (release !== undefined) items.forEach(release);
      items.clear();
    });
    return items;
  };

const enabledOf = setUntilExit<{ disable(): void }>((enabled) => enabled.disable());
const weakTargetsOf = setUntilExit<unknown>();
const subscriptionsOf = setUntilExit<{ channel: Channel; listener: unknown; filtered: AnyFunction }>(
  ({ channel, filtered }) => channel.unsubscribe(filtered),
);

const onlyIn = (owner: SimulatedProcess, listener: AnyFunction): AnyFunction =>
  function filtered(...args) {
    if (currentProcess() === owner && owner.isAlive) listener.apply(this, args);
  };

export function patchRegistrations(): void {
  patchAsyncHooks();
  patchDiagnosticsChannels();
  patchWeakReferences();
}

function patchAsyncHooks(): void {
  const enableUntilExit: Parameters<typeof patchFunction>[2] = (owner, args, real, self) => {
    if (!hasOwnGlobals(owner)) return real.apply(self, args);
    if (!owner.isAlive) return self;
    owner.local(enabledOf).add(self as AsyncLocalStorage<unknown>);
    return real.apply(self, args);
  };
  // Before Node 24, an enabled storage is never collected, and slows down every promise.
  patchFunction(AsyncLocalStorage.prototype, '_enable', enableUntilExit);
  patchFunction(asyncHooks, 'createHook', (owner, [given], real) => {
    if (!hasOwnGlobals(owner)) return real(given);
    const callbacks = ['init', 'before', 'after', 'destroy', 'promiseResolve'].map((name) => {
      const callback = Reflect.get(given as object, name);
      return [name, typeof callback === 'function' ? onlyIn(owner, callback) : callback];
    });
    const hook = real(Object.fromEntries(callbacks)) as object;
    patchFunction(hook, 'enable', enableUntilExit);
    return hook;
  });
}

function patchDiagnosticsChannels(): void {
  // A channel has another prototype while it has subscribers, and every subscription goes through that one.
  const probe = diagnostics.channel(Symbol('probe'));
  const listener = (): void => undefined;
  probe.subscribe(listener);
  const active = Object.getPrototypeOf(probe);
  probe.unsubscribe(listener);
  patchFunction(active, 'subscribe', (owner, [listener], real, self) => {
    if (!hasOwnGlobals(owner) || typeof listener !== 'function') return real.call(self, listener);
    if (!owner.isAlive) return undefined;
    const filtered = onlyIn(owner, listener as AnyFunction);
    owner.local(subscriptionsOf).add({ channel: self as Channel, listener, filtered });
    return real.call(self, filtered);
  });
  patchFunction(active, 'unsubscribe', (owner, [listener], real, self) => {
    const subscriptions = owner.local(subscriptionsOf);
    const found = [...subscriptions].find((it) => it.channel === self && it.listener === listener);
    if (found !== undefined) subscriptions.delete(found);
    return real.call(self, found?.filtered ?? listener);
  });
  patchFunction(active, 'bindStore', (owner, args, real, self) => {
    if (hasOwnGlobals(owner)) owner.onExit(() => (self as Channel).unbindStore(args[0] as AsyncLocalStorage<unknown>));
    return real.apply(self, args);
  });
}

/** While a process lives, nothing that it could observe is collected. */
function patchWeakReferences(): void {
  globalThis.WeakRef = WeakRef.prototype.constructor = new Proxy(WeakRef, {
    construct(real, args, target) {
      currentProcess()?.local(weakTargetsOf).add(args[0]);
      return Reflect.construct(real, args, target === WeakRef ? real : target);
    },
  });
  patchFunction(FinalizationRegistry.prototype, 'register', () => undefined);
}
