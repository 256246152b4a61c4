/**
 * Many applications have no setting for a Redis password. The server keeps its password, and the proxy that accepts a
 * connection logs in for a client of the run's own user. A proxy further down would see only the first proxy's socket.
 */
import net from 'node:net';
import type { Duplex } from 'node:stream';
import type { ProxyLogin } from '../../../../system-under-test/contract/service.ts';
import type { Endpoint } from '../../../../system-under-test/contract/topology.ts';
import { canIdentifySocketOwners } from '../../network/socket-owners.ts';
import { peerUidOf } from '../../network/socket-table.ts';

export const encodeCommand = (words: readonly string[]): string =>
  `*${words.length}\r\n${words.map((word) => `$${Buffer.byteLength(word)}\r\n${word}\r\n`).join('')}`;

/** Only saves the lookup of the owner, which takes milliseconds. A second login would be harmless. */
const startsWithLogin = /^\*\d+\r\n(\$4\r\nauth|\$5\r\nhello\r\n\$1\r\n\d\r\n\$4\r\nauth)\r\n/i;

/** Opens the server's side of the connection from `client`. Call it before anything else reads from `client`. */
export function connectWithLogin(
  client: Duplex,
  options: Endpoint & net.SocketConstructorOpts,
  login: ProxyLogin,
): net.Socket {
  const server = net.connect({ ...options, noDelay: true });
  client.prependOnceListener('data', (chunk: Buffer) => {
    if (!server.writable || startsWithLogin.test(chunk.toString('latin1', 0, 64))) return;
    const cause = whyNotTrusted(client, login.uids);
    if (cause === undefined) logIn(server, login.password);
    else explainRefusals(server, cause);
  });
  return server;
}

function whyNotTrusted(client: Duplex, uids: readonly number[]): string | undefined {
  if (!canIdentifySocketOwners) return 'only Linux shows the owner of a connection';
  const uid = client instanceof net.Socket ? peerUidOf(client) : undefined;
  if (uid === undefined) return "this connection's socket is closed, or is not in faultline's network namespace";
  return uids.includes(uid) ? undefined : `this connection belongs to uid ${uid}`;
}

function logIn(server: net.Socket, password: string): void {
  server.write(encodeCommand(['AUTH', password]));
  editReplies(server, (line) => {
    if (line.startsWith('+')) return { text: '', isLast: true };
    // Such as the limit on clients. Further replies would be matched to the wrong commands.
    process.nextTick(() => server.end());
    return { text: line, isLast: true };
  });
}

/** The connection stays open, because the client may still send the password. */
function explainRefusals(server: net.Socket, cause: string): void {
  const advice = `faultline logs in only for clients of the run's own user, but ${cause}; send the service's password`;
  editReplies(server, (line) => ({
    text: line.startsWith('-NOAUTH') ? `${line.trimEnd()} (${advice})\r\n` : line,
    isLast: !line.startsWith('-'),
  }));
}

/** Replies are single lines until a login succeeds. Edits them in place, because the proxies need a real socket. */
function editReplies(server: net.Socket, edit: (line: string) => { text: string; isLast: boolean }): void {
  const push = server.push.bind(server);
  let unread = '';
  server.push = (chunk: Buffer | null) => {
    if (chunk === null) return push(null);
    unread += chunk.toString('latin1');
    let edited = '';
    for (let end = unread.indexOf('\n'); end >= 0; end = unread.indexOf('\n')) {
      const { text, isLast } = edit(unread.slice(0, end + 1));
      edited += text;
      unread = unread.slice(end + 1);
      if (!isLast) continue;
      server.push = push;
      return push(Buffer.from(edited + unread, 'latin1'));
    }
    return push(Buffer.from(edited, 'latin1'));
  };
}
