// It connects once, at the start, and exits if that connection breaks.
import { once } from 'node:events';
import { createServer } from 'node:http';
import { connect } from 'node:net';
import { createInterface } from 'node:readline';

const socket = connect(6379, 'db').on('close', () => process.exit(1));
const replies = createInterface({ input: socket })[Symbol.asyncIterator]();
await once(socket, 'connect');

async function redis(...words) {
  socket.write(`*${words.length}\r\n${words.map((word) => `$${word.length}\r\n${word}\r\n`).join('')}`);
  return Number((await replies.next()).value.slice(1));
}

const routes = {
  racy: async (name) => !(await redis('SCARD', 'seats')) && redis('SADD', 'seats', name),
  fixed: (name) => redis('SETNX', 'seat', name),
  split: async (name) => (await redis('SETNX', 'seat', name)) && redis('SETNX', 'ticket', name),
};

createServer(async ({ url }, response) => {
  const [, route, name] = url.split('/');
  response.writeHead(!routes[route] || (await routes[route](name)) ? 200 : 409).end();
}).listen(8000);
