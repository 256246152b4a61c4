/**
 * Finds the user's code for which a library is running. An origin is inherited along promises, whose continuations
 * belong to the code that awaits them. It is not inherited along timers, sockets or events, which requests share.
 */
'use strict';
const { promiseHooks } = require('node:v8');
const { placeOf } = require('./places.cjs');
const { callSites, dataLibraries } = require('./stack.cjs');

const maxDepth = 30;
const maxFrames = 4;
const detached = { why: 'detached' };
const returned = { why: 'returned' };

/** The origin of the continuation or callback that is running. */
let inherited = detached;
/** Prisma sends all queries of one tick from the callback that the first one has scheduled. */
const batches = new Set();

/** As Knex does with the result of a transaction's callback. */
const runsLazyQuery = (caller, callee) =>
  callee?.getFileName() && callee.getFileName() !== caller.getFileName() && /\bthen$/.test(callee.getFunctionName());

/** Undefined if the stack has only data libraries. */
function originIn(sites) {
  const frames = [];
  for (const [at, site] of sites.entries()) {
    const isBound = site.getFileName() === __filename && site.getFunctionName() === runWith.name;
    if (frames.length === 0 && (isBound || site.isAsync())) return undefined;
    const place = placeOf(site);
    if (isBound) break;
    if (place === undefined) continue;
    if (place.why === undefined) frames.push(place);
    else if (frames.length > 0) break;
    else if (place.why !== 'library' || !dataLibraries.has(place.subject)) return place;
    else if (runsLazyQuery(site, sites[at - 1])) return returned;
  }
  if (frames.length > 0) return { frames: frames.slice(0, maxFrames) };
  return sites.length < maxDepth - 1 ? undefined : detached;
}

/** Describes the code that has called `above`. Never throws, since an error in a promise hook would end the process. */
function inspect(above) {
  try {
    const sites = callSites(above, maxDepth);
    // Node.js calls a promise hook through a frame of its own if there are several, as with async hooks.
    if (sites[0]?.getFileName() === 'node:internal/promise_hooks') sites.shift();
    const caller = sites.find((site) => placeOf(site) !== undefined);
    return {
      origin: originIn(sites) ?? inherited,
      library: caller && placeOf(caller).subject,
      position: caller?.getPosition(),
      builtin: caller === sites[0] ? undefined : sites[0].getFunctionName(),
    };
  } catch {
    return { origin: detached };
  }
}

const current = () => inspect(current).origin;

function runWith(origin, callback, self, args) {
  const outer = inherited;
  inherited = origin;
  try {
    return callback.apply(self, args);
  } finally {
    inherited = outer;
  }
}

function bind(callback) {
  const origin = current();
  return function (...args) {
    return runWith(origin, callback, this, args);
  };
}

/**
 * A promise without a parent runs code only if it is resolved with a lazy query, which no hook reports.
 * @param {ReturnType<typeof inspect>} creator
 */
function originOfResolution({ origin, library, builtin }) {
  if (origin.frames === undefined) return origin;
  if (library !== undefined || builtin === 'Promise' || builtin === 'withResolvers') return returned;
  // It is that of `Promise.all` or the like, or else of an async function.
  return builtin === undefined ? { ...origin, isReturned: true } : origin;
}

function trackPromises() {
  const origins = new WeakMap();
  let previous;
  function init(promise, parent) {
    const creator = inspect(init);
    const { origin, library, position } = creator;
    origins.set(promise, parent === undefined ? originOfResolution(creator) : origin);
    // Awaiting a lazy query creates two promises. A library has usually got that query from a callback.
    if (library && parent && parent === previous?.promise && position === previous.position)
      origins.set(parent, returned);
    previous = { promise, position };
    for (const batch of library === '@prisma' ? batches : [])
      if (JSON.stringify(batch.origin) !== JSON.stringify(origin)) batch.origin = { why: 'batched' };
  }
  function before(promise) {
    inherited = origins.get(promise) ?? detached;
    // It runs again only for a lazy query that its callback returns.
    origins.set(promise, returned);
  }
  function after() {
    inherited = detached;
  }
  return promiseHooks.createHook({ init, before, after });
}

function trackBatches() {
  const original = process.nextTick;
  let isStopped = false;
  function nextTick(callback, ...args) {
    const batch = isStopped ? undefined : inspect(nextTick);
    if (batch?.library !== '@prisma') return original(callback, ...args);
    batches.add(batch);
    return original(() => {
      batches.delete(batch);
      runWith(batch.origin, callback, undefined, args);
    });
  }
  process.nextTick = nextTick;
  return () => {
    isStopped = true;
    if (process.nextTick === nextTick) process.nextTick = original;
  };
}

/** Returns the function that stops it. */
function track() {
  inherited = detached;
  const stops = [trackBatches(), trackPromises()];
  return () => {
    for (const stop of stops) stop();
  };
}

module.exports = { bind, current, track };
