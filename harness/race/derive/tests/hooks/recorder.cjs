// The client of the protocol in docs/reference/test-recording.md.
const { connect } = require('node:net');
const { threadId } = require('node:worker_threads');
const currentTest = require('./test-name.cjs');

const socketPath = process.env.FAULTLINE_RECORDER;

/** Resolves when the request may run, to the function that reports its end. */
module.exports = function begin(request) {
  return new Promise((resolve) => {
    const socket = connect(socketPath);
    const end = (result) => socket.end(`${JSON.stringify(result)}\n`);
    for (const event of ['data', 'error', 'close']) socket.on(event, () => resolve(end));
    // A response that never ends must not keep the tests from exiting.
    socket.once('data', () => socket.unref());
    socket.write(`${JSON.stringify({ ...request, test: currentTest(), worker: `${process.pid}.${threadId}` })}\n`);
  });
};
