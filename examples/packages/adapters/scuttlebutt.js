import { randomUUID } from 'node:crypto';
import { connect, createServer } from 'node:net';
import Model from 'scuttlebutt/model.js';

export function open({ host, peerPort, peers }) {
  const model = new Model();
  function replicate(socket) {
    const stream = model.createStream().on('error', () => socket.destroy());
    socket.on('error', () => undefined).on('close', () => stream.destroy());
    return socket.pipe(stream).pipe(socket);
  }
  function dial(peer) {
    const { hostname, port } = new URL(`tcp://${peer}`);
    replicate(connect(Number(port), hostname)).on('close', () => setTimeout(dial, 200, peer));
  }
  createServer(replicate).listen(peerPort, host);
  for (const peer of peers) dial(peer);

  // Each item has its own key, so concurrent updates never conflict.
  const keysOf = (list) => model.keys().filter((key) => key.startsWith(`${list}/`));
  return {
    read: (list) => keysOf(list).map((key) => model.get(key)),
    add: (list, item) => model.set(`${list}/${randomUUID()}`, item),
  };
}
