// Reports the requests that this process serves. It patches core modules, which the sandboxes of test runners share.
const { channel } = require('node:diagnostics_channel');
const { Server } = require('node:http');
const begin = require('./recorder.cjs');

const maxBytes = 2 * 2 ** 20;
const seen = new WeakSet();

/** Keeps the beginning of what passes through these methods. */
function collect(stream, ...methods) {
  const chunks = [];
  let length = 0;
  let depth = 0;
  for (const method of methods) {
    const original = stream[method];
    stream[method] = function (...args) {
      const [chunk, encoding] = args;
      if (depth === 0 && length <= maxBytes && (typeof chunk === 'string' || ArrayBuffer.isView(chunk))) {
        const named = typeof encoding === 'string' ? /** @type {BufferEncoding} */ (encoding) : undefined;
        chunks.push(Buffer.from(/** @type {string} */ (chunk), named));
        length += chunks.at(-1).length;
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

async function observe(request, response, handle, isServed) {
  if (seen.has(request)) return void handle();
  seen.add(request);
  const body = collect(request, 'push');
  const responseBody = collect(response, 'write', 'end');
  const head = { method: request.method, path: request.url, headers: Object.entries(request.headers) };
  const { run, report } = await begin(head, { isServed, request, response });
  const { end } = response;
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
Server.prototype.emit = function (event, ...args) {
  const emit = () => Object.getPrototypeOf(Server.prototype).emit.call(this, event, ...args);
  if (event !== 'request') return emit();
  void observe(args[0], args[1], emit, true);
  return true;
};

// Fastify's inject opens no socket. The channel is exported, or it could be garbage collected.
module.exports = channel('fastify.initialization');
module.exports.subscribe((/** @type {any} */ { fastify }) =>
  fastify.addHook('onRequest', (request, reply, next) => void observe(request.raw, reply.raw, next, false)),
);

require('./hono.cjs');
