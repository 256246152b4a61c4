/** Logs each call of a database driver with its origin, while the log exists. See ../calls.ts for the format. */
'use strict';
const { channel } = require('node:diagnostics_channel');
const { appendFileSync, existsSync } = require('node:fs');
const Module = require('node:module');

const logFile = process.env.FAULTLINE_CALL_LOG;
let origins;
let stopTracking;

function isActive() {
  const exists = existsSync(logFile);
  if (exists) {
    origins ??= require('./origins.cjs');
    stopTracking ??= origins.track();
  } else {
    stopTracking?.();
    stopTracking = undefined;
  }
  return exists;
}

function attempt(action) {
  try {
    action();
  } catch {
    // The statement only lacks its line.
  }
}

function log(text, values, origin = origins.current()) {
  if (typeof text !== 'string') return;
  // Converting any other value could run the application's code.
  const plain = (value) => (typeof value === 'string' || Number.isSafeInteger(value) ? String(value) : null);
  const call = { parts: [text], values: Array.isArray(values) ? values.map(plain) : [], origin };
  appendFileSync(logFile, `${JSON.stringify(call)}\n`);
}

/** A proxy keeps the method's name, length and properties. */
function before({ prototype }, name, observe) {
  if (!Object.hasOwn(prototype, name)) return;
  prototype[name] = new Proxy(prototype[name], {
    apply(method, self, args) {
      attempt(() => isActive() && observe(args));
      return Reflect.apply(method, self, args);
    },
  });
}

/** A pool calls back from the stack of the request that releases the connection. */
function bindCallback(args) {
  if (typeof args[0] === 'function') args[0] = origins.bind(args[0]);
}

/** ioredis passes a command on from a pipeline, and again after it has connected. */
const pipelined = new WeakMap();
const logged = new WeakSet();

function logCommand([command]) {
  if (!logged.has(command)) log(command.name.toUpperCase(), command.args, pipelined.get(command));
  logged.add(command);
}

const logQuery = ([query, values]) =>
  log(query.text ?? query.sql ?? query, Array.isArray(values) ? values : query.values);

function observeMysql(Connection) {
  before(Connection, 'addCommand', ([command]) => command.constructor.name === 'Query' && log(command.sql));
  before(Connection, 'execute', logQuery);
}

const observeMysqlPool = (Pool) => before(Pool, 'getConnection', bindCallback);
const observeIoredis = (exported) => before(exported.default, 'sendCommand', logCommand);

const drivers = new Map(
  Object.entries({
    'pg/lib/client.js': (Client) => before(Client, 'query', logQuery),
    'pg-pool/index.js': (Pool) => before(Pool, 'connect', bindCallback),
    'mysql2/lib/connection.js': observeMysql,
    'mysql2/lib/base/connection.js': observeMysql,
    'mysql2/lib/pool.js': observeMysqlPool,
    'mysql2/lib/base/pool.js': observeMysqlPool,
    'ioredis/built/Redis.js': observeIoredis,
    'ioredis/built/Pipeline.js': (exported) =>
      before(exported.default, 'sendCommand', ([command]) => pipelined.set(command, origins.current())),
    '@redis/client/dist/lib/client/commands-queue.js': (exported) =>
      before(exported.default, 'addCommand', ([[name, ...values]]) => log(name.toUpperCase(), values)),
  }),
);

const compile = Module.prototype._compile;
Module.prototype._compile = function (...args) {
  const result = compile.apply(this, args);
  attempt(() => drivers.get(args[1].split('/node_modules/').pop())?.(this.exports));
  return result;
};

// An ORM creates promises before it calls the driver. The channel is exported, or it could be garbage collected.
module.exports = channel('http.server.request.start');
module.exports.subscribe(() => attempt(isActive));
