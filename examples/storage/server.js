// Serves one embedded store. It touches no file itself, so that every finding concerns the store.
import { createServer } from 'node:http';
import { json } from 'node:stream/consumers';
import { stores } from './stores.js';

const [name, directory, host, port] = process.argv.slice(2);
const store = await stores[name](directory);
let previous = Promise.resolve();

/** Calls run one at a time, because some stores show a write to readers before it is durable. */
function inTurn(call) {
  const result = previous.then(call);
  previous = result.catch(() => {});
  return result;
}

async function handle(request) {
  if (request.url === '/status') return;
  const { key, value } = await json(request);
  if (request.url === '/read') return inTurn(() => store.read(key));
  if (request.url === '/add') await inTurn(() => store.add(key, value));
  else if (request.url === '/compact') await inTurn(store.compact);
  else throw new Error(`expected /status, /read, /add or /compact, got ${request.url}`);
}

createServer(async (request, response) => {
  try {
    response.end(JSON.stringify(await handle(request)));
  } catch (error) {
    console.error(error);
    response.writeHead(500).end(String(error));
  }
}).listen(Number(port), host);
