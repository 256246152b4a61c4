import { gzipSync } from 'node:zlib';

// An import would also load Node's WebSocket client, which takes a third of the start.
const { createServer } = process.getBuiltinModule('node:http');

export class Refusal extends Error {
  constructor(status = 409) {
    super('refused');
    this.status = status;
  }
}

export function check(condition, status) {
  if (!condition) throw new Refusal(status);
}

/** `/NAME?a=1` calls `handlers[NAME]({ a: '1' }, request, response)`. */
export function serve(handlers) {
  createServer(async (request, response) => {
    const { pathname, searchParams } = new URL(request.url, 'http://localhost');
    let body;
    try {
      check(handlers[pathname.slice(1)], 404);
      body = await handlers[pathname.slice(1)](Object.fromEntries(searchParams), request, response);
    } catch (error) {
      response.statusCode = error.status ?? 500;
      body = { error: error.message };
    }
    const text = JSON.stringify(body ?? {});
    const encoding = searchParams.get('encoding');
    if (encoding) response.setHeader('content-encoding', encoding);
    response.setHeader('content-type', 'application/json').end(encoding ? gzipSync(text) : text);
  }).listen(process.env.PORT, '127.0.0.1');
}
