/** Serves lists over HTTP from one npm package. Each adapter exports `open`, which returns `read` and `add`. */
import { createServer } from 'node:http';
import { json } from 'node:stream/consumers';

const [name, host, port, directory, peerPort, ...peers] = process.argv.slice(2);
const { open } = await import(`./adapters/${name}.js`);
const store = await open({ directory, host, peerPort: Number(peerPort), peers });

// Requests run one at a time, so that a lost item is never the result of a race in an adapter.
let previous = Promise.resolve();

createServer(async (request, response) => {
  try {
    const list = request.url.slice(1);
    const item = request.method === 'POST' ? await json(request) : undefined;
    const result = previous.then(async () => {
      if (item !== undefined) await store.add(list, item);
      return store.read(list);
    });
    previous = result.catch(() => undefined);
    response.end(JSON.stringify(await result));
  } catch (error) {
    console.error(error);
    response.writeHead(500).end(error.message);
  }
}).listen(Number(port), host);
