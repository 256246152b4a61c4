/** Logs each call of a database driver with its context and, on demand, its origin. See ../attribution/calls.ts. */
'use strict';
const { channel } = require('node:diagnostics_channel');
const Module = require('node:module');
const contexts = require('./contexts.cjs');
const { append, attempt, wantsOrigins } = require('./log.cjs');
const { observePromise } = require('./postgres-js.cjs');

/**
 * The drivers belong to the application, so their classes and the arguments of their methods have no types here.
 * @typedef {{ prototype: any }} DriverClass
 * @typedef {{ context: string | undefined, origin: import('./origins.cjs').Origin | undefined }} Caller
 */

/** A longer value is logged as unknown, which keeps the log small. */
const maxValueLength = 200;
/** @type {typeof import('./origins.cjs')} Loaded when origins are first wanted. */
let origins;
/** @type {(() => void) | undefined} */
let stopTracking;

function tracksOrigins() {
  const isWanted = wantsOrigins();
  if (isWanted) {
    origins ??= require('./origins.cjs');
    stopTracking ??= origins.track();
  } else {
    stopTracking?.();
    stopTracking = undefined;
  }
  return isWanted;
}

/** @returns {Caller} */
const currentCaller = () => ({ context: contexts.current(), origin: tracksOrigins() ? origins.current() : undefined });

/**
 * Converting any other value could run the application's code.
 * @param {unknown} value
 */
function plain(value) {
  const isShort = typeof value === 'string' && value.length <= maxValueLength;
  return isShort || Number.isSafeInteger(value) ? String(value) : null;
}

/**
 * @param {unknown} text
 * @param {unknown} [values]
 * @param {Caller} [caller]
 */
function log(text, values, caller = currentCaller()) {
  if (typeof text !== 'string') return;
  append({ parts: [text], values: Array.isArray(values) ? values.map(plain) : [], ...caller });
}

/**
 * A proxy keeps the method's name, length and properties.
 * @param {DriverClass} driverClass
 * @param {string} name
 * @param {(args: any[]) => unknown} observe
 */
function before({ prototype }, name, observe) {
  if (!Object.hasOwn(prototype, name)) return;
  prototype[name] = new Proxy(prototype[name], {
    apply(method, self, args) {
      attempt(() => observe(args));
      return Reflect.apply(method, self, args);
    },
  });
}

/**
 * A pool calls back from the stack of the request that releases the connection.
 * @param {unknown[]} args
 */
function bindCallback(args) {
  if (typeof args[0] === 'function') args[0] = contexts.bind(tracksOrigins() ? origins.bind(args[0]) : args[0]);
}

/**
 * ioredis passes a command on from a pipeline, and again after it has connected.
 * @type {WeakMap<object, Caller>}
 */
const pipelined = new WeakMap();
const logged = new WeakSet();

/** @param {any[]} args */
function logCommand([command]) {
  if (!logged.has(command)) log(command.name.toUpperCase(), command.args, pipelined.get(command));
  logged.add(command);
}

/** @param {any[]} args */
function logQuery(args) {
  const [query, values] = args;
  log(query.text ?? query.sql ?? query, Array.isArray(values) ? values : query.values);
  if (typeof args.at(-1) === 'function') args.push(contexts.bind(args.pop()));
}

/** @param {any[]} args */
function logMysqlCommand([command]) {
  if (command.constructor.name !== 'Query') return;
  log(command.sql);
  if (typeof command.onResult === 'function') command.onResult = contexts.bind(command.onResult);
}

/** @param {DriverClass} Connection */
function observeMysql(Connection) {
  before(Connection, 'addCommand', logMysqlCommand);
  before(Connection, 'execute', logQuery);
}

/** @param {{ Worker: DriverClass }} exported */
function observeBullmq({ Worker: { prototype } }) {
  prototype.callProcessJob = new Proxy(prototype.callProcessJob, {
    apply: (method, worker, args) =>
      contexts.runJob(worker.toKey(args[0].id), () => Reflect.apply(method, worker, args)),
  });
}

/** @param {DriverClass} Pool */
const observeMysqlPool = (Pool) => before(Pool, 'getConnection', bindCallback);
/** @param {{ default: DriverClass }} exported */
const observeIoredis = (exported) => before(exported.default, 'sendCommand', logCommand);

/** @type {Record<string, (exported: any) => void>} */
const observerByFile = {
  'pg/lib/client.js': (Client) => before(Client, 'query', logQuery),
  'pg-pool/index.js': (Pool) => before(Pool, 'connect', bindCallback),
  'mysql2/lib/connection.js': observeMysql,
  'mysql2/lib/base/connection.js': observeMysql,
  'mysql2/lib/pool.js': observeMysqlPool,
  'mysql2/lib/base/pool.js': observeMysqlPool,
  'bullmq/dist/cjs/classes/worker.js': observeBullmq,
  'ioredis/built/Redis.js': observeIoredis,
  'ioredis/built/Pipeline.js': (exported) =>
    before(exported.default, 'sendCommand', ([command]) => pipelined.set(command, currentCaller())),
  '@redis/client/dist/lib/client/commands-queue.js': (exported) =>
    before(exported.default, 'addCommand', ([[name, ...values]]) => log(name.toUpperCase(), values)),
};
/** @type {Map<string | undefined, (exported: unknown) => void>} */
const drivers = new Map(Object.entries(observerByFile));

// A promise hook must not add or remove another, so this one does not ask whether origins are wanted by now.
const creator = () => ({ context: contexts.current(), origin: stopTracking && origins.current() });
contexts.observers.onPromise = (promise) => observePromise(promise, creator, log);

const loader = /** @type {Module & { _compile: (this: Module, code: string, file: string) => unknown }} */ (
  Module.prototype
);
const compile = loader._compile;
loader._compile = function (...args) {
  const result = compile.apply(this, args);
  attempt(() => drivers.get(args[1].split('/node_modules/').pop())?.(this.exports));
  return result;
};

// An ORM creates promises before it calls the driver. The channel is exported, or it could be garbage collected.
module.exports = channel('http.server.request.start');
module.exports.subscribe(() => attempt(tracksOrigins));
