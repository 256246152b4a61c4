import { once } from 'node:events';
import { connect, createServer } from 'node:net';
import { onTestFinished } from 'vitest';
import { configuredDockerHost } from '../../../../harness/environments/engine/context.ts';

/** A proxy before the engine that delivers the body of a request after its headers, as Podman and Docker Desktop may. */
export async function relayAt(path: string): Promise<string> {
  const engine = configuredDockerHost()?.replace('unix://', '') ?? '/var/run/docker.sock';
  const relay = createServer({ allowHalfOpen: true }, (client) => {
    const server = connect({ path: engine, allowHalfOpen: true });
    server.on('error', () => client.destroy()).pipe(client);
    client.on('error', () => server.destroy()).on('end', () => server.end());
    client.on('data', (bytes: Buffer) => {
      if (!/^POST \S+\/attach/.test(bytes.toString('latin1'))) return void server.write(bytes);
      const end = bytes.indexOf('\r\n\r\n') + 4;
      client.pause();
      server.write(bytes.subarray(0, end));
      server.once('data', () => server.write(bytes.subarray(end), () => client.resume()));
    });
  });
  await once(relay.listen(path), 'listening');
  onTestFinished(() => void relay.close());
  return `unix://${path}`;
}
