import { once } from 'node:events';
import http from 'node:http';
import https from 'node:https';

const [port, via, scheme, bug] = process.argv.slice(2);
const api = `${scheme}://${bug === 'other-host' ? 'other' : 'api'}.example.test`;
const paid = [];

async function charge(order) {
  const url = `${api}/charges/${order}`;
  const headers = bug === 'no-key' ? {} : { 'idempotency-key': order };
  const options = { method: 'POST', headers, signal: AbortSignal.timeout(500) };
  if (via === 'fetch') return (await fetch(url, options)).json();
  const [response] = await once({ http, https }[scheme].request(url, options).end(), 'response');
  return response.toArray();
}

http
  .createServer(async ({ method, url }, response) => {
    const [, kind, order] = url.split('/');
    if (method === 'GET') return response.end(JSON.stringify(paid));
    try {
      if (kind === 'paid') paid.push(order);
      else await charge(order).catch(() => charge(order));
      response.end(JSON.stringify({ order }));
    } catch {
      response.writeHead(502).end();
    }
  })
  .listen(port, '127.0.0.1');
