/** Runs Node's HTTP/2, with nghttp2, on simulated sockets and virtual time. */
import http2 from 'node:http2';
import { Duplex } from 'node:stream';
import { nsPerMs } from '../../../../../support/time.ts';
import { type AnyFunction, patchFunction } from '../builtins/copies.ts';
import type { SimulatedProcess } from '../simulated-process.ts';
import { type StreamHandle, symbolOf } from './bindings.ts';
import { withDate } from './http.ts';
import { refuseCalls } from './intercept.ts';
import { watchNativeImmediates } from './native-immediates.ts';
import { releaseAfterExit, removeProperties, trackRequests, untilExit } from './native-references.ts';
import { guardEvents, NativeStream, reportEnd } from './native-stream.ts';

const frameHeaderBytes = 9;
const preface = Buffer.from('PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n');
const hidden = <T>(object: object, name: string): T => Reflect.get(object, symbolOf(object, name));
const baseOf = (object: object) => Object.getPrototypeOf(Object.getPrototypeOf(object));
let hasPatchedResponses = false;

export function patchHttp2(): void {
  // Node exports none of these classes.
  const nowhere = new Duplex({ read: () => undefined, write: (_chunk, _encoding, done) => done() });
  const session = http2.connect('http://localhost', { createConnection: () => nowhere });
  const native = Object.getPrototypeOf(hidden(session, 'kHandle'));
  guardEvents(baseOf(session));
  const stream = session.request().on('error', () => undefined);
  guardEvents(baseOf(stream));
  trackRequests(Object.getPrototypeOf(hidden(stream, 'kHandle')));
  session.destroy();
  patchFunction(native, 'consume', (owner, [handle], consume, self) =>
    consume.call(self, attach(owner, self as object, handle as StreamHandle).native),
  );
  patchFunction(native, 'settings', (owner, [done], settings, self) => settings.call(self, timed(owner, done)));
  patchFunction(native, 'ping', (owner, [payload, done], ping, self) =>
    ping.call(self, payload ?? BigUint64Array.of(BigInt(owner.readMonotonicNs())), timed(owner, done)),
  );
  // nghttp2 limits the rate of resets by the real clock.
  for (const name of ['createServer', 'createSecureServer'])
    patchFunction(http2, name, (_, args, create) => {
      const server = create(...args) as object;
      Object.assign(hidden<object>(server, 'options'), { streamResetBurst: 2 ** 32 - 1 });
      return server;
    });
}

function attach(owner: SimulatedProcess, native: object, handle: StreamHandle & { isRouted?: boolean }): NativeStream {
  if (handle.isRouted) owner.refuse('uses HTTP/2 with a mock (http2.connect)', 'use HTTP/1.1 for this host');
  watchNativeImmediates();
  const session = hidden<http2.Http2Session>(native, 'owner_symbol');
  session.once(
    'close',
    releaseAfterExit(owner, () => releaseStreams(session)),
  );
  if (session.type === http2.constants.NGHTTP2_SESSION_SERVER) session.prependOnceListener('stream', patchResponses);
  const { onread } = handle;
  const stream = new NativeStream(handle, {
    headerBytes: frameHeaderBytes,
    bodyBytes: (header) => (preface.indexOf(header) === 0 ? preface.length - header.length : header.readUIntBE(0, 3)),
    defersCompletion: false,
    write: (request, bytes) => handle.writeBuffer(request, bytes),
    end: (status) => reportEnd(handle, status, onread),
  });
  Object.assign(native, { stream, receive: (bytes: Buffer) => stream.receive(bytes) });
  return stream;
}

/** Replaces the real duration that a callback receives. */
function timed(owner: SimulatedProcess, done: unknown): AnyFunction {
  const startedNs = owner.readMonotonicNs();
  return untilExit(owner, (isAcknowledged, _, ...rest) =>
    owner.guard(() => (done as AnyFunction)(isAcknowledged, (owner.readMonotonicNs() - startedNs) / nsPerMs, ...rest)),
  );
}

function patchResponses(stream: object): void {
  if (hasPatchedResponses) return;
  hasPatchedResponses = true;
  const prototype = Object.getPrototypeOf(stream);
  patchFunction(prototype, 'respond', (owner, [headers = {}, options], respond, self) => {
    const sendsDate = (options as { sendDate?: boolean } | undefined)?.sendDate ?? true;
    if (!sendsDate || typeof headers !== 'object' || headers === null) return respond.call(self, headers, options);
    return respond.call(self, withDate(headers, new Date(owner.readWallMs()).toUTCString(), 'date'), options);
  });
  // A write without a response calls this alias.
  prototype[symbolOf(prototype, 'proceed')] = prototype.respond;
  const what = (name: string): string => `sends a file from native code (stream.${name})`;
  refuseCalls(prototype, ['respondWithFile', 'respondWithFD'], what, 'pipe fs.createReadStream into the stream');
}

function releaseStreams(session: object): void {
  for (const stream of hidden<{ streams: Map<number, object> }>(session, 'state').streams.values())
    removeProperties(hidden<object | undefined>(stream, 'kHandle') ?? {});
}
