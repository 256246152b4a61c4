// Reports the requests that this process serves. It patches core modules, which the sandboxes of test runners share.
const { channel } = require('node:diagnostics_channel');
const { Server } = require('node:http');
const begin = require('./recorder.cjs');

/** @import { IncomingMessage, ServerResponse } from 'node:http' */

const maxBytes = 2 * 2 ** 20;
const seen = new WeakSet();

/**
 * Keeps the beginning of what passes through these methods.
 * @param {Record<string, any>} stream
 * @param {string[]} methods
 */
function collect(stream, ...methods) {
  /** @type {Buffer[]} */
  const chunks = [];
  let length = 0;
  let depth = 0;
  for (const method of methods) {
    const original = stream[method];
    /**
     * @this {unknown}
     * @param {unknown[]} args
     */
    stream[method] = function (...args) {
      const [chunk, encoding] = args;
      if (depth === 0 && length <= maxBytes && (typeof chunk === 'string' || ArrayBuffer.isView(chunk))) {
        const named = typeof encoding === 'string' ? /** @type {BufferEncoding} */ (encoding) : undefined;
        const bytes = Buffer.from(/** @type {string} */ (chunk), named);
        chunks.push(bytes);
        length += bytes.length;
      }
      depth++;
      try {
        return original.apply(this, args);
      } finally {
        depth--;
      }
    };
  }
  return () => Buffer.concat(chunks).toString('base64');
}

/**
 * @param {IncomingMessage} request
 * @param {ServerResponse & { _header?: string }} response
 * @param {() => unknown} handle
 * @param {boolean} isServed
 */
async function observe(request, response, handle, isServed) {
  if (seen.has(request)) return void handle();
  seen.add(request);
  const body = collect(request, 'push');
  const responseBody = collect(response, 'write', 'end');
  const head = {
    method: request.method,
    path: /** @type {string} */ (request.url),
    headers: Object.entries(request.headers),
  };
  const { run, report } = await begin(head, { isServed, request, response });
  const { end } = response;
  /** @param {any} args */
  response.end = function (...args) {
    const result = end.apply(this, args);
    // getHeaders lacks those that were passed to writeHead.
    const headers = Array.from(String(this._header).matchAll(/^([\w-]+): (.*)/gm), (match) => match.slice(1));
    report({ body: body(), response: { status: this.statusCode, headers, body: responseBody() } });
    return result;
  };
  run(handle);
}

// supertest, and any server that a test starts.
/**
 * @param {string | symbol} event
 * @param {any[]} args
 */
Server.prototype.emit = function (event, ...args) {
  const emit = () => Object.getPrototypeOf(Server.prototype).emit.call(this, event, ...args);
  if (event !== 'request') return emit();
  void observe(args[0], args[1], emit, true);
  return true;
};

// Fastify's inject opens no socket. The channel is exported, or it could be garbage collected.
module.exports = channel('fastify.initialization');
module.exports.subscribe((/** @type {any} */ { fastify }) =>
  fastify.addHook(
    'onRequest',
    /** @type {(request: { raw: IncomingMessage }, reply: { raw: ServerResponse }, next: () => void) => void} */
    (request, reply, next) => void observe(request.raw, reply.raw, next, false),
  ),
);

require('./hono.cjs');
