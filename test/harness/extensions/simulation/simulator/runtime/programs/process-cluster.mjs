import cluster from 'node:cluster';
import { once } from 'node:events';
import net from 'node:net';
import { text } from 'node:stream/consumers';

const port = Number(process.env.PORT);
const ask = () => text(net.connect(port, '127.0.0.1')).catch((error) => error.code);

async function start(name) {
  const worker = cluster.fork({ NAME: name });
  const [address] = await once(worker, 'listening');
  console.log(address.port === port, Object.keys(cluster.workers));
  return worker;
}

if (cluster.isPrimary) {
  for (const event of ['fork', 'online']) cluster.on(event, ({ id }) => console.log(event, id));
  const first = await start('a');
  const second = await start('b');
  console.log(await ask(), await ask());
  first.send('listen alone');
  console.log((await once(cluster, 'message'))[1]);
  first.kill('SIGKILL');
  console.log(await Promise.all([once(first, 'exit'), once(first, 'disconnect')]), first.exitedAfterDisconnect);
  const third = await start('c');
  console.log([await ask(), await ask()].sort());
  cluster.disconnect();
  console.log(await Promise.all([once(second, 'exit'), once(third, 'exit')]), third.exitedAfterDisconnect);
  console.log(await ask());
} else {
  net.createServer((socket) => socket.end(process.env.NAME + cluster.worker.id)).listen(port, '127.0.0.1');
  process.on('message', () =>
    net
      .createServer()
      .listen({ port, host: '127.0.0.1', exclusive: true })
      .on('error', ({ code }) => process.send(code)),
  );
}
