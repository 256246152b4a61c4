import { Readable } from 'node:stream';
import { buffer } from 'node:stream/consumers';
import { promisify } from 'node:util';
import zlib from 'node:zlib';

const text = Array.from({ length: 20_000 }, (_, at) => at).join();
const call = (name, ...args) => promisify(zlib[name])(...args).catch((error) => `${error.code} ${error.errno}`);

const pairs = { gzip: 'unzip', deflate: 'inflate', deflateRaw: 'inflateRaw', brotliCompress: 'brotliDecompress' };
for (const [compress, expand] of Object.entries(pairs)) {
  const compressed = await call(compress, 'text');
  console.log(compressed.toString('hex'), `${await call(expand, compressed)}`, await call(expand, 'not compressed'));
}
const zipped = await call('gzip', text, { level: 1 });
console.log(await call('gunzip', zipped.subarray(0, 100)), await call('gunzip', zipped, { maxOutputLength: 10 }));
console.log(await call('gzip', 1), await call('gzip', '', { level: 99 }));

const piped = Readable.from([text, text])
  .pipe(zlib.createGzip())
  .pipe(zlib.createGunzip({ chunkSize: 1024 }));
console.log(`${await buffer(piped)}` === text + text);
console.log(`${await buffer(zlib.createBrotliDecompress().end(await buffer(zlib.createBrotliCompress().end('br'))))}`);
console.log(await buffer(zlib.createGunzip().end('not compressed')).catch((error) => error.code));
const web = new Blob(['web']).stream().pipeThrough(new CompressionStream('gzip'));
console.log(`${await buffer(web.pipeThrough(new DecompressionStream('gzip')))}`);

// One stream for several messages, as in WebSocket's permessage-deflate.
const deflate = zlib.createDeflateRaw().on('data', (chunk) => console.log(chunk.toString('hex')));
for (const between of [(done) => done(), (done) => deflate.params(0, 0, done), (done) => done(deflate.reset())]) {
  await new Promise(between);
  deflate.write('message');
  await new Promise((done) => deflate.flush(zlib.constants.Z_SYNC_FLUSH, done));
  console.log('flushed', deflate.bytesWritten);
}
deflate.write('pending', () => console.log('written'));
deflate.close(() => console.log('closed'));
