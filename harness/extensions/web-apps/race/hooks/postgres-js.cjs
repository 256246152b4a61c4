/**
 * Observes the queries of postgres.js. It is an ES module, which the loader of CommonJS does not see. But its class
 * `Query` extends `Promise`, so the async hook gets each query while the application's code creates it.
 */
'use strict';
const { attempt } = require('./log.cjs');

/** @param {object} prototype */
const isQueryClass = (prototype) =>
  ['handle', 'cursor', 'describe', 'simple'].every((name) => Object.hasOwn(prototype, name));

/**
 * Until the server has described a parameter, it is unknown whether the driver rewrites it as a date or as JSON.
 * @param {unknown} value
 */
const unlessRewritten = (value) => (typeof value === 'string' && /^\d{4}-|^[[{]/.test(value) ? undefined : value);

/**
 * Calls `onSet` after each assignment.
 * @param {object} query
 * @param {string} name
 * @param {(value: any) => void} onSet
 */
function watch(query, name, onSet) {
  /** @type {unknown} */
  let value;
  Object.defineProperty(query, name, {
    configurable: true,
    get: () => value,
    set(given) {
      value = given;
      if (given) attempt(() => onSet(given));
    },
  });
}

/**
 * The text is complete only when the driver has inserted the query's fragments, just before it sends it.
 * @template Caller
 * @param {{ string?: string }} promise
 * @param {() => Caller} currentCaller
 * @param {(text: unknown, values: unknown[], caller: Caller) => void} log
 */
function observePromise(promise, currentCaller, log) {
  const prototype = Object.getPrototypeOf(promise);
  if (!isQueryClass(prototype)) return;
  const caller = currentCaller();
  /** @type {(text: unknown, values: unknown[]) => void} */
  const report = (text, values) => log(text, values.map(unlessRewritten), caller);
  // Version 4, and version 3.
  if (Object.hasOwn(prototype, 'build')) watch(promise, 'built', ({ text, values }) => report(text, values));
  else watch(promise, 'parameters', (values) => report(promise.string, values));
}

module.exports = { observePromise };
