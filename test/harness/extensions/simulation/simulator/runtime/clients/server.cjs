// Returns each set in the order of the ids that the clients chose, so a history shows their random numbers.
const { WebSocketServer } = require('ws');

const [port, token] = process.argv.slice(2);
const sets = {};

new WebSocketServer({ host: '127.0.0.1', port: Number(port), path: `/${token}` }).on('connection', (socket) => {
  socket.on('error', () => undefined);
  socket.on('message', (text) => {
    const { key, id, value } = JSON.parse(text);
    sets[key] ??= {};
    if (id !== undefined) sets[key][id] = value;
    socket.send(
      JSON.stringify(
        Object.keys(sets[key])
          .sort()
          .map((one) => sets[key][one]),
      ),
    );
  });
});
