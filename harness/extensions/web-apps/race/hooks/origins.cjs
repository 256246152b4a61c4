/**
 * Finds the user's code for which a library is running. An origin is inherited along promises, whose continuations
 * belong to the code that awaits them. It is not inherited along timers, sockets or events, which requests share.
 */
'use strict';
const { promiseHooks } = require('node:v8');
const { placeOf } = require('./places.cjs');
const { callSites, dataLibraries } = require('./stack.cjs');

/**
 * The frames of the user's code, or the reason why there are none.
 * @typedef {{ frames?: object[], isReturned?: boolean, why?: string, subject?: string }} Origin
 */

/**
 * @typedef {object} Inspection
 * @property {Origin} origin
 * @property {string | undefined} [library] the library of the direct caller
 * @property {number | undefined} [position] of the call in the direct caller's script
 * @property {string | null | undefined} [builtin] the function of V8 or Node.js through which the call has come
 */

const maxDepth = 30;
const maxFrames = 4;
const detached = { why: 'detached' };
const returned = { why: 'returned' };

/**
 * The origin of the continuation or callback that is running.
 * @type {Origin}
 */
let inherited = detached;
/**
 * Prisma sends all queries of one tick from the callback that the first one has scheduled.
 * @type {Set<Inspection>}
 */
const batches = new Set();

/**
 * As Knex does with the result of a transaction's callback.
 * @param {NodeJS.CallSite} caller
 * @param {NodeJS.CallSite | undefined} callee
 */
const runsLazyQuery = (caller, callee) =>
  callee?.getFileName() &&
  callee.getFileName() !== caller.getFileName() &&
  /\bthen$/.test(callee.getFunctionName() ?? '');

/**
 * Undefined if the stack has only data libraries.
 * @param {NodeJS.CallSite[]} sites
 * @returns {Origin | undefined}
 */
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

/**
 * Describes the code that has called `above`. Never throws, since an error in a promise hook would end the process.
 * @param {Function} above
 * @returns {Inspection}
 */
function inspect(above) {
  try {
    const sites = callSites(above, maxDepth);
    // Node.js calls a promise hook through a frame of its own if there are several, as with async hooks.
    if (sites[0]?.getFileName() === 'node:internal/promise_hooks') sites.shift();
    const caller = sites.find((site) => placeOf(site) !== undefined);
    return {
      origin: originIn(sites) ?? inherited,
      library: caller && placeOf(caller)?.subject,
      position: caller?.getPosition(),
      builtin: caller === sites[0] ? undefined : sites[0]?.getFunctionName(),
    };
  } catch {
    return { origin: detached };
  }
}

/** @returns {Origin} */
const current = () => inspect(current).origin;

/**
 * @param {Origin} origin
 * @param {Function} callback
 * @param {unknown} self
 * @param {unknown[]} args
 */
function runWith(origin, callback, self, args) {
  const outer = inherited;
  inherited = origin;
  try {
    return callback.apply(self, args);
  } finally {
    inherited = outer;
  }
}

/** @param {Function} callback */
function bind(callback) {
  const origin = current();
  /**
   * @this {unknown}
   * @param {unknown[]} args
   */
  return function (...args) {
    return runWith(origin, callback, this, args);
  };
}

/**
 * A promise without a parent runs code only if it is resolved with a lazy query, which no hook reports.
 * @param {Inspection} creator
 * @returns {Origin}
 */
function originOfResolution({ origin, library, builtin }) {
  if (origin.frames === undefined) return origin;
  if (library !== undefined || builtin === 'Promise' || builtin === 'withResolvers') return returned;
  // It is that of `Promise.all` or the like, or else of an async function.
  return builtin === undefined ? { ...origin, isReturned: true } : origin;
}

function trackPromises() {
  /** @type {WeakMap<object, Origin>} */
  const origins = new WeakMap();
  /** @type {{ promise: object, position: number | undefined } | undefined} */
  let previous;
  /**
   * @param {object} promise
   * @param {object | undefined} parent
   */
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
  /** @param {object} promise */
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
  /**
   * @param {Function} callback
   * @param {unknown[]} args
   */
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
