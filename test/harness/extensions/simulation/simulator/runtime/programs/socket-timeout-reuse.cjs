// Node reuses the timer of a socket whose timeout was cleared, as on a keep-alive connection.
const net = require('node:net');

const socket = new net.Socket().setTimeout(1).setTimeout(0);
setTimeout(() => {
  socket.setTimeout(1, () => console.log('timeout'));
  setTimeout(() => console.log('later'), 30);
}, 5);
