// The client of the protocol in docs/reference/test-recording.md.
const { connect } = require('node:net');
const { posix } = require('node:path');
const { threadId } = require('node:worker_threads');
const currentTest = require('./test-name.cjs');

const socketPath = process.env.FAULTLINE_RECORDER;
const prefix = posix.join('/', process.env.FAULTLINE_PATH_PREFIX ?? '', '/');

/** The tests of NestJS build the application without its main file, which sets the prefix. Some set it themselves. */
const withPrefix = (path) => (`${path.split('?')[0]}/`.startsWith(prefix) ? path : path.replace(/^\//, () => prefix));

/** Resolves when the request may run, to the function that reports its end. */
module.exports = function begin(request) {
  return new Promise((resolve) => {
    const socket = connect(socketPath);
    const end = (result) => socket.end(`${JSON.stringify(result)}\n`);
    for (const event of ['data', 'error', 'close']) socket.on(event, () => resolve(end));
    // A response that never ends must not keep the tests from exiting.
    socket.once('data', () => socket.unref());
    const path = withPrefix(request.path);
    const worker = `${process.pid}.${threadId}`;
    socket.write(`${JSON.stringify({ ...request, path, test: currentTest(), worker })}\n`);
  });
};
