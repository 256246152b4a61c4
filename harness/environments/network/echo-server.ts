import { once } from 'node:events';
import net from 'node:net';

/** The far end of link probes for systems whose protocol the harness does not speak. Resolves to its port. */
export async function startEchoServer(host: string, port = 0): Promise<number> {
  const server = net.createServer({ noDelay: true }, (socket) => socket.on('error', () => undefined).pipe(socket));
  await once(server.listen(port, host), 'listening');
  return (server.address() as net.AddressInfo).port;
}
