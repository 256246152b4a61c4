/** Runs Node's TLS, with OpenSSL, on simulated sockets. */
import tls from 'node:tls';
import { ownerKey, type Request, type StreamHandle, tlsBinding, uv } from './bindings.ts';
import { Endpoint } from './endpoint.ts';
import { currentHost } from './host.ts';
import { intercept } from './intercept.ts';
import { watchNativeImmediates } from './native-immediates.ts';
import { requestMethods, trackRequests } from './native-references.ts';
import { guardEvents, NativeStream, reportEnd } from './native-stream.ts';
import { SocketHandle } from './socket-handle.ts';

interface TlsHandle extends StreamHandle {
  start(): void;
  onhandshakedone(): void;
}

interface Socket extends tls.TLSSocket {
  readonly _tlsOptions: { readonly pipe?: boolean };
  readonly _secureEstablished: boolean;
  readonly _readableState: { readonly ended: boolean };
}

const recordHeaderBytes = 5;
const fullRecordBytes = 16_384;

export function patchTls(): void {
  guardEvents(tls.TLSSocket.prototype);
  trackRequests(tlsBinding.TLSWrap.prototype);
  let wrapping: Socket | undefined;
  intercept<Socket>(tls.TLSSocket.prototype, '_wrapHandle', (socket, [parent, given, ...rest], wrapHandle) => {
    watchNativeImmediates();
    const handle = given ?? new SocketHandle(new Endpoint(currentHost()!), Boolean(socket._tlsOptions.pipe));
    if (!given) Reflect.set(handle, ownerKey, socket);
    wrapping = socket;
    return wrapHandle.call(socket, parent, handle, ...rest);
  });
  intercept(tlsBinding, 'wrap', (_, [handle, ...rest], wrap) => {
    const socket = wrapping!;
    wrapping = undefined;
    const create = (below: unknown) => Object.assign(wrap(below, ...rest) as TlsHandle, { _consumed: true });
    return handle instanceof SocketHandle ? encrypt(socket, handle, create) : create(handle);
  });
}

function encrypt(socket: Socket, handle: SocketHandle, create: (below: unknown) => TlsHandle): TlsHandle {
  let isHandshaking = true;
  const stream = new NativeStream(handle, {
    headerBytes: recordHeaderBytes,
    bodyBytes: (header) => header.readUInt16BE(3),
    defersCompletion: true,
    write(request: Request, bytes: Buffer) {
      const count = isHandshaking ? handshakeBytes(bytes) : 0;
      // The first write after the handshake has its last messages, or the session tickets.
      if (bytes.length > 0) isHandshaking = !socket._secureEstablished;
      if (count > 0) handle.writeHandshake(bytes.subarray(0, count));
      return handle.writeBuffer(request, bytes.subarray(count));
    },
    end(status) {
      if (status === uv.UV_EOF) stream.native.emitEOF();
      // TLS ignores whatever follows the peer's closure alert.
      else if (!socket._readableState.ended) reportEnd(secure, status);
    },
  });
  const secure = create(stream.native);
  const { start } = secure;
  return Object.assign(secure, {
    stream,
    receive: (bytes: Buffer) => stream.receive(bytes),
    start: () => (handle.isRouted ? skipEncryption(secure, handle) : start.call(secure)),
  });
}

/** Encrypted handshake messages look like data. Only a full record is certain to be data. */
function handshakeBytes(records: Buffer): number {
  let at = 0;
  while (at + recordHeaderBytes <= records.length && records.readUInt16BE(at + 3) < fullRecordBytes)
    at += recordHeaderBytes + records.readUInt16BE(at + 3);
  return at;
}

/** The mock of an outside host speaks plain HTTP. To the client, the connection looks like a resumed session. */
function skipEncryption(secure: TlsHandle, handle: SocketHandle): void {
  for (const name of ['readStart', 'readStop', ...requestMethods])
    Reflect.set(secure, name, Reflect.get(handle, name).bind(handle));
  for (const name of ['bytesRead', 'bytesWritten', 'writeQueueSize'] as const)
    Object.defineProperty(secure, name, { get: () => handle[name] });
  Object.assign(secure, {
    isRouted: true,
    // The real one crashes without a handshake.
    getEphemeralKeyInfo: () => ({}),
    verifyError: () => null,
    isSessionReused: () => true,
    getALPNNegotiatedProtocol: () => 'http/1.1',
  });
  handle.onread = (bytes) => secure.onread!(bytes);
  const { process } = currentHost()!;
  const inContext = process.captureContext();
  process.loop.io(() => inContext(() => secure.onhandshakedone()));
}
