/** The JSON-RPC of RFC 7047, for one request at a time. */
import { on, once } from 'node:events';
import { createConnection } from 'node:net';

export interface Connection {
  call<Result>(method: string, params: unknown[]): Promise<Result>;
  close(): void;
}

interface Message {
  id: unknown;
  method?: string;
  params?: unknown;
  result?: unknown;
  error?: unknown;
}

/** Returns the length of the first JSON object in the text, or 0 if it is incomplete. */
function firstObjectLength(text: string): number {
  let depth = 0;
  let isInString = false;
  for (let index = 0; index < text.length; index++) {
    const character = text[index];
    if (character === '\\') index++;
    else if (character === '"') isInString = !isInString;
    else if (!isInString && character === '{') depth++;
    else if (!isInString && character === '}' && --depth === 0) return index + 1;
  }
  return 0;
}

export async function connect(host: string, port: number): Promise<Connection> {
  const socket = createConnection({ host, port, noDelay: true }).setEncoding('utf8');
  await once(socket, 'connect');
  const chunks = on(socket, 'data', { close: ['close'] });
  let received = '';

  async function nextMessage(): Promise<Message> {
    for (;;) {
      const length = firstObjectLength(received);
      if (length > 0) {
        const message = JSON.parse(received.slice(0, length));
        received = received.slice(length);
        return message;
      }
      const { done, value } = await chunks.next();
      if (done) throw new Error('the server closed the connection');
      received += value[0];
    }
  }

  return {
    async call<Result>(method: string, params: unknown[]) {
      socket.write(JSON.stringify({ id: 0, method, params }));
      let message = await nextMessage();
      while (message.method === 'echo') {
        socket.write(JSON.stringify({ id: message.id, result: message.params, error: null }));
        message = await nextMessage();
      }
      if (message.error) throw new Error(JSON.stringify(message.error));
      return message.result as Result;
    },
    close: () => socket.destroy(),
  };
}
