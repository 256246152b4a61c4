import type { Socket } from 'node:net';
import { buildConnector } from 'undici';

const statusLineBytes = 'HTTP/1.1 100'.length;

/**
 * A client must accept any 1xx response (RFC 9110, 15.2), but undici closes the connection at a 100. It skips a 102, so
 * this changes that digit.
 */
function acceptContinue(socket: Socket): void {
  const read = socket.read.bind(socket);
  let answeredBytes = 0;
  socket.read = (size) => {
    const chunk: Buffer | null = read(size);
    // Only the first bytes after a request start a response.
    if (chunk === null || socket.bytesWritten === answeredBytes) return chunk;
    answeredBytes = socket.bytesWritten;
    if (/^HTTP\/1\.[01] 100$/.test(chunk.toString('latin1', 0, statusLineBytes))) chunk.write('2', statusLineBytes - 1);
    return chunk;
  };
}

export function connectorWith(options: buildConnector.BuildOptions): buildConnector.connector {
  const connect = buildConnector(options);
  return (target, done) =>
    connect(target, (...result) => {
      if (result[0] === null) acceptContinue(result[1]);
      done(...result);
    });
}
