import { createDecoder } from 'lib0/decoding';
import { encode } from 'lib0/encoding';
import WebSocket, { WebSocketServer } from 'ws';
import { readSyncMessage, writeSyncStep1, writeUpdate } from 'y-protocols/sync';
import { Doc } from 'yjs';

export function open({ host, peerPort, peers }) {
  const doc = new Doc();
  function replicate(socket) {
    function send(write) {
      const message = encode(write);
      if (message.length > 0) socket.send(message);
    }
    const forward = (update, origin) => origin === socket || send((encoder) => writeUpdate(encoder, update));
    doc.on('update', forward);
    socket.on('error', () => undefined).on('close', () => doc.off('update', forward));
    socket.on('message', (data) => send((reply) => readSyncMessage(createDecoder(data), reply, doc, socket)));
    send((encoder) => writeSyncStep1(encoder, doc));
  }
  function dial(peer) {
    const socket = new WebSocket(`ws://${peer}`, { handshakeTimeout: 1000 });
    socket.on('open', () => replicate(socket)).on('error', () => undefined);
    socket.on('close', () => setTimeout(dial, 200, peer));
  }
  new WebSocketServer({ host, port: peerPort }).on('connection', replicate);
  for (const peer of peers) dial(peer);

  return { read: (list) => doc.getArray(list).toArray(), add: (list, item) => doc.getArray(list).push([item]) };
}
