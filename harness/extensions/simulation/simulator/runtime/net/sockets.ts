/** Gives the sockets and servers of simulated processes simulated handles, and refuses what would need a real one. */
import dgram from 'node:dgram';
import net from 'node:net';
import { currentProcess } from '../current.ts';
import { hostAndPort, isLoopback, routingAdvice } from './addresses.ts';
import { binding, symbolOf } from './bindings.ts';
import { Endpoint } from './endpoint.ts';
import { currentHost, type Host } from './host.ts';
import { intercept, refuseCalls } from './intercept.ts';
import { ServerHandle } from './server-handle.ts';
import { SocketHandle } from './socket-handle.ts';

type Options = Partial<net.TcpNetConnectOpts & net.IpcNetConnectOpts>;

interface Socket extends net.Socket {
  _handle: unknown;
  _peername: unknown;
  _reset(): void;
}

type Normalized = [options: Options, callback: unknown];
const { _normalizeArgs: normalize } = net as unknown as { _normalizeArgs(args: unknown[]): Normalized };
const ipv6OnlyFlag = 1;
const reusePortFlag = 2;

export function patchSockets(): void {
  patchConnect();
  patchListen();
  refuseCalls(
    dgram.Socket.prototype,
    ['bind', 'connect', 'send'],
    (name) => `uses UDP (socket.${name})`,
    'turn off the code that uses it',
  );
  // These are reached only with a handle that was created before the simulation, or without `net.Socket`.
  const advice = 'pass the address to net.connect or server.listen';
  const opening = ['bind', 'bind6', 'listen', 'connect', 'connect6'];
  const writing = ['writev', 'writeBuffer', 'writeUtf8String', 'writeLatin1String', 'writeAsciiString'];
  const { TCP } = binding<{ TCP: { prototype: object } }>('tcp_wrap');
  const { Pipe } = binding<{ Pipe: { prototype: object } }>('pipe_wrap');
  refuseCalls(TCP.prototype, ['open'], () => 'opens a file descriptor as a socket (net.Socket)', advice);
  refuseCalls(TCP.prototype, opening, () => 'opens a real socket (net.BoundSocket or a native handle)', advice);
  refuseCalls(
    TCP.prototype,
    [...writing, 'writeUcs2String'],
    () => 'uses a connection from before the simulation',
    "connect in the system's 'connect'",
  );
  refuseCalls(Pipe.prototype, ['bind', 'listen', 'connect'], () => 'opens a real Unix socket', advice);
}

function patchConnect(): void {
  const setHandle = symbolOf(net.Socket.prototype, 'kReinitializeHandle');
  intercept<Socket>(net.Socket.prototype, 'connect', (socket, args, connect) => {
    const host = currentHost()!;
    // `net.connect` passes arguments that it has already normalized.
    const [given, callback] = Array.isArray(args[0]) ? (args[0] as Normalized) : normalize(args);
    checkDestination(host, given);
    if (socket.destroyed) socket._handle = socket._peername = null;
    if (!socket._handle) {
      const handle = new SocketHandle(new Endpoint(host), Boolean(given.path));
      Reflect.apply(Reflect.get(socket, setHandle), socket, [handle]);
    }
    if (typeof given.lookup !== 'function') return connect.apply(socket, args);
    return connect.call(socket, { ...given, lookup: firstAddressOnly(given.lookup) }, callback);
  });
  intercept<Socket>(net.Socket.prototype, 'resetAndDestroy', (socket, _, resetAndDestroy) => {
    if (!(socket._handle instanceof SocketHandle) || socket._handle.isPipe) return resetAndDestroy.call(socket);
    if (socket.connecting) socket.once('connect', () => socket._reset());
    else socket._reset();
    return socket;
  });
}

/** For each further address, `autoSelectFamily` would create a real handle. */
const firstAddressOnly =
  (lookup: net.LookupFunction): net.LookupFunction =>
  (name, options, callback) =>
    lookup(name, options, (error, found, family) =>
      callback(error, Array.isArray(found) ? found.slice(0, 1) : found, family),
    );

/** Refuses while the caller is still on the stack. Node itself reports invalid options. */
function checkDestination(host: Host, { path, port: givenPort, host: givenName, lookup }: Options): void {
  const { network } = host;
  if (path) {
    if (typeof path === 'string' && network.ports.owner(path) === undefined)
      host.refuse(
        `connects to the Unix socket ${path}, on which no simulated process listens`,
        'start its server as a role',
      );
    return;
  }
  const name = givenName || 'localhost';
  const port = Number(givenPort);
  if (typeof name !== 'string' || !Number.isInteger(port) || port < 0 || port > 65_535) return;
  if (network.ports.routedAddress(name) !== undefined) return;
  const action = `connects to ${hostAndPort(name, port)}`;
  if (!isLoopback(name) && (!lookup || net.isIP(name) !== 0))
    host.refuse(`${action}, outside the cluster`, routingAdvice(name));
  if (port !== 0 && network.ports.owner(port) === undefined)
    network.expectListener(
      host,
      port,
      host.refusal(`${action}, on which no simulated process listens`, 'start its server or a mock as a role'),
    );
}

function patchListen(): void {
  intercept<net.Server>(net.Server.prototype, 'listen', (server, args, listen) => {
    const [{ host: name, port }] = normalize(args);
    const process = currentProcess()!;
    if (name && typeof name === 'string' && !isLoopback(name))
      process.refuse(
        `listens on ${hostAndPort(name, port ?? 0)}, which is not a loopback address`,
        'listen on 127.0.0.1',
      );
    return listen.apply(server, args);
  });
  intercept<{ _handle: object | null }>(net.Server.prototype, '_listen2', (server, args, listen) => {
    // In a cluster worker, this stands in for the primary's handle.
    if (server._handle && 'isOfPrimary' in server._handle) return listen.apply(server, args);
    const host = currentHost()!;
    const [given, port, type, backlog, fd, flags] = args as [string | null, number, number, number, unknown, number];
    if (server._handle || typeof fd === 'number')
      host.refuse('listens on an existing handle or file descriptor', 'listen on a port');
    if ((flags & reusePortFlag) !== 0 && host.network.ports.listener(port) !== undefined)
      host.refuse(`shares port ${port} with another listener (reusePort)`, 'remove reusePort');
    const address = given ?? '::';
    server._handle = new ServerHandle(host, address, type === -1 ? address : port, (flags & ipv6OnlyFlag) !== 0);
    return listen.call(server, address, port, given === null ? 6 : type, backlog, fd, flags);
  });
}
