import { once } from 'node:events';
import http2 from 'node:http2';
import { text } from 'node:stream/consumers';
import { identity } from './certificates/index.cjs';

const own = identity('localhost');
const ignore = () => undefined;
const uncaught = [];
process.on('uncaughtException', (error) => uncaught.push(error.message));

const routes = {
  '/echo': (request, response) => request.pipe(response),
  '/empty': (_, response) => response.writeHead(204).end(),
  '/reset': ({ stream }) => stream.close(http2.constants.NGHTTP2_REFUSED_STREAM),
  '/hang': (_, response) => response.write('partial'),
  '/trailers'(_, response) {
    response.addTrailers({ status: 'ok' });
    response.end('body');
  },
  '/push'(_, response) {
    response.createPushResponse({ ':path': '/pushed' }, (_error, pushed) => pushed.end('pushed'));
    response.end();
  },
  '/throw'(request, response) {
    request.stream.on('wantTrailers', () => {
      throw new Error('while sending');
    });
    response.end('body');
  },
};
const handle = (request, response) => routes[request.url](request, response);

function eventsOf(stream) {
  const events = [];
  for (const name of ['response', 'data', 'trailers', 'end', 'error'])
    stream.on(name, (value) => events.push(`${name} ${value?.[':status'] ?? value?.status ?? value ?? ''}`));
  return new Promise((resolve) => stream.on('close', () => resolve(`${events} ${stream.rstCode}`)));
}

const servers = { http: http2.createServer(handle), https: http2.createSecureServer(own, handle) };
for (const [scheme, server] of Object.entries(servers)) {
  const connect = () => http2.connect(`${scheme}://127.0.0.1:${process.env.PORT}`, { ca: own.cert });
  console.log((await once(connect(), 'error'))[0].code);
  await once(server.listen(process.env.PORT, '127.0.0.1'), 'listening');
  const session = connect();
  const get = (path) => session.request({ ':path': path });
  for (const path of ['/trailers', '/empty', '/reset']) console.log(path, await eventsOf(get(path)));
  console.log(session.alpnProtocol, session.socket.remoteAddress, session.remoteSettings.maxFrameSize);

  const bodies = ['a', 'bc'.repeat(100_000), 'def'.repeat(10_000)];
  const echo = async (body) => body === (await text(session.request({ ':path': '/echo', ':method': 'PUT' }).end(body)));
  console.log(await Promise.all(bodies.map(echo)));
  get('/push').resume();
  console.log(await text((await once(session, 'stream'))[0]));
  console.log(
    await new Promise((resolve) => session.ping((error, ms, { length }) => resolve([error, ms > 0, length]))),
  );
  const throwing = get('/throw').once('data', () => {
    throw new Error('while receiving');
  });
  await once(throwing, 'close');
  console.log(uncaught.splice(0).sort());
  session.close();
  await once(session, 'close');

  const accepted = once(server, 'session');
  const hanging = connect().on('error', ignore).request({ ':path': '/hang' });
  const [[peer]] = await Promise.all([accepted, once(hanging, 'data')]);
  peer.goaway(http2.constants.NGHTTP2_ENHANCE_YOUR_CALM);
  console.log(await eventsOf(hanging));
  peer.destroy();
  console.log(await new Promise((resolve) => server.close(resolve)));
}
