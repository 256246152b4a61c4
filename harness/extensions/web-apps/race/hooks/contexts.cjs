/** Carries the id of the running request or job, and reports what it starts and has not finished. */
'use strict';
const { AsyncLocalStorage, createHook } = require('node:async_hooks');
const { randomUUID } = require('node:crypto');
const { channel } = require('node:diagnostics_channel');
const { Socket } = require('node:net');
const { relative } = require('node:path');
const { threadId } = require('node:worker_threads');
const { append, attempt } = require('./log.cjs');
const { callSites, dataLibraries, libraryOf, pathOf } = require('./stack.cjs');

/** @import { IncomingMessage, ServerResponse } from 'node:http' */

const header = 'x-faultline-context';
/** @type {AsyncLocalStorage<string | undefined>} */
const storage = new AsyncLocalStorage();
/**
 * The functions that close the open activities.
 * @type {Set<() => void>}
 */
const closers = new Set();
let tokens = 0;

const current = () => storage.getStore();
/** @type {<T>(context: string | undefined, callback: () => T) => T} */
const run = (context, callback) => storage.run(context, callback);

/**
 * Returns the function that closes the activity.
 * @param {string} context
 * @param {{ what: string, dueMs?: number, job?: string }} details
 */
function open(context, details) {
  track();
  const token = `${process.pid}.${threadId}.${tokens++}`;
  /** @type {() => void} */
  const close = () => closers.delete(close) && append({ context, close: token });
  closers.add(close);
  append({ context, open: token, ...details });
  return close;
}

/**
 * For a callback that a driver calls from a connection or pool that requests share.
 * @param {Function} callback
 */
function bind(callback) {
  const context = current();
  /**
   * @this {unknown}
   * @param {unknown[]} args
   */
  return function (...args) {
    return run(context, () => callback.apply(this, args));
  };
}

/** @param {NodeJS.CallSite} site */
const fileOf = (site) => site.getFileName() ?? '';

/**
 * Undefined if Node.js or a driver is its direct caller: that is the upkeep of connections, and not the work of a request.
 * @param {Function | undefined} above
 * @param {RegExp} ownModules
 */
function callerOf(above, ownModules) {
  const sites = callSites(above, 16).filter((site) => fileOf(site) && !ownModules.test(fileOf(site)));
  const name = sites[0]?.getFileName() ?? 'node:';
  const library = libraryOf(name)?.subject ?? '';
  if (name.startsWith('node:') || dataLibraries.has(library) || library === 'undici') return undefined;
  // The first frames are often those of a helper such as `sleep`, which its callers use for different purposes.
  const places = sites
    .filter((site) => !fileOf(site).startsWith('node:') && !fileOf(site).startsWith(__dirname))
    .slice(0, 4)
    .map((site) => `${relative('.', pathOf(fileOf(site)))}:${site.getLineNumber()}`);
  return [...new Set(places)].slice(0, 3).join(', called at ');
}

const timerModules = /^node:(internal\/)?(timers|async_hooks|async_local_storage|util|abort_controller)|race\/hooks\//;
const socketModules = /^node:(net|tls|_tls_wrap|internal\/tls)|race\/hooks\//;
const waitingResources = new Map([
  ['FSREQCALLBACK', 'file operation'],
  ['FSREQPROMISE', 'file operation'],
  ['GETADDRINFOREQWRAP', 'DNS lookup'],
  ['PROCESSWRAP', 'child process'],
]);
/**
 * By async id.
 * @type {Map<number, () => void>}
 */
const resources = new Map();

const plainPromise = Promise.prototype;
/** @type {{ onPromise?: (promise: object) => void }} It gets each new instance of a subclass. */
const observers = {};

/**
 * Work in the thread pool needs no report, because the harness sees that a thread is runnable.
 * @param {number} id
 * @param {string} type
 * @param {number} _trigger
 * @param {any} resource
 */
function init(id, type, _trigger, resource) {
  if (type === 'PROMISE' && Object.getPrototypeOf(resource) !== plainPromise)
    attempt(() => observers.onPromise?.(resource));
  const what = waitingResources.get(type);
  if (type !== 'Timeout' && what === undefined) return;
  const context = current();
  if (context === undefined) return;
  attempt(() => {
    if (what !== undefined) return void resources.set(id, open(context, { what }));
    const caller = callerOf(init, timerModules);
    if (caller === undefined) return;
    const close = open(context, { what: `timer at ${caller}`, dueMs: Date.now() + resource._idleTimeout });
    resources.set(id, close);
    if (resource._repeat) intervals.add(id);
  });
}

/**
 * An interval stays open until it is cleared.
 * @type {Set<number>}
 */
const intervals = new Set();

/** @param {number} id */
function destroy(id) {
  resources.get(id)?.();
  resources.delete(id);
  intervals.delete(id);
}

/**
 * The report of a timer's end must precede that of the statements that it sends.
 * @param {number} id
 */
function before(id) {
  if (resources.has(id) && !intervals.has(id)) destroy(id);
}

/** A connection outlives the request that opens it, so its events have no context. */
Socket.prototype.connect = new Proxy(Socket.prototype.connect, {
  apply(connect, socket, args) {
    const context = current();
    if (context === undefined) return Reflect.apply(connect, socket, args);
    const caller = attempt(() => callerOf(undefined, socketModules));
    if (caller !== undefined) socket.once('close', open(context, { what: `connection opened at ${caller}` }));
    return run(undefined, () => Reflect.apply(connect, socket, args));
  },
});

/**
 * Node.js emits the events of a request's body from its connection.
 * @param {{ emit: Function }} emitter
 * @param {string} context
 */
function bindEvents(emitter, context) {
  const { emit } = emitter;
  /**
   * @this {unknown}
   * @param {unknown[]} args
   */
  const value = function (...args) {
    return run(context, () => emit.apply(this, args));
  };
  Object.defineProperty(emitter, 'emit', { value, configurable: true, writable: true });
}

/** @param {IncomingMessage} request */
function takeHeader(request) {
  const id = /** @type {string | undefined} */ (request.headers[header]);
  if (id === undefined) return undefined;
  // Both objects are built from the raw headers when they are first read.
  for (const headers of [request.headers, request.headersDistinct ?? {}]) delete headers[header];
  const at = request.rawHeaders.findIndex((name, index) => index % 2 === 0 && name.toLowerCase() === header);
  request.rawHeaders.splice(at, 2);
  return id;
}

/**
 * Opens the context of a request that is about to be handled.
 * @param {string} context
 * @param {IncomingMessage} request
 * @param {ServerResponse} response
 */
function beginRequest(context, request, response) {
  const close = open(context, { what: 'request' });
  response.once('finish', close).once('close', close);
  bindEvents(request, context);
  bindEvents(response, context);
}

/**
 * @param {string} job
 * @param {() => unknown} work
 */
function runJob(job, work) {
  const context = randomUUID();
  const close = open(context, { what: 'job', job });
  return (async () => run(context, work))().finally(close);
}

/**
 * By request of fetch, the function that closes it.
 * @type {WeakMap<object, () => void>}
 */
const fetches = new WeakMap();
/** @param {{ request: object }} message */
const endFetch = ({ request }) => fetches.get(request)?.();

const subscribers = {
  /** @param {{ request: IncomingMessage, response: ServerResponse }} message */
  'http.server.request.start'({ request, response }) {
    const context = takeHeader(request) ?? randomUUID();
    beginRequest(context, request, response);
    storage.enterWith(context);
  },
  /** @param {{ request: import('node:http').ClientRequest }} message */
  'http.client.request.start'({ request }) {
    const context = current();
    if (context !== undefined) request.once('close', open(context, { what: `call of ${request.method} over HTTP` }));
  },
  /** @param {{ request: { method: string } }} message */
  'undici:request:create'({ request }) {
    const context = current();
    if (context !== undefined) fetches.set(request, open(context, { what: `call of ${request.method} over HTTP` }));
  },
  'undici:request:trailers': endFetch,
  'undici:request:error': endFetch,
};

/** They are exported, or they could be garbage collected. */
const channels = Object.entries(subscribers).map(([name, subscriber]) => {
  const named = channel(name);
  named.subscribe((/** @type {any} */ message) => attempt(() => subscriber(message)));
  return named;
});

let isTracking = false;

/** Async hooks slow a process down, so they start with its first request or job. */
function track() {
  if (!isTracking) createHook({ init, before, destroy }).enable();
  isTracking = true;
}

process.on('exit', () => {
  for (const close of closers) close();
});
append({ hook: 'node' });

module.exports = { beginRequest, bind, channels, current, observers, run, runJob };
