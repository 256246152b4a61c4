// A counter service in three roles. `db` speaks a line protocol, and `app` serves HTTP on top of it.
import { appendFileSync, existsSync, readFileSync } from 'node:fs';
import { connect, createServer } from 'node:net';
import { createInterface } from 'node:readline';

// An import would also load Node's WebSocket client, which takes a third of the start.
const { createServer: httpServer } = process.getBuiltinModule('node:http');

const [role, host, port, argument, behaviour] = process.argv.slice(2);

function db() {
  const file = `${argument}/log`;
  const totals = new Map();
  const apply = (line) => {
    const [key, delta] = line.split(' ');
    totals.set(key, (totals.get(key) ?? 0) + Number(delta));
    return totals.get(key);
  };
  if (existsSync(file)) readFileSync(file, 'utf8').trim().split('\n').forEach(apply);
  createServer((socket) => {
    socket.on('error', () => {});
    createInterface({ input: socket })
      .on('error', () => {})
      .on('line', (line) => {
        appendFileSync(file, `${line}\n`);
        socket.write(`${apply(line)}\n`);
      });
  }).listen(Number(port), host);
}

const query = (line) =>
  new Promise((resolve, reject) => {
    const [dbHost, dbPort] = argument.split(':');
    const socket = connect(Number(dbPort), dbHost, () => socket.write(`${line}\n`));
    socket.setTimeout(500, () => socket.destroy());
    socket.on('error', reject).on('close', () => reject(new Error('closed')));
    socket.on('data', (total) => {
      resolve(String(total));
      socket.destroy();
    });
  });

function app() {
  let isBroken = false;
  httpServer(async (request, response) => {
    const line = request.url.slice(1).replace('/', ' ');
    try {
      if (isBroken) throw new Error('gave up');
      response.end(await query(line).catch((error) => (behaviour === 'retry' ? query(line) : Promise.reject(error))));
    } catch {
      isBroken = behaviour === 'give-up';
      response.writeHead(500).end();
    }
  }).listen(Number(port), host);
}

if (role === 'db') db();
else if (role === 'app') app();
else setInterval(() => query('heartbeat 0').catch(() => {}), 100);
