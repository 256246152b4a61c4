// The client of the protocol in docs/reference/test-recording.md.
const { randomUUID } = require('node:crypto');
const { connect } = require('node:net');
const { posix } = require('node:path');
const { threadId } = require('node:worker_threads');
const currentTest = require('./test-name.cjs');

/**
 * @typedef {import('node:http').IncomingMessage} IncomingMessage
 * @typedef {import('node:http').ServerResponse} ServerResponse
 * @typedef {{ isServed: boolean, request: IncomingMessage, response: ServerResponse }} NodeSource
 * @typedef {NodeSource | { isServed?: never, request?: never, response?: never }} Source
 * @typedef {{ run: <T>(handler: () => T) => T, report: (result: object) => void }} Permission
 */

/**
 * Missing if the application's hook has not loaded, as in an old version of Node.js.
 * @type {typeof import('../../../hooks/contexts.cjs') | undefined}
 */
const contexts = require.cache[require.resolve('../../../hooks/contexts.cjs')]?.exports;
/** @type {<T>(context: string | undefined, callback: () => T) => T} */
const runIn = (context, callback) => (contexts ? contexts.run(context, callback) : callback());

const socketPath = /** @type {string} */ (process.env.FAULTLINE_RECORDER);
const prefix = posix.join('/', process.env.FAULTLINE_PATH_PREFIX ?? '', '/');

/**
 * The tests of NestJS build the application without its main file, which sets the prefix. Some set it themselves.
 * @param {string} path
 */
const withPrefix = (path) => (`${path.split('?')[0]}/`.startsWith(prefix) ? path : path.replace(/^\//, () => prefix));

/**
 * A server has opened the context of its request. Any other request gets a new one.
 * @param {Source} source
 */
function contextOf({ isServed, request, response }) {
  if (contexts === undefined) return undefined;
  if (isServed) return contexts.current();
  const context = randomUUID();
  if (response !== undefined) contexts.beginRequest(context, request, response);
  return context;
}

/**
 * Resolves when the request may run. `run` calls its handler, and `report` takes its end.
 * @param {{ method: string | undefined, path: string, headers: unknown[] }} request
 * @param {Source} [source]
 * @returns {Promise<Permission>}
 */
module.exports = function begin(request, source = {}) {
  const context = contextOf(source);
  return new Promise((resolve) => {
    // This connection is no work of the request.
    const socket = runIn(undefined, () => connect(socketPath));
    /** @type {Permission['report']} */
    const report = (result) => socket.end(`${JSON.stringify(result)}\n`);
    /** @type {Permission['run']} */
    const run = (handler) => runIn(context, handler);
    for (const event of ['data', 'error', 'close']) socket.on(event, () => resolve({ run, report }));
    // A response that never ends must not keep the tests from exiting.
    socket.once('data', () => socket.unref());
    const path = withPrefix(request.path);
    const worker = `${process.pid}.${threadId}`;
    socket.write(`${JSON.stringify({ ...request, path, ...currentTest(), worker, context })}\n`);
  });
};
