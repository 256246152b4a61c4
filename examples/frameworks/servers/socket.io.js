import { createServer } from 'node:http';
import { Server } from 'socket.io';

export default function listen(host, port, lists) {
  new Server(createServer().listen(port, host)).on('connection', (socket) => {
    socket.on('request', async ({ list, item }, reply) => {
      try {
        reply({ result: await (item === undefined ? lists.read(list) : lists.add(list, item)) });
      } catch (error) {
        reply({ error: error.message });
      }
    });
  });
}
