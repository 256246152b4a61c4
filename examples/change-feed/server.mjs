// Stores items, and streams their changes as server-sent events. A client resumes with the header Last-Event-ID.
import { createServer } from 'node:http';
import { json } from 'node:stream/consumers';
import { openChanges } from './changes.mjs';

const [host, port, directory, bug] = process.argv.slice(2);
const changes = openChanges(`${directory}/changes.jsonl`);

async function streamEvents(request, response, prefix) {
  let sent = Number(request.headers['last-event-id'] ?? changes.lastPosition());
  const send = ({ position, key, value }) => {
    if (position <= sent) return;
    sent = position;
    if (key.startsWith(prefix)) response.write(`id: ${position}\ndata: ${JSON.stringify({ key, value })}\n\n`);
  };
  const subscribe = (listener) => {
    if (response.destroyed) return;
    changes.live.on('change', listener);
    response.on('close', () => changes.live.off('change', listener));
  };
  response.writeHead(200, { 'content-type': 'text/event-stream' }).flushHeaders();

  if (bug === 'replay-then-subscribe') {
    // A change made during the query is not in its result, and has no listener yet.
    for (const change of await changes.since(sent)) send(change);
    subscribe(send);
    return;
  }

  // Subscribe first, and hold live changes back until the backlog has been sent.
  let held = [];
  subscribe((change) => (held === undefined ? send(change) : held.push(change)));
  const backlog = await changes.since(sent);
  for (const change of [...backlog, ...held]) send(change);
  held = undefined;
}

async function handle(request, response) {
  const { pathname, searchParams } = new URL(request.url, 'http://localhost');
  const reply = (body) => response.writeHead(200, { 'content-type': 'application/json' }).end(JSON.stringify(body));
  const key = searchParams.get('key');
  switch (`${request.method} ${pathname}`) {
    case 'GET /health':
      return reply({});
    case 'GET /events':
      return streamEvents(request, response, searchParams.get('prefix') ?? '');
    case 'PUT /items':
      return reply({ position: changes.append(key, (await json(request)).value) });
    case 'DELETE /items':
      return reply({ position: changes.append(key, null) });
    default:
      return response.writeHead(404).end();
  }
}

createServer((request, response) => handle(request, response).catch(() => response.destroy())).listen(
  Number(port),
  host,
);
