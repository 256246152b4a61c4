/** A node that starts, listens and accepts every connection, but never responds. */
import { type AddressInfo, createServer } from 'node:net';

const open = () =>
  new Promise<number>((resolve) => {
    const server = createServer((socket) => socket.on('error', () => undefined).resume());
    server.listen(0, '127.0.0.1', () => resolve((server.address() as AddressInfo).port));
  });

const clientPort = await open();
const peerPort = await open();
process.stdout.write(`${JSON.stringify({ event: 'listening', clientPort, peerPort })}\n`);
process.stdin.resume().once('end', () => process.exit(0));
