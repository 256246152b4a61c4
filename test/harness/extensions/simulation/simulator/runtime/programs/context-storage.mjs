import { AsyncLocalStorage, AsyncResource, createHook } from 'node:async_hooks';
import { randomBytes } from 'node:crypto';
import diagnostics from 'node:diagnostics_channel';
import { monitorEventLoopDelay, PerformanceObserver } from 'node:perf_hooks';
import { createGzip, gzip } from 'node:zlib';

const storage = new AsyncLocalStorage();
const starts = {
  timeout: (done) => setTimeout(done, 1),
  immediate: setImmediate,
  tick: process.nextTick,
  microtask: queueMicrotask,
  crypto: (done) => randomBytes(1, done),
  zlib: (done) => gzip('text', done),
  stream: (done) => createGzip().on('end', done).resume().end('text'),
  exited: (done) => storage.exit(() => setImmediate(done)),
  bound: (done) => storage.run('other', setImmediate, AsyncResource.bind(done)),
};
const storeAfter = (start) => new Promise((resolve) => start(() => resolve(storage.getStore())));
const stores = await Promise.all(Object.entries(starts).map(([name, start]) => storage.run(name, storeAfter, start)));
console.log(stores.join(), storage.getStore());

const hook = createHook({ init: (_, type) => stores.push(type) }).enable();
new AsyncResource('SEEN').emitDestroy();
hook.disable();
new AsyncResource('UNSEEN').emitDestroy();
console.log(stores.at(-1));

const channel = diagnostics.channel('contract');
const listener = (message, name) => console.log(message, name);
diagnostics.subscribe('contract', listener);
channel.publish('published');
console.log(channel.unsubscribe(listener), channel.unsubscribe(listener), channel.hasSubscribers);

const observed = new Promise((resolve) => new PerformanceObserver(resolve).observe({ entryTypes: ['measure'] }));
performance.mark('start', { startTime: 2 });
performance.mark('end', { startTime: 5 });
performance.measure('marks', 'start', 'end');
performance.measure('options', { end: 'end', duration: 1 });
console.log((await observed).getEntries().map(({ name, startTime, duration }) => `${name} ${startTime} ${duration}`));
performance.clearMarks('start');
console.log(performance.getEntriesByType('mark').length, Object.keys(performance.eventLoopUtilization()));
const delay = monitorEventLoopDelay({ resolution: 1 });
console.log(delay.enable(), delay.enable());
while (delay.count === 0) await new Promise((resolve) => setTimeout(resolve, 2));
console.log(delay.disable(), delay.max > 0);

const before = performance.now();
const cell = new Int32Array(new SharedArrayBuffer(4));
console.log(Atomics.wait(cell, 0, 1), Atomics.wait(cell, 0, 0, 5), performance.now() - before > 4);
console.log(new WeakRef(cell).deref() === cell, new WeakRef(cell) instanceof WeakRef);
